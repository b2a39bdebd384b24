package io.shareddb.api.admin.remote;

import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Forwards requests to other nodes over the cluster port. Thread-safe; only {@link #call} blocks. */
public interface NodeRequests {
    /** Returns the ID of this node. */
    NodeId localId();

    /** Returns the current leader, or empty if none is known. */
    Optional<NodeId> leader();

    /** Finds a member by its ID or name. */
    Optional<NodeId> findMember(String node);

    /** Returns all members except this node. */
    List<NodeId> peerIds();

    /**
     * Sends {@code request} to {@code node}.
     *
     * @return the response; fails with {@link io.shareddb.cluster.peer.PeerException} if the node does not respond
     *     within a few seconds
     */
    CompletionStage<ForwardedResponse> send(NodeId node, ForwardedRequest request);

    /**
     * Sends {@code request} to {@code node}, and blocks until the response arrives.
     *
     * @throws io.shareddb.engine.admin.ProblemException if the node does not respond
     */
    default ForwardedResponse call(NodeId node, ForwardedRequest request) {
        return Futures.await(send(node, request));
    }
}
