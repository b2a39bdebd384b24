package io.shareddb.api.admin.monitor;

import io.shareddb.api.admin.monitor.ClusterEvent.Vote;
import io.shareddb.api.admin.operation.Operation;
import io.shareddb.cluster.peer.DiskLevel;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.log.NodeId;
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
 * reseeds. Not thread-safe.
 */
final class EventDetector {
    /** States that last no longer than this are a normal part of a leader change and are not reported. */
    private static final Duration PASSING = Duration.ofSeconds(3);

    /** The maximum time to wait for the peers' notes on a leader change. */
    private static final Duration NOTES = Duration.ofSeconds(3);

    private static final String NO_ANSWER = "is unreachable";

    private final EventLog log;
    private final Clock clock;
    private final Map<String, Phase> phases = new HashMap<>(); // Keyed by node ID.
    private Set<String> absent = new HashSet<>(); // The nodes that the leader has reported as unreachable.
    private @Nullable Set<String> members; // The members at the last poll; null while another node leads.
    private @Nullable String disk;
    private long toldEpoch = -1;
    private boolean started;

    /** A node's state, its start time, and whether an event has reported it. */
    private record Phase(String state, String reason, Instant since, boolean told) {}

    EventDetector(EventLog log, Clock clock) {
        this.log = log;
        this.clock = clock;
    }

    /** Returns the nodes whose latest event reports them as unreachable. */
    private Set<String> toldAbsent() {
        Set<String> seen = new HashSet<>();
        Set<String> gone = new HashSet<>();
        for (ClusterEvent event :
                log.newest(Integer.MAX_VALUE, event -> event.kind().equals("node"))) {
            if (event.node() != null && seen.add(event.node()) && event.text().endsWith(NO_ANSWER)) {
                gone.add(event.node());
            }
        }
        return gone;
    }

    void tell(String kind, String level, @Nullable String node, String text, String detail) {
        tell(kind, level, node, text, detail, clock.instant(), null);
    }

    private void tell(
            String kind,
            String level,
            @Nullable String node,
            String text,
            String detail,
            Instant at,
            @Nullable List<Vote> votes) {
        log.add(new ClusterEvent(log.nextId(), at.toString(), kind, level, node, null, text, detail, votes));
    }

    /**
     * Compares {@code now} with the previous view and records the resulting events.
     *
     * @param change the last leader change that this node saw
     * @param notes the peers' notes on leader changes, by node
     * @param operations the operations of all nodes
     */
    void look(
            ClusterView now,
            Optional<LeadershipWatch.Change> change,
            Map<NodeId, LeadershipNote> notes,
            List<Operation> operations,
            NodeNames names) {
        NodeView own = now.node(now.answeredBy()).orElseThrow();
        if (!started && own.serves()) {
            started = true;
            tell("node", "info", own.id(), own.id() + " started with version " + now.version(), "");
        }
        own(own);
        disk(own);
        if (own.role().equals("leader")) {
            change.ifPresent(known -> leader(own, known, now, notes, operations, names));
            others(now);
        } else {
            members = null;
        }
    }

    private void own(NodeView node) {
        Phase before = phases.get(node.id());
        Instant at = clock.instant();
        if (before == null || !before.state().equals(node.state())) {
            boolean wasTold = before != null && before.told();
            if (before != null && wasTold && node.serves()) {
                over(node, before, at);
            }
            phases.put(node.id(), new Phase(node.state(), node.reason(), at, false));
            return;
        }
        boolean lasts = Duration.between(before.since(), at).compareTo(PASSING) > 0;
        if (!before.told() && lasts && began(node)) {
            phases.put(node.id(), new Phase(node.state(), node.reason(), before.since(), true));
        }
    }

    /** Records an event for the node's state if the state is noteworthy. Returns whether an event was recorded. */
    private boolean began(NodeView node) {
        switch (node.state()) {
            case "DRAINING" -> tell("node", "info", node.id(), node.id() + " is drained", node.reason());
            case "FAILED" -> tell("node", "error", node.id(), node.id() + " has failed", node.reason());
            case "STARTING" -> {
                if (!started || node.reason().isEmpty()) {
                    return false;
                }
                tell("node", "warn", node.id(), node.id() + " is not replicating", node.reason());
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void over(NodeView node, Phase before, Instant at) {
        String took = seconds(Duration.between(before.since(), at));
        switch (before.state()) {
            case "DRAINING" ->
                tell(
                        "node",
                        "info",
                        node.id(),
                        node.id() + " is back in service",
                        "The node was drained for " + took + ".");
            default -> tell("node", "info", node.id(), node.id() + " recovered", "Recovery took " + took + ".");
        }
    }

    static String seconds(Duration time) {
        return time.toSeconds() < 120 ? Math.max(1, time.toSeconds()) + " s" : time.toMinutes() + " min";
    }

    private void disk(NodeView own) {
        var now = own.disk();
        String level = now == null ? null : now.level();
        if (now == null || level == null || level.equals(disk)) {
            return;
        }
        String before = disk;
        disk = level;
        String free = now.freeBytes() / 1_000_000 + " MB are free.";
        switch (DiskLevel.valueOf(level)) {
            case OK -> {
                if (before != null) {
                    tell("disk", "info", own.id(), "The disk of " + own.id() + " has enough free space again", free);
                }
            }
            case WARN -> tell("disk", "warn", own.id(), "The disk of " + own.id() + " is nearly full", free);
            case REFUSE ->
                tell(
                        "disk",
                        "error",
                        own.id(),
                        "The disk of " + own.id() + " is full, so the node refuses writes",
                        free);
            case FAILED ->
                tell("disk", "error", own.id(), "The disk of " + own.id() + " is not writable", own.reason());
        }
    }

    /** Records a leader change once all reachable peers have sent their notes, or after a timeout. */
    private void leader(
            NodeView own,
            LeadershipWatch.Change change,
            ClusterView now,
            Map<NodeId, LeadershipNote> notes,
            List<Operation> operations,
            NodeNames names) {
        long epoch = change.note().epoch();
        Instant opened = change.opened();
        if (epoch == toldEpoch || opened == null) {
            return;
        }
        boolean missing = false;
        List<Vote> votes = new ArrayList<>();
        for (NodeView node : now.nodes()) {
            LeadershipNote note = node.id().equals(own.id())
                    ? change.note()
                    : Optional.ofNullable(notes.get(new NodeId(node.memberId())))
                            .filter(said -> said.epoch() == epoch)
                            .orElse(null);
            boolean answers = !node.state().equals(NodeView.UNREACHABLE);
            missing |= answers && note == null;
            votes.add(
                    note == null
                            ? new Vote(
                                    node.id(), null, answers ? "has not seen the leader change yet" : "did not respond")
                            : new Vote(node.id(), String.valueOf(note.seq()), note.text()));
        }
        if (missing && Duration.between(opened, clock.instant()).compareTo(NOTES) < 0) {
            return;
        }
        toldEpoch = epoch;
        NodeId formerId = change.former();
        String former = formerId == null ? null : names.of(formerId);
        Optional<Operation> order = operations.stream()
                .filter(operation -> causes(operation, own.id(), former))
                .filter(operation -> operation.endedAt() == null
                        || Instant.parse(operation.endedAt())
                                .isAfter(change.at().minusSeconds(1)))
                .filter(operation -> Instant.parse(operation.startedAt()).isBefore(opened))
                .findFirst();
        String trouble = former == null || !change.formerState().isEmpty()
                ? change.formerState()
                : now.node(former).map(node -> trouble(node, change.at())).orElse("is no longer a member");
        String why;
        String level = "info";
        if (former == null) {
            why = "";
        } else if (former.equals(own.id())) {
            why = " again";
            level = "warn";
        } else if (order.isPresent()) {
            why = " (" + order.get().kind() + " from " + former + ")";
        } else if (trouble.isEmpty()) {
            why = " after " + former + " stepped down or lost its quorum";
        } else {
            why = " (" + former + " " + trouble + ")";
            level = trouble.equals(NodeStatus.STOPPING) || trouble.equals(NodeView.WAS_STOPPED) ? "info" : "error";
        }
        String detail = order.map(operation -> "Requested by " + operation.by() + ". ")
                        .orElse("") + "The new leader accepted writes "
                + Duration.between(change.at(), opened).toMillis() + " ms after its election.";
        tell("leader", level, own.id(), own.id() + " became the leader" + why, detail, opened, votes);
    }

    /** Returns whether {@code operation} moves the leadership to {@code leader} or away from {@code former}. */
    private static boolean causes(Operation operation, String leader, @Nullable String former) {
        return switch (operation.kind()) {
            case "switchover" -> operation.node() == null || operation.node().equals(leader);
            case "drain", "remove" ->
                operation.node() != null && operation.node().equals(former);
            default -> false;
        };
    }

    /** Describes the former leader's problem since the change. Returns an empty string if that node is healthy. */
    private static String trouble(NodeView former, Instant changed) {
        if (former.state().equals(NodeView.UNREACHABLE)) {
            return former.reason().equals(NodeView.WAS_STOPPED) ? NodeView.WAS_STOPPED : NO_ANSWER;
        }
        if (NodeView.isStopping(former.state(), former.reason())) {
            return NodeStatus.STOPPING;
        }
        String started = former.startedAt();
        if (started != null && Instant.parse(started).isAfter(changed.minusSeconds(2))) {
            return "was restarted";
        }
        return former.serves() || former.reason().isEmpty() ? "" : "reports: " + former.reason();
    }

    private void others(ClusterView now) {
        if (members == null) {
            absent = toldAbsent();
        }
        Set<String> present = new HashSet<>();
        for (NodeView node : now.nodes()) {
            present.add(node.id());
            boolean gone = node.state().equals(NodeView.UNREACHABLE);
            if (gone && node.ageSeconds() > PASSING.toSeconds() && absent.add(node.id())) {
                tell("node", "error", node.id(), node.id() + " " + NO_ANSWER, node.reason());
            } else if (!gone && absent.remove(node.id())) {
                tell("node", "info", node.id(), node.id() + " is reachable again", "");
            }
        }
        Set<String> before = members;
        if (before != null) {
            for (String node : present) {
                if (!before.contains(node)) {
                    tell("node", "info", node, node + " joined the cluster", "");
                }
            }
            for (String node : before) {
                if (!present.contains(node)) {
                    absent.remove(node);
                    tell("node", "info", node, node + " left the cluster", "");
                }
            }
        }
        members = present;
    }
}
