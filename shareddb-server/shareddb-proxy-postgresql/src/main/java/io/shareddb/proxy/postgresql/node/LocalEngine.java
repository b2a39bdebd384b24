package io.shareddb.proxy.postgresql.node;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.engine.sql.Jdbc.RowMapper;
import io.shareddb.log.io.WorkerPools;
import io.shareddb.proxy.ProxyHost;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the operator's queries on this node's engine, away from the event loops. Thread-safe. */
public final class LocalEngine implements AutoCloseable {
    private static final int THREADS = 4;
    static final int MAX_QUEUED = 2_000;
    private static final int API_RESERVE = 8;
    private static final int MAX_SENDERS = 24;

    // Canceling a commit's wait would make the commit visible before a quorum has it.
    private static final String CANCEL =
            "SELECT pg_cancel_backend(pid) FROM pg_stat_get_activity(?) WHERE wait_event IS DISTINCT FROM 'SyncRep'";

    private final ProxyHost host;
    private final Semaphore senders = new Semaphore(MAX_SENDERS);
    private final AtomicInteger clientSessions = new AtomicInteger();
    private final ThreadPoolExecutor workers = WorkerPools.create(THREADS, MAX_QUEUED, "proxy-engine");
    private final ClientDirectory clients = new ClientDirectory();
    private volatile @Nullable PostgresServer cached; // The host's check of the process is too slow for each read.

    LocalEngine(ProxyHost host) {
        this.host = host;
    }

    /** Runs a blocking task on {@code executor}. The result fails if the queue is full. */
    static <T> CompletableFuture<T> submit(Executor executor, Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(task, executor);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    <T> CompletableFuture<T> submit(Supplier<T> task) {
        return submit(workers, task);
    }

    /** Returns the engine if it has been running since the last change of the node's role. */
    public Optional<PostgresServer> server() {
        PostgresServer server = cached;
        return Optional.ofNullable(server == null ? refresh() : server);
    }

    /**
     * Counts a client's connection to {@code server}. Returns false instead if only the connections remain that are
     * reserved for the management API.
     */
    public boolean admitClient(PostgresServer server) {
        int limit = server.sessionLimit() - Math.min(API_RESERVE, server.sessionLimit() / 4);
        return clientSessions.getAndUpdate(count -> count < limit ? count + 1 : count) < limit;
    }

    /** Ends a connection that {@link #admitClient} has counted. */
    public void releaseClient() {
        clientSessions.decrementAndGet();
    }

    public ClientDirectory clients() {
        return clients;
    }

    /** Returns the permits for replication connections. The engine has more, for the capture and for backups. */
    public Semaphore senders() {
        return senders;
    }

    synchronized @Nullable PostgresServer refresh() {
        cached = host.runningEngine().map(PostgresServer::of).orElse(null);
        return cached;
    }

    /** Cancels the statement of an engine process, unless its commit is waiting for the quorum. */
    public CompletableFuture<Boolean> cancel(int processId) {
        return submit(() -> test(CANCEL, processId));
    }

    /** Returns whether a query has a row with the value true. Blocks. */
    boolean test(String sql, Object... parameters) {
        return query(sql, row -> row.getBoolean(1), parameters).contains(true);
    }

    /**
     * Returns the rows of a query. Blocks.
     *
     * @throws EngineException if the engine is not running or the query fails
     */
    <T> List<T> query(String sql, RowMapper<T> mapper, Object... parameters) {
        PostgresServer server = server().orElseThrow(() -> new EngineException("this node's engine is not running"));
        try (Connection connection = server.operatorConnection()) {
            return Jdbc.query(connection, mapper, sql, parameters);
        } catch (SQLException e) {
            throw new EngineException("cannot query the engine: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        workers.shutdownNow();
        clients.close();
    }
}
