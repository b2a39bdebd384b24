package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.role.loop.HoldBackOff;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.successor.SuccessorSelector;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.role.Clients;
import io.shareddb.engine.role.Clients.Work.Kind;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs a planned change of the leader, during which clients notice only a pause. A node that cannot lead uses
 * {@link StepDown} instead. Role thread only, except for the stages that it returns.
 *
 * <pre>
 * NONE → WAITING     clients continue until a successor confirms that it has applied every commit
 *      → QUIESCING   new client work is held while running work finishes; the first attempt is short
 *          ⇅
 *        PAUSED      some work did not finish; clients continue, because it may depend on a held statement
 *      → BLOCKED     a drain or a stop has failed; WAITING resumes after a back-off, once the long work has ended
 *      → CLOSED      writes are closed; the successor confirms the last commits and is elected, or WAITING resumes
 *      → GONE        the successor leads, or the transfer failed and this node must leave anyway
 * </pre>
 */
final class Switchover {
    private static final Logger log = LoggerFactory.getLogger(Switchover.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(3);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final int MAX_NAMED_SESSIONS = 5;

    /** For each attempt, the divisor of {@link RoleSettings#switchoverWait}. */
    private static final List<Integer> WAIT_DIVISORS = List.of(16, 1, 1);

    /** The attempt that admits nested transactions. The next one does not, because slow clients can look alike. */
    private static final int NESTING_ATTEMPT = 2;

    /** The longest wait of a switchover for its successor. It ends before a peer's request times out. */
    private static final Duration SWITCHOVER_PATIENCE = Duration.ofSeconds(10);

    private static final Duration CANDIDATE_POLL_INTERVAL = Duration.ofMillis(200);

    /** The behavior of a switchover that cannot complete smoothly. */
    private enum Mode {
        /** Keeps leadership if client work does not finish in time. */
        IF_QUIET,
        /** Waits for a successor and for client work for as long as the node is drained. */
        DRAIN,
        /** Aborts client work after one attempt. Keeps leadership only if no other node takes it. */
        FORCE,
        /** Waits for a limited time, and then gives up leadership in any case. */
        LEAVE;

        /** Returns the mode after a request has joined. Only a forced request changes it, and a stop stays a stop. */
        Mode joinedBy(Mode requested) {
            return requested == FORCE && this != LEAVE ? FORCE : this;
        }
    }

    private enum Phase {
        NONE,
        WAITING,
        QUIESCING,
        PAUSED,
        BLOCKED,
        CLOSED,
        GONE
    }

    private final RoleDependencies dependencies;
    private final RoleSettings settings;
    private final RoleExecutor executor;
    private final EngineSupervisor supervisor;
    private final Runnable wake;
    private final Runnable publish;
    private final LeadershipTransfer transfer;
    private final SuccessorCheck check;
    private final HoldBackOff backOff;

    private Phase phase = Phase.NONE;
    private Mode mode = Mode.IF_QUIET;
    private boolean forced; // A forced request can also join a stop.
    private Optional<NodeId> target = Optional.empty();
    private long waitUntilNanos;
    private volatile long stopDeadlineNanos;

    private String awaited = "";
    private boolean closedCleanly = true;
    private int quiesceAttempt;
    private long phaseSinceNanos;
    private long lastBusyNanos; // The latest time in this phase at which clients may have had unfinished work.
    private @Nullable List<Clients.Work> clientWork; // The latest answer in this phase.
    private @Nullable CompletionStage<?> workPoll;
    private final ArrayDeque<NodeId> successors = new ArrayDeque<>();
    private CompletableFuture<NodeId> result = new CompletableFuture<>();

    Switchover(RoleContext context, LeadershipTransfer transfer) {
        this.dependencies = context.dependencies();
        this.settings = context.settings();
        this.executor = context.executor();
        this.supervisor = context.supervisor();
        this.wake = context.wake();
        this.publish = context.publish();
        this.transfer = transfer;
        this.check = new SuccessorCheck(dependencies, executor);
        this.backOff = new HoldBackOff(executor);
    }

    boolean isActive() {
        return phase != Phase.NONE;
    }

    /** Returns the condition for which a delayed switchover waits, or an empty string. */
    String awaited() {
        return awaited;
    }

    /** Returns whether client requests are being held for the switchover. */
    boolean isHoldingClients() {
        return phase == Phase.QUIESCING || phase == Phase.CLOSED;
    }

    /** Returns whether this node has stopped accepting writes. */
    boolean isClosedForWrites() {
        return phase == Phase.CLOSED || phase == Phase.GONE;
    }

    /** Returns whether the switchover has finished. */
    boolean isFinished() {
        return phase == Phase.GONE;
    }

    /** Returns whether all client work finished before the engine became read-only. */
    boolean closedCleanly() {
        return closedCleanly;
    }

    /** Performs {@link Role#transferLeadership} if {@code isLeading} holds on the role thread. Thread-safe. */
    CompletionStage<NodeId> request(Optional<NodeId> target, boolean force, BooleanSupplier isLeading) {
        CompletableFuture<NodeId> completion = new CompletableFuture<>();
        executor.execute(() -> {
            if (isLeading.getAsBoolean()) {
                start(target, force ? Mode.FORCE : Mode.IF_QUIET, completion);
            } else {
                completion.completeExceptionally(new OperationException(dependencies.selfId() + " is not the leader"));
            }
        });
        return completion;
    }

    /**
     * Starts a switchover, or joins the one in progress.
     *
     * @param target the new leader, or empty for the best candidate
     * @param completion completed with the new leader, which may differ from {@code target} if an election interferes,
     *     or failed with an {@link OperationException}
     */
    private void start(Optional<NodeId> target, Mode requestedMode, CompletableFuture<NodeId> completion) {
        Optional<String> refusal = findRefusal(target, requestedMode);
        if (refusal.isPresent()) {
            completion.completeExceptionally(new OperationException(refusal.get()));
            return;
        }
        if (isActive()) {
            mode = mode.joinedBy(requestedMode);
            forced |= requestedMode == Mode.FORCE;
        } else {
            begin(target, requestedMode, SWITCHOVER_PATIENCE);
        }
        var _ = result.whenComplete((leader, failure) -> {
            if (failure == null) {
                completion.complete(leader);
            } else {
                completion.completeExceptionally(failure);
            }
        });
    }

    private Optional<String> findRefusal(Optional<NodeId> wanted, Mode requestedMode) {
        List<NodeId> candidates = transfer.candidates();
        if (isActive()) {
            return Optional.of("another switchover waits until " + awaited)
                    .filter(text -> !awaited.isEmpty() && (requestedMode != Mode.FORCE || phase == Phase.WAITING));
        }
        if (wanted.isEmpty()) {
            return candidates.isEmpty() ? Optional.of("no other node can lead now") : Optional.empty();
        }
        if (!candidates.contains(wanted.get())) {
            return Optional.of(wanted.get() + " cannot lead now (expected: one of " + candidates + ")");
        }
        return wanted.filter(node -> SuccessorSelector.hasUnwritableDisk(
                        node, dependencies.peers().get()))
                .map(node -> node + " cannot lead: its disk is not writable");
    }

    /** Lets a leader that stops now wait this long for a switchover. Call it before the stop. Thread-safe. */
    void setStopPatience(Duration patience) {
        stopDeadlineNanos = executor.nanoTime() + patience.toNanos();
    }

    /**
     * Starts or continues the switchover of a node that stops.
     *
     * @param serves whether this node still serves clients, without which it does not wait
     */
    void leave(boolean serves) {
        Duration patience = Duration.ofNanos(serves ? stopDeadlineNanos - executor.nanoTime() : 0);
        if (mode != Mode.LEAVE) {
            backOff.reset(); // A stop does not inherit the delay of a drain.
        }
        if (isActive()) {
            mode = Mode.LEAVE;
            target = Optional.empty();
            waitUntilNanos = executor.nanoTime() + patience.toNanos();
        } else {
            begin(Optional.empty(), Mode.LEAVE, patience);
        }
    }

    /** Returns whether a drained leader should start to wait for a successor. */
    boolean canDrain() {
        return check.isWorthWaiting(Optional.empty()) && transfer.isRetryDue();
    }

    /** Starts the switchover of a drained leader, unless a failed one has held the clients too recently. */
    void drain() {
        Duration delay = backOff.remaining();
        if (delay.isZero()) {
            begin(Optional.empty(), Mode.DRAIN, Duration.ZERO);
        } else {
            executor.schedule(delay, wake);
        }
    }

    void cancelDrain() {
        if (mode == Mode.DRAIN && isActive() && !isClosedForWrites()) {
            result.completeExceptionally(new OperationException("the node was resumed"));
            enter(Phase.NONE);
        }
        if (!isActive()) {
            backOff.reset();
        }
    }

    private void begin(Optional<NodeId> wanted, Mode requestedMode, Duration patience) {
        target = wanted;
        mode = requestedMode;
        forced = requestedMode == Mode.FORCE;
        result = new CompletableFuture<>();
        waitUntilNanos = executor.nanoTime() + patience.toNanos();
        enter(Phase.WAITING);
        findSuccessor();
    }

    private boolean canWait() {
        return (mode == Mode.DRAIN || executor.nanoTime() - waitUntilNanos < 0) && check.isWorthWaiting(target);
    }

    /** A replica set's engine waits for the other engines by itself, and a node that stops cannot wait forever. */
    private boolean needsConfirmation() {
        return !dependencies.engine().replicatesItself() && (mode != Mode.LEAVE || canWait());
    }

    private void findSuccessor() {
        successors.clear();
        successors.addAll(transfer.candidates());
        target.ifPresent(wanted -> successors.retainAll(List.of(wanted)));
        if (needsConfirmation()) {
            check.dropLagging(successors, this::startQuiescing, this::awaitSuccessor);
        } else {
            startQuiescing();
        }
    }

    /** Lets clients continue, because no successor has caught up. */
    private void awaitSuccessor() {
        String obstacles = check.describe(target);
        if (mode != Mode.LEAVE && !canWait()) {
            fail("no successor can accept writes at once (" + obstacles + ")");
            return;
        }
        if (phase == Phase.CLOSED) {
            reopen();
        }
        await(Phase.WAITING, "a successor is ready: " + obstacles);
    }

    private void await(Phase next, String condition) {
        if (!condition.equals(awaited)) {
            log.info("{} keeps leading until {}", dependencies.selfId(), condition);
        }
        awaited = condition;
        enter(next);
        executor.schedule(CANDIDATE_POLL_INTERVAL, wake);
    }

    private void startQuiescing() {
        if (mustBackOff()) {
            await(Phase.BLOCKED, "the delay after a failed attempt has passed");
            return;
        }
        closedCleanly = true;
        quiesceAttempt = 0;
        if (supervisor.isReady()) {
            supervisor.engine().prepareToClose();
        }
        quiesce();
    }

    private boolean mustBackOff() {
        return mode != Mode.IF_QUIET && !mayAbortWork() && !backOff.remaining().isZero();
    }

    /** Proceeds to the next phase of a node that still leads, and tells the clients. */
    private void enter(Phase next) {
        if (isHoldingClients()) {
            backOff.recordHold(executor.nanoTime() - phaseSinceNanos);
            if (next == Phase.WAITING || next == Phase.BLOCKED || next == Phase.NONE) {
                backOff.recordFailure();
            }
        }
        transitionTo(next);
        publish.run();
    }

    /** Changes the phase, and resets all state that belongs to the previous one. No other method assigns the phase. */
    private void transitionTo(Phase next) {
        phase = next;
        clientWork = null;
        workPoll = null;
        phaseSinceNanos = executor.nanoTime();
        lastBusyNanos = phaseSinceNanos;
        if (next == Phase.NONE || isClosedForWrites()) {
            awaited = "";
        }
        if (next == Phase.NONE) {
            check.cancel();
        }
    }

    private void quiesce() {
        quiesceAttempt++;
        enter(Phase.QUIESCING);
        executor.schedule(holdTime(), wake);
        wake.run();
    }

    private boolean isInPhaseFor(Duration duration) {
        return executor.nanoTime() - phaseSinceNanos >= duration.toNanos();
    }

    /**
     * Advances the switchover.
     *
     * @param writable whether clients may write to the engine
     */
    void advance(boolean writable) {
        if (phase == Phase.WAITING && !check.isPending() && isInPhaseFor(CANDIDATE_POLL_INTERVAL)) {
            findSuccessor();
        } else if (phase == Phase.PAUSED && isInPhaseFor(RETRY_DELAY)) {
            quiesce();
        } else if (phase == Phase.QUIESCING) {
            if (!writable) {
                closeWrites(false);
            } else if (isQuiet()) {
                closeQuietEngine();
            } else if (isInPhaseFor(holdTime())) {
                onHoldExpired();
            } else {
                pollClientWork(POLL_INTERVAL);
            }
        } else if (phase == Phase.BLOCKED) {
            advanceBlocked(writable);
        }
    }

    /** The delay protects working clients, so it ends early if they are idle or cannot write anyway. */
    private void advanceBlocked(boolean writable) {
        if (!isQuiet()) {
            lastBusyNanos = executor.nanoTime();
        }
        if (!writable
                || executor.nanoTime() - lastBusyNanos
                        >= settings.switchoverWait().toNanos()) {
            backOff.skipDelay();
        }
        if (mayAbortWork() || (!mustBackOff() && isAllWork(this::isRecent))) {
            await(Phase.WAITING, awaited);
        } else {
            pollClientWork(CANDIDATE_POLL_INTERVAL);
        }
    }

    private boolean mayAbortWork() {
        return forced || (mode == Mode.LEAVE && !canWait());
    }

    private Duration holdTime() {
        return settings.switchoverWait().dividedBy(mayAbortWork() ? 1 : WAIT_DIVISORS.get(quiesceAttempt - 1));
    }

    private boolean isQuiet() {
        return clientWork != null && clientWork.isEmpty();
    }

    private boolean isAllWork(Predicate<Clients.Work> condition) {
        return clientWork != null && clientWork.stream().allMatch(condition);
    }

    private boolean isRecent(Clients.Work work) {
        return work.age().compareTo(settings.switchoverWait()) < 0;
    }

    private void onHoldExpired() {
        boolean mayPassLater = quiesceAttempt == 1 || isAllWork(this::isRecent);
        if (quiesceAttempt < WAIT_DIVISORS.size() && mayPassLater && !mayAbortWork()) {
            enter(Phase.PAUSED);
            executor.schedule(RETRY_DELAY, wake);
        } else if (mayAbortWork() || isAllWork(work -> work.kind() == Kind.LOCK)) {
            log.info("{} ends the work of clients: {}", dependencies.selfId(), describeWork());
            if (isAllWork(work -> work.kind() == Kind.LOCK)) {
                closeQuietEngine(); // Idle sessions write nothing.
            } else {
                closeWrites(true);
            }
        } else if (mode == Mode.IF_QUIET) {
            fail("clients did not finish their work within SWITCHOVER_WAIT: " + describeWork()
                    + ". End those sessions, or use --force to roll their work back");
        } else {
            log.warn("{} cannot switch over yet: {}", dependencies.selfId(), describeWork());
            await(Phase.BLOCKED, "clients have finished their transactions (this node's log names the sessions)");
        }
    }

    private String describeWork() {
        if (clientWork == null) {
            return "the proxy did not answer";
        }
        int omitted = clientWork.size() - MAX_NAMED_SESSIONS;
        return clientWork.stream()
                .sorted(Comparator.comparing(Clients.Work::age).reversed())
                .limit(MAX_NAMED_SESSIONS)
                .map(work -> work.description() + " for " + work.age().toSeconds() + " s")
                .collect(Collectors.joining("; ", "", omitted > 0 ? "; and " + omitted + " more" : ""));
    }

    /** Ignores the answer if the phase has changed, because clients may have begun new work since. */
    private void pollClientWork(Duration interval) {
        if (workPoll != null) {
            return;
        }
        CompletionStage<List<Clients.Work>> poll =
                admitStatements().thenCompose(done -> dependencies.clients().unfinishedWork());
        workPoll = poll;
        poll.whenComplete((work, failure) -> executor.execute(() -> {
            if (poll.equals(workPoll)) {
                workPoll = null;
                clientWork = work;
                executor.schedule(phase == Phase.QUIESCING && isQuiet() ? Duration.ZERO : interval, wake);
            }
        }));
    }

    /** Admits nothing in the last quarter of an attempt, so that the admitted statements can finish. */
    private CompletionStage<Void> admitStatements() {
        boolean admits = phase == Phase.QUIESCING
                && clientWork != null
                && !isAllWork(work -> work.kind() == Kind.STATEMENT)
                && !isInPhaseFor(holdTime().multipliedBy(3).dividedBy(4));
        return admits
                ? dependencies.clients().admitStatements(quiesceAttempt == NESTING_ATTEMPT)
                : CompletableFuture.completedFuture(null);
    }

    private void closeQuietEngine() {
        // Without a confirmed successor, the quorum may be gone, and a write would then block the stop.
        Optional<String> obstacle = needsConfirmation() && !successors.isEmpty() && supervisor.isReady()
                ? supervisor.engine().replicateLocalState()
                : Optional.empty();
        if (obstacle.isEmpty() || mayAbortWork()) {
            closeWrites(true);
        } else if (mode == Mode.IF_QUIET) {
            fail("a switchover would lose rows until " + obstacle.get() + ". Try again, or use --force");
        } else {
            await(Phase.WAITING, obstacle.get());
        }
    }

    private void closeWrites(boolean writable) {
        long quiescedMillis = (executor.nanoTime() - phaseSinceNanos) / 1_000_000;
        enter(Phase.CLOSED);
        if (writable && supervisor.isReady()) {
            try { // The capture still acknowledges, so pending commits can finish.
                closedCleanly = supervisor
                        .engine()
                        .closeForWrites(mode == Mode.LEAVE ? settings.drainTimeout() : settings.fenceTimeout());
            } catch (EngineException e) {
                closedCleanly = false;
            }
        }
        log.info(
                "{} stopped accepting writes: attempts={} quiesced={}ms closed={}ms clean={}",
                dependencies.selfId(),
                quiesceAttempt,
                quiescedMillis,
                (executor.nanoTime() - phaseSinceNanos) / 1_000_000,
                closedCleanly);
        // The log does not carry the latest writes of a replica set's engine to the successor.
        boolean mayLoseWrites = !closedCleanly && dependencies.engine().replicatesItself();
        if (!mayLoseWrites || mayAbortWork()) {
            transferToNextSuccessor("no other node can lead now", this::awaitSuccessor);
        } else if (mode == Mode.IF_QUIET) {
            fail("the other engines did not catch up: this node remains the leader");
        } else {
            await(Phase.WAITING, "the other engines have caught up");
        }
    }

    private void transferToNextSuccessor(String problem, Runnable ifLagging) {
        if (successors.isEmpty()) {
            fail(problem);
        } else if (needsConfirmation()
                && dependencies.engine().physicalReplica().isEmpty()) {
            // A long statement may have committed since. A physical replica receives its changes while it runs.
            check.dropLagging(successors, this::transferToSuccessor, ifLagging);
        } else {
            transferToSuccessor();
        }
    }

    private void transferToSuccessor() {
        NodeId to = successors.remove();
        CompletableFuture<NodeId> pendingResult = result;
        transfer.start(to, failure -> {
            boolean leadershipLost = phase != Phase.CLOSED; // The loss of leadership was reported first.
            if (failure == null) {
                log.info("{} transferred leadership to {}", dependencies.selfId(), to);
                if (!leadershipLost) {
                    enter(Phase.GONE);
                }
                pendingResult.complete(to);
            } else if (leadershipLost) {
                Optional<NodeId> leader =
                        dependencies.log().state().leader().filter(other -> !other.equals(dependencies.selfId()));
                leader.ifPresent(pendingResult::complete);
                pendingResult.completeExceptionally(
                        new OperationException("leadership moved, but not to " + to + ": " + failure.getMessage()));
            } else {
                String problem = to + " did not take leadership: " + failure.getMessage();
                transferToNextSuccessor(problem, () -> fail(problem));
            }
        });
    }

    /** Fails the switchover, because leadership could not be transferred. */
    private void fail(String reason) {
        log.warn("{} keeps leadership: {}", dependencies.selfId(), reason);
        boolean wasClosed = phase == Phase.CLOSED;
        if (mode == Mode.LEAVE) {
            enter(Phase.GONE);
        } else {
            if (wasClosed) {
                reopen();
            }
            enter(Phase.NONE);
            transfer.delayRetry();
        }
        result.completeExceptionally(new OperationException(reason));
        wake.run();
    }

    private void reopen() {
        try {
            supervisor.engine().reopenForWrites();
        } catch (RuntimeException e) {
            log.warn(
                    "{}: cannot make the engine writable again; killing it: {}",
                    dependencies.selfId(),
                    FailureText.of(e));
            supervisor.kill();
        }
    }

    /** Handles the end of this node's leadership, whether planned or not. */
    void onLeadershipLost(RoleInputs.Snapshot inputs, String reason) {
        if (!inputs.isLeader()) {
            backOff.reset();
        }
        if (!isActive()) {
            return;
        }
        transitionTo(Phase.NONE); // The caller publishes the new role, and an interrupted hold is no failed attempt.
        if (transfer.isPending()) {
            return; // The transfer's callback completes the result.
        }
        Optional<NodeId> leader = inputs.leader().filter(node -> !node.equals(dependencies.selfId()));
        if (leader.isPresent()) {
            result.complete(leader.get());
        } else {
            result.completeExceptionally(new OperationException(reason));
        }
    }
}
