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
final class EngineQuestion<T> {
    private static final Logger log = LoggerFactory.getLogger(EngineQuestion.class);
    private static final int SILENCE_MILLIS = 5_000;
    private static final Executor DIRECT = Runnable::run;

    private final Supplier<Optional<Source>> engine;
    private final Asking<T> asking;
    private final T none;
    private final Duration fresh;
    private final Executor executor;
    private volatile T last;
    private @Nullable CompletableFuture<T> asked; // Guarded by this.
    private long askedNanos; // Guarded by this.

    /** Runs the query on a connection. May block. */
    @FunctionalInterface
    interface Asking<T> {
        T ask(Source source, Connection connection) throws SQLException;
    }

    /**
     * Creates the query without running it.
     *
     * @param none the result to use if the engine is not running or the query fails
     * @param fresh how long a result stays in the cache
     * @param executor runs the query, and must allow blocking
     */
    EngineQuestion(Supplier<Optional<Source>> engine, Asking<T> asking, T none, Duration fresh, Executor executor) {
        this.engine = engine;
        this.asking = asking;
        this.none = none;
        this.last = none;
        this.fresh = fresh;
        this.executor = executor;
    }

    /** Returns the most recent result without querying the engine. */
    T last() {
        return last;
    }

    /** Returns the cached or pending result. Starts a new query if the cached result has expired. */
    synchronized CompletableFuture<T> now() {
        CompletableFuture<T> known = asked;
        if (known == null || (known.isDone() && System.nanoTime() - askedNanos > fresh.toNanos())) {
            askedNanos = System.nanoTime();
            known = CompletableFuture.supplyAsync(this::ask, executor);
            asked = known;
        }
        return known.copy(); // Return a copy, so that one caller's timeout does not affect other callers.
    }

    private T ask() {
        Optional<Source> source = engine.get();
        T answer = none;
        if (source.isPresent()) {
            try (Connection connection = source.get().administration().getConnection()) {
                connection.setNetworkTimeout(DIRECT, SILENCE_MILLIS);
                answer = asking.ask(source.get(), connection);
            } catch (SQLException e) {
                log.debug("the engine does not tell what it does: {}", e.toString());
            }
        }
        last = answer;
        return answer;
    }
}
