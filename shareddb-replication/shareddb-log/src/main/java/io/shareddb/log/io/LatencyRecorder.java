package io.shareddb.log.io;

import java.time.Duration;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Accumulates the durations of one stage, in microseconds. Thread-safe; recording is wait-free. */
public final class LatencyRecorder {
    private final long maxMicros;
    private final Recorder recorder;
    private final Histogram total;

    /** Creates a recorder that counts a longer duration as {@code max}. */
    public LatencyRecorder(Duration max) {
        maxMicros = max.toNanos() / 1000;
        recorder = new Recorder(maxMicros, 2);
        total = new Histogram(maxMicros, 2);
    }

    public void record(long nanos) {
        recorder.recordValue(Math.min(maxMicros, Math.max(0, nanos / 1000)));
    }

    /** Returns a copy of all values recorded since the start. */
    public synchronized Histogram copy() {
        total.add(recorder.getIntervalHistogram());
        return total.copy();
    }
}
