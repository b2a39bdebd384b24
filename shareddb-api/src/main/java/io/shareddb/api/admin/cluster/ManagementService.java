package io.shareddb.api.admin.cluster;

import io.shareddb.api.admin.monitor.ClusterState;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.OperationService;
import io.shareddb.cluster.peer.PeerReport;
import java.util.concurrent.CompletionStage;

/**
 * The management API's access to the node and the cluster. Operations apply to the whole cluster. Thread-safe; methods
 * do not block.
 */
public interface ManagementService extends ClusterState, OperationService {
    /**
     * Replaces this node's data with a snapshot from another node.
     *
     * @param reason a human-readable reason for the reseed
     * @return a stage that completes when the reseed has begun, or fails with
     *     {@link io.shareddb.cluster.peer.OperationException}
     */
    CompletionStage<Void> reseed(String reason);

    /**
     * Requests the report of a node, which need not be a member.
     *
     * @param address {@code host} or {@code host:port} of the node's cluster port
     * @return a stage that fails with {@link io.shareddb.cluster.peer.PeerException} if no node with the same cluster
     *     secret responds
     * @throws IllegalArgumentException if the address is invalid
     */
    CompletionStage<PeerReport> report(String address);

    /** Sends this node's address to the node at {@code address}, so that the other node requests to join. */
    CompletionStage<Member> announce(String address);

    PromotionService promotions();
}
