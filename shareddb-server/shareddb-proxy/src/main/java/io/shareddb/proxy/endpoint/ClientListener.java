package io.shareddb.proxy.endpoint;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.shareddb.log.io.EventLoops;
import io.shareddb.log.tls.PendingConnections;
import io.shareddb.log.transport.ChannelHandover;
import io.shareddb.log.transport.Multiplexer;
import io.shareddb.log.transport.WindowBudget;
import io.shareddb.proxy.config.ProxyConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entrances of a proxy and the event loops of its sessions. Clients and the management API have a port each, and
 * other nodes use tunnels. Thread-safe.
 */
public final class ClientListener implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClientListener.class);
    // The kernel's socket buffer, or the window of a stream, absorbs larger bursts.
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(8 << 10, 32 << 10);
    private static final int BACKLOG = 1024;
    private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(3);

    private final ProxyConfig config;
    private final SessionTable<?> sessions;
    private final EventLoopGroup loops;
    private final Queue<EventLoop> tunnelLoops = new ArrayDeque<>(); // guarded by itself
    private final WindowBudget windows = new WindowBudget(Runtime.getRuntime().maxMemory() / 32);
    private volatile @Nullable Channel listener; // written under this
    private @Nullable InetSocketAddress apiAddress; // guarded by this
    private volatile boolean closed; // written under this

    /** Starts the event loops. The port stays closed until {@link #listen}. */
    public ClientListener(ProxyConfig config, SessionTable<?> sessions) {
        this.config = config;
        this.sessions = sessions;
        this.loops = EventLoops.start(config.eventLoops(), "proxy");
        loops.forEach(loop -> tunnelLoops.add((EventLoop) loop));
    }

    public EventLoopGroup loops() {
        return loops;
    }

    /**
     * Opens the port, unless it is already open or this listener is closed.
     *
     * @param acceptor receives each new connection on its event loop
     * @throws IOException if the address is not available; the message names it
     */
    public synchronized void listen(Consumer<Channel> acceptor) throws IOException {
        if (listener == null && !closed) {
            var pending = new PendingConnections(config.limits().maxUnauthenticated());
            Channel bound = bind(
                    config.host(),
                    config.port(),
                    channel ->
                            ProxyProtocol.accept(channel, sessions.admission().config(), pending, acceptor));
            listener = bound;
            log.info(
                    "listening for clients: address={} maxConnections={} sockets={}",
                    bound.localAddress(),
                    config.limits().maxConnections(),
                    EventLoops.transportName(loops));
        }
    }

    /**
     * Returns the port on 127.0.0.1 for the management API, which the first call opens. The separate port identifies
     * the API's connections before their login, when the client port may have no slot left.
     */
    public synchronized InetSocketAddress apiAddress(Consumer<Channel> acceptor) {
        try {
            if (apiAddress == null) {
                apiAddress = (InetSocketAddress) bind("127.0.0.1", 0, acceptor).localAddress();
            }
            return apiAddress;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Channel bind(String host, int port, Consumer<Channel> acceptor) throws IOException {
        var bound = new ServerBootstrap()
                .group(loops)
                .channel(EventLoops.serverChannel(loops))
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        acceptor.accept(channel);
                    }
                })
                .bind(new InetSocketAddress(host, port))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen for clients on " + host + ":" + port + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        return bound.channel();
    }

    /**
     * Moves a tunnel to the proxy's event loops, so that sessions cannot delay the cluster port. Its streams are
     * refused while the client port is closed.
     *
     * @param acceptor receives each new stream on its event loop
     */
    public void acceptTunnel(Channel tunnel, Consumer<Channel> acceptor) {
        Consumer<Channel> whileOpen = whileListening(stream -> {
            stream.config().setWriteBufferWaterMark(WATER_MARK);
            acceptor.accept(stream);
        });
        ChannelHandover.move(tunnel, nextTunnelLoop(), () -> Multiplexer.serve(tunnel, windows, whileOpen));
    }

    /** Takes turns apart from the clients, because one tunnel carries the work of many of them. */
    private EventLoop nextTunnelLoop() {
        synchronized (tunnelLoops) {
            tunnelLoops.add(tunnelLoops.element());
            return tunnelLoops.remove();
        }
    }

    /** Returns an acceptor that closes new connections unless the client port is open. */
    public Consumer<Channel> whileListening(Consumer<Channel> acceptor) {
        return channel -> {
            if (listener == null || closed) {
                var unused = channel.close();
            } else {
                acceptor.accept(channel);
            }
        };
    }

    /** Returns the TCP port. If the system chooses the port, the result is 0 until {@link #listen} is called. */
    public synchronized int port() {
        Channel bound = listener;
        return config.port() != 0 || bound == null
                ? config.port()
                : ((InetSocketAddress) bound.localAddress()).getPort();
    }

    /** Stops listening, gives the sessions three seconds to finish their commands, and closes all connections. */
    @Override
    public void close() {
        stopListening().ifPresent(serverChannel -> serverChannel.close().awaitUninterruptibly());
        sessions.forEach(ManagedSession::shutDown);
        awaitSessions();
        loops.shutdownGracefully(50, Duration.ofSeconds(5).toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(Duration.ofSeconds(6).toMillis());
    }

    private synchronized Optional<Channel> stopListening() {
        closed = true;
        return Optional.ofNullable(listener);
    }

    private void awaitSessions() {
        CountDownLatch sleepLatch = new CountDownLatch(1);
        long deadlineNanos = System.nanoTime() + SHUTDOWN_GRACE.toNanos();
        try {
            while (!sessions.all().isEmpty() && System.nanoTime() - deadlineNanos < 0) {
                boolean unused = sleepLatch.await(10, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
