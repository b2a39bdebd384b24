package io.shareddb.cluster.role.loop;

import java.time.Duration;

/**
 * Exponential back-off: the delay between attempts doubles with each consecutive failure, up to a maximum. Role thread
 * only.
 */
public final class BackOff {
    private final RoleExecutor thread;
    private final Duration first;
    private final Duration max;
    private int failures;
    private long notBefore;

    public BackOff(RoleExecutor thread, Duration first, Duration max) {
        this.thread = thread;
        this.first = first;
        this.max = max;
        this.notBefore = thread.nanoTime();
    }

    /** Returns the number of consecutive failures. */
    public int failures() {
        return failures;
    }

    public void failed() {
        long pause = first.toNanos();
        for (int i = 0; i < failures && pause < max.toNanos(); i++) {
            pause *= 2;
        }
        failures++;
        notBefore = thread.nanoTime() + Math.min(pause, max.toNanos());
    }

    public void succeeded() {
        failures = 0;
        notBefore = thread.nanoTime();
    }

    /** Returns whether the next attempt may start. Otherwise schedules {@code wake} for the time when it may. */
    public boolean due(Runnable wake) {
        long left = notBefore - thread.nanoTime();
        if (left <= 0) {
            return true;
        }
        thread.schedule(Duration.ofNanos(left), wake);
        return false;
    }
}
