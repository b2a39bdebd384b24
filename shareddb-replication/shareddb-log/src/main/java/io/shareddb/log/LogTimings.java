package io.shareddb.log;

import org.HdrHistogram.Histogram;

/**
 * A copy of the latency histograms for the stages of an append, in microseconds, accumulated since the log started.
 *
 * @param queue the time from the call to {@code append} until the log thread dequeued the entry
 * @param write the time from dequeuing an entry until it was written and sent to the followers
 * @param sync the duration of the leader's fdatasync
 * @param quorum the time from the call to {@code append} until a quorum had stored the entry
 */
public record LogTimings(Histogram queue, Histogram write, Histogram sync, Histogram quorum) {}
