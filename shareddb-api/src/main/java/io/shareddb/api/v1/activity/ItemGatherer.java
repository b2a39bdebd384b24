package io.shareddb.api.v1.activity;

import com.fasterxml.jackson.databind.JavaType;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.admin.Caller;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Combines the items of all nodes that respond in time. Thread-safe.
 *
 * @param nodeNames returns the display name of a node
 */
public record ItemGatherer(NodeRequests nodes, Function<NodeId, String> nodeNames) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The response of one node. */
    record Part<T>(List<T> items) {}

    /**
     * Requests {@code /v1/nodes/NODE} followed by {@code pathSuffix} from all peers, and reads the local items while
     * the requests are in flight.
     *
     * @param merge receives the items in no particular order, and the names of the nodes that did not respond
     */
    <T, R> R gather(
            Caller caller,
            String pathSuffix,
            Map<String, String> query,
            Supplier<List<T>> localItems,
            Class<T> itemType,
            BiFunction<List<T>, List<String>, R> merge)
            throws IOException {
        Peers peers = Peers.broadcast(
                        nodes, node -> ForwardedRequest.get("/v1/nodes/" + node.value() + pathSuffix, query, caller))
                .within(TIMEOUT);
        List<T> items = new ArrayList<>(localItems.get());
        List<String> missing = new ArrayList<>();
        JavaType type = ClusterJson.mapper().getTypeFactory().constructParametricType(Part.class, itemType);
        for (Part<T> part : peers.<Part<T>>collect(type, node -> missing.add(nodeNames.apply(node)))) {
            items.addAll(part.items());
        }
        return merge.apply(items, missing);
    }
}
