package io.shareddb.api.v1.activity;

import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
        Peers others = Peers.askAll(
                        nodes, node -> ForwardedRequest.get("/v1/nodes/" + node.value() + what, query, caller))
                .within(LIMIT);
        List<T> items = new ArrayList<>(here.get());
        List<String> missing = new ArrayList<>();
        for (P part : others.collect(type, node -> missing.add(names.apply(node)))) {
            items.addAll(itemsOf.apply(part));
        }
        return new Parts<>(items, missing);
    }
}
