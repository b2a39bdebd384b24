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
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The combined items of all nodes that responded in time.
 *
 * @param items the items, in no particular order
 * @param missing the names of the nodes that did not respond
 */
record GatheredItems<T>(List<T> items, List<String> missing) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The response of one node. */
    record Part<T>(List<T> items) {}

    /**
     * Requests {@code /v1/nodes/NODE} followed by {@code pathSuffix} from all peers, and reads the local items while
     * the requests are in flight.
     */
    static <T> GatheredItems<T> gather(
            NodeRequests nodes,
            Function<NodeId, String> nodeNames,
            Caller caller,
            String pathSuffix,
            Map<String, String> query,
            Supplier<List<T>> localItems,
            Class<T> itemType)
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
        return new GatheredItems<>(items, missing);
    }
}
