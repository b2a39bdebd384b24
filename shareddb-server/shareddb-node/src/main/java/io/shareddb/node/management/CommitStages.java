package io.shareddb.node.management;

import io.shareddb.api.admin.cluster.TimingsSource;
import io.shareddb.engine.mysql.capture.CommitTimings;
import io.shareddb.log.LogTimings;
import io.shareddb.proxy.config.ProxyMetrics;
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
        Optional<CommitTimings> captured = capture.get();
        Optional<LogTimings> logged = log.get();
        Map<String, Histogram> stages = new LinkedHashMap<>();
        stages.put("capture_receive", of(captured, CommitTimings::receive));
        stages.put("capture_queue", of(captured, CommitTimings::queue));
        stages.put("log_queue", of(logged, LogTimings::queue));
        stages.put("log_write", of(logged, LogTimings::write));
        stages.put("log_sync", of(logged, LogTimings::sync));
        stages.put("log_quorum", of(logged, LogTimings::quorum));
        stages.put("log_committed", of(captured, CommitTimings::log));
        stages.put("capture_acknowledge", of(captured, CommitTimings::acknowledge));
        stages.put("proxy_gate", micros(proxy.get().gateWaitNanos()));
        return stages;
    }

    private static <T> Histogram of(Optional<T> source, Function<T, Histogram> stage) {
        return source.map(stage).orElseGet(CommitStages::empty);
    }

    private static Histogram empty() {
        return new Histogram(2);
    }

    private static Histogram micros(Histogram nanos) {
        Histogram micros = empty();
        nanos.recordedValues()
                .forEach(value -> micros.recordValueWithCount(
                        value.getValueIteratedTo() / 1_000, value.getCountAtValueIteratedTo()));
        return micros;
    }
}
