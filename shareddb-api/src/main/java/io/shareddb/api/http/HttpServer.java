package io.shareddb.api.http;

import io.shareddb.log.tls.NodeTls;
import io.undertow.Undertow;
import io.undertow.UndertowOptions;
import io.undertow.connector.ByteBufferPool;
import io.undertow.protocols.ssl.UndertowXnioSsl;
import io.undertow.server.DefaultByteBufferPool;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import io.undertow.server.handlers.BlockingWriteTimeoutHandler;
import io.undertow.server.handlers.GracefulShutdownHandler;
import io.undertow.server.protocol.http.HttpOpenListener;
import io.undertow.server.protocol.proxy.ProxyProtocolOpenListener;
import io.undertow.util.AttachmentKey;
import io.undertow.util.Headers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.ChannelListener;
import org.xnio.ChannelListeners;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.StreamConnection;
import org.xnio.Xnio;
import org.xnio.XnioExecutor;
import org.xnio.XnioWorker;
import org.xnio.channels.AcceptingChannel;

/** An HTTP server on one address. Thread-safe. */
public final class HttpServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HttpServer.class);

    private static final int IO_THREADS = 1;
    private static final int WORKER_THREADS = 32;
    private static final int MAX_HEADER_BYTES = 16 << 10;
    private static final int MAX_PUBLIC_CONNECTIONS = 600;
    /** Anonymous connections must leave room for new ones, or stalled clients would block the probes. */
    private static final int MAX_ANONYMOUS_CONNECTIONS = 500;

    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);
    private static final int REQUEST_TIMEOUT_MILLIS = 30_000;
    private static final int IDLE_TIMEOUT_MILLIS = 120_000;

    private static final int BUFFER_BYTES = (16 << 10) - 20; // Undertow's default, which fits in one TLS record.

    private final XnioWorker worker;
    private final AcceptingChannel<StreamConnection> listener;
    private final GracefulShutdownHandler shutdown;
    private final InetSocketAddress address;
    private volatile boolean closing;

    /** Prepares each accepted connection, and then passes it to {@code http}. */
    private interface ConnectionInitializer {
        ChannelListener<StreamConnection> before(HttpOpenListener http, Function<SSLContext, UndertowXnioSsl> tls);
    }

    private HttpServer(
            InetSocketAddress bindAddress, int maxConnections, HttpHandler handler, ConnectionInitializer initializer) {
        shutdown = new GracefulShutdownHandler(new ErrorHandler(handler));
        ByteBufferPool buffers = new DefaultByteBufferPool(true, BUFFER_BYTES, -1, 4);
        HttpOpenListener http = new HttpOpenListener(buffers, httpOptions());
        http.setRootHandler(this::handle);
        Xnio xnio = Xnio.getInstance(Undertow.class.getClassLoader());
        worker = xnio.createWorkerBuilder()
                .setWorkerIoThreads(IO_THREADS)
                .setCoreWorkerPoolSize(WORKER_THREADS)
                .setMaxWorkerPoolSize(WORKER_THREADS)
                .build();
        try {
            listener = worker.createStreamConnectionServer(
                    bindAddress,
                    acceptor(initializer.before(http, context -> new UndertowXnioSsl(xnio, OptionMap.EMPTY, context))),
                    socketOptions(maxConnections));
        } catch (IOException | RuntimeException e) {
            worker.shutdownNow();
            throw new HttpBindException(
                    "cannot listen on " + bindAddress.getHostString() + ":" + bindAddress.getPort() + ": "
                            + rootMessage(e),
                    e);
        }
        address = listener.getLocalAddress(InetSocketAddress.class);
        listener.resumeAccepts();
    }

    /** Ends the connection of a closing server, because Undertow logs an error if it cannot schedule the next read. */
    private void handle(HttpServerExchange exchange) throws Exception {
        exchange.addExchangeCompleteListener((completed, next) -> {
            if (closing) {
                completed.setPersistent(false);
            }
            next.proceed();
        });
        exchange.addResponseCommitListener(HttpServer::announceClose);
        exchange.addResponseCommitListener(HttpServer::limitDiscarding);
        shutdown.handleRequest(exchange);
    }

    /** Undertow omits this header from a response without a body, so a client would reuse the closing connection. */
    private static void announceClose(HttpServerExchange exchange) {
        if (!exchange.isPersistent()) {
            exchange.getResponseHeaders().put(Headers.CONNECTION, Headers.CLOSE.toString());
        }
    }

    /** Undertow discards the rest of a refused body, which keeps a reset from destroying the response. */
    private static void limitDiscarding(HttpServerExchange exchange) {
        if (!exchange.isRequestComplete()) {
            Runnable closeIfEndless = () -> {
                if (!exchange.isRequestComplete()) {
                    IoUtils.safeClose(exchange.getConnection());
                }
            };
            XnioExecutor.Key timer =
                    exchange.getIoThread().executeAfter(closeIfEndless, REQUEST_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            exchange.addExchangeCompleteListener((_, next) -> {
                timer.remove();
                next.proceed();
            });
        }
    }

    /** Replaces XNIO's own adapter, which logs an error if the server closes just after a burst of connections. */
    private static ChannelListener<AcceptingChannel<StreamConnection>> acceptor(
            ChannelListener<StreamConnection> next) {
        return server -> {
            try {
                StreamConnection connection = server.accept();
                if (connection != null) {
                    ChannelListeners.invokeChannelListener(connection, next);
                }
            } catch (IOException e) {
                if (server.isOpen()) {
                    log.error("cannot accept a connection on {}", server.getLocalAddress(), e);
                }
            }
        };
    }

    private static OptionMap httpOptions() {
        return OptionMap.builder()
                .set(UndertowOptions.BUFFER_PIPELINED_DATA, true)
                // The readers of bodies have the limits, because Undertow cannot change that of a chunked body.
                .set(UndertowOptions.MAX_ENTITY_SIZE, Long.MAX_VALUE)
                .set(UndertowOptions.REQUEST_PARSE_TIMEOUT, REQUEST_TIMEOUT_MILLIS)
                .set(UndertowOptions.NO_REQUEST_TIMEOUT, IDLE_TIMEOUT_MILLIS)
                .set(UndertowOptions.MAX_HEADER_SIZE, MAX_HEADER_BYTES)
                .getMap();
    }

    /**
     * Returns the socket options. Connections beyond {@code maxConnections} wait in the kernel's backlog, where they
     * use no heap.
     */
    private static OptionMap socketOptions(int maxConnections) {
        return OptionMap.builder()
                .set(Options.TCP_NODELAY, true)
                .set(Options.REUSE_ADDRESSES, true)
                .set(Options.BACKLOG, 1000)
                .set(Options.CONNECTION_HIGH_WATER, maxConnections)
                .set(Options.CONNECTION_LOW_WATER, maxConnections)
                .getMap();
    }

    /**
     * Starts a public server that speaks plain HTTP.
     *
     * @param bindAddress the address to listen on; port 0 selects a free port
     * @throws HttpBindException if the address cannot be bound
     */
    public static HttpServer start(InetSocketAddress bindAddress, HttpHandler handler) {
        return startPublic(bindAddress, handler, (http, tls) -> http);
    }

    /**
     * Starts a public server that speaks both HTTPS and plain HTTP on one port. The handler decides which requests it
     * answers without TLS.
     *
     * @param context holds the server certificate
     * @throws HttpBindException if the address cannot be bound
     */
    public static HttpServer start(InetSocketAddress bindAddress, SSLContext context, HttpHandler handler) {
        return startPublic(
                bindAddress,
                handler,
                (http, tls) -> new TlsDetector(http, tls.apply(context), Duration.ofMillis(REQUEST_TIMEOUT_MILLIS)));
    }

    /**
     * Starts a server for other nodes.
     *
     * @param proxied whether each connection begins with a PROXY protocol header
     * @param nodeTls the TLS configuration, which rejects peers without a node certificate; empty for plain HTTP
     * @param nodeName the name of this node in log messages about rejected peers
     * @throws HttpBindException if the address cannot be bound
     */
    public static HttpServer startForNodes(
            InetSocketAddress bindAddress,
            boolean proxied,
            Optional<NodeTls> nodeTls,
            String nodeName,
            HttpHandler handler) {
        HttpHandler tracking =
                nodeTls.map(config -> withTracking(config, handler)).orElse(handler);
        return new HttpServer(bindAddress, Integer.MAX_VALUE, tracking, (http, tls) -> {
            Optional<UndertowXnioSsl> ssl = nodeTls.map(config -> tls.apply(new LoggingSslContext(config, nodeName)));
            if (proxied) {
                return new ProxyProtocolOpenListener(http, ssl.orElse(null), http.getBufferPool(), OptionMap.EMPTY);
            }
            return connection -> http.handleEvent(ssl.<StreamConnection>map(
                            wrapper -> wrapper.wrapExistingConnection(connection, OptionMap.EMPTY, false))
                    .orElse(connection));
        });
    }

    /** Lets {@code tls} close each connection when the peer's secret is no longer trusted. */
    private static HttpHandler withTracking(NodeTls tls, HttpHandler handler) {
        AttachmentKey<Runnable> tracked = AttachmentKey.create(Runnable.class);
        return exchange -> {
            ServerConnection connection = exchange.getConnection();
            if (connection.getAttachment(tracked) == null) {
                Runnable untrack = tls.track(connection.getSslSession(), () -> closeOnIoThread(connection));
                connection.putAttachment(tracked, untrack);
                connection.addCloseListener(_ -> untrack.run());
            }
            if (connection.isOpen()) {
                handler.handleRequest(exchange);
            }
        };
    }

    private static void closeOnIoThread(ServerConnection connection) {
        if (Thread.currentThread().equals(connection.getIoThread())) {
            IoUtils.safeClose(connection);
        } else {
            connection.getIoThread().execute(() -> IoUtils.safeClose(connection));
        }
    }

    private static HttpServer startPublic(
            InetSocketAddress bindAddress, HttpHandler handler, ConnectionInitializer initializer) {
        AnonymousConnections anonymous = new AnonymousConnections(MAX_ANONYMOUS_CONNECTIONS);
        return new HttpServer(
                bindAddress,
                MAX_PUBLIC_CONNECTIONS,
                anonymous.around(withWriteTimeout(handler)),
                (http, tls) -> anonymous.before(initializer.before(http, tls)));
    }

    private static HttpHandler withWriteTimeout(HttpHandler handler) {
        return BlockingWriteTimeoutHandler.builder()
                .writeTimeout(WRITE_TIMEOUT)
                .nextHandler(handler)
                .build();
    }

    private static String rootMessage(Throwable e) {
        Throwable cause = e;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return String.valueOf(cause.getMessage());
    }

    /** Returns the bound address. */
    public InetSocketAddress address() {
        return address;
    }

    /** Rejects new requests and terminates those in progress. Idempotent. */
    @Override
    public void close() {
        if (worker.isTerminated()) {
            return; // XNIO's awaitTermination would wait forever.
        }
        closing = true;
        shutdown.shutdown();
        IoUtils.safeClose(listener);
        worker.shutdown();
        try {
            worker.awaitTermination();
        } catch (InterruptedException e) {
            worker.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    /** Thrown if a server cannot bind its address. The message contains the address and the reason. */
    public static final class HttpBindException extends RuntimeException {
        public HttpBindException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
