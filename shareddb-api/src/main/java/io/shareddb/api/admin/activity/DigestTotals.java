package io.shareddb.api.admin.activity;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The totals of all executions of one statement digest on one node.
 *
 * @param text the digest
 * @param leader the number of executions that ran on the leader
 * @param latencies the latency distribution, in order
 * @param trend the execution time in seconds for each twelfth of the requested time range
 */
public record DigestTotals(
        String text,
        @Nullable String database,
        double seconds,
        long errors,
        long leader,
        long fullScans,
        long rowsSent,
        long rowsChanged,
        List<Latency> latencies,
        List<Double> trend) {
    /** The number of buckets in a trend. */
    public static final int TREND_BUCKETS = 12;

    public DigestTotals {
        latencies = List.copyOf(latencies);
        trend = List.copyOf(trend);
    }

    /** The number of executions that took approximately {@code millis} milliseconds. */
    public record Latency(double millis, long count) {}
}
