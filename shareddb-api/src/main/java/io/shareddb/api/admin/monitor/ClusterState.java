package io.shareddb.api.admin.monitor;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.peer.Redundancy;
import io.shareddb.log.Members;
import java.util.List;
import java.util.Optional;

/** One node's knowledge of its cluster. Thread-safe and non-blocking. */
public interface ClusterState {
    String clusterName();

    /** Returns the cluster ID, or empty before the cluster is formed. */
    Optional<String> clusterId();

    /** Returns this node's member record. */
    Member member();

    NodeStatus status();

    /** Returns the membership of the Raft log, or empty before the log has started. */
    Optional<Members> logMembers();

    /** Returns the status of all other members. The list is empty before the cluster is formed. */
    List<PeerStatus> peers();

    /** Evaluates which nodes the cluster can spare now. */
    default Redundancy redundancy() {
        return new Redundancy(member(), status(), peers(), logMembers());
    }
}
