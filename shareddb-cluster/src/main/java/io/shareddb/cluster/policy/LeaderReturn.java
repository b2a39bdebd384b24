package io.shareddb.cluster.policy;

import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.successor.LeaderPreference;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns the leadership to the node that the {@link LeaderPreference} selects. The switchover does not interrupt
 * running statements, and is tried again later. Poll thread only.
 */
public final class LeaderReturn {
    private static final Logger log = LoggerFactory.getLogger(LeaderReturn.class);

    /**
     * The priority of a node that has won an election, but yields to any ready full node: a voter that has restarted as
     * a replica, or a node whose engine refuses the cluster's value of a setting that affects results.
     */
    private static final int YIELDING_PRIORITY = -1;

    private final PolicyContext node;
    private final MemberDirectory directory;
    private final Supplier<NodeStatus> status;
    private final Supplier<Set<NodeId>> followersInSync;
    private final LeaderPreference preference;

    /**
     * Creates the policy.
     *
     * @param status supplies the status of this node, with its configured leader priority
     * @param followersInSync supplies the followers whose logs keep up with this leader
     * @param delay the time for which the preferred node must have been able to lead
     */
    public LeaderReturn(
            PolicyContext node,
            MemberDirectory directory,
            Supplier<NodeStatus> status,
            Supplier<Set<NodeId>> followersInSync,
            Duration delay) {
        this.node = node;
        this.directory = directory;
        this.status = status;
        this.followersInSync = followersInSync;
        this.preference = new LeaderPreference(node.selfId(), delay);
    }

    /** Starts a switchover if one is due. */
    void poll() {
        Optional<LogState> leading = node.role().view().writable() ? node.logState() : Optional.empty();
        Set<NodeId> inSync = followersInSync.get();
        List<PeerStatus> followers = node.peers().get().stream()
                .filter(peer -> inSync.contains(peer.member().id()))
                .toList();
        preference
                .poll(node.nanoTime().getAsLong(), leading, rankedStatus(), followers)
                .ifPresent(this::switchOverTo);
        if (preference.isWaiting()) {
            node.idleDetector().recordActivity();
        }
    }

    private NodeStatus rankedStatus() {
        boolean replica = directory.member(node.selfId()).orElseThrow().kind() == NodeKind.REPLICA;
        NodeStatus own = status.get();
        boolean yields = replica || own.conditions().contains(NodeStatus.Condition.SETTING_REFUSED);
        return yields ? own.withLeaderPriority(YIELDING_PRIORITY) : own;
    }

    private void switchOverTo(NodeId to) {
        log.info("{} switches over to {}, which is the preferred leader", node.selfId(), to);
        node.role().transferLeadership(Optional.of(to), false);
    }
}
