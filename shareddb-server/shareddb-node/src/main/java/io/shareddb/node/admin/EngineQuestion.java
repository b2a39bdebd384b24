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
 * A question to this node's engine that is sent now and then, however many want to know the answer. Thread-safe, does
 * not block.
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
    private @Nullable CompletableFuture<T> asked; // guarded by this
    private long askedNanos; // guarded by this

    /** Sends the question; blocks. */
    @FunctionalInterface
    interface Asking<T> {
        T ask(Source source, Connection connection) throws SQLException;
    }

    /**
     * Prepares; nothing is asked yet.
     *
     * @param none the answer while the engine does not run, or fails
     * @param fresh for how long an answer is good enough
     * @param executor may block
     */
    EngineQuestion(Supplier<Optional<Source>> engine, Asking<T> asking, T none, Duration fresh, Executor executor) {
        this.engine = engine;
        this.asking = asking;
        this.none = none;
        this.last = none;
        this.fresh = fresh;
        this.executor = executor;
    }

    /** What the engine said last. */
    T last() {
        return last;
    }

    /** What it says now, or said a moment ago. */
    synchronized CompletableFuture<T> now() {
        CompletableFuture<T> known = asked;
        if (known == null || (known.isDone() && System.nanoTime() - askedNanos > fresh.toNanos())) {
            askedNanos = System.nanoTime();
            known = CompletableFuture.supplyAsync(this::ask, executor);
            asked = known;
        }
        return known.copy(); // whoever gives up waiting does so alone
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
