package io.shareddb.api.v1.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.api.admin.cluster.NodeDetails;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.cluster.member.ClusterJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Describes one node and compares its engine variables with those of the other nodes. Thread-safe. */
public final class NodeComparison {
    private final NodeDetails.Source own;
    private final ClusterMonitor monitor;
    private final NodeBroadcaster nodes;

    public NodeComparison(NodeDetails.Source own, ClusterMonitor monitor, NodeBroadcaster nodes) {
        this.own = own;
        this.monitor = monitor;
        this.nodes = nodes;
    }

    /**
     * A variable of the node's engine.
     *
     * @param others a human-readable list of the differing values on other nodes; null if all nodes agree
     */
    record Variable(String name, String value, @Nullable String others) {}

    /** Returns the details of this node. */
    NodeDetails localDetails() {
        return own.details();
    }

    /** Returns the description of the node that the path of {@code request} names. */
    Response describeNode(Request request) throws InterruptedException {
        NodeView node = ClusterEndpoints.requireNode(monitor, request.path("node"));
        NodeBroadcaster.Responses responses = nodes.broadcast(other -> "/v1/nodes/" + other + "/details", request);
        Map<String, NodeDetails> details = new TreeMap<>();
        responses.bodies().forEach((name, body) -> details.put(name, NodeDetails.fromJson(body)));
        details.put(monitor.name(monitor.localMember().id()), own.details());
        NodeDetails target = details.remove(node.id());
        ObjectNode result = ClusterJson.mapper().valueToTree(node);
        result.set("stages", ClusterJson.mapper().valueToTree(target == null ? List.of() : target.stages()));
        result.set(
                "settings",
                ClusterJson.mapper().valueToTree(target == null ? List.of() : compareVariables(target, details)));
        result.set("missing", ClusterJson.mapper().valueToTree(responses.missing()));
        return Response.json(result);
    }

    private static List<Variable> compareVariables(NodeDetails target, Map<String, NodeDetails> others) {
        List<Variable> variables = new ArrayList<>();
        target.variables().forEach((name, value) -> {
            List<String> different = new ArrayList<>();
            others.forEach((node, details) -> {
                String other = details.variables().get(name);
                if (other != null && !other.equals(value)) {
                    different.add(other + " on " + node);
                }
            });
            variables.add(new Variable(name, value, different.isEmpty() ? null : String.join(", ", different)));
        });
        return variables;
    }
}
