package io.shareddb.engine;

import org.HdrHistogram.Histogram;

/**
 * The latencies of the stages of a commit. Each method returns a copy of a histogram with all values since the start,
 * in microseconds. Thread-safe.
 */
public interface CommitTimings {
    /** Returns the time from the arrival of a transaction's first event to the arrival of its last event. */
    Histogram receive();

    /**
     * Returns the time for which a received transaction waited behind earlier ones before it was appended to the log.
     */
    Histogram queue();

    /**
     * Returns the time from the append until a quorum had the transaction on disk and this node's history contained it.
     */
    Histogram log();

    /**
     * Returns the time from the commit until the acknowledgement was written to the engine's socket. The histogram has
     * one value per acknowledgement.
     */
    Histogram acknowledge();
}
