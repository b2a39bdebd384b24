package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.successor.SuccessorSelector;
import io.shareddb.cluster.role.tuning.GroupCommitTuner;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.RelayEngine;
import io.shareddb.log.LogState;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages this node's leadership, from promotion to demotion. Role thread only. */
final class LeaderState {
    private static final Logger log = LoggerFactory.getLogger(LeaderState.class);

    /** How long this node offers leadership to other nodes after a failure, before it retries its own promotion. */
    private static final Duration STEP_DOWN_PERIOD = Duration.ofSeconds(3);

    /** An elected node that needs longer to catch up yields to a node that already has every commit. */
    private static final Duration CATCH_UP_GRACE = Duration.ofMillis(500);

    private static final Duration RECHECK_DELAY = Duration.ofMillis(50);
    private static final int MAX_TIMEOUT_DOUBLINGS = 2;

    /**
     * A promotion or a term as leader that failed while this node remained the Raft leader.
     *
     * @param retryAtNanos the time until which leadership is offered to other nodes
     * @param engineGeneration the generation of the engine process at the time of the failure
     */
    private record Failure(long term, long retryAtNanos, int engineGeneration) {}

    private final RoleContext context;
    private final LeadershipTransfer transfer;
    private final Switchover switchover;
    private final StepDown stepDown;
    private final FollowerState follower;
    private final Reseeding reseeding;
    private final DurabilityPolicy durability;
    private final GroupCommitTuner groupCommit;
    private final BackOff promotionBackOff;
    private @Nullable Promotion promotion;
    private long openTimeoutStartNanos;
    private long lastSeenCommitIndex;
    private long leadingSinceNanos;
    private @Nullable Failure lastFailure;
    private int openTimeouts; // Counted since this node last became writable.

    LeaderState(
            RoleContext context,
            LeadershipTransfer transfer,
            Switchover switchover,
            StepDown stepDown,
            FollowerState follower,
            Reseeding reseeding,
            DurabilityPolicy durability) {
        this.context = context;
        this.transfer = transfer;
        this.switchover = switchover;
        this.stepDown = stepDown;
        this.follower = follower;
        this.reseeding = reseeding;
        this.durability = durability;
        this.groupCommit = new GroupCommitTuner(context.executor());
        this.promotionBackOff = context.newBackOff();
    }

    /** Returns the current promotion, whether complete or not, or null if none was started. */
    @Nullable
    Promotion promotion() {
        return promotion;
    }

    /** Returns whether the engine has stopped following in order to lead. */
    boolean stoppedFollowing() {
        Promotion current = promotion;
        return current != null && current.stoppedFollowing();
    }

    /** Returns whether clients may write to the engine. */
    boolean isWritable() {
        Promotion current = promotion;
        return current != null
                && current.openedForWrites()
                && context.supervisor().isReady();
    }

    /**
     * Starts a promotion, unless another node should lead or entries from the last attempt are still uncommitted.
     *
     * @return whether another step is due immediately
     */
    boolean tryPromote(RoleInputs.Snapshot inputs) {
        Optional<String> yieldReason = stepDown.yieldReason(inputs).or(() -> Optional.ofNullable(reasonToYield()));
        if (yieldReason.isPresent()) {
            stepDown.now(inputs, yieldReason.get());
            return false;
        }
        Failure failure = lastFailure;
        if (failure != null && failure.term() == inputs.leadingTerm()) {
            // A restarted engine may succeed.
            boolean engineRestarted =
                    failure.engineGeneration() != context.supervisor().generation();
            long remainingNanos = engineRestarted ? 0 : failure.retryAtNanos() - context.nanoTime();
            if (remainingNanos > 0 && !transfer.candidates().isEmpty()) {
                stepDown.now(inputs, context.statusReason().text());
                context.wakeAfter(Duration.ofNanos(remainingNanos));
                return false;
            }
            LogState state = context.dependencies().log().state();
            if (state.commitIndex() < state.lastIndex()) { // Entries from the last attempt are not committed yet.
                context.wakeAfter(RECHECK_DELAY);
                return false;
            }
        }
        if (!promotionBackOff.isDue(context.wake())) {
            stepDown.now(inputs, "the last promotion failed");
            return false;
        }
        if (transfer.isPending()) {
            return false;
        }
        promotion = new Promotion(
                inputs.leadingTerm(),
                context.dependencies(),
                context.supervisor().relayEngine(),
                follower.isAhead(),
                context.nanoTime(),
                context.wake());
        openTimeoutStartNanos = context.nanoTime();
        Duration timeout =
                follower.isAhead() ? openTimeout() : context.settings().catchUpTimeout();
        context.wakeAfter(timeout);
        return true;
    }

    /**
     * Advances the current promotion or leadership transfer.
     *
     * @return whether another step is due immediately
     */
    boolean advance(RoleInputs.Snapshot inputs) {
        Promotion current = promotion;
        if (current == null) {
            return false;
        }
        transferIfDue(inputs, current);
        if (current.isDone()) {
            return false;
        }
        Promotion.Step step = current.nextStep();
        if (step == Promotion.Step.AWAIT_APPLIED
                && context.millisSince(current.startedNanos()) >= CATCH_UP_GRACE.toMillis()) {
            stepDown.ifApplied(inputs, context.history().committed().seq(), false);
            if (transfer.isPending()) {
                return false;
            }
        }
        try {
            boolean hasMoreSteps = current.advance();
            if (current.isDone()) {
                onPromoted(current);
            } else if (current.nextStep() != step) {
                restartOpenTimeout(); // A promotion that advances is slow at worst.
            }
            return hasMoreSteps;
        } catch (RuntimeException e) {
            log.warn(
                    "{} cannot lead: {} (term={} step={})",
                    context.selfId(),
                    FailureText.of(e),
                    current.term(),
                    step,
                    EngineException.ifUnexpected(e));
            demote(inputs, "cannot lead, " + step + " failed: " + e.getMessage());
            reseeding.requestIfDiverged(e);
            return true;
        }
    }

    private void transferIfDue(RoleInputs.Snapshot inputs, Promotion current) {
        if (inputs.draining() && current.isDone() && !switchover.isActive() && switchover.canDrain()) {
            switchover.drain();
        } else if (!inputs.draining()) {
            switchover.cancelDrain();
        }
        if (switchover.isActive()) {
            switchover.advance(isWritable());
        }
    }

    private void onPromoted(Promotion current) {
        context.statusReason().clear();
        follower.onPromoted();
        stepDown.onPromoted();
        lastFailure = null;
        openTimeouts = 0;
        promotionBackOff.reset();
        groupCommit.reset();
        durability.reset();
        leadingSinceNanos = context.nanoTime();
        log.info(
                "{} is the leader: epoch={} seq={} after={}ms",
                context.selfId(),
                current.term(),
                context.history().committed().seq(),
                context.millisSince(current.startedNanos()));
    }

    /** Returns why the promotion or leadership must end, or null if it can continue or was never started. */
    @Nullable
    String demotionReason(RoleInputs.Snapshot inputs) {
        Promotion current = promotion;
        if (current == null) {
            return null;
        }
        Throwable fatal = inputs.fatalError();
        if (fatal != null) {
            return "the Raft log failed: " + fatal.getMessage();
        }
        if (inputs.leadingTerm() != current.term()) {
            return "leadership of term " + current.term() + " was lost";
        }
        if (!follower.isReconciled()) {
            return context.supervisor().failureReason().isEmpty()
                    ? "the engine exited"
                    : context.supervisor().failureReason();
        }
        Throwable captureFailure = current.captureFailure();
        if (captureFailure != null) {
            return "the capture ended: " + captureFailure.getMessage();
        }
        if (follower.isUnresponsive() && follower.mustYieldTo(transfer.candidates())) {
            return follower.unresponsiveMessage();
        }
        return current.isDone() ? null : promotionAbortReason(current);
    }

    /** Returns why a node with a working applier should lead instead, or null. */
    private @Nullable String reasonToYield() {
        return follower.isStalled()
                        && transfer.candidates().stream()
                                .anyMatch(other -> SuccessorSelector.isReady(
                                        other, context.dependencies().peers().get()))
                ? follower.stallMessage()
                : null;
    }

    private @Nullable String promotionAbortReason(Promotion current) {
        if (follower.isUnconfirmed()) {
            return follower.stallMessage();
        }
        if (follower.applierStopReason() != null && !current.stoppedFollowing()) {
            return "the applier stopped: " + follower.applierStopReason();
        }
        if (!current.stoppedFollowing() && reasonToYield() != null) {
            return reasonToYield();
        }
        long index = context.history().committed().logIndex();
        boolean awaitsLog =
                current.nextStep() == Promotion.Step.AWAIT_EPOCH || current.nextStep() == Promotion.Step.AWAIT_CAPTURED;
        if (awaitsLog && index != lastSeenCommitIndex) { // A large backlog is making progress, so restart the timeout.
            lastSeenCommitIndex = index;
            restartOpenTimeout();
        }
        return hasTimedOut(current)
                ? "not writable after " + timeout(current).toMillis() + "ms, at " + current.nextStep()
                : null;
    }

    private void restartOpenTimeout() {
        openTimeoutStartNanos = context.nanoTime();
        context.wakeAfter(openTimeout());
    }

    private boolean hasTimedOut(Promotion current) {
        if (current.stoppedFollowing()) {
            return context.nanoTime() - openTimeoutStartNanos >= openTimeout().toNanos();
        }
        // An applier that advances may take longer, unless another node could accept writes sooner.
        return context.nanoTime() - current.startedNanos() >= timeout(current).toNanos()
                && (follower.isStalled() || hasCaughtUpCandidate());
    }

    private boolean hasCaughtUpCandidate() {
        List<PeerStatus> peers = context.dependencies().peers().get();
        return transfer.candidates().stream()
                .anyMatch(
                        other -> SuccessorSelector.isReady(other, peers) && !SuccessorSelector.isLagging(other, peers));
    }

    private Duration timeout(Promotion current) {
        return current.stoppedFollowing() ? openTimeout() : context.settings().catchUpTimeout();
    }

    /**
     * Returns the timeout of each step towards writes. It doubles after each expiry, so that a slow machine can still
     * lead.
     */
    private Duration openTimeout() {
        return context.settings().openTimeout().multipliedBy(1L << Math.min(openTimeouts, MAX_TIMEOUT_DOUBLINGS));
    }

    /**
     * Demotes this node. Fences writes first, then prepares the engine to follow again. Kills the engine if commits are
     * stuck in it.
     */
    void demote(RoleInputs.Snapshot inputs, String reason) {
        Promotion former = promotion;
        if (former == null) {
            return;
        }
        if (!former.isDone() && former.stoppedFollowing() && hasTimedOut(former)) {
            openTimeouts++;
        }
        promotion = null;
        context.statusReason().set(reason);
        if (inputs.leadingTerm() == former.term()) {
            follower.recordFailedPromotion();
            if (!former.isDone() && context.physicalReplica().isPresent()) {
                log.warn("{}: the promotion failed: {}", context.selfId(), reason);
                promotionBackOff.recordFailure(); // Such an engine restarts quickly, and each attempt opens an epoch.
            }
        }
        boolean engineLed = follower.isReconciled() && former.stoppedFollowing();
        if (engineLed) {
            follower.invalidate(); // The engine may be ahead of the history, so the next view must not allow reads.
        }
        switchover.onLeadershipLost(inputs, reason);
        context.publish().run();
        log.info("{} is no longer the leader: term={} {}", context.selfId(), former.term(), reason);
        reseeding.requestIfDiverged(former.captureFailure());
        if (inputs.leadingTerm() == former.term()) {
            long retryAtNanos = context.nanoTime() + STEP_DOWN_PERIOD.toNanos();
            lastFailure = new Failure(
                    former.term(), retryAtNanos, context.supervisor().generation());
            boolean engineLost =
                    !context.supervisor().isReady() || former.captureFailure() != null || follower.isUnresponsive();
            Duration leadershipDuration =
                    Duration.ofNanos(former.isDone() ? context.nanoTime() - leadingSinceNanos : 0);
            stepDown.onLeaderFailure(leadershipDuration, engineLost);
            if (engineLost) {
                stepDown.withoutEngine(inputs, reason);
            } else {
                stepDown.now(inputs, reason);
            }
        }
        former.closeCapture();
        boolean mustRestart = context.physicalReplica().isPresent() || follower.isUnresponsive();
        if (engineLed && (mustRestart || !makeReadOnly(former))) {
            context.supervisor().kill();
        }
    }

    /**
     * Makes the engine read-only. Returns false if that fails, or if commits are waiting that will never be
     * acknowledged.
     */
    private boolean makeReadOnly(Promotion former) {
        try {
            RelayEngine engine = context.supervisor().relayEngine();
            if (former.openedForWrites()
                    && !engine.closeForWrites(context.settings().fenceTimeout())) {
                log.info("{}: commits are stuck in the engine; killing the engine to discard them", context.selfId());
                return false;
            }
            engine.prepare();
            return true;
        } catch (EngineException e) {
            log.warn("{}: the engine did not become read-only; killing it: {}", context.selfId(), FailureText.of(e));
            return false;
        }
    }

    /** Stops acknowledging commits, because the node is shutting down. */
    void shutDown() {
        Promotion current = promotion;
        promotion = null;
        if (current != null) {
            current.closeCapture();
        }
    }

    /**
     * Tunes group commit and durability for the current writers. Called periodically, after the engine has responded.
     */
    void poll() {
        Promotion current = promotion;
        if (current != null && current.isDone() && context.supervisor().isReady()) {
            RelayEngine engine = context.supervisor().relayEngine();
            groupCommit.sample(context.dependencies().clients().pollWriterCount(), engine);
            durability.poll(engine, Duration.ofNanos(context.nanoTime() - leadingSinceNanos));
        }
    }

    /** Returns whether the next {@link #poll} is urgent, because the engine must sync its commits again. */
    boolean mustResumeSyncing() {
        return promotion != null
                && promotion.isDone()
                && durability.mustResumeSyncing(Duration.ofNanos(context.nanoTime() - leadingSinceNanos));
    }
}
