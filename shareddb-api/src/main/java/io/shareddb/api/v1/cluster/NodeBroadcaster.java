package io.shareddb.api.v1.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/**
 * Sends the same request to all other nodes in parallel. A node that does not respond within a few seconds is reported
 * as missing. Thread-safe; blocks.
 */
public final class NodeBroadcaster {

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final NodeRequests nodes;
    private final ClusterMonitor monitor;

    public NodeBroadcaster(NodeRequests nodes, ClusterMonitor monitor) {
        this.nodes = nodes;
        this.monitor = monitor;
    }

    /**
     * The responses of the other nodes.
     *
     * @param bodies the response bodies by node name
     * @param missing the names of the nodes that did not respond successfully
     */
    record Responses(Map<String, JsonNode> bodies, List<String> missing) {}

    /** Sends {@code GET path} to all other nodes, with the query parameters and the caller of {@code request}. */
    Responses broadcast(Function<NodeId, String> path, Request request) throws InterruptedException {
        Map<String, String> query = new HashMap<>(request.query());
        query.put(ForwardedRequest.LOCAL_ONLY, "true");
        Peers peers = Peers.broadcast(nodes, node -> ForwardedRequest.get(path.apply(node), query, request.caller()))
                .within(TIMEOUT);
        Map<String, JsonNode> bodies = new LinkedHashMap<>();
        List<String> missing = new ArrayList<>();
        for (Map.Entry<NodeId, CompletableFuture<ForwardedResponse>> entry :
                peers.responses().entrySet()) {
            String name = monitor.name(entry.getKey());
            try {

                ForwardedResponse response = entry.getValue().get();
                if (response.status() == 200) {
                    bodies.put(name, response.json());
                } else {
                    missing.add(name);
                }
            } catch (ExecutionException | IOException e) {
                missing.add(name);
            }
        }
        return new Responses(bodies, missing);
    }
}
