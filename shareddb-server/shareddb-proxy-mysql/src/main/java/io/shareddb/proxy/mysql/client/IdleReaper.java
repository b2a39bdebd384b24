package io.shareddb.proxy.mysql.client;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mysql.backend.BackendPool;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Periodically applies the idle timeouts to all sessions and pooled backends, each on its own event loop. Thread-safe.
 */
public final class IdleReaper {
    /** The time for which an idle session keeps its backends while the engine {@linkplain #isShort runs short}. */
    public static final Duration SHORTAGE_DELAY = Duration.ofSeconds(10);

    private static final Duration MAX_PERIOD = SHORTAGE_DELAY.dividedBy(4);
    private static final Duration MIN_PERIOD = Duration.ofMillis(50);

    private final ProxyConfig config;
    private final SessionRegistry sessions;
    private final BackendPool pool;
    private final AtomicLong lastEvictionNanos = new AtomicLong(System.nanoTime() - MIN_PERIOD.toNanos());

    private final Set<Channel> connections = ConcurrentHashMap.newKeySet();
    private volatile int maxConnections;

    public IdleReaper(ProxyConfig config, SessionRegistry sessions, BackendPool pool) {
        this.config = config;
        this.sessions = sessions;
        this.pool = pool;
    }

    /** Starts the periodic check, which runs until {@code loops} shuts down. */
    public void start(EventLoopGroup loops) {
        ProxyConfig.Timeouts timeouts = config.timeouts();
        Duration shortest = timeouts.idle();
        for (Duration other :
                new Duration[] {timeouts.interactiveIdle(), timeouts.slowReader(), timeouts.engineIdle()}) {
            shortest = other.compareTo(shortest) < 0 ? other : shortest;
        }
        long periodNanos = Math.max(MIN_PERIOD.toNanos(), Math.min(shortest.toNanos() / 4, MAX_PERIOD.toNanos()));
        var _ = loops.next().scheduleAtFixedRate(() -> tick(false), periodNanos, periodNanos, TimeUnit.NANOSECONDS);
    }

    /** Makes idle sessions release their backends immediately, because the engine accepts no more connections. */
    public void evictNow() {
        long now = System.nanoTime();
        long last = lastEvictionNanos.get();
        if (now - last >= MIN_PERIOD.toNanos() && lastEvictionNanos.compareAndSet(last, now)) {
            pool.clear();
            tick(true);
        }
    }

    /** Counts a connection to this node's engine, whose {@code max_connections} is {@code limit}. Idempotent. */
    public void count(Channel connection, int limit) {
        maxConnections = limit;
        if (connections.add(connection)) {
            var _ = connection.closeFuture().addListener(closed -> connections.remove(connection));
        }
    }

    /** Returns whether sessions hold more than half of the engine's connections. The operator needs some too. */
    public boolean isShort() {
        return connections.size() > maxConnections / 2;
    }

    private void tick(boolean underPressure) {
        pool.evictExpired();
        long now = System.nanoTime();
        for (SessionHandle session : sessions.all()) {
            session.eventLoop().execute(() -> session.checkIdle(now, underPressure));
        }
    }
}
