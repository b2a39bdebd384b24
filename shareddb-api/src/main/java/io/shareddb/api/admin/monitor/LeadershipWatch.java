package io.shareddb.api.admin.monitor;

import io.shareddb.api.admin.monitor.NodeReport.LeadershipNote;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tracks this node's role updates and remembers the last leader change. Thread-safe. */
final class LeadershipWatch implements Consumer<RoleView> {
    private final ClusterState state;
    private final Clock clock;
    private @Nullable NodeId leader; // This field and those below are guarded by this.
    private @Nullable NodeId former;
    private @Nullable String formerState;
    private @Nullable Instant lostAt;
    private @Nullable Change lastChange;

    /**
     * A leader change.
     *
     * @param former the previous leader; null if this node knows of none
     * @param formerState a description of the previous leader's state when it lost the leadership; empty if it was
     *     healthy
     * @param observedAt the time at which this node learned of the new leader
     * @param writableAt the time at which this node began to accept writes as the new leader; null until then, or if
     *     another node leads
     * @param note this node's observations, for its peers
     */
    record Change(
            NodeId leader,
            @Nullable NodeId former,
            String formerState,
            Instant observedAt,
            @Nullable Instant writableAt,
            LeadershipNote note) {}

    LeadershipWatch(ClusterState state, Clock clock) {
        this.state = state;
        this.clock = clock;
    }

    synchronized Optional<Change> lastChange() {
        return Optional.ofNullable(lastChange);
    }

    @Override
    public synchronized void accept(RoleView view) {
        NodeId currentLeader = view.leader().orElse(null);
        NodeId previousLeader = leader;
        Change change = lastChange;
        if (previousLeader != null && !previousLeader.equals(currentLeader)) {
            former = isForming(previousLeader) ? null : previousLeader;
            formerState = stateOf(previousLeader);
            lostAt = clock.instant();
        }
        leader = currentLeader;
        boolean newLeader = change == null
                || !change.leader().equals(currentLeader)
                || change.note().epoch() < view.epoch();
        if (currentLeader != null && view.epoch() > 0 && newLeader) {
            change = onNewLeader(currentLeader, view.epoch());
        }
        if (change != null
                && view.writable()
                && change.writableAt() == null
                && change.leader().equals(localId())) {
            change = new Change(
                    change.leader(),
                    change.former(),
                    change.formerState(),
                    change.observedAt(),
                    clock.instant(),
                    change.note());
        }
        lastChange = change;
    }

    private NodeId localId() {
        return state.member().id();
    }

    private synchronized Change onNewLeader(NodeId currentLeader, long epoch) {
        Instant observedAt = clock.instant();
        Instant lost = lostAt;
        String observation;
        if (former == null) {
            observation = "had no leader before";
        } else if (former.equals(localId())) {
            observation = currentLeader.equals(localId()) ? "was the leader" : "was the leader and is stepping down";
        } else {
            String stateSuffix = formerState == null || formerState.isEmpty() ? "" : " (" + formerState + ")";
            long leaderlessMillis = lost == null ? 0 : observedAt.toEpochMilli() - lost.toEpochMilli();
            observation = "followed " + NodeNames.of(state).of(former) + stateSuffix
                    + (leaderlessMillis > 0 ? "; had no leader for " + leaderlessMillis + " ms" : "");
        }
        LeadershipNote note = new LeadershipNote(
                epoch,
                state.status().committedSeq(),
                observation + (currentLeader.equals(localId()) ? "; is taking over" : ""));
        Change change =
                new Change(currentLeader, former, formerState == null ? "" : formerState, observedAt, null, note);
        former = currentLeader;
        formerState = null;
        lostAt = null;
        return change;
    }

    /** Returns whether {@code node} has led a new cluster only while its engine was still starting. */
    private boolean isForming(NodeId node) {
        return state.status().committedSeq() == 0
                && state.peers().stream()
                        .filter(peer -> peer.reachable() && peer.member().id().equals(node))
                        .flatMap(peer -> Stream.ofNullable(peer.lastKnown()))
                        .anyMatch(status -> status.state() == NodeState.STARTING);
    }

    private String stateOf(NodeId node) {
        return state.peers().stream()
                .filter(peer -> peer.member().id().equals(node))
                .findFirst()
                .map(LeadershipWatch::describe)
                .orElse("");
    }

    /** Describes the problem of a former leader, or returns an empty string if none is known. */
    static String describe(PeerStatus peer) {
        NodeStatus last = peer.lastKnown();
        if (last != null && NodeView.isStopping(last.state().name(), last.reason())) {
            return peer.reachable() ? NodeStatus.STOPPING : NodeView.WAS_STOPPED;
        }
        if (!peer.reachable()) {
            return "is unreachable";
        }
        return last == null || last.reason().isEmpty() || onlyWarns(last) ? "" : "reported: " + last.reason();
    }

    /** A warning of a working leader can last for weeks, and does not explain a leader change. */
    private static boolean onlyWarns(NodeStatus status) {
        return status.writable() && status.conditions().equals(Set.of(NodeStatus.Condition.WARNING));
    }
}
