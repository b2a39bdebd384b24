package io.shareddb.proxy.mysql.cluster;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches the {@link SessionDefaults} of this node's engine. Thread-safe, never blocks. */
public final class SessionDefaultsCache {
    private static final Logger log = LoggerFactory.getLogger(SessionDefaultsCache.class);

    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);

    private final Supplier<Optional<DataSource>> engine;
    private final ThreadPoolExecutor executor = new ThreadPoolExecutor(
            0,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("session-defaults", true));
    private final AtomicLong lastRefreshNanos = new AtomicLong(System.nanoTime() - TTL.toNanos());
    private volatile SessionDefaults cached = SessionDefaults.DEFAULT;

    /** Creates a cache. {@code engine} supplies an empty value while the engine is not running. */
    public SessionDefaultsCache(Supplier<Optional<DataSource>> engine) {
        this.engine = engine;
    }

    /**
     * Returns the cached defaults for a new session. If they are stale, a background refresh starts for later sessions.
     */
    public SessionDefaults get() {
        long lastRefresh = lastRefreshNanos.get();
        long now = System.nanoTime();
        if (now - lastRefresh > TTL.toNanos() && lastRefreshNanos.compareAndSet(lastRefresh, now)) {
            executor.execute(this::read);
        }
        return cached;
    }

    /** Reloads the defaults now. The result never fails. */
    public CompletionStage<Void> refresh() {
        return CompletableFuture.runAsync(this::read, executor);
    }

    private void read() {
        engine.get().ifPresent(source -> {
            try (AdminSession session = AdminSession.open(source, QUERY_TIMEOUT)) {
                cached = SessionDefaults.read(session);
            } catch (EngineException e) {
                log.debug("cannot read the engine's global variables: {}", e.toString());
            }
        });
    }
}
