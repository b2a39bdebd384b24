package io.shareddb.api.admin.monitor;

import io.shareddb.api.admin.monitor.NodeReport.NodeStatistics;
import io.shareddb.api.admin.monitor.NodeView.ReportedStats;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.peer.Redundancy;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@code GET /v1/cluster}: the cluster as seen by the responding node.
 *
 * @param name the cluster name
 * @param id the cluster ID; null before the cluster is formed
 * @param version the version of Shared DB on the responding node
 * @param epoch the current epoch; 0 if there is none
 * @param leader the current leader; null if none is known
 * @param leaderSince the time at which the leader took over; null if unknown
 * @param answeredBy the responding node
 * @param committedSeq the last committed transaction known to the responding node
 * @param quorum the voter counts, including how many voters may fail
 * @param health a human-readable summary
 * @param oldest the oldest transaction that can still be read from the log; null if unknown
 * @param archive the range that the backup target can rebuild; null without a target or a leader
 * @param backups the last success and the last failure of backups
 * @param nodes all nodes, ordered by name
 * @param waitingWrites the number of statements that are waiting for a leader
 */
public record ClusterView(
        String name,
        @Nullable String id,
        String version,
        String epoch,
        @Nullable String leader,
        @Nullable String leaderSince,
        String answeredBy,
        String committedSeq,
        Quorum quorum,
        Health health,
        @Nullable Oldest oldest,
        @Nullable ArchiveStatus archive,
        BackupStatus backups,
        List<NodeView> nodes,
        int waitingWrites) {
    /** The oldest transaction in the log. */
    public record Oldest(String seq) {}

    static ClusterView of(
            ClusterState state,
            @Nullable NodeStatistics localStats,
            Map<NodeId, ReportedStats> reports,
            @Nullable String leaderSince,
            String version,
            boolean dataDiverged,
            Optional<ArchiveStatus> archive) {
        NodeStatus status = state.status();
        List<PeerStatus> peers = state.peers();
        Optional<Members> members = state.logMembers();
        NodeNames names = NodeNames.of(state);
        long committed = status.committedSeq();
        int waiting = localStats == null ? 0 : localStats.waiting();
        for (PeerStatus peer : peers) {
            NodeStatus peerStatus = peer.lastKnown();
            committed = Math.max(committed, peerStatus == null ? 0 : peerStatus.committedSeq());
            NodeStatistics stats =
                    reports.getOrDefault(peer.member().id(), ReportedStats.NONE).figures();
            waiting += stats == null || !peer.reachable() ? 0 : stats.waiting();
        }
        Redundancy redundancy = new Redundancy(state.member(), status, peers, members);
        NodeView.Context context = new NodeView.Context(names, members, committed, redundancy);
        List<NodeView> nodes = new ArrayList<>();
        nodes.add(context.localView(state.member(), status, localStats));
        for (PeerStatus peer : peers) {
            nodes.add(context.peerView(peer, reports.getOrDefault(peer.member().id(), ReportedStats.NONE)));
        }
        nodes.sort(Comparator.comparing(NodeView::name).thenComparing(NodeView::memberId));
        NodeId leader = status.leader();
        Quorum quorum = Quorum.of(nodes, redundancy);
        return new ClusterView(
                state.clusterName(),
                state.clusterId().orElse(null),
                version,
                String.valueOf(status.epoch()),
                leader == null ? null : names.of(leader),
                leader == null ? null : leaderSince,
                names.of(state.member()),
                String.valueOf(committed),
                quorum,
                Health.of(
                        nodes,
                        leader == null ? null : names.of(leader),
                        leaderConditions(status, peers),
                        quorum,
                        redundancy.describeBrokenLinks(names::of),
                        dataDiverged,
                        archive.map(ArchiveStatus::problem).orElse("")),
                localStats == null || localStats.oldestSeq() == 0
                        ? null
                        : new Oldest(String.valueOf(localStats.oldestSeq())),
                archive.orElse(null),
                BackupStatus.NONE,
                nodes,
                waiting);
    }

    /** Returns this view with the status of backups, whose failure is also a warning in the health. */
    ClusterView withBackups(BackupStatus status) {
        return new ClusterView(
                name,
                id,
                version,
                epoch,
                leader,
                leaderSince,
                answeredBy,
                committedSeq,
                quorum,
                status.failing() ? health.withWarning("a backup has failed") : health,
                oldest,
                archive,
                status,
                nodes,
                waitingWrites);
    }

    private static Set<Condition> leaderConditions(NodeStatus local, List<PeerStatus> peers) {
        Stream<NodeStatus> reachable =
                peers.stream().filter(PeerStatus::reachable).flatMap(peer -> Stream.ofNullable(peer.lastKnown()));
        return Stream.concat(Stream.of(local), reachable)
                .filter(status -> status.state() == NodeState.LEADING)
                .flatMap(status -> status.conditions().stream())
                .collect(Collectors.toSet());
    }

    /** Finds a node by its API ID, member ID or name. */
    Optional<NodeView> findNode(String idOrName) {
        return nodes.stream()
                .filter(node -> node.id().equals(idOrName)
                        || node.memberId().equals(idOrName)
                        || node.name().equals(idOrName))
                .findFirst();
    }
}
