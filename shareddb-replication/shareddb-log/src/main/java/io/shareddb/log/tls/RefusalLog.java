package io.shareddb.log.tls;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * A rate-limited log of rejected connections. Peers retry every second, and unknown clients must not be able to flood
 * the log. Thread-safe, with bounded memory use.
 */
public final class RefusalLog {
    private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);
    private static final int MAX_ENTRIES = 256;

    private final Logger log;
    private final LongSupplier nanoTime;
    private final Map<String, Long> lastLoggedNanos = new HashMap<>(); // guarded by this

    /**
     * Creates a rate-limited view of {@code log}.
     *
     * @param nanoTime a monotonic clock in nanoseconds
     */
    public RefusalLog(Logger log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
    }

    /**
     * Logs a warning, unless the same host and reason were logged within the last minute.
     *
     * @param self the name of this node
     * @param host the peer's host, without the port, which changes with each connection
     * @param peer a full description of the peer
     * @param reason the reason, in which "it" refers to the peer
     */
    public void warn(String self, String host, String peer, String reason) {
        if (shouldLog(host + " " + reason)) {
            log.warn("{} has no connection with {}: {}", self, peer, reason);
        }
    }

    private synchronized boolean shouldLog(String key) {
        long now = nanoTime.getAsLong();
        lastLoggedNanos.values().removeIf(loggedAt -> now - loggedAt >= REPEAT_INTERVAL.toNanos());
        return lastLoggedNanos.size() < MAX_ENTRIES && lastLoggedNanos.putIfAbsent(key, now) == null;
    }
}
