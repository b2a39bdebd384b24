package io.shareddb.proxy.mysql.client;

import io.netty.channel.EventLoopGroup;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mysql.backend.BackendPool;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Periodically applies the idle timeouts to all sessions and pooled backends, each on its own event loop. Thread-safe.
 */
public final class IdleWatch {
    private static final Duration MAX_PERIOD = Duration.ofSeconds(5);
    private static final Duration MIN_PERIOD = Duration.ofMillis(50);

    private final ProxyConfig config;
    private final SessionRegistry sessions;
    private final BackendPool pool;
    private final AtomicLong pressedNanos = new AtomicLong(System.nanoTime() - MIN_PERIOD.toNanos());

    public IdleWatch(ProxyConfig config, SessionRegistry sessions, BackendPool pool) {
        this.config = config;
        this.sessions = sessions;
        this.pool = pool;
    }

    /** Starts the periodic check, which runs until {@code loops} shuts down. */
    public void start(EventLoopGroup loops) {
        ProxyConfig.Times times = config.times();
        Duration shortest = times.idle();
        for (Duration other : new Duration[] {times.interactiveIdle(), times.slowReader(), times.engineIdle()}) {
            shortest = other.compareTo(shortest) < 0 ? other : shortest;
        }
        long periodNanos = Math.max(MIN_PERIOD.toNanos(), Math.min(shortest.toNanos() / 4, MAX_PERIOD.toNanos()));
        var unused =
                loops.next().scheduleAtFixedRate(() -> look(false), periodNanos, periodNanos, TimeUnit.NANOSECONDS);
    }

    /** Makes idle sessions release their backends immediately, because the engine accepts no more connections. */
    public void press() {
        long now = System.nanoTime();
        long last = pressedNanos.get();
        if (now - last >= MIN_PERIOD.toNanos() && pressedNanos.compareAndSet(last, now)) {
            pool.clear();
            look(true);
        }
    }

    private void look(boolean pressed) {
        pool.look();
        long now = System.nanoTime();
        for (SessionHandle session : sessions.all()) {
            session.eventLoop().execute(() -> session.checkIdle(now, pressed));
        }
    }
}
