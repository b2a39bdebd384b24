package io.shareddb.api.v1.cluster;

import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.monitor.StreamMessage;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.handlers.sse.ServerSentEventConnection;
import io.undertow.server.handlers.sse.ServerSentEventHandler;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams cluster events to clients as server-sent events. Thread-safe and non-blocking, with no thread per client.
 *
 * <p>A slow client skips status messages, because each one is superseded by the next. A client is disconnected if too
 * many of its messages are pending or if it stops reading for too long. It can then reconnect with the id of the last
 * event it received.
 */
final class EventStream implements HttpHandler {
    private static final Logger log = LoggerFactory.getLogger(EventStream.class);
    private static final int MAX_CLIENTS = 500;
    private static final int MAX_PENDING_MESSAGES = 200;
    private static final long WRITE_TIMEOUT_NANOS = 30_000_000_000L;
    private static final long RETRY_MILLIS = 1000;

    private final ClusterMonitor monitor;
    private final ServerSentEventHandler connections;

    EventStream(ClusterMonitor monitor) {
        this.monitor = monitor;
        this.connections = new ServerSentEventHandler((connection, lastEventId) -> {
            Consumer<StreamMessage> client = new Client(connection)::send;
            connection.addCloseTask(closed -> monitor.unsubscribe(client));
            connection.sendRetry(RETRY_MILLIS);
            monitor.subscribe(lastEventId, client);
            if (!connection.isOpen()) {
                monitor.unsubscribe(client);
            }
        });
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        if (monitor.subscriberCount() >= MAX_CLIENTS) {
            throw new ProblemException(Problem.busy(MAX_CLIENTS + " clients are already reading the event stream"));
        }
        connections.handleRequest(exchange);
    }

    private static final class Client implements ServerSentEventConnection.EventCallback {
        private final ServerSentEventConnection connection;
        private int pendingMessages; // Guarded by this.
        private long lastProgressNanos = System.nanoTime(); // Guarded by this.

        Client(ServerSentEventConnection connection) {
            this.connection = connection;
        }

        void send(StreamMessage message) {
            synchronized (this) {
                long now = System.nanoTime();
                if (pendingMessages == 0) {
                    lastProgressNanos = now;
                } else if (pendingMessages >= MAX_PENDING_MESSAGES || now - lastProgressNanos > WRITE_TIMEOUT_NANOS) {
                    disconnect();
                    return;
                } else if (message.skippable() && pendingMessages > 2) {
                    return;
                }
                pendingMessages++;
            }
            connection.send(message.data(), message.name(), message.id(), this);
        }

        private void disconnect() {
            log.debug("disconnecting a client that does not read the event stream");
            try {
                connection.close();
            } catch (IOException e) {
                log.debug("cannot close an event stream: {}", e.toString());
            }
        }

        @Override
        public synchronized void done(
                ServerSentEventConnection source, @Nullable String data, @Nullable String event, @Nullable String id) {
            pendingMessages--;
            lastProgressNanos = System.nanoTime();
        }

        @Override
        public void failed(
                ServerSentEventConnection source,
                @Nullable String data,
                @Nullable String event,
                @Nullable String id,
                IOException e) {
            disconnect();
        }
    }
}
