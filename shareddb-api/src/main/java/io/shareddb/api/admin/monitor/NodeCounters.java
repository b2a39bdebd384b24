package io.shareddb.api.admin.monitor;

import org.HdrHistogram.Histogram;

/** What this node counts since its start. Thread-safe, does not block. */
public interface NodeCounters {
    /** Clients that are connected. */
    int clients();

    /** Statements that it has answered without a commit. */
    long reads();

    /** Statements that wait for a leader now. */
    int waiting();

    /** How long commits waited for a majority, in microseconds; a copy. */
    Histogram commits();

    /** What its engine's files take; 0 if that is not known. */
    long dataBytes();

    /** The oldest transaction that can still be read from the log; 0 if that is not known. */
    long oldestSeq();
}
