package io.shareddb.proxy.mongodb.auth;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mongodb.managed.ManagedMongo;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.WorkerPools;
import io.shareddb.proxy.ProxyHost;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.bson.Document;

/** The proxy's own queries of this node's engine, and the threads that run them. Thread-safe. */
public final class LocalEngine implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int THREADS = 2;
    private static final int MAX_QUEUED_TASKS = 10_000;
    private static final int MAX_QUEUED_CHANGES = 100;

    private final ProxyHost host;
    private final ExecutorService executor =
            WorkerPools.create(THREADS, MAX_QUEUED_TASKS, DaemonThreads.factory("proxy-logins"));

    /** A change of settings takes seconds, and must not delay the logins. */
    private final ExecutorService settingsExecutor =
            WorkerPools.create(1, MAX_QUEUED_CHANGES, DaemonThreads.factory("proxy-settings"));

    public LocalEngine(ProxyHost host) {
        this.host = host;
    }

    /** Returns the engine, or throws {@link EngineException} if it is not running. */
    public ManagedMongo process() {
        return (ManagedMongo)
                host.runningEngine().orElseThrow(() -> new EngineException("this node's engine is not running"));
    }

    /** Returns a user with the keys that the engine stores for it. */
    Optional<Document> findUser(String database, String user) {
        Document command = new Document("usersInfo", new Document("user", user).append("db", database))
                .append("showCredentials", true);
        Document reply =
                Document.parse(process().server().admin(command, TIMEOUT).toJson());
        return reply.getList("users", Document.class).stream().findFirst();
    }

    /** Runs a change of the engine's settings after the earlier ones. The stage fails if too many are waiting. */
    public <T> CompletionStage<T> changeSettings(Function<ManagedMongo, T> change) {
        try {
            return CompletableFuture.supplyAsync(() -> change.apply(process()), settingsExecutor);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    Executor executor() {
        return executor;
    }

    @Override
    public void close() {
        executor.shutdownNow();
        settingsExecutor.shutdownNow();
    }
}
