package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.restart.EngineRestart;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.loop.StatusReason;
import io.shareddb.cluster.role.reconcile.PersistentRoleState.Replay;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.RemovedException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds the {@link RoleView} from the state of the role's components, without modifying them. Role thread only. */
final class RoleViewBuilder {
    private final RoleContext context;
    private final Switchover switchover;
    private final FollowerState follower;
    private final LeaderState leader;
    private final Reseeding reseeding;
    private final DurabilityPolicy durability;
    private final EngineRestart restart;

    RoleViewBuilder(
            RoleContext context,
            Switchover switchover,
            FollowerState follower,
            LeaderState leader,
            Reseeding reseeding,
            DurabilityPolicy durability,
            EngineRestart restart) {
        this.context = context;
        this.switchover = switchover;
        this.follower = follower;
        this.leader = leader;
        this.reseeding = reseeding;
        this.durability = durability;
        this.restart = restart;
    }

    /**
     * Builds the current view.
     *
     * @param stopped whether the node has stopped
     */
    RoleView build(RoleInputs.Snapshot inputs, boolean stopped) {
        Promotion promotion = leader.promotion();
        boolean isLeader = promotion != null && promotion.isDone();
        boolean serving = context.supervisor().isReady()
                && follower.isReconciled()
                && !follower.isAhead()
                && !follower.isUnconfirmed()
                && !inputs.isCutOff(context.dependencies().log());
        boolean writable = isLeader && serving && inputs.fatalError() == null && !switchover.isClosedForWrites();
        boolean switching = inputs.isLeader()
                && inputs.fatalError() == null
                && promotion != null
                && !stopped
                && (!promotion.isDone() || switchover.isHoldingClients() || restart.isHolding());
        // A physical replica has no process before it has data, and shuts down for a switchover.
        boolean shutDown = context.physicalReplica().isPresent()
                && (switchover.isClosedForWrites()
                        || !context.dependencies().engine().isAlive());
        boolean current = !follower.isUnresponsive() && follower.replay().isEmpty();
        boolean leaves = stopped || (inputs.stopping() && !inputs.isLeader());
        NodeState state = stopped ? NodeState.STOPPED : state(inputs, isLeader && serving);
        String reason = reason(inputs, state, promotion);
        long epoch = promotion != null && isLeader
                ? promotion.term()
                : inputs.leader().isPresent() ? inputs.term() : 0;
        return new RoleView(
                state,
                reason,
                epoch,
                inputs.leader(),
                writable,
                serving && !shutDown && current && inputs.fatalError() == null && !leaves,
                switching,
                restart.isVacating() && !writable);
    }

    private NodeState state(RoleInputs.Snapshot inputs, boolean isLeader) {
        if (inputs.stopping() && switchover.awaited().isEmpty()) {
            return NodeState.DRAINING;
        }
        if (inputs.fatalError() != null) {
            return NodeState.FAILED;
        }
        if (reseeding.isPending()) {
            return NodeState.RESEEDING;
        }
        if (isLeader) {
            return NodeState.LEADING;
        }
        if (inputs.isCutOff(context.dependencies().log())) {
            return NodeState.STARTING;
        }
        if (follower.isReconciled()
                && !follower.isAhead()
                && context.supervisor().isReady()
                && !durability.hasUnsyncedData()
                && !follower.isUnresponsive()) {
            Optional<Replay> replay = follower.replay();
            if (replay.isPresent()) {
                return replay.get().reseed() ? NodeState.RESEEDING : NodeState.STARTING;
            }
            if (inputs.draining()) {
                return NodeState.DRAINING;
            }
            return follower.isStalled() ? NodeState.STALLED : NodeState.FOLLOWING;
        }
        int failureThreshold = context.settings().failureThreshold();
        // The count outlasts a successful start, until the engine follows or leads.
        boolean engineFails = context.supervisor().failureCount() >= failureThreshold
                && !context.supervisor().failureReason().isEmpty();
        boolean failed = engineFails || follower.failureCount() >= failureThreshold;
        return failed ? NodeState.FAILED : NodeState.STARTING;
    }

    private String reason(RoleInputs.Snapshot inputs, NodeState state, @Nullable Promotion promotion) {
        Throwable fatal = inputs.fatalError();
        StatusReason statusReason = context.statusReason();
        String engineFailure = context.supervisor().failureReason();
        return switch (state) {
            case FAILED ->
                fatal != null
                        ? describeLogFailure(fatal)
                        : engineFailure.isEmpty() ? statusReason.text() : engineFailure;
            case RESEEDING ->
                statusReason.isPresent() ? statusReason.text() : Objects.requireNonNullElse(reseeding.reason(), "");
            case STARTING -> {
                if (inputs.isCutOff(context.dependencies().log())) {
                    yield RoleInputs.CUT_OFF_REASON;
                }
                yield follower.isUnresponsive()
                        ? follower.unresponsiveMessage()
                        : statusReason.isPresent() ? statusReason.text() : engineFailure;
            }
            case FOLLOWING -> promotion == null ? "" : "taking over as leader: " + promotion.nextStep();
            case STALLED -> follower.stallMessage();
            case LEADING -> {
                if (!switchover.awaited().isEmpty()) {
                    yield (inputs.stopping() ? "stops" : "switches over") + " when " + switchover.awaited();
                }
                yield inputs.draining() ? "drained, but no other node can lead" : "";
            }
            case DRAINING -> describeDrain(inputs);
            case STOPPED -> "";
        };
    }

    static String describeDrain(RoleInputs.Snapshot inputs) {
        return inputs.stopping() ? NodeStatus.STOPPING : "drained: this node does not become the leader";
    }

    /**
     * Returns the status reason of a node whose Raft log has stopped. The node's removal from the cluster is not
     * reported as a failure.
     */
    static String describeLogFailure(Throwable cause) {
        return (cause instanceof RemovedException ? "" : "the Raft log failed: ") + cause.getMessage();
    }
}
