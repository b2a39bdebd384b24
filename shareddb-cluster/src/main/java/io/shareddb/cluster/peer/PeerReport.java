package io.shareddb.cluster.peer;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.secret.SecretState;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The report that a node sends to an authenticated peer.
 *
 * @param clusterName the cluster name in the node's configuration
 * @param clusterSize the configured number of nodes to wait for at the first start
 * @param member the node's identity and addresses
 * @param agreed the bootstrap plan that the node has accepted, or null for a new node
 * @param formed whether the node knows that all members have accepted the plan
 * @param found the result of examining the node's engine, or null if it is not known yet or the node has accepted a
 *     plan
 * @param adopt the name of the node whose database is to be adopted; null or empty if not set
 * @param status the node's status
 * @param log the latest membership that the node knows to be committed, or null before its log has started
 * @param members the members' addresses as known to the node
 * @param secretFingerprint the fingerprint of the cluster secret that the node uses, or null if unknown
 * @param secrets all cluster secrets of the node, or null if the node is too old to report them
 * @param monitorVersion a number that changes whenever the node has news for the cluster monitors of its peers, or null
 *     if the node is too old to report it
 * @param promotion the promotion of replicas that took the node into its current cluster, or null
 */
public record PeerReport(
        String clusterName,
        int clusterSize,
        Member member,
        @Nullable Membership agreed,
        boolean formed,
        @Nullable EngineProbeResult found,
        @Nullable String adopt,
        NodeStatus status,
        @Nullable Members log,
        List<Member> members,
        @Nullable String secretFingerprint,
        @Nullable SecretState secrets,
        @Nullable Long monitorVersion,
        @Nullable RecoveryPlan promotion) {

    /** Returns whether the reporting process belongs to {@code cluster}, and was neither removed nor refused. */
    boolean takesPartIn(String cluster) {
        return agreed != null
                && agreed.clusterId().equals(cluster)
                && !status.conditions().contains(NodeStatus.Condition.EXCLUDED);
    }

    /** Returns whether the reporting node's cluster has replaced {@code cluster}, and does not include {@code node}. */
    public boolean leavesBehind(String cluster, NodeId node) {
        return agreed != null && agreed.replaces().contains(cluster) && !promotes(cluster, node);
    }

    /** Returns whether the reporting node has left {@code cluster} in a promotion that includes {@code node}. */
    public boolean promotes(String cluster, NodeId node) {
        return promotion != null
                && promotion.former().equals(cluster)
                && promotion.voters().contains(node);
    }

    /** Returns the reason for the removal of a node that this report {@linkplain #leavesBehind leaves behind}. */
    public String describeLeftBehind() {
        return "was left behind: " + member.describe()
                + " reports that the cluster was recovered without this node after a quorum loss, so"
                + " the data on this node may differ. Keep a copy, because it can have commits that the cluster lacks";
    }

    /** Returns a copy of this report with the given status. */
    public PeerReport withStatus(NodeStatus newStatus) {
        return new PeerReport(
                clusterName,
                clusterSize,
                member,
                agreed,
                formed,
                found,
                adopt,
                newStatus,
                log,
                members,
                secretFingerprint,
                secrets,
                monitorVersion,
                promotion);
    }
}
