package io.shareddb.cluster.role.loop;

import java.time.Duration;

/**
 * Limits the share of time for which the repeated switchovers of a drain or a stop hold the clients. The delay after a
 * failure is a multiple of the time for which the clients were held, and that multiple doubles with each failure. Role
 * thread only.
 */
public final class HoldBackOff {
    private static final int FIRST_FACTOR = 3;
    private static final int MAX_FACTOR = 48;
    private static final Duration MAX_DELAY = Duration.ofMinutes(2);

    private final RoleExecutor executor;
    private int factor = FIRST_FACTOR;
    private long heldNanos;
    private long nextAttemptNanos;

    public HoldBackOff(RoleExecutor executor) {
        this.executor = executor;
        this.nextAttemptNanos = executor.nanoTime();
    }

    /** Adds to the time for which the current switchover has held the clients. */
    public void recordHold(long nanos) {
        heldNanos += nanos;
    }

    /** Starts the delay for the holds since the previous failure. */
    public void recordFailure() {
        nextAttemptNanos = executor.nanoTime() + Math.min(heldNanos * factor, MAX_DELAY.toNanos());
        factor = Math.min(2 * factor, MAX_FACTOR);
        heldNanos = 0;
    }

    /** Returns the rest of the delay, which is zero if the clients may be held again. */
    public Duration remaining() {
        return Duration.ofNanos(Math.max(0, nextAttemptNanos - executor.nanoTime()));
    }

    /** Ends the current delay. The next one is still longer. */
    public void skipDelay() {
        nextAttemptNanos = executor.nanoTime();
    }

    /** Forgets all holds and failures. */
    public void reset() {
        factor = FIRST_FACTOR;
        heldNanos = 0;
        skipDelay();
    }
}
