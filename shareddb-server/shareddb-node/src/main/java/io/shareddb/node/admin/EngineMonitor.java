package io.shareddb.node.admin;

import io.shareddb.engine.monitor.ConnectionActivity;
import io.shareddb.engine.monitor.EngineMetric;
import io.shareddb.engine.monitor.StatusReader;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.WorkerPools;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queries this node's engine for its connections and metrics. Results are cached, so the load on the engine is
 * negligible. Thread-safe. Queries run on a background thread.
 */
public final class EngineMonitor implements AutoCloseable {
    private final Supplier<Optional<StatusReader>> engine;
    private final ExecutorService executor =
            WorkerPools.create(1, WorkerPools.UNBOUNDED, DaemonThreads.factory("engine-monitor"));
    private final CachedQuery<Long, ConnectionActivity> connections =
            new CachedQuery<>(StatusReader::connections, Duration.ofMillis(500));
    private final CachedQuery<EngineMetric, Double> metrics =
            new CachedQuery<>(StatusReader::metrics, Duration.ofSeconds(5));

    /**
     * Creates a monitor.
     *
     * @param engine supplies the engine's reader, or empty while this node has no engine
     */
    public EngineMonitor(Supplier<Optional<StatusReader>> engine) {
        this.engine = engine;
    }

    /**
     * Returns the engine's connections by connection ID. The map is empty if the engine is not running or the query
     * fails.
     */
    public CompletableFuture<Map<Long, ConnectionActivity>> connectionActivity() {
        return connections.get();
    }

    /**
     * Returns the engine's metrics. Blocks for at most {@code timeout}, and returns the previous values if the engine
     * takes longer.
     */
    Map<EngineMetric, Double> metrics(Duration timeout) {
        return metrics.get()
                .completeOnTimeout(metrics.lastResult, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }

    /** A query whose result all callers share until it expires. */
    private final class CachedQuery<K, V> {
        private final Function<StatusReader, Map<K, V>> query;
        private final Duration ttl;
        private volatile Map<K, V> lastResult = Map.of();
        private @Nullable CompletableFuture<Map<K, V>> cached; // Guarded by this.
        private long startedNanos; // Guarded by this.

        CachedQuery(Function<StatusReader, Map<K, V>> query, Duration ttl) {
            this.query = query;
            this.ttl = ttl;
        }

        /** Returns the cached or pending result. Starts a new query if the cached result has expired. */
        synchronized CompletableFuture<Map<K, V>> get() {
            CompletableFuture<Map<K, V>> future = cached;
            if (future == null || (future.isDone() && System.nanoTime() - startedNanos > ttl.toNanos())) {
                startedNanos = System.nanoTime();
                future = CompletableFuture.supplyAsync(this::refresh, executor);
                cached = future;
            }
            return future.copy(); // Return a copy, so that one caller's timeout does not affect other callers.
        }

        private Map<K, V> refresh() {
            Map<K, V> result = engine.get().map(query).orElse(Map.of());
            lastResult = result;
            return result;
        }
    }
}
