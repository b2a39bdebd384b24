package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.loop.StatusReason;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.RemovedException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds the {@link RoleView} from the state of the role's components, without modifying them. Role thread only. */
final class RoleDescription {
    private final RoleContext role;
    private final LeadershipTransfer handOver;
    private final FollowerState following;
    private final LeaderState leading;
    private final Rebuild rebuild;
    private final LeaderSync sync;
    private boolean silent; // As of the last view.
    private boolean stalled; // As of the last view.

    RoleDescription(
            RoleContext role,
            LeadershipTransfer handOver,
            FollowerState following,
            LeaderState leading,
            Rebuild rebuild,
            LeaderSync sync) {
        this.role = role;
        this.handOver = handOver;
        this.following = following;
        this.leading = leading;
        this.rebuild = rebuild;
        this.sync = sync;
    }

    /**
     * Builds the current view.
     *
     * @param ended whether the node has stopped
     */
    RoleView view(RoleInputs.Snapshot now, boolean ended) {
        Promotion current = leading.takeover();
        boolean leads = current != null && current.done();
        silent = following.silent();
        stalled = following.stalled();
        boolean serves = role.runner().ready()
                && following.compared()
                && !following.ahead()
                && !now.cutOff(role.parts().log());
        boolean writable = leads && serves && now.fatal() == null && !handOver.closed();
        boolean switching = now.leads()
                && now.fatal() == null
                && current != null
                && !ended
                && (!current.done() || handOver.holds());
        NodeState state = ended ? NodeState.STOPPED : state(now, leads && serves);
        String reason = reason(now, state, current);
        long epoch = current != null && leads ? current.term() : now.leader().isPresent() ? now.term() : 0;
        return new RoleView(
                state,
                reason,
                epoch,
                now.leader(),
                writable,
                serves && !silent && now.fatal() == null && !ended,
                switching);
    }

    /** Returns whether the last view still shows correctly if the engine is unresponsive or stalled. */
    boolean upToDate() {
        return silent == following.silent() && stalled == following.stalled();
    }

    private NodeState state(RoleInputs.Snapshot now, boolean leads) {
        if (now.stopping()) {
            return NodeState.DRAINING;
        }
        if (now.fatal() != null) {
            return NodeState.FAILED;
        }
        if (rebuild.due()) {
            return NodeState.RESEEDING;
        }
        if (leads) {
            return NodeState.LEADING;
        }
        if (now.cutOff(role.parts().log())) {
            return NodeState.STARTING;
        }
        if (following.compared() && !following.ahead() && role.runner().ready() && !sync.pending() && !silent) {
            return now.draining() ? NodeState.DRAINING : stalled ? NodeState.STALLED : NodeState.FOLLOWING;
        }
        int patience = role.settings().patience();
        boolean needsHelp = role.runner().failures() >= patience || following.failures() >= patience;
        return needsHelp ? NodeState.FAILED : NodeState.STARTING;
    }

    private String reason(RoleInputs.Snapshot now, NodeState state, @Nullable Promotion current) {
        Throwable fatal = now.fatal();
        StatusReason trouble = role.trouble();
        String engineTrouble = role.runner().trouble();
        return switch (state) {
            case FAILED ->
                fatal != null
                        ? (fatal instanceof RemovedException ? "" : "the Raft log failed: ") + fatal.getMessage()
                        : engineTrouble.isEmpty() ? trouble.text() : engineTrouble;
            case RESEEDING -> trouble.exists() ? trouble.text() : Objects.requireNonNullElse(rebuild.reason(), "");
            case STARTING -> {
                if (now.cutOff(role.parts().log())) {
                    yield RoleInputs.CUT_OFF;
                }
                yield silent ? following.silence() : trouble.exists() ? trouble.text() : engineTrouble;
            }
            case FOLLOWING -> current == null ? "" : "taking over as leader: " + current.next();
            case STALLED -> following.stall();
            case LEADING -> now.draining() ? "drained, but no other node can lead" : "";
            case DRAINING -> now.stopping() ? NodeStatus.STOPPING : "drained: this node does not become the leader";
            case STOPPED -> "";
        };
    }
}
