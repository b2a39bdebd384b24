package io.shareddb.api.admin.cluster;

import org.HdrHistogram.Histogram;

/**
 * One commit stage in {@code GET /v1/timings}. Durations are in microseconds and cover the time since the node started.
 *
 * @param count the number of measurements
 */
public record StageView(long count, long p50, long p90, long p99, long max) {
    public static StageView of(Histogram histogram) {
        return new StageView(
                histogram.getTotalCount(),
                histogram.getValueAtPercentile(50),
                histogram.getValueAtPercentile(90),
                histogram.getValueAtPercentile(99),
                histogram.getMaxValue());
    }
}
