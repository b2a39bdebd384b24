package io.shareddb.cluster.role;

import io.shareddb.cluster.role.loop.Lifecycle;
import io.shareddb.cluster.role.loop.RoleInputs;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives a data node's {@link RoleState} and takes that state's step. Role thread only, except for {@link
 * #whenStopped}.
 *
 * <p>The state is derived in each pass and never stored, because elections and engine exits change the facts at any
 * time.
 */
final class RoleStateMachine {
    private static final Logger log = LoggerFactory.getLogger(RoleStateMachine.class);
    /** The Raft log starts after this time even without an engine, because the cluster may need this node's vote. */
    private static final Duration LOG_WAITS_FOR_ENGINE = Duration.ofSeconds(15);

    /** A state and its cause. The cause is empty for states whose step needs none. */
    private record Decision(RoleState state, String cause) {
        Decision(RoleState state) {
            this(state, "");
        }
    }

    private final RoleContext role;
    private final EngineRunner runner;
    private final LeadershipTransfer transfer;
    private final FollowerState follower;
    private final LeaderState leader;
    private final Rebuild rebuild;
    private final LeaderSync sync;
    private final PlannedStop plannedStop;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private Lifecycle lifecycle = Lifecycle.NEW;
    private long startedNanos;
    private int engineGeneration;

    RoleStateMachine(
            RoleContext role,
            LeadershipTransfer transfer,
            FollowerState follower,
            LeaderState leader,
            Rebuild rebuild,
            LeaderSync sync) {
        this.role = role;
        this.runner = role.runner();
        this.transfer = transfer;
        this.follower = follower;
        this.leader = leader;
        this.rebuild = rebuild;
        this.sync = sync;
        this.plannedStop = new PlannedStop(role, transfer, leader, sync);
    }

    /** Allows steps from now on. Call this method once. */
    void start() {
        lifecycle = Lifecycle.AWAITING_ENGINE;
        startedNanos = role.thread().nanoTime();
        if (sync.lost()) {
            rebuild.request("the machine lost power while this node was the leader");
        }
        role.thread().schedule(LOG_WAITS_FOR_ENGINE, role.wake());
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
    boolean step(RoleInputs.Snapshot now) {
        Decision decision = decide(now);
        return switch (decision.state()) {
            case STOPPED, LOG_FAILED, FOLLOWING -> false;
            case STOPPING -> {
                advanceStop(now);
                yield false;
            }
            case STEPPING_DOWN -> {
                leader.end(now, decision.cause());
                yield true;
            }
            case STARTING_LOG -> {
                startLog();
                yield true;
            }
            case ENGINE_BUSY -> {
                transfer.giveAwayWithoutEngine(now, "the engine is not ready");
                yield false;
            }
            case RESEEDING_STOPPED_ENGINE -> {
                transfer.giveAwayWithoutEngine(now, "the engine is not running");
                beginReseed(now);
                yield false;
            }
            case ENGINE_DOWN -> {
                transfer.giveAwayWithoutEngine(now, "the engine is not running");
                yield recoverEngine(now);
            }
            case ENGINE_HUNG -> {
                killHungEngine();
                yield true;
            }
            case RESEEDING -> {
                reseedRunningEngine(now);
                yield false;
            }
            case SNAPSHOT_INCOMPLETE -> {
                rebuild.request(decision.cause());
                reseedRunningEngine(now);
                yield false;
            }
            case DATA_DISTRUSTED -> logStarted() && rebuild.resolveDistrust(decision.cause(), now.leads());
            case RECONCILING -> logStarted() && follower.begin(now);
            case PROMOTING, TRANSFERRING, LEADING -> leader.advance(now);
            case DEPOSED_WHILE_AHEAD -> {
                follower.interrupted();
                yield true;
            }
            case APPLIER_STOPPED -> {
                follower.again();
                yield true;
            }
            case ELECTED -> leader.begin(now);
        };
    }

    /** Checks the conditions of the states in the order of their declaration. */
    private Decision decide(RoleInputs.Snapshot now) {
        if (isStopped()) {
            return new Decision(RoleState.STOPPED);
        }
        if (now.stopping()) {
            return new Decision(RoleState.STOPPING);
        }
        forgetReplacedEngine();
        String reasonToStepDown = leader.reasonToEnd(now);
        if (reasonToStepDown != null) {
            return new Decision(RoleState.STEPPING_DOWN, reasonToStepDown);
        }
        if (now.fatal() != null) {
            return new Decision(RoleState.LOG_FAILED);
        }
        if (isLogStartDue()) {
            return new Decision(RoleState.STARTING_LOG);
        }
        return switch (runner.condition()) {
            case BUSY -> new Decision(RoleState.ENGINE_BUSY);
            case DOWN -> new Decision(stateOfStoppedEngine());
            case READY -> decideForRunningEngine(now);
        };
    }

    /** Discards the follower state after an engine restart, because a new engine process neither follows nor leads. */
    private void forgetReplacedEngine() {
        if (engineGeneration != runner.generation()) {
            engineGeneration = runner.generation();
            follower.forget();
        }
    }

    private boolean isLogStartDue() {
        boolean overdue = role.thread().nanoTime() - startedNanos >= LOG_WAITS_FOR_ENGINE.toNanos();
        return lifecycle == Lifecycle.AWAITING_ENGINE && (runner.tried() || overdue);
    }

    /**
     * Returns the state for a stopped engine. The data of an external engine can be replaced only while that engine
     * runs.
     */
    private RoleState stateOfStoppedEngine() {
        return role.parts().engine().managed() && rebuild.due()
                ? RoleState.RESEEDING_STOPPED_ENGINE
                : RoleState.ENGINE_DOWN;
    }

    private Decision decideForRunningEngine(RoleInputs.Snapshot now) {
        if (follower.hangs()) {
            return new Decision(RoleState.ENGINE_HUNG);
        }
        if (rebuild.due()) {
            return new Decision(RoleState.RESEEDING);
        }
        String incomplete = runner.incomplete();
        if (incomplete != null) {
            return new Decision(RoleState.SNAPSHOT_INCOMPLETE, incomplete);
        }
        Optional<String> distrusted = role.parts().engine().distrusted();
        if (distrusted.isPresent()) {
            return new Decision(RoleState.DATA_DISTRUSTED, distrusted.get());
        }
        return new Decision(follower.compared() ? stateOfVerifiedEngine(now) : RoleState.RECONCILING);
    }

    private RoleState stateOfVerifiedEngine(RoleInputs.Snapshot now) {
        Promotion promotion = leader.takeover();
        if (promotion != null) {
            if (!promotion.done()) {
                return RoleState.PROMOTING;
            }
            return transfer.active() ? RoleState.TRANSFERRING : RoleState.LEADING;
        }
        if (follower.ahead() && !now.leads()) {
            return RoleState.DEPOSED_WHILE_AHEAD;
        }
        if (follower.brokeOff()) {
            return RoleState.APPLIER_STOPPED;
        }
        return now.leads() ? RoleState.ELECTED : RoleState.FOLLOWING;
    }

    private boolean logStarted() {
        return lifecycle == Lifecycle.RUNNING;
    }

    private void advanceStop(RoleInputs.Snapshot now) {
        if (plannedStop.advance(now, logStarted())) {
            lifecycle = Lifecycle.STOPPED;
            role.publish().run();
            stopped.complete(null);
        }
    }

    private void startLog() {
        lifecycle = Lifecycle.RUNNING;
        try {
            role.parts().startLog().run();
        } catch (RuntimeException e) {
            log.error("{}: the Raft log failed to start", role.parts().own(), e);
            role.inputs().onFatal(e);
        }
    }

    /** Starts the engine, or requests a reseed if its data is broken. Returns whether a reseed was requested. */
    private boolean recoverEngine(RoleInputs.Snapshot now) {
        if (role.parts().engine().managed() && logStarted() && rebuild.requestIfBroken(now.leads())) {
            return true;
        }
        runner.start();
        return false;
    }

    private void killHungEngine() {
        log.warn(
                "{}: the engine has not answered for {}ms; killing it",
                role.parts().own(),
                role.settings().unresponsive().toMillis());
        runner.kill();
    }

    private void reseedRunningEngine(RoleInputs.Snapshot now) {
        transfer.giveAway(now, "the engine must be reseeded");
        beginReseed(now);
    }

    private void beginReseed(RoleInputs.Snapshot now) {
        if (logStarted()) {
            rebuild.begin(now.leads());
        }
    }
}
