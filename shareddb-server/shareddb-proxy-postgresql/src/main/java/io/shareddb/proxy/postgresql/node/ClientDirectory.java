package io.shareddb.proxy.postgresql.node;

import io.shareddb.engine.postgresql.server.ClientVisibility;
import io.shareddb.log.io.WorkerPools;
import io.shareddb.proxy.postgresql.auth.Login;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells this node's engine which client each of its processes serves, for {@code pg_stat_activity}. Thread-safe. */
public final class ClientDirectory implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClientDirectory.class);

    // The engine's limit of connections bounds the queue. A single thread keeps the order for each process ID.
    private final ExecutorService writer = WorkerPools.create(1, WorkerPools.UNBOUNDED, "proxy-clients");

    @FunctionalInterface
    private interface Change {
        void run() throws IOException;
    }

    /**
     * Publishes the client of {@code login} until the connection closes. The result completes on any thread, and never
     * fails, because the session works without the entry.
     */
    public CompletableFuture<Boolean> add(Path socket, Connector.Connected connection, Login login) {
        int processId = connection.key().processId();
        CompletableFuture<Boolean> added =
                submit(() -> ClientVisibility.publish(socket, processId, login.clientHost(), login.clientPort()));
        connection.link().channel().closeFuture().addListener(closed -> {
            var _ = submit(() -> ClientVisibility.withdraw(socket, processId));
        });
        return added;
    }

    private CompletableFuture<Boolean> submit(Change change) {
        return LocalEngine.submit(writer, () -> {
                    try {
                        change.run();
                        return true;
                    } catch (IOException e) {
                        log.debug("cannot update the engine's list of clients: {}", e.toString());
                        return false;
                    }
                })
                .exceptionally(closed -> false);
    }

    @Override
    public void close() {
        writer.shutdownNow();
    }
}
