package io.shareddb.api.http;

import io.undertow.connector.PooledByteBuffer;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpServerConnection;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioExecutor;

/**
 * Detects that a client disconnects while its request is being processed. The server itself does not notice a
 * disconnect until it sends data. Thread-safe.
 */
public final class DisconnectDetector {
    private static final long INTERVAL_MILLIS = 500;

    private final HttpServerExchange exchange;
    private final HttpServerConnection connection;
    private final Runnable onDisconnect;
    private boolean closed; // guarded by this
    private XnioExecutor.@Nullable Key nextPoll; // guarded by this

    private DisconnectDetector(HttpServerExchange exchange, HttpServerConnection connection, Runnable onDisconnect) {
        this.exchange = exchange;
        this.connection = connection;
        this.onDisconnect = onDisconnect;
    }

    /**
     * Starts polling the connection.
     *
     * @param onDisconnect runs once, on a worker thread that may block, if the client disconnects
     * @return an action that stops the polling; the caller must run it before sending any part of the response
     */
    public static Runnable start(HttpServerExchange exchange, Runnable onDisconnect) {
        if (!(exchange.getConnection() instanceof HttpServerConnection connection)) {
            return () -> {};
        }
        DisconnectDetector detector = new DisconnectDetector(exchange, connection, onDisconnect);
        detector.schedule();
        return detector::stop;
    }

    private synchronized void schedule() {
        if (!closed) {
            nextPoll = connection.getIoThread().executeAfter(this::poll, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Checks the connection. Runs on the connection's I/O thread, so that no other read is concurrent. */
    private synchronized void poll() {
        if (closed) {
            return;
        }
        if (!exchange.isRequestComplete() || isConnected()) {
            schedule();
        } else {
            closed = true;
            connection.getWorker().execute(onDisconnect);
        }
    }

    private boolean isConnected() {
        if (connection.getExtraBytes() != null) {
            return true; // The next request has already arrived.
        }
        PooledByteBuffer buffer = connection.getByteBufferPool().allocate();
        boolean retained = false;
        try {
            int count = connection.getOriginalSourceConduit().read(buffer.getBuffer());
            if (count > 0) {
                buffer.getBuffer().flip();
                connection.ungetRequestBytes(buffer);
                retained = true;
            }
            return count >= 0;
        } catch (IOException e) {
            return false;
        } finally {
            if (!retained) {
                buffer.close();
            }
        }
    }

    private synchronized void stop() {
        closed = true;
        XnioExecutor.Key scheduled = nextPoll;
        if (scheduled != null) {
            scheduled.remove();
        }
    }
}
