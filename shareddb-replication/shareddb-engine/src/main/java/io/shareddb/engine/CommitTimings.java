package io.shareddb.engine;

import io.shareddb.log.io.LatencyRecorder;
import java.time.Duration;
import org.HdrHistogram.Histogram;

/**
 * The latencies of the stages of a commit. Each getter returns a copy of a histogram with all values since the start,
 * in microseconds. Thread-safe.
 */
public final class CommitTimings {
    private final LatencyRecorder receive = new LatencyRecorder(Duration.ofHours(1));
    private final LatencyRecorder queue = new LatencyRecorder(Duration.ofHours(1));
    private final LatencyRecorder log = new LatencyRecorder(Duration.ofHours(1));
    private final LatencyRecorder acknowledge = new LatencyRecorder(Duration.ofHours(1));

    /** Records the latencies of one transaction. The times come from {@link System#nanoTime}. */
    public void recordCommit(long beginNanos, long completeNanos, long appendedNanos, long committedNanos) {
        receive.record(completeNanos - beginNanos);
        queue.record(appendedNanos - completeNanos);
        log.record(committedNanos - appendedNanos);
    }

    public void recordAcknowledgement(long nanos) {
        acknowledge.record(nanos);
    }

    /** Returns the time from the arrival of a transaction's first event to the arrival of its last event. */
    public Histogram receive() {
        return receive.copy();
    }

    /**
     * Returns the time for which a received transaction waited behind earlier ones before it was appended to the log.
     */
    public Histogram queue() {
        return queue.copy();
    }

    /**
     * Returns the time from the append until a quorum had the transaction on disk and this node's history contained it.
     */
    public Histogram log() {
        return log.copy();
    }

    /**
     * Returns the time from the commit until the acknowledgement was written to the engine's socket. The histogram has
     * one value per acknowledgement.
     */
    public Histogram acknowledge() {
        return acknowledge.copy();
    }
}
