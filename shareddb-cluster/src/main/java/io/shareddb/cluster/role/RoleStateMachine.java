package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.loop.Lifecycle;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.role.NodeState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives a data node's {@link RoleState} and takes that state's step. Role thread only, except for {@link
 * #whenStopped}.
 *
 * <p>The state is derived in each pass and never stored, because elections and engine exits can change the inputs at
 * any time.
 */
final class RoleStateMachine {
    private static final Logger log = LoggerFactory.getLogger(RoleStateMachine.class);
    /** The Raft log starts after this time even without an engine, because the cluster may need this node's vote. */
    private static final Duration MAX_LOG_START_DELAY = Duration.ofSeconds(15);

    /** A state and its cause. The cause is empty for states whose step needs none. */
    private record Decision(RoleState state, String cause) {
        Decision(RoleState state) {
            this(state, "");
        }
    }

    private final RoleContext context;
    private final EngineSupervisor supervisor;
    private final Switchover switchover;
    private final StepDown stepDown;
    private final FollowerState follower;
    private final LeaderState leader;
    private final Reseeding reseeding;
    private final DurabilityPolicy durability;
    private final GracefulShutdown shutdown;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private Lifecycle lifecycle = Lifecycle.NEW;
    private long startedNanos;
    private long nextPeerCheckNanos;
    private int engineGeneration;

    RoleStateMachine(
            RoleContext context,
            Switchover switchover,
            StepDown stepDown,
            FollowerState follower,
            LeaderState leader,
            Reseeding reseeding,
            DurabilityPolicy durability,
            GracefulShutdown shutdown) {
        this.context = context;
        this.supervisor = context.supervisor();
        this.switchover = switchover;
        this.stepDown = stepDown;
        this.follower = follower;
        this.leader = leader;
        this.reseeding = reseeding;
        this.durability = durability;
        this.shutdown = shutdown;
    }

    /** Allows steps from now on. Call this method once. */
    void start() {
        lifecycle = Lifecycle.AWAITING_ENGINE;
        startedNanos = context.nanoTime();
        nextPeerCheckNanos = startedNanos;
        if (durability.lostUnsyncedData()) {
            reseeding.request("the machine lost power while this node was the leader");
        }
        context.wakeAfter(MAX_LOG_START_DELAY);
    }

    boolean isStarted() {
        return lifecycle != Lifecycle.NEW;
    }

    boolean isStopped() {
        return lifecycle == Lifecycle.STOPPED;
    }

    /** Returns a stage that completes after the node has stopped and published its last view. Thread-safe. */
    CompletionStage<Void> whenStopped() {
        return stopped.copy();
    }

    /**
     * Takes the step of the current state.
     *
     * @return whether the next step can follow at once
     */
    boolean step(RoleInputs.Snapshot inputs) {
        Decision decision = decide(inputs);
        return switch (decision.state()) {
            case STOPPED, LOG_FAILED, FOLLOWING -> false;
            case STOPPING -> {
                advanceStop(inputs);
                yield false;
            }
            case STEPPING_DOWN -> {
                leader.demote(inputs, decision.cause());
                yield true;
            }
            case STARTING_LOG -> {
                lifecycle = Lifecycle.RUNNING;
                context.startLog();
                yield true;
            }
            case ENGINE_BUSY -> {
                stepDown.withoutEngine(inputs, "the engine is not ready");
                yield false;
            }
            case RESEEDING_STOPPED_ENGINE -> {
                stepDown.withoutEngine(inputs, "the engine is not running");
                beginReseed(inputs);
                yield false;
            }
            case ENGINE_DOWN -> {
                stepDown.withoutEngine(inputs, "the engine is not running");
                yield recoverEngine(inputs);
            }
            case ENGINE_HUNG -> {
                killHungEngine();
                yield true;
            }
            case RESEEDING -> {
                reseedRunningEngine(inputs);
                yield false;
            }
            case SNAPSHOT_INCOMPLETE -> {
                reseeding.request(decision.cause());
                reseedRunningEngine(inputs);
                yield false;
            }
            case DATA_DISTRUSTED ->
                isLogStarted() && reseeding.resolveUntrustedData(decision.cause(), inputs.isLeader());
            case RECONCILING -> isLogStarted() && follower.tryFollow(inputs);
            case PROMOTING, TRANSFERRING, LEADING -> leader.advance(inputs);
            case DEPOSED_WHILE_AHEAD -> {
                follower.invalidate();
                yield true;
            }
            case HALTED -> follower.resolveHalt(inputs);
            case APPLIER_STOPPED -> {
                follower.recoverApplier();
                yield true;
            }
            case UNCONFIRMED -> follower.awaitConfirmation(inputs);
            case ELECTED -> leader.tryPromote(inputs);
        };
    }

    /** Checks the conditions of the states in the order of their declaration. */
    private Decision decide(RoleInputs.Snapshot inputs) {
        if (isStopped()) {
            return new Decision(RoleState.STOPPED);
        }
        if (inputs.stopping()) {
            return new Decision(RoleState.STOPPING);
        }
        resetIfEngineRestarted();
        String reasonToStepDown = leader.demotionReason(inputs);
        if (reasonToStepDown != null) {
            return new Decision(RoleState.STEPPING_DOWN, reasonToStepDown);
        }
        if (inputs.fatalError() != null) {
            return new Decision(RoleState.LOG_FAILED);
        }
        if (isLogStartDue()) {
            return new Decision(RoleState.STARTING_LOG);
        }
        return switch (supervisor.condition()) {
            case BUSY -> new Decision(RoleState.ENGINE_BUSY);
            case DOWN -> new Decision(stateOfStoppedEngine());
            case READY -> decideForRunningEngine(inputs);
        };
    }

    /** Discards the follower state after an engine restart, because a new engine process neither follows nor leads. */
    private void resetIfEngineRestarted() {
        if (engineGeneration != supervisor.generation()) {
            engineGeneration = supervisor.generation();
            follower.reset();
        }
    }

    private boolean isLogStartDue() {
        boolean overdue = context.nanoTime() - startedNanos >= MAX_LOG_START_DELAY.toNanos();
        if (lifecycle != Lifecycle.AWAITING_ENGINE) {
            return false;
        }
        if (supervisor.startAttempted() || overdue || hasServingPeer()) {
            return true;
        }
        if (context.nanoTime() - nextPeerCheckNanos >= 0) {
            nextPeerCheckNanos =
                    context.nanoTime() + context.settings().pollInterval().toNanos();
            context.wakeAfter(context.settings().pollInterval());
        }
        return false;
    }

    /** A running cluster needs this node's vote at once. While all nodes start, an election would only fail. */
    private boolean hasServingPeer() {
        return context.dependencies().peers().get().stream()
                .filter(PeerStatus::reachable)
                .flatMap(peer -> Stream.ofNullable(peer.lastKnown()))
                .anyMatch(status -> status.state() == NodeState.LEADING || status.state() == NodeState.FOLLOWING);
    }

    /**
     * Returns the state for a stopped engine. The data of an external engine can be replaced only while that engine
     * runs.
     */
    private RoleState stateOfStoppedEngine() {
        return context.dependencies().engine().isManaged() && reseeding.isPending()
                ? RoleState.RESEEDING_STOPPED_ENGINE
                : RoleState.ENGINE_DOWN;
    }

    private Decision decideForRunningEngine(RoleInputs.Snapshot inputs) {
        if (follower.isHung()) {
            return new Decision(RoleState.ENGINE_HUNG);
        }
        if (reseeding.isPending()) {
            return new Decision(RoleState.RESEEDING);
        }
        String incomplete = supervisor.incompleteReason();
        if (incomplete != null) {
            return new Decision(RoleState.SNAPSHOT_INCOMPLETE, incomplete);
        }
        Optional<String> distrusted = context.dependencies().engine().data().flatMap(DataDirectory::distrustReason);
        if (distrusted.isPresent()) {
            return new Decision(RoleState.DATA_DISTRUSTED, distrusted.get());
        }
        return new Decision(follower.isReconciled() ? stateOfVerifiedEngine(inputs) : RoleState.RECONCILING);
    }

    private RoleState stateOfVerifiedEngine(RoleInputs.Snapshot inputs) {
        Promotion promotion = leader.promotion();
        if (promotion != null) {
            if (!promotion.isDone()) {
                return RoleState.PROMOTING;
            }
            return switchover.isActive() ? RoleState.TRANSFERRING : RoleState.LEADING;
        }
        if ((follower.isAhead() && !inputs.isLeader()) || follower.isAheadOfAnEarlierEpoch()) {
            return RoleState.DEPOSED_WHILE_AHEAD;
        }
        if (follower.isHalted()) {
            return RoleState.HALTED;
        }
        if (follower.applierStopReason() != null) {
            return RoleState.APPLIER_STOPPED;
        }
        if (follower.isUnconfirmed()) {
            return RoleState.UNCONFIRMED;
        }
        return inputs.isLeader() ? RoleState.ELECTED : RoleState.FOLLOWING;
    }

    private boolean isLogStarted() {
        return lifecycle == Lifecycle.RUNNING;
    }

    private void advanceStop(RoleInputs.Snapshot inputs) {
        if (shutdown.advance(inputs, isLogStarted())) {
            lifecycle = Lifecycle.STOPPED;
            context.publish().run();
            stopped.complete(null);
        }
    }

    /** Starts the engine, or requests a reseed if its data is broken. Returns whether a reseed was requested. */
    private boolean recoverEngine(RoleInputs.Snapshot inputs) {
        if (context.dependencies().engine().isManaged()
                && isLogStarted()
                && reseeding.requestIfCorrupt(inputs.isLeader())) {
            return true;
        }
        supervisor.start();
        return false;
    }

    private void killHungEngine() {
        log.warn("{}: {}; killing it", context.selfId(), follower.hangMessage());
        supervisor.kill();
    }

    private void reseedRunningEngine(RoleInputs.Snapshot inputs) {
        stepDown.now(inputs, "the engine must be reseeded");
        beginReseed(inputs);
    }

    private void beginReseed(RoleInputs.Snapshot inputs) {
        if (isLogStarted()) {
            reseeding.startIfReady(inputs.isLeader());
        }
    }
}
