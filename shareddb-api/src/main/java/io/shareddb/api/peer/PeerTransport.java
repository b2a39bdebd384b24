package io.shareddb.api.peer;

import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.BlockingCalls;
import io.shareddb.log.io.BulkInputStream;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.SilenceLimit;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.transport.Dialer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.HttpVersion;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.apache.hc.core5.http.protocol.RequestContent;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.pool.PoolEntry;
import org.apache.hc.core5.pool.StrictConnPool;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP requests to peers with Apache HttpCore, over connections from the node's {@link Dialer}. Each request
 * blocks its thread, and an interrupt ends it. No request is ever sent twice. Thread-safe.
 */
final class PeerTransport implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final String STOPPING = "this node is stopping";

    /** An idle connection expires long before the server closes it, so that no request meets a closing connection. */
    private static final TimeValue MAX_IDLE_TIME = TimeValue.ofSeconds(30);

    private final Dialer dialer;
    private final Optional<NodeTls> tls;
    private final HttpRequestExecutor executor = new HttpRequestExecutor();
    private final AdaptiveTimeouts handshakes = new AdaptiveTimeouts(CONNECT_TIMEOUT);
    private final Future<?> evictor;

    // The callers limit the connections. A limit here would make a short request wait for long ones.
    private final StrictConnPool<Route, PeerConnection> pool =
            new StrictConnPool<>(Integer.MAX_VALUE, Integer.MAX_VALUE);

    /** The purpose of a connection. */
    enum Use {
        /** Short requests, which share connections. */
        CALL,
        /** A call that may be late. It waits longer for a slow peer's handshake, and other calls reuse the result. */
        POLL,
        /** One long response. Its connection is new, because an idle one may be dead and its timeout is long. */
        STREAM
    }

    /**
     * Identifies interchangeable connections.
     *
     * @param renewals changes with this node's certificates, so that the status shows a peer that no longer matches
     */
    private record Route(PeerAddress address, Use use, int renewals) {}

    PeerTransport(NodeId self, Dialer dialer, Optional<NodeTls> tls) {
        this.dialer = dialer;
        this.tls = tls;
        this.evictor = BlockingCalls.start(self + "-peer-pool", () -> {
            while (!pool.isShutdown()) {
                MAX_IDLE_TIME.sleep();
                pool.closeExpired();
            }
            return true;
        });
    }

    /** Counts the renewals of this node's certificates. */
    int renewals() {
        return tls.map(NodeTls::renewals).orElse(0);
    }

    /**
     * Sends a request, and returns the response when its headers have arrived. The caller must close the response.
     *
     * @param timeout limits the wait for the headers, and then each read of the body. Only for a call does the wait
     *     include the handshake.
     * @throws SocketTimeoutException if a timeout expires
     */
    Response send(PeerAddress address, ClassicHttpRequest request, Use use, Duration timeout) throws IOException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        Route route = new Route(address, use == Use.POLL ? Use.CALL : use, renewals());
        PoolEntry<Route, PeerConnection> lease = lease(route);
        PeerConnection connection = lease.getConnection();
        try {
            if (connection == null || connection.isStale()) {
                lease.discardConnection(CloseMode.IMMEDIATE);
                connection = new PeerConnection();
                lease.assignConnection(connection); // From now on, closing the pool ends the attempt.
                connect(connection, address, use, deadlineNanos);
                if (use != Use.CALL) {
                    deadlineNanos = System.nanoTime() + timeout.toNanos();
                }
            }
            return exchange(lease, connection, request, deadlineNanos, timeout);
        } catch (IOException e) {
            release(lease, false);
            throw connection == null ? e : connection.explain(e);
        } catch (HttpException e) {
            release(lease, false);
            throw new IOException("the response is not valid HTTP", e);
        } catch (RuntimeException | Error e) {
            release(lease, false);
            throw e;
        }
    }

    /** Returns an entry with an idle connection, or with none. The pool has no limit, so this method does not wait. */
    private PoolEntry<Route, PeerConnection> lease(Route route) throws IOException {
        try {
            return pool.lease(route, null).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        } catch (ExecutionException | IllegalStateException e) {
            throw new IOException(pool.isShutdown() ? STOPPING : FailureText.of(e), e);
        }
    }

    private void connect(PeerConnection connection, PeerAddress address, Use use, long deadlineNanos)
            throws IOException {
        if (pool.isShutdown()) {
            throw new IOException(STOPPING);
        }
        InetSocketAddress peer = InetSocketAddress.createUnresolved(address.host(), address.port());
        dialer.connect(connection.socket(), peer, CONNECT_TIMEOUT, remaining(deadlineNanos));
        SilenceLimit.LONG_WORK.applyTo(connection.socket());
        if (tls.isPresent()) {
            Duration timeout = switch (use) {
                case CALL -> CONNECT_TIMEOUT; // The kernel of a paused peer still accepts connections.
                case POLL -> handshakes.of(address);
                case STREAM -> Collections.max(List.of(handshakes.of(address), remaining(deadlineNanos)));
            };
            connection.setSocketTimeout(Timeout.of(timeout));
            long startNanos = System.nanoTime();
            try {
                connection.secure(address, tls.get());
            } finally {
                if (use != Use.CALL) {
                    handshakes.record(address, Duration.ofNanos(System.nanoTime() - startNanos));
                }
            }
        }
    }

    private Response exchange(
            PoolEntry<Route, PeerConnection> lease,
            PeerConnection connection,
            ClassicHttpRequest request,
            long deadlineNanos,
            Duration timeout)
            throws IOException, HttpException {
        HttpCoreContext context = HttpCoreContext.create();
        request.setHeader(HttpHeaders.HOST, lease.getRoute().address().authority());
        RequestContent.INSTANCE.process(request, request.getEntity(), context);
        connection.setSocketTimeout(Timeout.of(remaining(deadlineNanos)));
        ClassicHttpResponse response = executor.execute(request, connection, context);
        connection.setSocketTimeout(Timeout.of(timeout));

        HttpEntity entity = response.getEntity();
        boolean framed = entity != null && (entity.isChunked() || entity.getContentLength() >= 0);
        if (entity == null || !(framed || HttpVersion.HTTP_1_0.equals(request.getVersion()))) {
            throw new ProtocolException("the response does not mark its end"); // A cut would go unnoticed.
        }
        boolean reusable =
                lease.getRoute().use() == Use.CALL && executor.keepAlive(request, response, connection, context);
        return new Response(response.getCode(), entity.getContent(), lease, reusable);
    }

    private static Duration remaining(long deadlineNanos) throws SocketTimeoutException {
        Duration remaining = Duration.ofNanos(deadlineNanos - System.nanoTime());
        if (remaining.toMillis() <= 0) { // A socket takes 0 as no timeout.
            throw new SocketTimeoutException("timed out");
        }
        return remaining;
    }

    private void release(PoolEntry<Route, PeerConnection> lease, boolean reusable) {
        if (reusable) {
            lease.updateExpiry(MAX_IDLE_TIME);
        } else {
            lease.discardConnection(CloseMode.IMMEDIATE);
        }
        pool.release(lease, reusable);
    }

    /** Closes all connections. Requests in flight fail. */
    @Override
    public void close() {
        pool.close(CloseMode.IMMEDIATE);
        evictor.cancel(true);
    }

    /**
     * The status and the body of a response. Except with HTTP/1.0, a read fails if the connection ends
     * before the body does. Only one thread may read, but any thread may close the response.
     */
    final class Response extends BulkInputStream {
        private final int status;
        private final InputStream body;
        private final PoolEntry<Route, PeerConnection> lease;
        private final boolean reusable;
        private final AtomicBoolean closed = new AtomicBoolean();
        private volatile boolean complete;
        private @Nullable IOException failure;

        private Response(int status, InputStream body, PoolEntry<Route, PeerConnection> lease, boolean reusable) {
            this.status = status;
            this.body = body;
            this.lease = lease;
            this.reusable = reusable;
        }

        int status() {
            return status;
        }

        @Override
        protected int readBulk(byte[] buffer, int offset, int length) throws IOException {
            if (failure != null) { // After a cut chunk, the library would report a regular end.
                throw new IOException(FailureText.of(failure), failure);
            }
            try {
                int count = body.read(buffer, offset, length);
                complete = count < 0;
                return count;
            } catch (IOException e) {
                failure = e;
                throw e;
            }
        }

        /** Releases the connection without blocking. Closing the library's stream would read the rest of the body. */
        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                release(lease, reusable && complete);
            }
        }
    }
}
