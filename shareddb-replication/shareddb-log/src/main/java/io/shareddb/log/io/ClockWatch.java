package io.shareddb.log.io;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Detects steps of the wall clock by comparing it with the monotonic clock. Thread-safe. */
public final class ClockWatch {
    private static final Duration MIN_STEP = Duration.ofSeconds(5);

    private final LongSupplier wallMillis;
    private final LongSupplier nanoTime;
    private long startMillis;
    private long startNanos;

    public ClockWatch(LongSupplier wallMillis, LongSupplier nanoTime) {
        this.wallMillis = wallMillis;
        this.nanoTime = nanoTime;
        this.startMillis = wallMillis.getAsLong();
        this.startNanos = nanoTime.getAsLong();
    }

    /** Returns the step since the last call, or zero. */
    public synchronized Duration poll() {
        long millis = wallMillis.getAsLong();
        long nanos = nanoTime.getAsLong();
        Duration step = Duration.ofMillis(millis - startMillis).minusNanos(nanos - startNanos);
        if (step.abs().compareTo(MIN_STEP) < 0) {
            return Duration.ZERO;
        }
        startMillis = millis;
        startNanos = nanos;
        return step;
    }

    /** Returns the time for deleting expired records, which is 0 until their lifetime has passed without a step. */
    public synchronized long settledMillis(Duration lifetime) {
        long millis = wallMillis.getAsLong();
        return poll().isZero() && millis - startMillis >= lifetime.toMillis() ? millis : 0;
    }
}
