package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.Lifecycle;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.successor.SuccessorSelector;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The role of a node without an engine, which only stores the Raft log and votes. A witness can be elected, because it
 * may be the only node with the newest entries. It then brings the other nodes up to date and immediately transfers
 * leadership to one of them. Thread-safe.
 *
 * <p>Like {@link NodeRole}, this class runs a control loop on one thread. Each pass reads the current inputs and takes
 * one step.
 */
public final class WitnessRole extends Role {
    private static final Logger log = LoggerFactory.getLogger(WitnessRole.class);

    /** The number of leadership transfer attempts after which a planned stop proceeds anyway. */
    private static final int MAX_TRANSFERS_BEFORE_STOP = 3;

    /**
     * The collaborators of a witness.
     *
     * @param localId the id of this node
     * @param log the Raft log, not yet started
     * @param startLog starts the log with the history as its listener; blocks
     * @param history the committed transaction history
     * @param peers supplies the last known status of the other members
     */
    public record Dependencies(
            NodeId localId,
            ReplicatedLog log,
            Runnable startLog,
            ReadableHistory history,
            Supplier<List<PeerStatus>> peers) {}

    private final Dependencies dependencies;
    private final RoleSettings settings;
    private final RoleExecutor executor;
    private final StaleReadPolicy staleReadPolicy;
    private final BackOff transferBackOff;
    private final AtomicBoolean passQueued = new AtomicBoolean();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    // Role thread only.
    private Lifecycle lifecycle = Lifecycle.NEW;
    private boolean transferring;
    private boolean recheckScheduled;
    private int transferAttempts;

    /**
     * Creates the role, which stays inactive until {@link #start} is called.
     *
     * @param executor the executor, which this role owns from now on
     */
    public WitnessRole(
            Dependencies dependencies, RoleSettings settings, RoleExecutor executor, StaleReadPolicy staleReadPolicy) {
        super(dependencies.localId());
        this.dependencies = dependencies;
        this.settings = settings;
        this.executor = executor;
        this.staleReadPolicy = staleReadPolicy;
        this.transferBackOff = new BackOff(executor, settings.firstBackOff(), settings.maxBackOff());
    }

    @Override
    public void start() {
        executor.execute(() -> {
            try {
                dependencies.startLog().run();
            } catch (RuntimeException e) {
                log.error("{}: the Raft log failed to start", dependencies.localId(), e);
                inputs.onFatal(e);
            }
            lifecycle = Lifecycle.RUNNING;
            runPass();
        });
    }

    /** Returns this node's status without blocking. A witness has no engine, so it never lags. */
    public NodeStatus status() {
        RoleView view = view();
        NodeStatus status = NodeStatus.withoutEngine(
                view.state(),
                view.reason(),
                view.epoch(),
                view.leader().orElse(null),
                dependencies.history().committed().seq());
        return view.state() == NodeState.FOLLOWING ? status.withAddedReason(staleReadPolicy.describe()) : status;
    }

    @Override
    public CompletionStage<NodeId> transferLeadership(Optional<NodeId> target, boolean force) {
        return CompletableFuture.failedFuture(new OperationException(
                dependencies.localId() + " is a witness: it transfers leadership automatically if it is elected"));
    }

    /** Transfers leadership, and returns a stage that completes when the node has stopped. */
    CompletionStage<Void> stop() {
        inputs.requestStop();
        return stopped.copy();
    }

    @Override
    public void close(Duration patience) {
        Duration timeout = settings.transferTimeout()
                .multipliedBy(MAX_TRANSFERS_BEFORE_STOP)
                .plus(settings.transferTimeout());
        try {
            stop().toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            log.warn("{} did not stop gracefully within {}ms", dependencies.localId(), timeout.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        executor.close();
    }

    @Override
    void wake() {
        if (passQueued.compareAndSet(false, true)) {
            executor.execute(this::runPass);
        }
    }

    private void runPass() {
        passQueued.set(false);
        if (lifecycle != Lifecycle.RUNNING) {
            return;
        }
        RoleInputs.Snapshot snapshot = inputs.snapshot();
        if (snapshot.isLeader() && snapshot.fatalError() == null) {
            stepDown(snapshot);
        } else {
            transferAttempts = 0;
            transferBackOff.reset();
        }
        boolean mustTransferFirst = snapshot.isLeader()
                && snapshot.fatalError() == null
                && transferAttempts < MAX_TRANSFERS_BEFORE_STOP
                && !candidates().isEmpty();
        if (snapshot.stopping() && !mustTransferFirst) {
            lifecycle = Lifecycle.STOPPED;
            stopped.complete(null);
        }
        publisher.publish(deriveView(snapshot));
        if (isCutOff(snapshot) && lifecycle == Lifecycle.RUNNING && !recheckScheduled) {
            recheckScheduled = true;
            executor.schedule(settings.pollInterval(), this::recheck);
        }
    }

    /** Checks the state again, because a node with the missing log entries may have returned. */
    private void recheck() {
        recheckScheduled = false;
        runPass();
    }

    private boolean isCutOff(RoleInputs.Snapshot snapshot) {
        return snapshot.isCutOff(dependencies.log());
    }

    private List<NodeId> candidates() {
        return SuccessorSelector.candidates(
                dependencies.localId(),
                dependencies.log().state(),
                dependencies.peers().get());
    }

    /**
     * Transfers leadership. Successive calls try the candidates in order of preference until one becomes the leader.
     */
    private void stepDown(RoleInputs.Snapshot snapshot) {
        if (transferring || !transferBackOff.isDue(this::wake)) {
            return;
        }
        List<NodeId> candidates = candidates();
        if (candidates.isEmpty()) {
            transferBackOff.recordFailure();
            transferBackOff.isDue(this::wake);
            return;
        }
        NodeId target = candidates.get(transferAttempts++ % candidates.size());
        log.info(
                "{} transfers leadership to {}: term={}, because it is a witness",
                dependencies.localId(),
                target,
                snapshot.leadingTerm());
        transferring = true;
        dependencies
                .log()
                .transferLeadership(target, settings.transferTimeout())
                .whenComplete((_, failure) -> executor.execute(() -> onTransferFinished(target, failure)));
    }

    private void onTransferFinished(NodeId target, @Nullable Throwable failure) {
        transferring = false;
        // Back off even after a success, so that the loss of leadership is reported before the next attempt.
        transferBackOff.recordFailure();
        if (failure != null) {
            log.info("{} did not take leadership: {}", target, FailureText.of(failure));
        }
        wake();
    }

    private RoleView deriveView(RoleInputs.Snapshot snapshot) {
        Throwable fatal = snapshot.fatalError();
        NodeState state = state(snapshot);
        String reason = fatal != null
                ? RoleViewBuilder.describeLogFailure(fatal)
                : state == NodeState.STARTING
                        ? RoleInputs.CUT_OFF_REASON
                        : snapshot.isLeader() ? "elected without an engine; transferring leadership" : "";
        long epoch = snapshot.leader().isPresent() ? snapshot.term() : 0;
        return new RoleView(state, reason, epoch, snapshot.leader(), false, false, false);
    }

    private NodeState state(RoleInputs.Snapshot snapshot) {
        if (lifecycle == Lifecycle.STOPPED) {
            return NodeState.STOPPED;
        }
        if (snapshot.fatalError() != null) {
            return NodeState.FAILED;
        }
        if (snapshot.stopping()) {
            return NodeState.DRAINING;
        }
        return isCutOff(snapshot) ? NodeState.STARTING : NodeState.FOLLOWING;
    }
}
