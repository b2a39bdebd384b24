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
public final class ClientWatch {
    private static final long INTERVAL_MILLIS = 500;

    private final HttpServerExchange exchange;
    private final HttpServerConnection connection;
    private final Runnable task;
    private boolean closed; // guarded by this
    private XnioExecutor.@Nullable Key next; // guarded by this

    private ClientWatch(HttpServerExchange exchange, HttpServerConnection connection, Runnable task) {
        this.exchange = exchange;
        this.connection = connection;
        this.task = task;
    }

    /**
     * Starts polling the connection.
     *
     * @param task runs once, on a worker thread that may block, if the client disconnects
     * @return an action that stops the polling; the caller must run it before sending any part of the response
     */
    public static Runnable start(HttpServerExchange exchange, Runnable task) {
        if (!(exchange.getConnection() instanceof HttpServerConnection connection)) {
            return () -> {};
        }
        ClientWatch watch = new ClientWatch(exchange, connection, task);
        watch.schedule();
        return watch::end;
    }

    private synchronized void schedule() {
        if (!closed) {
            next = connection.getIoThread().executeAfter(this::look, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Checks the connection. Runs on the connection's I/O thread, so that no other read is concurrent. */
    private synchronized void look() {
        if (closed) {
            return;
        }
        if (!exchange.isRequestComplete() || isThere()) {
            schedule();
        } else {
            closed = true;
            connection.getWorker().execute(task);
        }
    }

    private boolean isThere() {
        if (connection.getExtraBytes() != null) {
            return true; // The next request has already arrived.
        }
        PooledByteBuffer buffer = connection.getByteBufferPool().allocate();
        boolean kept = false;
        try {
            int count = connection.getOriginalSourceConduit().read(buffer.getBuffer());
            if (count > 0) {
                buffer.getBuffer().flip();
                connection.ungetRequestBytes(buffer);
                kept = true;
            }
            return count >= 0;
        } catch (IOException e) {
            return false;
        } finally {
            if (!kept) {
                buffer.close();
            }
        }
    }

    private synchronized void end() {
        closed = true;
        XnioExecutor.Key scheduled = next;
        if (scheduled != null) {
            scheduled.remove();
        }
    }
}
