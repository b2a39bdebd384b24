package io.shareddb.node.admin;

import io.shareddb.node.admin.EngineMonitor.Source;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A query against this node's engine whose result is cached and shared by all callers. Thread-safe and non-blocking.
 */
final class CachedEngineQuery<T> {
    private static final Logger log = LoggerFactory.getLogger(CachedEngineQuery.class);
    private static final int NETWORK_TIMEOUT_MILLIS = 5_000;
    private static final Executor DIRECT = Runnable::run;

    private final Supplier<Optional<Source>> engine;
    private final Loader<T> loader;
    private final T fallback;
    private final Duration ttl;
    private final Executor executor;
    private volatile T lastResult;
    private @Nullable CompletableFuture<T> cached; // Guarded by this.
    private long startedNanos; // Guarded by this.

    /** Runs the query on a connection. May block. */
    @FunctionalInterface
    interface Loader<T> {
        T load(Source source, Connection connection) throws SQLException;
    }

    /**
     * Creates the query without running it.
     *
     * @param fallback the result to use if the engine is not running or the query fails
     * @param ttl how long a result stays in the cache
     * @param executor runs the query, and must allow blocking
     */
    CachedEngineQuery(
            Supplier<Optional<Source>> engine, Loader<T> loader, T fallback, Duration ttl, Executor executor) {
        this.engine = engine;
        this.loader = loader;
        this.fallback = fallback;
        this.lastResult = fallback;
        this.ttl = ttl;
        this.executor = executor;
    }

    /** Returns the most recent result without querying the engine. */
    T lastResult() {
        return lastResult;
    }

    /** Returns the cached or pending result. Starts a new query if the cached result has expired. */
    synchronized CompletableFuture<T> get() {
        CompletableFuture<T> future = cached;
        if (future == null || (future.isDone() && System.nanoTime() - startedNanos > ttl.toNanos())) {
            startedNanos = System.nanoTime();
            future = CompletableFuture.supplyAsync(this::refresh, executor);
            cached = future;
        }
        return future.copy(); // Return a copy, so that one caller's timeout does not affect other callers.
    }

    private T refresh() {
        Optional<Source> source = engine.get();
        T result = fallback;
        if (source.isPresent()) {
            try (Connection connection = source.get().administration().getConnection()) {
                connection.setNetworkTimeout(DIRECT, NETWORK_TIMEOUT_MILLIS);
                result = loader.load(source.get(), connection);
            } catch (SQLException e) {
                log.debug("the engine does not tell what it does: {}", e.toString());
            }
        }
        lastResult = result;
        return result;
    }
}
