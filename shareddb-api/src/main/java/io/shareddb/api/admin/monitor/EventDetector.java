package io.shareddb.api.admin.monitor;

import io.shareddb.api.admin.monitor.ClusterEvent.Vote;
import io.shareddb.api.admin.monitor.NodeReport.LeadershipNote;
import io.shareddb.api.admin.operation.Operation;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.log.NodeId;
import io.shareddb.log.value.Durations;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects events by comparing each view of the cluster with the previous one. Every node reports its own state changes.
 * The leader also reports leader changes, membership changes and unreachable nodes. {@link ReseedWatch} reports
 * reseeds. A drain can be shorter than the time between two views, so its request records it. Not thread-safe.
 */
final class EventDetector {
    /** States that last no longer than this are a normal part of a leader change and are not reported. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(3);

    /** The maximum time to wait for the peers' notes on a leader change. */
    private static final Duration NOTE_TIMEOUT = Duration.ofSeconds(3);

    private static final String UNREACHABLE_TEXT = "is unreachable";

    private final EventLog log;
    private final Clock clock;
    private final Map<String, Phase> phases = new HashMap<>(); // Keyed by node ID.
    private Set<String> unreachableNodes = new HashSet<>(); // The nodes that the leader has reported as unreachable.
    private @Nullable Set<String> members; // The members at the last poll; null while another node leads.
    private @Nullable String diskLevel;
    private @Nullable Instant quorumLostAt;
    private boolean quorumLossReported;
    private long reportedEpoch = -1;
    private boolean started;
    private boolean stopping;

    /** A node's state, its start time, and whether an event has reported it. */
    private record Phase(String state, String reason, Instant since, boolean reported) {}

    EventDetector(EventLog log, Clock clock) {
        this.log = log;
        this.clock = clock;
    }

    /** Returns the nodes whose latest event reports them as unreachable. */
    private Set<String> nodesReportedUnreachable() {
        Set<String> seen = new HashSet<>();
        Set<String> unreachable = new HashSet<>();
        for (ClusterEvent event :
                log.newest(Integer.MAX_VALUE, event -> event.kind().equals("node"))) {
            if (event.node() != null && seen.add(event.node()) && event.text().endsWith(UNREACHABLE_TEXT)) {
                unreachable.add(event.node());
            }
        }
        return unreachable;
    }

    void recordEvent(String kind, String level, @Nullable String node, String text, String detail) {
        recordEvent(kind, level, node, text, detail, clock.instant(), null);
    }

    private void recordEvent(
            String kind,
            String level,
            @Nullable String node,
            String text,
            String detail,
            Instant timestamp,
            @Nullable List<Vote> votes) {
        log.add(new ClusterEvent(log.nextId(), timestamp.toString(), kind, level, node, null, text, detail, votes));
    }

    /**
     * Compares {@code cluster} with the previous view and records the resulting events.
     *
     * @param change the last leader change that this node saw
     * @param notes the peers' notes on leader changes, by node
     * @param operations the operations of all nodes
     */
    void detect(
            ClusterView cluster,
            Optional<LeadershipWatch.Change> change,
            Map<NodeId, LeadershipNote> notes,
            List<Operation> operations,
            NodeNames names) {
        NodeView localNode = cluster.findNode(cluster.answeredBy()).orElseThrow();
        if (!started && localNode.serves()) {
            started = true;
            recordNodeEvent("info", localNode.id(), "started with version " + cluster.version(), "");
        }
        if (!stopping && NodeView.isStopping(localNode.state(), localNode.reason())) {
            stopping = true;
            recordNodeEvent("info", localNode.id(), NodeStatus.STOPPING, "");
        }
        detectStateChange(localNode);
        detectDiskChange(localNode);
        detectQuorumChange(localNode, cluster);
        if (localNode.leads()) {
            change.ifPresent(
                    lastChange -> detectLeaderChange(localNode, lastChange, cluster, notes, operations, names));
            detectPeerChanges(cluster);
        } else {
            members = null;
        }
    }

    /** Records an event whose text is the node's name followed by {@code text}. */
    private void recordNodeEvent(String level, String node, String text, String detail) {
        recordEvent("node", level, node, node + " " + text, detail);
    }

    private void detectStateChange(NodeView node) {
        Phase before = phases.get(node.id());
        Instant timestamp = clock.instant();
        if (before == null || !before.state().equals(node.state())) {
            boolean wasReported = before != null && before.reported();
            if (before != null && wasReported && node.serves()) {
                String duration = Durations.formatRounded(Duration.between(before.since(), timestamp));
                recordNodeEvent("info", node.id(), "recovered", "Recovery took " + duration + ".");
            }
            phases.put(node.id(), new Phase(node.state(), node.reason(), timestamp, false));
            return;
        }
        boolean persistent = Duration.between(before.since(), timestamp).compareTo(GRACE_PERIOD) > 0;
        if (!before.reported() && persistent && reportState(node)) {
            phases.put(node.id(), new Phase(node.state(), node.reason(), before.since(), true));
        }
    }

    /** Records an event for the node's state if the state is noteworthy. Returns whether an event was recorded. */
    private boolean reportState(NodeView node) {
        switch (node.state()) {
            case "FAILED" -> recordNodeEvent("error", node.id(), "has failed", node.reason());
            case "STARTING" -> {
                if (!started || node.reason().isEmpty()) {
                    return false;
                }
                recordNodeEvent("warn", node.id(), "is not replicating", node.reason());
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Every node reports this for itself, because a cluster without a quorum has no leader that could do so. */
    private void detectQuorumChange(NodeView localNode, ClusterView cluster) {
        Quorum quorum = cluster.quorum();
        Instant now = clock.instant();
        Duration duration = quorumLostAt == null ? Duration.ZERO : Duration.between(quorumLostAt, now);
        if (!started || quorum.voters() == 0 || quorum.alive() >= quorum.needed()) {
            if (quorumLossReported) {
                recordEvent(
                        "quorum",
                        "info",
                        localNode.id(),
                        localNode.id() + " has a quorum again",
                        "The loss lasted " + Durations.formatRounded(duration) + ".");
            }
            quorumLostAt = null;
            quorumLossReported = false;
        } else if (quorumLostAt == null) {
            quorumLostAt = now;
        } else if (!quorumLossReported && duration.compareTo(GRACE_PERIOD) > 0) {
            quorumLossReported = true;
            recordEvent(
                    "quorum",
                    "error",
                    localNode.id(),
                    localNode.id() + " has lost its quorum",
                    "The node reaches " + quorum.alive() + " of " + quorum.voters() + " voters, and writes need "
                            + quorum.needed() + ".");
        }
    }

    private void detectDiskChange(NodeView localNode) {
        NodeView.Disk disk = localNode.disk();
        String level = disk == null ? null : disk.level();
        if (disk == null || level == null || level.equals(diskLevel)) {
            return;
        }
        String before = diskLevel;
        diskLevel = level;
        String free = disk.freeBytes() / 1_000_000 + " MB are free.";
        String node = localNode.id();
        String subject = "The disk of " + node;
        switch (DiskLevel.valueOf(level)) {
            case OK -> {
                if (DiskLevel.FAILED.name().equals(before)) {
                    recordEvent("disk", "info", node, subject + " is writable again", free);
                } else if (before != null) {
                    recordEvent("disk", "info", node, subject + " has enough free space again", free);
                }
            }
            case WARN -> recordEvent("disk", "warn", node, subject + " is nearly full", free);
            case REFUSE -> recordEvent("disk", "error", node, subject + " is full, so the node refuses writes", free);
            case FAILED -> recordEvent("disk", "error", node, subject + " is not writable", localNode.reason());
        }
    }

    /** Records a leader change once all reachable peers have sent their notes, or after a timeout. */
    private void detectLeaderChange(
            NodeView localNode,
            LeadershipWatch.Change change,
            ClusterView cluster,
            Map<NodeId, LeadershipNote> notes,
            List<Operation> operations,
            NodeNames names) {
        long epoch = change.note().epoch();
        Instant writableAt = change.writableAt();
        if (epoch == reportedEpoch || writableAt == null) {
            return;
        }
        boolean noteMissing = false;
        List<Vote> votes = new ArrayList<>();
        for (NodeView node : cluster.nodes()) {
            LeadershipNote note = node.id().equals(localNode.id())
                    ? change.note()
                    : Optional.ofNullable(notes.get(new NodeId(node.memberId())))
                            .filter(peerNote -> peerNote.epoch() == epoch)
                            .orElse(null);
            boolean reachable = node.reachable();
            noteMissing |= reachable && note == null;
            votes.add(
                    note == null
                            ? new Vote(
                                    node.id(),
                                    null,
                                    reachable ? "has not seen the leader change yet" : "did not respond")
                            : new Vote(node.id(), String.valueOf(note.seq()), note.text()));
        }
        if (noteMissing && Duration.between(writableAt, clock.instant()).compareTo(NOTE_TIMEOUT) < 0) {
            return;
        }
        reportedEpoch = epoch;
        NodeId formerId = change.former();
        String former = formerId == null ? null : names.of(formerId);
        Optional<Operation> trigger = operations.stream()
                .filter(operation -> causesLeaderChange(operation, cluster, localNode.id(), former))
                .filter(operation -> operation.endedAt() == null
                        || Instant.parse(operation.endedAt())
                                .isAfter(change.observedAt().minusSeconds(1)))
                .filter(operation -> Instant.parse(operation.startedAt()).isBefore(writableAt))
                .findFirst();
        String problem = former == null || !change.formerState().isEmpty()
                ? change.formerState()
                : cluster.findNode(former)
                        .map(node -> describeProblem(node, change.observedAt()))
                        .orElse("is no longer a member");
        String cause;
        String level = "info";
        if (former == null) {
            cause = "";
        } else if (former.equals(localNode.id())) {
            cause = " again";
            level = "warn";
        } else if (trigger.isPresent()) {
            cause = " (" + trigger.get().kind() + " from " + former + ")";
        } else if (problem.isEmpty()) {
            cause = " after " + former + " stepped down or lost its quorum";
        } else {
            cause = " (" + former + " " + problem + ")";
            level = problem.equals(NodeStatus.STOPPING) || problem.equals(NodeView.WAS_STOPPED) ? "info" : "error";
        }
        String detail = trigger.map(operation -> "Requested by " + operation.by() + ". ")
                        .orElse("") + "The new leader accepted writes "
                + Duration.between(change.observedAt(), writableAt).toMillis() + " ms after its election.";
        recordEvent(
                "leader",
                level,
                localNode.id(),
                localNode.id() + " became the leader" + cause,
                detail,
                writableAt,
                votes);
    }

    /** Returns whether {@code operation} moves the leadership to {@code leader} or away from {@code former}. */
    private static boolean causesLeaderChange(
            Operation operation, ClusterView cluster, String leader, @Nullable String former) {
        return switch (operation.kind()) {
            case "switchover" -> operation.node() == null || operation.node().equals(leader);
            case "drain", "remove" ->
                operation.node() != null && operation.node().equals(former);
            case "restart" -> isAvailable(cluster, former); // Otherwise the former leader has failed meanwhile.
            default -> false;
        };
    }

    private static boolean isAvailable(ClusterView cluster, @Nullable String node) {
        return Optional.ofNullable(node)
                .flatMap(cluster::findNode)
                .filter(view -> view.serves() || view.conditions().contains(NodeStatus.Condition.RESTARTING))
                .isPresent();
    }

    /** Describes the former leader's problem since the change. Returns an empty string if that node is healthy. */
    private static String describeProblem(NodeView former, Instant changedAt) {
        if (!former.reachable()) {
            return former.reason().equals(NodeView.WAS_STOPPED) ? NodeView.WAS_STOPPED : UNREACHABLE_TEXT;
        }
        if (NodeView.isStopping(former.state(), former.reason())) {
            return NodeStatus.STOPPING;
        }
        String started = former.startedAt();
        if (started != null && Instant.parse(started).isAfter(changedAt.minusSeconds(2))) {
            return "was restarted";
        }
        return former.serves() || former.reason().isEmpty() ? "" : "reports: " + former.reason();
    }

    private void detectPeerChanges(ClusterView cluster) {
        if (members == null) {
            unreachableNodes = nodesReportedUnreachable();
        }
        Set<String> currentMembers = new HashSet<>();
        for (NodeView node : cluster.nodes()) {
            currentMembers.add(node.id());
            boolean unreachable = !node.reachable();
            if (unreachable && node.ageSeconds() > GRACE_PERIOD.toSeconds() && unreachableNodes.add(node.id())) {
                recordNodeEvent("error", node.id(), UNREACHABLE_TEXT, node.reason());
            } else if (!unreachable && unreachableNodes.remove(node.id())) {
                recordNodeEvent("info", node.id(), "is reachable again", "");
            }
        }
        Set<String> before = members;
        if (before != null) {
            for (String node : currentMembers) {
                if (!before.contains(node)) {
                    recordNodeEvent("info", node, "joined the cluster", "");
                }
            }
            for (String node : before) {
                if (!currentMembers.contains(node)) {
                    unreachableNodes.remove(node);
                    recordNodeEvent("info", node, "left the cluster", "");
                }
            }
        }
        members = currentMembers;
    }
}
