package io.shareddb.log;

import org.HdrHistogram.Histogram;

/**
 * Latency histograms for the stages of an append, in microseconds, accumulated since the log started. Each method
 * returns a copy. Thread-safe.
 */
public interface LogTimings {
    /** Returns the time from the call to {@code append} until the log thread dequeued the entry. */
    Histogram queue();

    /** Returns the time from dequeuing an entry until it was written and sent to the followers. */
    Histogram write();

    /** Returns the duration of the leader's fdatasync. */
    Histogram sync();

    /** Returns the time from the call to {@code append} until a quorum had stored the entry. */
    Histogram quorum();
}
