package io.shareddb.api.admin.remote;

import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Passes requests on to other nodes, over the cluster's own port. Thread-safe, does not block. */
public interface NodeRequests {
    /** This node. */
    NodeId own();

    /** The node that leads; empty while none is known. */
    Optional<NodeId> leader();

    /** The member with this id or name. */
    Optional<NodeId> named(String node);

    /** All members but this one. */
    List<NodeId> others();

    /**
     * Has {@code node} answer.
     *
     * @return fails with {@link io.shareddb.cluster.peer.PeerException} if it does not do so within some seconds
     */
    CompletionStage<ForwardedResponse> send(NodeId node, ForwardedRequest request);
}
