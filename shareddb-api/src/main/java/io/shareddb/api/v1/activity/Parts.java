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
 * The combined items of all nodes that responded in time.
 *
 * @param items the items, in no particular order
 * @param missing the names of the nodes that did not respond
 */
record Parts<T>(List<T> items, List<String> missing) {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /**
     * Requests {@code /v1/nodes/NODE} followed by {@code what} from all peers, and reads the local items while the
     * requests are in flight.
     *
     * @param type the type of a peer's response
     * @param itemsOf extracts the items from a response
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
