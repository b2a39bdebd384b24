package io.shareddb.api.admin.monitor;

import java.util.Optional;
import org.HdrHistogram.Histogram;

/** The counters and gauges of this node. Counters accumulate from startup. Thread-safe and non-blocking. */
public interface NodeCounters {
    /** Returns the number of connected clients. */
    int clients();

    /** Returns the number of statements that completed without a commit. */
    long reads();

    /** Returns the number of statements that are currently waiting for a leader. */
    int waitingStatements();

    /** Returns a copy of the histogram of the time that commits waited for a quorum, in microseconds. */
    Histogram commitLatencies();

    /** Returns the latest measurement of the node's files, or empty before the first one. */
    Optional<DiskUsage> diskUsage();

    /** Returns the oldest transaction that can still be read from the log, or 0 if unknown. */
    long oldestSeq();

    /** Describes, once, how a recent loss of the leader has ended for this node's clients. */
    default Optional<String> pollFailoverSummary() {
        return Optional.empty();
    }
}
