package io.shareddb.cluster.role.loop;

import java.time.Duration;

/**
 * Exponential back-off: the delay between attempts doubles with each consecutive failure, up to a maximum. Role thread
 * only.
 */
public final class BackOff {
    private final RoleExecutor executor;
    private final Duration initialDelay;
    private final Duration maxDelay;
    private int failures;
    private long nextAttemptNanos;

    public BackOff(RoleExecutor executor, Duration initialDelay, Duration maxDelay) {
        this.executor = executor;
        this.initialDelay = initialDelay;
        this.maxDelay = maxDelay;
        this.nextAttemptNanos = executor.nanoTime();
    }

    /** Returns the number of consecutive failures. */
    public int failures() {
        return failures;
    }

    public void recordFailure() {
        long delayNanos = initialDelay.toNanos();
        for (int i = 0; i < failures && delayNanos < maxDelay.toNanos(); i++) {
            delayNanos *= 2;
        }
        failures++;
        nextAttemptNanos = executor.nanoTime() + Math.min(delayNanos, maxDelay.toNanos());
    }

    public void reset() {
        failures = 0;
        nextAttemptNanos = executor.nanoTime();
    }

    /** Schedules {@code wake} for the time when the next attempt may start. */
    public void wakeWhenDue(Runnable wake) {
        executor.schedule(Duration.ofNanos(Math.max(0, nextAttemptNanos - executor.nanoTime())), wake);
    }

    /** Returns whether the next attempt may start. Otherwise schedules {@code wake} for the time when it may. */
    public boolean isDue(Runnable wake) {
        if (nextAttemptNanos - executor.nanoTime() <= 0) {
            return true;
        }
        wakeWhenDue(wake);
        return false;
    }
}
