package io.shareddb.proxy.mysql.auth;

import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Slows down password guessing by delaying the error for a wrong password. The first failure of a user from an address
 * is delayed by {@value #FIRST_MILLIS} ms. Each further failure doubles the delay, up to {@value #MAX_MILLIS} ms. A
 * successful login, or {@value #FORGET_MINUTES} minutes without a failure, resets the delay. The next attempt waits for
 * any remainder of the delay. Thread-safe.
 */
public final class FailedLogins {
    static final long FIRST_MILLIS = 100;
    static final long MAX_MILLIS = 5_000;
    static final long FORGET_MINUTES = 10;
    private static final int MAX_ENTRIES = 20_000;

    private record Key(InetAddress address, String user) {}

    private record Failures(int count, long lastNanos) {
        Duration delay() {
            return Duration.ofMillis(Math.min(MAX_MILLIS, FIRST_MILLIS << Math.min(count - 1, 20)));
        }
    }

    private final LongSupplier nanos;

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
     * @param nanos a monotonic clock such as {@link System#nanoTime}
     */
    public FailedLogins(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Records a failure and returns how long to delay the error. */
    public synchronized Duration failed(InetAddress address, String user) {
        long now = nanos.getAsLong();
        Failures next = failures.compute(new Key(address, user), (key, known) -> {
            boolean recent = known != null && now - known.lastNanos() < TimeUnit.MINUTES.toNanos(FORGET_MINUTES);
            return new Failures(recent ? Math.min(known.count() + 1, 30) : 1, now);
        });
        return next.delay();
    }

    /** Returns how long the next attempt must wait. Part of the last delay remains if the client disconnected early. */
    public synchronized Duration remainingDelay(InetAddress address, String user) {
        Failures known = failures.get(new Key(address, user));
        Duration left = known == null ? Duration.ZERO : known.delay().minusNanos(nanos.getAsLong() - known.lastNanos());
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** Resets the delay after a successful login. */
    public synchronized void succeeded(InetAddress address, String user) {
        failures.remove(new Key(address, user));
    }
}
