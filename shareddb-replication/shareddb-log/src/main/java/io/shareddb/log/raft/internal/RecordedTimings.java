package io.shareddb.log.raft.internal;

import io.shareddb.log.LogTimings;
import io.shareddb.log.io.LatencyRecorder;
import java.time.Duration;

/** Latency histograms for the stages of an append. Only the log thread records values, and any thread can read them. */
public final class RecordedTimings {

    public final LatencyRecorder queue = new LatencyRecorder(Duration.ofMinutes(1));
    public final LatencyRecorder write = new LatencyRecorder(Duration.ofMinutes(1));
    public final LatencyRecorder sync = new LatencyRecorder(Duration.ofMinutes(1));
    public final LatencyRecorder quorum = new LatencyRecorder(Duration.ofMinutes(1));

    public LogTimings snapshot() {
        return new LogTimings(queue.copy(), write.copy(), sync.copy(), quorum.copy());
    }
}
