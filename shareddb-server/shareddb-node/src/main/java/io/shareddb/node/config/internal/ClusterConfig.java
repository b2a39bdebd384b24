package io.shareddb.node.config.internal;

import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.PeerAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings that define a node's cluster and its place in it.
 *
 * @param name the cluster name; nodes with a different name are refused
 * @param size the number of nodes to wait for at the first start, at least 1
 * @param peers the cluster addresses of the other nodes; may include this node
 * @param discovery how to discover nodes that are not listed in {@code peers}
 * @param leaderTimeout the time without contact after which the leader is considered failed
 * @param leaderPriority the preference for this node as the leader
 * @param leaderReturnDelay the time for which a preferred node must be healthy before it takes over
 * @param handoverWait the longest time for which a stopping leader waits for a successor
 * @param switchoverWait the time in which open transactions may finish before a switchover
 * @param readConflictWait the time for which reads may block a follower's applier
 * @param kind whether this node is a full node, a replica or a witness
 * @param replaceAfter the time without contact after which a voter is removed, if enough voters remain; if empty,
 *     voters are never removed automatically
 * @param adopt the name of the node whose data a new cluster adopts; if empty, the cluster adopts the data
 *     of the only node whose engine is not empty
 * @param engineSyncsCommits whether the leader's engine syncs each commit, even though a quorum has it in the Raft log
 */
public record ClusterConfig(
        String name,
        int size,
        List<PeerAddress> peers,
        DiscoveryConfig discovery,
        Duration leaderTimeout,
        int leaderPriority,
        Duration leaderReturnDelay,
        Duration handoverWait,
        Duration switchoverWait,
        Duration readConflictWait,
        NodeKind kind,
        Optional<Duration> replaceAfter,
        String adopt,
        boolean engineSyncsCommits) {
    public ClusterConfig {
        peers = List.copyOf(peers);
    }

    /** Returns whether these settings imply no node other than the one at {@code localAddress}. */
    boolean isSingleNode(PeerAddress localAddress) {
        return size == 1 && !discovery.isEnabled() && peers.stream().allMatch(localAddress::equals);
    }
}
