package io.shareddb.engine.role;

import io.shareddb.engine.CommitTimings;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Records the latencies of the stages of a commit. Thread-safe. */
public final class StageTimings implements CommitTimings {
    private final StageHistogram receive = new StageHistogram();
    private final StageHistogram queue = new StageHistogram();
    private final StageHistogram log = new StageHistogram();
    private final StageHistogram acknowledge = new StageHistogram();

    /** Records the latencies of one transaction. The times come from {@link System#nanoTime}. */
    public void recordCommit(long beginNanos, long completeNanos, long appendedNanos, long committedNanos) {
        receive.record(completeNanos - beginNanos);
        queue.record(appendedNanos - completeNanos);
        log.record(committedNanos - appendedNanos);
    }

    public void recordAcknowledgement(long nanos) {
        acknowledge.record(nanos);
    }

    @Override
    public Histogram receive() {
        return receive.copy();
    }

    @Override
    public Histogram queue() {
        return queue.copy();
    }

    @Override
    public Histogram log() {
        return log.copy();
    }

    @Override
    public Histogram acknowledge() {
        return acknowledge.copy();
    }

    /** The durations of one stage, from 1 microsecond to one hour. Thread-safe; recording is wait-free. */
    private static final class StageHistogram {
        private static final long MAX_MICROS = TimeUnit.HOURS.toMicros(1);

        private final Recorder recorder = new Recorder(MAX_MICROS, 2);
        private final Histogram total = new Histogram(MAX_MICROS, 2);

        void record(long nanos) {
            recorder.recordValue(Math.min(MAX_MICROS, Math.max(0, nanos / 1000)));
        }

        /** Returns a copy of all values recorded since the start. */
        synchronized Histogram copy() {
            total.add(recorder.getIntervalHistogram());
            return total.copy();
        }
    }
}
