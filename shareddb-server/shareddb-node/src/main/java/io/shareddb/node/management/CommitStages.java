package io.shareddb.node.management;

import io.shareddb.api.admin.cluster.TimingsSource;
import io.shareddb.engine.CommitTimings;
import io.shareddb.log.LogTimings;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Provides the latency of each commit stage, in stage order. Thread-safe.
 *
 * @param capture supplies the timings of the capture, or empty if this node has never been the leader
 * @param log supplies the timings of log appends, or empty before the node has joined a cluster
 * @param proxy supplies the timings of responses to clients
 */
record CommitStages(
        Supplier<Optional<CommitTimings>> capture, Supplier<Optional<LogTimings>> log, Supplier<ProxyMetrics> proxy)
        implements TimingsSource {
    @Override
    public Map<String, Histogram> timings() {
        Optional<CommitTimings> captureTimings = capture.get();
        Optional<LogTimings> logTimings = log.get();
        Map<String, Histogram> stages = new LinkedHashMap<>();
        stages.put("capture_receive", stageOrEmpty(captureTimings, CommitTimings::receive));
        stages.put("capture_queue", stageOrEmpty(captureTimings, CommitTimings::queue));
        stages.put("log_queue", stageOrEmpty(logTimings, LogTimings::queue));
        stages.put("log_write", stageOrEmpty(logTimings, LogTimings::write));
        stages.put("log_sync", stageOrEmpty(logTimings, LogTimings::sync));
        stages.put("log_quorum", stageOrEmpty(logTimings, LogTimings::quorum));
        stages.put("log_committed", stageOrEmpty(captureTimings, CommitTimings::log));
        stages.put("capture_acknowledge", stageOrEmpty(captureTimings, CommitTimings::acknowledge));
        stages.put("proxy_gate", toMicros(proxy.get().gateWaitNanos()));
        return stages;
    }

    private static <T> Histogram stageOrEmpty(Optional<T> source, Function<T, Histogram> stage) {
        return source.map(stage).orElseGet(CommitStages::empty);
    }

    private static Histogram empty() {
        return new Histogram(2);
    }

    private static Histogram toMicros(Histogram nanos) {
        Histogram micros = empty();
        nanos.recordedValues()
                .forEach(value -> micros.recordValueWithCount(
                        value.getValueIteratedTo() / 1_000, value.getCountAtValueIteratedTo()));
        return micros;
    }
}
