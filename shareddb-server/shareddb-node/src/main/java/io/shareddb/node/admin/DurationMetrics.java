package io.shareddb.node.admin;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.Quantile;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.shareddb.api.admin.cluster.TimingsSource;
import io.shareddb.proxy.stats.Latencies;
import io.shareddb.proxy.stats.StatementStatistics;
import io.shareddb.proxy.stats.Totals;
import org.HdrHistogram.Histogram;

/** Converts the node's own latency histograms to Prometheus snapshots. Thread-safe. */
public record DurationMetrics(TimingsSource timings, StatementStatistics statistics) {
    private static final double MICROS_PER_SECOND = 1e6;
    private static final double[] QUANTILES = {0.5, 0.9, 0.99};
    private static final long FIRST_BUCKET_MICROS = 1 << 7; // Each following bucket doubles the upper bound.
    private static final long LAST_BUCKET_MICROS = 1 << 26;

    MetricSnapshot commitStages() {
        SummarySnapshot.Builder summary = SummarySnapshot.builder()
                .name("shareddb_commit_stage_seconds")
                .help("Duration of each commit stage since the node started");
        timings.timings().forEach((stage, histogram) -> summary.dataPoint(stageDataPoint(stage, histogram)));
        return summary.build();
    }

    private static SummarySnapshot.SummaryDataPointSnapshot stageDataPoint(String stage, Histogram histogram) {
        Quantiles.Builder quantiles = Quantiles.builder();
        for (double quantile : QUANTILES) {
            quantiles.quantile(
                    new Quantile(quantile, histogram.getValueAtPercentile(quantile * 100) / MICROS_PER_SECOND));
        }
        long count = histogram.getTotalCount();
        return SummarySnapshot.SummaryDataPointSnapshot.builder()
                .labels(Labels.of("stage", stage))
                .quantiles(quantiles.build())
                .count(count)
                .sum(count == 0 ? 0 : histogram.getMean() * count / MICROS_PER_SECOND)
                .build();
    }

    MetricSnapshot statements() {
        HistogramSnapshot.Builder histogram = HistogramSnapshot.builder()
                .name("shareddb_statement_seconds")
                .help("Duration of client statements, from arrival to the end of the response");
        for (boolean leader : new boolean[] {true, false}) {
            Totals totals = statistics.lifetimeTotals(leader);
            histogram.dataPoint(HistogramSnapshot.HistogramDataPointSnapshot.builder()
                    .labels(executedBy(leader))
                    .classicHistogramBuckets(buckets(totals.allLatencies()))
                    .sum(totals.micros() / MICROS_PER_SECOND)
                    .build());
        }
        return histogram.build();
    }

    MetricSnapshot errors() {
        CounterSnapshot.Builder counter = CounterSnapshot.builder()
                .name("shareddb_statement_errors")
                .help("Client statements that returned an error");
        for (boolean leader : new boolean[] {true, false}) {
            counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                    .labels(executedBy(leader))
                    .value((double) statistics.lifetimeTotals(leader).errors())
                    .build());
        }
        return counter.build();
    }

    private static Labels executedBy(boolean leader) {
        return Labels.of("executed_by", leader ? "leader" : "follower");
    }

    private static ClassicHistogramBuckets buckets(long[] latencies) {
        ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        int bucket = 0;
        for (long upperBoundMicros = FIRST_BUCKET_MICROS;
                upperBoundMicros <= LAST_BUCKET_MICROS;
                upperBoundMicros *= 2) {
            long count = 0;
            while (bucket < latencies.length && Latencies.upperBoundMicros(bucket) <= upperBoundMicros) {
                count += latencies[bucket++];
            }
            buckets.bucket(upperBoundMicros / MICROS_PER_SECOND, count);
        }
        long overflowCount = 0;
        while (bucket < latencies.length) {
            overflowCount += latencies[bucket++];
        }
        return buckets.bucket(Double.POSITIVE_INFINITY, overflowCount).build();
    }
}
