package io.shareddb.api.admin.activity;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the executions of one digest on one node add up to.
 *
 * @param text the digest
 * @param leader how many the leader executed
 * @param latencies how many took how long, in order
 * @param trend seconds that it took in each twelfth of the time asked for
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
    /** How many parts a trend has. */
    public static final int TREND = 12;

    public DigestTotals {
        latencies = List.copyOf(latencies);
        trend = List.copyOf(trend);
    }

    /** So many executions took about as long. */
    public record Latency(double millis, long count) {}
}
