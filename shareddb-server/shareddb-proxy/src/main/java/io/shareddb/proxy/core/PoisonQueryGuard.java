package io.shareddb.proxy.core;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Blocks statements that are suspected of crashing engines. Thread-safe.
 *
 * <p>Clients often retry a failed statement, and each retry could crash another engine. A statement that was running
 * during two crashes, without completing in between, is therefore blocked for a while. Afterwards, one attempt is
 * allowed. If that attempt completes, the statement is no longer a suspect. Otherwise it is blocked for twice as long.
 *
 * <p>Statements are identified by their fingerprints.
 */
public final class PoisonQueryGuard {
    private static final int CRASH_THRESHOLD = 2;
    private static final int MAX_SUSPECTS = 1_000;
    private static final Duration INITIAL_BLOCK_DURATION = Duration.ofSeconds(10);
    private static final int MAX_DOUBLINGS = 6;

    /**
     * Failures within this window count as one crash, because all sessions lose a crashed engine at about the same
     * time.
     */
    private static final Duration SAME_CRASH_WINDOW = Duration.ofMillis(500);

    private static final Duration RETENTION = Duration.ofHours(1);

    private final Map<Long, Suspect> suspects = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private volatile long lastCrashNanos;

    /**
     * The crash history of one statement.
     *
     * @param crashes the number of engine crashes while the statement was running
     * @param crashNanos the time of the last crash
     * @param blockedSinceNanos the time at which the current block started
     */
    private record Suspect(int crashes, long crashNanos, long blockedSinceNanos) {
        Duration blockDuration() {
            return INITIAL_BLOCK_DURATION.multipliedBy(1L << Math.min(crashes - CRASH_THRESHOLD, MAX_DOUBLINGS));
        }
    }

    /**
     * Creates a guard without suspects.
     *
     * @param nanoTime a monotonic clock, such as {@link System#nanoTime}
     */
    public PoisonQueryGuard(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns whether no statement is suspected, in which case callers need not compute fingerprints. */
    public boolean isEmpty() {
        if (!suspects.isEmpty() && nanoTime.getAsLong() - lastCrashNanos > RETENTION.toNanos()) {
            suspects.clear();
        }
        return suspects.isEmpty();
    }

    /** Records that an engine on any node terminated while it was executing the statement. */
    public void recordCrash(long fingerprint) {
        long now = nanoTime.getAsLong();
        lastCrashNanos = now;
        if (suspects.size() >= MAX_SUSPECTS) {
            suspects.values()
                    .removeIf(suspect ->
                            now - suspect.crashNanos() > RETENTION.toNanos() || suspect.crashes() < CRASH_THRESHOLD);
        }
        suspects.merge(
                fingerprint,
                new Suspect(1, now, now),
                (known, fresh) -> now - known.crashNanos() < SAME_CRASH_WINDOW.toNanos()
                        ? known
                        : new Suspect(known.crashes() + 1, now, now));
    }

    /** Records that an engine executed the statement without crashing, which clears the suspicion. */
    public void recordCompletion(long fingerprint) {
        suspects.remove(fingerprint);
    }

    /**
     * Returns how long the statement remains blocked, or empty if it may run now. When a block has expired, only one
     * caller is admitted, and the block restarts for all other callers.
     */
    public Optional<Duration> checkBlocked(long fingerprint) {
        Suspect suspect = suspects.get(fingerprint);
        if (suspect == null || suspect.crashes() < CRASH_THRESHOLD) {
            return Optional.empty();
        }
        long now = nanoTime.getAsLong();
        Duration remaining = suspect.blockDuration().minusNanos(now - suspect.blockedSinceNanos());
        boolean admitted = (remaining.isNegative() || remaining.isZero())
                && suspects.replace(fingerprint, suspect, new Suspect(suspect.crashes(), suspect.crashNanos(), now));
        return admitted ? Optional.empty() : Optional.of(remaining.isNegative() ? Duration.ZERO : remaining);
    }
}
