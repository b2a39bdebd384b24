package io.shareddb.proxy.core;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Statements that engines were executing when they ended. One that was there twice, and was never answered in between,
 * is refused for a while: clients often repeat what failed, and each time another engine would end. After that while it
 * may try again, once; if it is answered it was none, else it is refused for twice as long. Thread-safe.
 *
 * <p>Statements are known by their fingerprints.
 */
public final class CrashSuspects {
    private static final int ENDINGS = 2;
    private static final int MAX_SUSPECTS = 1_000;
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(10);
    private static final int MAX_DOUBLINGS = 6;

    /** Sessions lose what they execute at about the same time when one engine ends. */
    private static final Duration SAME_ENDING = Duration.ofMillis(500);

    private static final Duration MEMORY = Duration.ofHours(1);

    private final Map<Long, Suspect> suspects = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private volatile long lastLossNanos;

    /**
     * One statement.
     *
     * @param endings engines that ended over it, perhaps
     * @param endedNanos when the last one did
     * @param pausedNanos since when it has been refused
     */
    private record Suspect(int endings, long endedNanos, long pausedNanos) {
        Duration pause() {
            return FIRST_PAUSE.multipliedBy(1L << Math.min(endings - ENDINGS, MAX_DOUBLINGS));
        }
    }

    /** @param nanoTime as {@link System#nanoTime} */
    public CrashSuspects(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Nothing is suspected: fingerprints need not be taken. */
    public boolean isEmpty() {
        if (!suspects.isEmpty() && nanoTime.getAsLong() - lastLossNanos > MEMORY.toNanos()) {
            suspects.clear();
        }
        return suspects.isEmpty();
    }

    /** An engine, here or elsewhere, ended while it executed the statement. */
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

    /** An engine has executed it, and lives. */
    public void answered(long fingerprint) {
        suspects.remove(fingerprint);
    }

    /** For how long it is refused; empty if it may be executed now. */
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
