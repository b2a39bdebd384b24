package io.shareddb.log.io;

import java.time.Duration;

/**
 * Limits a frequent action to one per interval, but lets a short burst pass without delay. A sender uses it to form
 * batches under load without delaying rare events. The interval may change from call to call. Not thread-safe.
 *
 * @see <a href="https://en.wikipedia.org/wiki/Token_bucket">Token bucket</a>
 */
public final class Pacer {
    private final int burst;
    private double tokens; // The number of actions that were allowed right after the last one.
    private long lastNanos;

    /**
     * Creates a pacer that admits a whole burst at once.
     *
     * @param burst the number of actions that may follow each other without delay, at least 1
     * @param nowNanos the current time, on the clock that all later calls use
     */
    public Pacer(int burst, long nowNanos) {
        this.burst = burst;
        this.tokens = burst;
        this.lastNanos = nowNanos;
    }

    /** Returns the nanoseconds until the next action is due, from 0 to {@code interval}. */
    public long delayNanos(Duration interval, long nowNanos) {
        return Math.max(0, Math.round((1 - tokens) * interval.toNanos()) - (nowNanos - lastNanos));
    }

    /** Records an action. An action that was not due yet postpones the next one to one interval from now. */
    public void record(Duration interval, long nowNanos) {
        double earned = interval.isZero() ? burst : (double) (nowNanos - lastNanos) / interval.toNanos();
        tokens = Math.max(0, Math.min(burst, tokens + earned) - 1);
        lastNanos = nowNanos;
    }
}
