package io.shareddb.api.admin.monitor;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tracks this node's role updates and remembers the last leader change. Thread-safe. */
final class LeadershipWatch implements Consumer<RoleView> {
    private final ClusterState state;
    private final Clock clock;
    private @Nullable NodeId leader; // This field and those below are guarded by this.
    private @Nullable NodeId former;
    private @Nullable String formerState;
    private @Nullable Instant lostAt;
    private @Nullable Change last;

    /**
     * A leader change.
     *
     * @param former the previous leader; null if this node knows of none
     * @param formerState a description of the previous leader's state when it lost the leadership; empty if it was
     *     healthy
     * @param at the time at which this node learned of the new leader
     * @param opened the time at which this node began to accept writes as the new leader; null until then, or if
     *     another node leads
     * @param note this node's observations, for its peers
     */
    record Change(
            NodeId leader,
            @Nullable NodeId former,
            String formerState,
            Instant at,
            @Nullable Instant opened,
            LeadershipNote note) {}

    LeadershipWatch(ClusterState state, Clock clock) {
        this.state = state;
        this.clock = clock;
    }

    Optional<Change> last() {
        synchronized (this) {
            return Optional.ofNullable(last);
        }
    }

    @Override
    public synchronized void accept(RoleView view) {
        NodeId now = view.leader().orElse(null);
        NodeId before = leader;
        Change change = last;
        if (before != null && !before.equals(now)) {
            former = before;
            formerState = stateOf(before);
            lostAt = clock.instant();
        }
        leader = now;
        boolean another =
                change == null || !change.leader().equals(now) || change.note().epoch() < view.epoch();
        if (now != null && view.epoch() > 0 && another) {
            change = came(now, view.epoch());
        }
        if (change != null
                && view.writable()
                && change.opened() == null
                && change.leader().equals(own())) {
            change = new Change(
                    change.leader(),
                    change.former(),
                    change.formerState(),
                    change.at(),
                    clock.instant(),
                    change.note());
        }
        last = change;
    }

    private NodeId own() {
        return state.member().id();
    }

    private synchronized Change came(NodeId now, long epoch) {
        Instant at = clock.instant();
        Instant lost = lostAt;
        String saw;
        if (former == null) {
            saw = "had no leader before";
        } else if (former.equals(own())) {
            saw = now.equals(own()) ? "was the leader" : "was the leader and is stepping down";
        } else {
            String how = formerState == null || formerState.isEmpty() ? "" : " (" + formerState + ")";
            long millis = lost == null ? 0 : at.toEpochMilli() - lost.toEpochMilli();
            saw = "followed " + NodeNames.of(state).of(former) + how
                    + (millis > 0 ? "; had no leader for " + millis + " ms" : "");
        }
        LeadershipNote note = new LeadershipNote(
                epoch, state.status().committedSeq(), saw + (now.equals(own()) ? "; is taking over" : ""));
        Change change = new Change(now, former, formerState == null ? "" : formerState, at, null, note);
        former = now;
        formerState = null;
        lostAt = null;
        return change;
    }

    private String stateOf(NodeId node) {
        return state.peers().stream()
                .filter(peer -> peer.member().id().equals(node))
                .findFirst()
                .map(LeadershipWatch::describe)
                .orElse("");
    }

    private static String describe(PeerStatus peer) {
        NodeStatus last = peer.lastKnown();
        if (last != null && NodeView.isStopping(last.state().name(), last.reason())) {
            return peer.reachable() ? NodeStatus.STOPPING : NodeView.WAS_STOPPED;
        }
        if (!peer.reachable()) {
            return "is unreachable";
        }
        return last == null ? "" : last.reason();
    }
}
