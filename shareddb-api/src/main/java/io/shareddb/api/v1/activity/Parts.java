package io.shareddb.api.v1.activity;

import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.OtherNodes;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What each node has of something, from all nodes that answer in time.
 *
 * @param items in no order
 * @param missing names of the other nodes
 */
record Parts<T>(List<T> items, List<String> missing) {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /**
     * Asks the others for {@code /v1/nodes/NODE/} and {@code what}, and meanwhile this node.
     *
     * @param type of their answers
     * @param itemsOf an answer
     */
    static <T, P> Parts<T> of(
            NodeRequests nodes,
            Function<NodeId, String> names,
            Caller caller,
            String what,
            Map<String, String> query,
            Supplier<List<T>> here,
            Class<P> type,
            Function<P, List<T>> itemsOf)
            throws IOException {
        OtherNodes others = OtherNodes.ask(
                nodes, node -> ForwardedRequest.get("/v1/nodes/" + node.value() + what, query, caller), LIMIT);
        List<T> items = new ArrayList<>(here.get());
        List<String> missing = new ArrayList<>();
        for (Map.Entry<NodeId, Optional<ForwardedResponse>> answer :
                others.answers().entrySet()) {
            Optional<ForwardedResponse> part = answer.getValue().filter(response -> response.status() == 200);
            if (part.isPresent()) {
                items.addAll(
                        itemsOf.apply(ClusterJson.mapper().readValue(part.get().body(), type)));
            } else {
                missing.add(names.apply(answer.getKey()));
            }
        }
        return new Parts<>(items, missing);
    }
}
