package io.shareddb.log.io;

import java.time.Duration;

/**
 * Limits a frequent action to one per interval, but lets a short burst pass without delay. A sender uses it to form
 * batches under load without delaying rare events. Not thread-safe.
 *
 * @see <a href="https://en.wikipedia.org/wiki/Generic_cell_rate_algorithm">Generic cell rate algorithm</a>
 */
public final class Pacer {
    private final long intervalNanos;
    private final long burstNanos;
    private long restedNanos; // The time from which a whole burst may pass again.

    /**
     * Creates a pacer that admits a whole burst at once.
     *
     * @param burst the number of actions that may follow each other without delay, at least 1
     * @param nowNanos the current time, on the clock that all later calls use
     */
    public Pacer(Duration interval, int burst, long nowNanos) {
        this.intervalNanos = interval.toNanos();
        this.burstNanos = intervalNanos * burst;
        this.restedNanos = nowNanos;
    }

    /** Returns the nanoseconds until the next action is due, from 0 to one interval. */
    public long delayNanos(long nowNanos) {
        return Math.max(0, restedNanos - nowNanos + intervalNanos - burstNanos);
    }

    /** Records an action. An action that was not due yet postpones the next one to one interval from now. */
    public void record(long nowNanos) {
        restedNanos = nowNanos + Math.min(Math.max(0, restedNanos - nowNanos) + intervalNanos, burstNanos);
    }
}
