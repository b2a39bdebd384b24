package io.shareddb.proxy.core;

import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Slows down password guessing by delaying the error for a wrong password. The first failure of a user from an address
 * is delayed by {@value #INITIAL_DELAY_MILLIS} ms. Each further failure doubles the delay, up to {@value
 * #MAX_DELAY_MILLIS} ms. A successful login, or {@value #EXPIRY_MINUTES} minutes without a failure, resets the delay.
 * The next attempt waits for any remainder of the delay. Thread-safe.
 */
public final class FailedLogins {
    static final long INITIAL_DELAY_MILLIS = 100;
    static final long MAX_DELAY_MILLIS = 5_000;
    static final long EXPIRY_MINUTES = 10;
    private static final int MAX_ENTRIES = 20_000;

    private record Key(InetAddress address, String user) {}

    private record Failures(int count, long lastNanos) {
        Duration delay() {
            return Duration.ofMillis(Math.min(MAX_DELAY_MILLIS, INITIAL_DELAY_MILLIS << Math.min(count - 1, 20)));
        }
    }

    private final LongSupplier nanoClock;

    // Strict LRU order. With a frequency-based cache, an attacker could get a new failure evicted early.
    private final Map<Key, Failures> failures = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, Failures> eldest) {
            return size() > MAX_ENTRIES;
        }
    }; // Guarded by this, because logins run on all event loops.

    /**
     * Creates an empty record of failures.
     *
     * @param nanoClock a monotonic clock such as {@link System#nanoTime}
     */
    public FailedLogins(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Records a failure and returns how long to delay the error. */
    public synchronized Duration recordFailure(InetAddress address, String user) {
        long now = nanoClock.getAsLong();
        Failures next = failures.compute(new Key(address, user), (key, previous) -> {
            boolean recent = previous != null && now - previous.lastNanos() < TimeUnit.MINUTES.toNanos(EXPIRY_MINUTES);
            return new Failures(recent ? Math.min(previous.count() + 1, 30) : 1, now);
        });
        return next.delay();
    }

    /** Returns how long the next attempt must wait. Part of the last delay remains if the client disconnected early. */
    public synchronized Duration remainingDelay(InetAddress address, String user) {
        Failures previous = failures.get(new Key(address, user));
        Duration remaining = previous == null
                ? Duration.ZERO
                : previous.delay().minusNanos(nanoClock.getAsLong() - previous.lastNanos());
        return remaining.isNegative() ? Duration.ZERO : remaining;
    }

    /** Resets the delay after a successful login. */
    public synchronized void recordSuccess(InetAddress address, String user) {
        failures.remove(new Key(address, user));
    }
}
