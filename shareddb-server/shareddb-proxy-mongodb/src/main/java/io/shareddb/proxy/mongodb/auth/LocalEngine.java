package io.shareddb.proxy.mongodb.auth;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mongodb.managed.ManagedMongo;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.WorkerPools;
import io.shareddb.proxy.ProxyHost;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.bson.Document;

/** The proxy's own queries of this node's engine, and the threads that run them. Thread-safe. */
public final class LocalEngine implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int THREADS = 2;
    private static final int MAX_QUEUED_TASKS = 10_000;

    private final ProxyHost host;
    private final ExecutorService executor =
            WorkerPools.create(THREADS, MAX_QUEUED_TASKS, DaemonThreads.factory("proxy-logins"));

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

    Executor executor() {
        return executor;
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
