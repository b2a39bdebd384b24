package io.shareddb.api.admin.cluster;

import io.shareddb.api.admin.Preview;
import io.shareddb.api.admin.monitor.ClusterView;
import io.shareddb.api.admin.monitor.Health;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.peer.Takeover;
import io.shareddb.cluster.recovery.ReplicaPromotion;
import io.shareddb.engine.role.NodeState;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Previews leadership and membership changes, based on the current state of the cluster. Stateless. */
public final class Previews {
    private static final String NO_LEADER = "The cluster has no leader.";

    private Previews() {}

    /**
     * Previews a transfer of leadership.
     *
     * @param target the new leader; null to choose the most up-to-date node
     */
    public static Preview switchover(ClusterView cluster, @Nullable NodeView target) {
        Preview.Builder checks = new Preview.Builder();
        String leader = cluster.leader();
        if (leader == null) {
            return checks.error(NO_LEADER).build();
        }
        if (target == null) {
            Health.describeObstacles(cluster.nodes())
                    .ifPresent(text -> checks.warn("The switchover will wait for a successor: " + text + "."));
            Optional<NodeView> best = cluster.nodes().stream()
                    .filter(node -> canBecomeLeader(node) && !node.id().equals(leader))
                    .findFirst();
            return (best.isPresent()
                            ? checks.ok("The most up-to-date node will take over from " + leader + ".")
                            : checks.error("No other node can become the leader now."))
                    .build();
        }
        if (target.id().equals(leader)) {
            return checks.ok(leader + " is already the leader, so nothing will change.")
                    .build();
        }
        if (!canBecomeLeader(target)) {
            return checks.error(target.id() + " cannot become the leader now: "
                            + (Boolean.FALSE.equals(target.votes()) || target.hasKind(NodeKind.WITNESS)
                                    ? "it is a " + target.kind()
                                            + (target.hasKind(NodeKind.FULL) ? " node that is not a voter yet" : "")
                                    : target.serves()
                                            ? "its disk does not accept writes"
                                            : "it is " + target.state() + reasonSuffix(target))
                            + ".")
                    .build();
        }
        long lag = target.lagTransactions() == null ? 0 : target.lagTransactions();
        if (target.isOutOfSync()) {
            checks.warn(leader + " does not replicate to " + target.id() + ", and keeps serving until it does.");
        } else if (lag == 0) {
            checks.ok(target.id() + " has every committed transaction.");
        } else {
            checks.warn(String.format(
                    Locale.ROOT,
                    "%s is %,d transaction%s behind. %s keeps serving until it has caught up.",
                    target.id(),
                    lag,
                    lag == 1 ? "" : "s",
                    leader));
        }
        return checks.ok("Clients stay connected. Their writes wait until " + target.id() + " has taken over.")
                .warn("Sessions with temporary tables, locks or similar state on " + leader + " will be closed.")
                .build();
    }

    /**
     * Previews the addition of a node.
     *
     * @param report the report of the node to add
     */
    public static Preview add(ClusterView cluster, PeerReport report) {
        Preview.Builder checks = new Preview.Builder();
        String name = report.member().name();
        if (cluster.leader() == null) {
            return checks.error(NO_LEADER).build();
        }
        if (!report.clusterName().equals(cluster.name())) {
            return checks.error(name + " is configured for the cluster " + report.clusterName() + " (CLUSTER_NAME).")
                    .build();
        }
        if (report.agreed() != null) {
            boolean isMember = cluster.nodes().stream()
                    .anyMatch(
                            node -> node.memberId().equals(report.member().id().value()));
            return (isMember
                            ? checks.ok(name + " is already a member.")
                            : checks.error(name + " already belongs to another cluster."))
                    .build();
        }
        if (report.found() != null && !report.found().content().hasNoData()) {
            return checks.error(name + " contains data that would be lost. Start it with an empty engine.")
                    .build();
        }
        return checks.ok(name + " is new and empty.")
                .ok("The node will receive a copy of all data. Writes continue.")
                .build();
    }

    public static Preview drain(ClusterView cluster, NodeView node) {
        Preview.Builder checks = new Preview.Builder();
        if (!node.reachable()) {
            return checks.error(node.id() + " is unreachable" + reasonSuffix(node) + ".")
                    .build();
        }
        if (node.hasState(NodeState.DRAINING)) {
            return checks.ok(node.id() + " is already drained, so nothing will change.")
                    .build();
        }
        List<NodeView> others = otherServingNodes(cluster, node);
        if (others.isEmpty()) {
            checks.warn("No other node is serving clients.");
        } else {
            checks.ok(joinNames(others) + (others.size() == 1 ? " serves" : " serve") + " clients.");
        }
        if (node.id().equals(cluster.leader())) {
            if (others.stream().anyMatch(Previews::canBecomeLeader)) {
                checks.ok(node.id() + " is the leader, so another node will take over first.");
            } else {
                checks.warn(node.id() + " is the leader and remains so until another node can take over.");
            }
        }
        warnIfLastSuccessor(cluster, node, checks);
        return checks.ok(describeClients(node)
                        + " connected. Load balancers that check /readyz will send no new clients.")
                .build();
    }

    public static Preview remove(ClusterView cluster, NodeView node, boolean force) {
        Preview.Builder checks = new Preview.Builder();
        if (cluster.leader() == null) {
            return checks.error(NO_LEADER).build();
        }
        boolean alive = node.reachable();
        if (Boolean.TRUE.equals(node.votes())) {
            int voters = cluster.quorum().voters() - 1;
            int quorum = voters / 2 + 1;
            int reachable = cluster.quorum().alive() - (node.countsTowardQuorum() ? 1 : 0);
            String text = String.format(
                    Locale.ROOT,
                    "%d voter%s left, of which %d %s reachable. The quorum is %d.",
                    voters,
                    voters == 1 ? " is" : "s are",
                    reachable,
                    reachable == 1 ? "is" : "are",
                    quorum);
            if (reachable >= quorum) {
                if (reachable == quorum) {
                    checks.warn(text + " If one more voter fails, writes stop.");
                } else {
                    checks.ok(text);
                }
            } else if (force && voters > 0) {
                checks.warn(text + " Writes stop until a quorum is reachable.");
            } else {
                checks.error(text);
            }
        } else {
            checks.ok(node.id() + " is not a voter.");
        }
        if (node.id().equals(cluster.leader())) {
            checks.warn(node.id() + " is the leader, so another node will take over first.");
        }
        if (alive && node.clients() != null && node.clients() > 0) {
            checks.warn(describeClients(node) + " connected and will lose access through this node.");
        }
        return checks.ok("The files of " + node.id() + " will not be deleted.").build();
    }

    public static Preview reseed(ClusterView cluster, NodeView node) {
        Preview.Builder checks = new Preview.Builder();
        if (node.id().equals(cluster.leader())) {
            return checks.error(node.id() + " is the leader. Switch over first.")
                    .build();
        }
        if (!node.reachable()) {
            return checks.error(node.id() + " is unreachable" + reasonSuffix(node) + ".")
                    .build();
        }
        if (node.hasKind(NodeKind.WITNESS)) {
            return checks.error(node.id() + " is a witness and has no data.").build();
        }
        List<NodeView> others = otherServingNodes(cluster, node);
        if (others.isEmpty()) {
            return checks.error("No other node can provide a snapshot.").build();
        }
        warnIfLastSuccessor(cluster, node, checks);
        NodeView.Disk disk = others.get(0).disk();
        Long bytes = disk == null ? null : disk.dataBytes();
        return checks.ok((bytes == null ? "All data" : String.format(Locale.ROOT, "About %.1f GB", bytes / 1e9))
                        + " will be copied from another node. Writes continue.")
                .warn("During the reseed, " + node.id() + " serves no reads: " + describeClients(node) + " connected.")
                .build();
    }

    /** Previews a promotion. A node that is left out may have more commits, so only {@code force} allows that. */
    public static Preview promote(ReplicaPromotion promotion, boolean force, Optional<String> archiveObstacle) {
        long lastCommitMillis = Objects.requireNonNull(promotion.plan().fork()).lastCommitMillis();
        Preview.Builder preview = new Preview.Builder()
                .ok("These replicas restart and become the only voters: " + String.join(", ", promotion.promoted())
                        + ".")
                .warn("Commits that have not reached them are lost."
                        + (lastCommitMillis == 0
                                ? ""
                                : " They have at least those up to " + Instant.ofEpochMilli(lastCommitMillis) + "."))
                .warn("If the former voters are running out of reach, two clusters accept writes.");
        archiveObstacle.ifPresent(preview::error);
        promotion.leftOut().forEach((name, reason) -> {
            String text = name + " is left out, because " + reason + ".";
            if (force) {
                preview.warn(text);
            } else {
                preview.error(text + " Check that node, or use force.");
            }
        });
        return preview.build();
    }

    private static void warnIfLastSuccessor(ClusterView cluster, NodeView node, Preview.Builder checks) {
        List<NodeView> successors = cluster.nodes().stream()
                .filter(other -> other.takeover() == Takeover.READY)
                .toList();
        if (successors.size() == 1 && successors.get(0).memberId().equals(node.memberId())) {
            checks.warn("Only " + node.id() + " could take over now. If the leader fails without it, writes stop.");
        }
    }

    private static boolean canBecomeLeader(NodeView node) {
        return (node.healthy() || node.catchesUp()) && Boolean.TRUE.equals(node.votes()) && node.hasKind(NodeKind.FULL);
    }

    private static List<NodeView> otherServingNodes(ClusterView cluster, NodeView excluded) {
        return cluster.nodes().stream()
                .filter(node -> node.serves()
                        && !node.hasKind(NodeKind.WITNESS)
                        && !node.id().equals(excluded.id()))
                .toList();
    }

    private static String joinNames(List<NodeView> nodes) {
        List<String> names = nodes.stream().map(NodeView::id).toList();
        int last = names.size() - 1;
        return last == 0 ? names.get(0) : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
    }

    private static String describeClients(NodeView node) {
        int clients = node.clients() == null ? 0 : node.clients();
        return clients == 0 ? "No clients are" : clients == 1 ? "1 client is" : clients + " clients are";
    }

    private static String reasonSuffix(NodeView node) {
        return node.reason().isEmpty() ? "" : " (" + node.reason() + ")";
    }
}
