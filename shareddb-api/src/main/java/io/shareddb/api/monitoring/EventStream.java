package io.shareddb.api.monitoring;

import io.shareddb.api.http.JsonResponses;
import io.shareddb.api.http.Problem;
import io.shareddb.api.http.ProblemException;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.handlers.sse.ServerSentEventConnection;
import io.undertow.server.handlers.sse.ServerSentEventHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clients that listen to what happens, as server-sent events. Thread-safe; nothing blocks, and no client has a thread.
 *
 * <p>A client that reads too slowly misses states, which the next one replaces. One that leaves too many events
 * waiting, or reads nothing for long, is hung up on; it comes back with the id of the last event that it got.
 */
final class EventStream implements HttpHandler {
    private static final Logger log = LoggerFactory.getLogger(EventStream.class);
    private static final int MAX_CLIENTS = 500;
    private static final int MAX_WAITING = 200;
    private static final long SILENCE_NANOS = 30_000_000_000L;
    private static final long RETRY_MILLIS = 1000;

    private final CopyOnWriteArrayList<Client> clients = new CopyOnWriteArrayList<>();
    private final ServerSentEventHandler connections;

    /** What a new client gets first: it tells the messages to it, and has nothing new published meanwhile. */
    interface Beginning {
        void tell(@Nullable String lastEventId, Consumer<Message> client);
    }

    /**
     * One message.
     *
     * @param id resumes the stream after it; null for what is not told again
     * @param replaced whether a later one of the same name says the same and more
     */
    record Message(String name, String data, @Nullable String id, boolean replaced) {
        static Message of(String name, Object data, @Nullable String id, boolean replaced) {
            return new Message(name, new String(JsonResponses.json(data), StandardCharsets.UTF_8), id, replaced);
        }
    }

    EventStream(Beginning beginning) {
        this.connections = new ServerSentEventHandler((connection, lastEventId) -> {
            Client client = new Client(connection);
            connection.addCloseTask(closed -> clients.remove(client));
            connection.sendRetry(RETRY_MILLIS);
            beginning.tell(lastEventId, message -> {
                client.send(message);
                clients.addIfAbsent(client);
            });
            if (!connection.isOpen()) {
                clients.remove(client);
            }
        });
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        if (clients.size() >= MAX_CLIENTS) {
            throw new ProblemException(Problem.busy(MAX_CLIENTS + " clients are already reading the event stream"));
        }
        connections.handleRequest(exchange);
    }

    boolean silent() {
        return clients.isEmpty();
    }

    void publish(Message message) {
        clients.forEach(client -> client.send(message));
    }

    private static final class Client implements ServerSentEventConnection.EventCallback {
        private final ServerSentEventConnection connection;
        private int waiting; // guarded by this
        private long readNanos = System.nanoTime(); // guarded by this

        Client(ServerSentEventConnection connection) {
            this.connection = connection;
        }

        void send(Message message) {
            synchronized (this) {
                long now = System.nanoTime();
                if (waiting == 0) {
                    readNanos = now;
                } else if (waiting >= MAX_WAITING || now - readNanos > SILENCE_NANOS) {
                    hangUp();
                    return;
                } else if (message.replaced() && waiting > 2) {
                    return;
                }
                waiting++;
            }
            connection.send(message.data(), message.name(), message.id(), this);
        }

        private void hangUp() {
            log.debug("disconnecting a client that does not read the event stream");
            try {
                connection.close();
            } catch (IOException e) {
                log.debug("closing an event stream: {}", e.toString());
            }
        }

        @Override
        public synchronized void done(
                ServerSentEventConnection sent, @Nullable String data, @Nullable String event, @Nullable String id) {
            waiting--;
            readNanos = System.nanoTime();
        }

        @Override
        public void failed(
                ServerSentEventConnection lost,
                @Nullable String data,
                @Nullable String event,
                @Nullable String id,
                IOException e) {
            hangUp();
        }
    }
}
