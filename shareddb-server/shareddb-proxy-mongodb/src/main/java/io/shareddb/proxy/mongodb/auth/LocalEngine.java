package io.shareddb.proxy.mongodb.auth;

import com.mongodb.ReadConcern;
import com.mongodb.client.MongoDatabase;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mongodb.managed.ManagedMongo;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.proxy.ProxyHost;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.bson.Document;

/** The proxy's own queries of this node's engine, and the threads that run them. Thread-safe. */
public final class LocalEngine implements AutoCloseable {
    private static final int THREADS = 2;
    private static final int MAX_QUEUED_TASKS = 10_000;
    private static final int TIMEOUT_SECONDS = 3;

    private final ProxyHost host;
    private final ExecutorService executor = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_QUEUED_TASKS),
            DaemonThreads.factory("proxy-logins"));

    public LocalEngine(ProxyHost host) {
        this.host = host;
    }

    /** Returns the engine, or throws {@link EngineException} if it is not running. */
    public ManagedMongo process() {
        return (ManagedMongo)
                host.runningEngine().orElseThrow(() -> new EngineException("this node's engine is not running"));
    }

    /** Returns a database for reads that need no primary. Throws like {@link #process}. */
    public MongoDatabase database(String name) {
        return process()
                .server()
                .client()
                .getDatabase(name)
                .withReadConcern(ReadConcern.LOCAL)
                .withTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Tests whether a user of the database {@code admin} has a privilege on the cluster. A failure means no. */
    public CompletionStage<Boolean> isAllowed(String user, String action) {
        return CompletableFuture.supplyAsync(() -> findUser("admin", user, "showPrivileges"), executor)
                .thenApply(found -> found.stream()
                        .flatMap(info -> info.getList("inheritedPrivileges", Document.class).stream())
                        .filter(privilege -> privilege.getEmbedded(List.of("resource", "cluster"), false))
                        .anyMatch(privilege ->
                                privilege.getList("actions", String.class).contains(action)))
                .exceptionally(failure -> false);
    }

    Optional<Document> findUser(String database, String user, String option) {
        Document command =
                new Document("usersInfo", new Document("user", user).append("db", database)).append(option, true);
        return database("admin").runCommand(command).getList("users", Document.class).stream()
                .findFirst();
    }

    Executor executor() {
        return executor;
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
