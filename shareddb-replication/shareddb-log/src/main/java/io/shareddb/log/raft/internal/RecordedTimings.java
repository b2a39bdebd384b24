package io.shareddb.log.raft.internal;

import io.shareddb.log.LogTimings;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SingleWriterRecorder;

/** Latency histograms for the stages of an append. Only the log thread records values, and any thread can read them. */
public final class RecordedTimings implements LogTimings {
    /** The latencies of one stage, in microseconds and capped at one minute. */
    public static final class Stage {
        private static final long MAX_MICROS = 60_000_000;

        private final SingleWriterRecorder recorder = new SingleWriterRecorder(MAX_MICROS, 2);
        private final Histogram total = new Histogram(MAX_MICROS, 2);

        public void record(long nanos) {
            recorder.recordValue(Math.max(0, Math.min(MAX_MICROS, TimeUnit.NANOSECONDS.toMicros(nanos))));
        }

        synchronized Histogram snapshot() {
            total.add(recorder.getIntervalHistogram());
            return total.copy();
        }
    }

    public final Stage queue = new Stage();
    public final Stage write = new Stage();
    public final Stage sync = new Stage();
    public final Stage quorum = new Stage();

    @Override
    public Histogram queue() {
        return queue.snapshot();
    }

    @Override
    public Histogram write() {
        return write.snapshot();
    }

    @Override
    public Histogram sync() {
        return sync.snapshot();
    }

    @Override
    public Histogram quorum() {
        return quorum.snapshot();
    }
}
