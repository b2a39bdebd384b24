package io.shareddb.proxy.postgresql.node;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.shareddb.engine.postgresql.catalog.StoredCode;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.log.io.WorkerPools;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.postgresql.sql.CatalogEffects;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the {@link CatalogEffects} of each database in use. A known change invalidates the entries. A periodic reload
 * in the background finds the other changes. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed load yields CatalogEffects.UNKNOWN.
public final class CatalogCache implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CatalogCache.class);
    private static final int MAX_BYTES = 8 << 20;
    private static final int ENTRY_BYTES = 1 << 10;
    private static final Duration MIN_REFRESH_INTERVAL = Duration.ofSeconds(5);
    private static final int REFRESH_INTERVAL_PER_LOAD_TIME = 100;

    private final CommittedHistory history;
    private final LocalEngine engine;
    private final ReadProgress progress;
    private final ExecutorService loader = WorkerPools.create(1, LocalEngine.MAX_QUEUED, "proxy-catalog");
    private final AtomicLong generation = new AtomicLong();
    private final Map<String, CompletableFuture<CatalogEffects>> queued = new ConcurrentHashMap<>();
    private final Cache<String, Snapshot> snapshots = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(MAX_BYTES)
            .weigher((String database, Snapshot snapshot) ->
                    ENTRY_BYTES + snapshot.effects().heapBytes())
            .build();

    private record Version(long generation, long catalogSeq) {}

    private record Snapshot(
            CatalogEffects effects, Version version, long seq, long refreshNanos, AtomicBoolean refreshing) {}

    CatalogCache(CommittedHistory history, LocalEngine engine, ReadProgress progress) {
        this.history = history;
        this.engine = engine;
        this.progress = progress;
    }

    /** Makes all entries invalid, after a change on this node's engine. */
    public void invalidate() {
        generation.incrementAndGet();
    }

    /**
     * Returns the cached effects, or null if the caller must {@link #load} them.
     *
     * @param acceptsInvalid whether an entry from before the last change is good enough
     */
    public @Nullable CatalogEffects get(String database, boolean acceptsInvalid) {
        Snapshot snapshot = snapshots.getIfPresent(database);
        if (snapshot == null || !(acceptsInvalid || snapshot.version().equals(version()))) {
            return null;
        }
        long overdueNanos = System.nanoTime() - snapshot.refreshNanos();
        if (overdueNanos > MIN_REFRESH_INTERVAL.toNanos() && snapshot.seq() != history.committedSeq()) {
            return null; // The database has not been in use, so the entry has missed its reloads.
        }
        if (overdueNanos > 0
                && (snapshot.seq() != history.committedSeq()
                        || snapshot.effects().equals(CatalogEffects.UNKNOWN))
                && snapshot.refreshing().compareAndSet(false, true)) {
            load(database);
        }
        return snapshot.effects();
    }

    /** Reads the catalog at some time after this call. Callers share a load that has not started yet. */
    public CompletionStage<CatalogEffects> load(String database) {
        CompletableFuture<CatalogEffects> result = new CompletableFuture<>();
        CompletableFuture<CatalogEffects> shared = queued.putIfAbsent(database, result);
        if (shared != null) {
            return shared;
        }
        LocalEngine.submit(loader, () -> reload(database)).whenComplete((effects, failure) -> {
            queued.remove(database, result);
            result.complete(failure == null ? effects : CatalogEffects.UNKNOWN);
        });
        return result;
    }

    private Version version() {
        return new Version(generation.get(), Math.min(progress.catalogSeq(), progress.appliedSeq()));
    }

    private CatalogEffects reload(String database) {
        queued.remove(database);
        Version version = version();
        long seq = history.appliedSeq();
        long startNanos = System.nanoTime();
        CatalogEffects effects =
                engine.server().map(server -> read(server, database)).orElse(CatalogEffects.UNKNOWN);
        long loadNanos = effects.equals(CatalogEffects.UNKNOWN) ? 0 : System.nanoTime() - startNanos;
        long intervalNanos = Math.max(MIN_REFRESH_INTERVAL.toNanos(), REFRESH_INTERVAL_PER_LOAD_TIME * loadNanos);
        snapshots.put(
                database, new Snapshot(effects, version, seq, System.nanoTime() + intervalNanos, new AtomicBoolean()));
        return effects;
    }

    private static CatalogEffects read(PostgresServer server, String database) {
        CatalogEffects.Builder effects = new CatalogEffects.Builder();
        try {
            StoredCode.read(server, database, effects::add);
            return effects.build();
        } catch (SQLException e) {
            log.debug("cannot read the catalog of {}: {}", database, e.toString());
            return CatalogEffects.UNKNOWN;
        }
    }

    @Override
    public void close() {
        loader.shutdownNow();
    }
}
