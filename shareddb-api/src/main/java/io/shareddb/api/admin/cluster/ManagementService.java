package io.shareddb.api.admin.cluster;

import io.shareddb.api.admin.monitor.ClusterState;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.OperationService;
import io.shareddb.cluster.peer.PeerReport;
import java.util.concurrent.CompletionStage;

/** What the management API tells of; operations are those of the whole cluster. Thread-safe, does not block. */
public interface ManagementService extends ClusterState, OperationService {
    /**
     * Has this node's data replaced by a copy of another node's.
     *
     * @param reason for people
     * @return completes when it has begun; fails with {@link io.shareddb.cluster.peer.OperationException}
     */
    CompletionStage<Void> reseed(String reason);

    /**
     * Asks a node that may be no member who it is.
     *
     * @param address {@code host} or {@code host:port} of its cluster API
     * @return fails with {@link io.shareddb.cluster.peer.PeerException} if nobody who knows the secret answers
     * @throws IllegalArgumentException if that is no address
     */
    CompletionStage<PeerReport> report(String address);

    /** Tells a node at {@code address} where this one is, so that it asks to be taken in. */
    CompletionStage<Member> announce(String address);
}
