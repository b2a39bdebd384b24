package io.shareddb.api.admin.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.cluster.member.ClusterJson;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The details of a node that are too expensive to report every second. They are also parsed from the JSON responses of
 * other nodes.
 *
 * @param stages the commit stages that this node measured, in order
 * @param variables important variables of the node's engine; empty while the engine does not respond
 */
public record NodeDetails(List<Stage> stages, Map<String, String> variables) {
    private static final Map<String, String> STAGE_NAMES = stageNames();

    public NodeDetails {
        stages = List.copyOf(stages);
        variables = new LinkedHashMap<>(variables);
    }

    /**
     * The latency of one stage of a commit.
     *
     * @param name a human-readable name
     * @param p50 the median, in milliseconds
     * @param p99 the 99th percentile, in milliseconds
     */
    public record Stage(String name, double p50, double p99) {}

    /**
     * Creates the details from a node's measurements.
     *
     * @param timings the histograms of a {@link TimingsSource}, in microseconds
     */
    public static NodeDetails of(Map<String, Histogram> timings, Map<String, String> variables) {
        List<Stage> stages = new ArrayList<>();
        STAGE_NAMES.forEach((key, name) -> {
            Histogram histogram = timings.get(key);
            if (histogram != null && histogram.getTotalCount() > 0) {
                stages.add(new Stage(
                        name,
                        histogram.getValueAtPercentile(50) / 1000.0,
                        histogram.getValueAtPercentile(99) / 1000.0));
            }
        });
        return new NodeDetails(stages, variables);
    }

    private static Map<String, String> stageNames() {
        Map<String, String> names = new LinkedHashMap<>();
        names.put("capture_receive", "Read from the engine's log");
        names.put("capture_queue", "Waiting for earlier transactions");
        names.put("log_write", "Written to the Raft log and sent to followers");
        names.put("log_sync", "Synced to this node's disk");
        names.put("log_quorum", "Stored by a quorum");
        names.put("capture_acknowledge", "Acknowledged to the engine");
        names.put("proxy_gate", "Response held until the commit is replicated");
        return names;
    }

    public static NodeDetails fromJson(JsonNode json) {
        return ClusterJson.mapper().convertValue(json, NodeDetails.class);
    }
}
