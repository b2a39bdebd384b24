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
public final class CrashSuspects {
    private static final int ENDINGS = 2;
    private static final int MAX_SUSPECTS = 1_000;
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(10);
    private static final int MAX_DOUBLINGS = 6;

    /**
     * Failures within this window count as one crash, because all sessions lose a crashed engine at about the same
     * time.
     */
    private static final Duration SAME_ENDING = Duration.ofMillis(500);

    private static final Duration MEMORY = Duration.ofHours(1);

    private final Map<Long, Suspect> suspects = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private volatile long lastLossNanos;

    /**
     * The crash history of one statement.
     *
     * @param endings the number of engine crashes while the statement was running
     * @param endedNanos the time of the last crash
     * @param pausedNanos the time at which the current block started
     */
    private record Suspect(int endings, long endedNanos, long pausedNanos) {
        Duration pause() {
            return FIRST_PAUSE.multipliedBy(1L << Math.min(endings - ENDINGS, MAX_DOUBLINGS));
        }
    }

    /**
     * Creates a guard without suspects.
     *
     * @param nanoTime a monotonic clock, such as {@link System#nanoTime}
     */
    public CrashSuspects(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns whether no statement is suspected, in which case callers need not compute fingerprints. */
    public boolean isEmpty() {
        if (!suspects.isEmpty() && nanoTime.getAsLong() - lastLossNanos > MEMORY.toNanos()) {
            suspects.clear();
        }
        return suspects.isEmpty();
    }

    /** Records that an engine on any node terminated while it was executing the statement. */
    public void lost(long fingerprint) {
        long now = nanoTime.getAsLong();
        lastLossNanos = now;
        if (suspects.size() >= MAX_SUSPECTS) {
            suspects.values()
                    .removeIf(known -> now - known.endedNanos() > MEMORY.toNanos() || known.endings() < ENDINGS);
        }
        suspects.merge(
                fingerprint,
                new Suspect(1, now, now),
                (known, fresh) -> now - known.endedNanos() < SAME_ENDING.toNanos()
                        ? known
                        : new Suspect(known.endings() + 1, now, now));
    }

    /** Records that an engine executed the statement without crashing, which clears the suspicion. */
    public void answered(long fingerprint) {
        suspects.remove(fingerprint);
    }

    /**
     * Returns how long the statement remains blocked, or empty if it may run now. When a block has expired, only one
     * caller is admitted, and the block restarts for all other callers.
     */
    public Optional<Duration> refused(long fingerprint) {
        Suspect known = suspects.get(fingerprint);
        if (known == null || known.endings() < ENDINGS) {
            return Optional.empty();
        }
        long now = nanoTime.getAsLong();
        Duration left = known.pause().minusNanos(now - known.pausedNanos());
        boolean tries = (left.isNegative() || left.isZero())
                && suspects.replace(fingerprint, known, new Suspect(known.endings(), known.endedNanos(), now));
        return tries ? Optional.empty() : Optional.of(left.isNegative() ? Duration.ZERO : left);
    }
}
