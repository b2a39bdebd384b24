package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.restart.EngineRestart;
import io.shareddb.cluster.role.health.AppliedSeq.Progress;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.loop.StatusReason;
import io.shareddb.cluster.role.reconcile.Adoption;
import io.shareddb.cluster.role.reconcile.CommitHorizonCheck;
import io.shareddb.cluster.role.reconcile.PersistentRoleState;
import io.shareddb.cluster.role.reconcile.PersistentRoleState.Replay;
import io.shareddb.cluster.role.reconcile.UnconfirmedTables;
import io.shareddb.cluster.role.tuning.ReadConflicts;
import io.shareddb.cluster.role.tuning.VariableReplicator;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the life cycle of a node with an engine: following, leading and reseeding. Thread-safe.
 *
 * <p>The role is a reconciliation loop and does not react to individual events. It reads the current state (the leader,
 * the engine's condition, pending requests), performs one step toward the desired state, and repeats. A step may
 * therefore fail, be repeated or become obsolete, and the next iteration detects that. All steps run on one thread.
 */
public final class NodeRole extends Role {
    private static final Logger log = LoggerFactory.getLogger(NodeRole.class);

    private static final RoleView DEPOSED =
            new RoleView(NodeState.STARTING, "leadership was lost", 0, Optional.empty(), false, false, false);
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(1);

    private final RoleDependencies dependencies;
    private final RoleSettings settings;
    private final RoleExecutor executor;
    private final RoleContext context;
    private final EngineSupervisor supervisor;
    private final StatusReason statusReason = new StatusReason();
    private final DurabilityPolicy durability;
    private final VariableReplicator variables;
    private final ReadConflicts readConflicts;
    private final Switchover switchover;
    private final UnconfirmedTables unconfirmed;
    private final Reseeding reseeding;
    private final FollowerState follower;
    private final LeaderState leader;
    private final RoleStateMachine stateMachine;
    private final EngineRestart restart;
    private final RoleViewBuilder viewBuilder;
    private final AtomicBoolean stepQueued = new AtomicBoolean();
    private final Runnable resumePolling = this::pollSoon; // The detector recognizes this instance.

    private volatile Optional<Condition> condition = Optional.empty();
    private volatile Optional<Replay> replay = Optional.empty();
    private boolean idle; // Whether the engine was idle at the last poll. Role thread only.
    private long nextPoll; // Identifies the only scheduled poll that may run. Role thread only.

    /**
     * Creates a role, which is inactive until {@link #start} is called.
     *
     * @param executor the executor, which this role owns from now on
     */
    public NodeRole(RoleDependencies dependencies, RoleSettings settings, RoleExecutor executor) {
        super(dependencies.selfId());
        this.dependencies = dependencies;
        this.settings = settings;
        this.executor = executor;
        this.supervisor =
                new EngineSupervisor(dependencies.engine(), dependencies.clients(), executor, settings, this::wake);
        this.context = new RoleContext(
                dependencies, settings, executor, inputs, supervisor, statusReason, this::wake, this::publish);
        PersistentRoleState savedState = new PersistentRoleState(dependencies.store());
        Adoption adoption = new Adoption(dependencies.selfId(), dependencies.adopted(), dependencies.history());
        CommitHorizonCheck commitHorizon = new CommitHorizonCheck(
                dependencies.selfId(),
                dependencies.log(),
                dependencies.history(),
                dependencies.peers(),
                executor,
                this::wake);
        this.durability = new DurabilityPolicy(dependencies, savedState, executor);
        this.variables = new VariableReplicator(executor);
        this.readConflicts = new ReadConflicts(executor, dependencies.clients(), settings.readConflictWait());
        LeadershipTransfer transfer = new LeadershipTransfer(context, adoption);
        this.switchover = new Switchover(context, transfer);
        StepDown stepDown = new StepDown(context, transfer, switchover);
        this.unconfirmed = new UnconfirmedTables(dependencies.store(), this::wake);
        this.reseeding = new Reseeding(context, savedState, unconfirmed, commitHorizon);
        this.follower = new FollowerState(
                context, savedState, unconfirmed, commitHorizon, adoption, stepDown, reseeding, durability);
        this.leader = new LeaderState(context, transfer, switchover, stepDown, follower, reseeding, durability);
        GracefulShutdown shutdown = new GracefulShutdown(context, transfer, switchover, leader, durability);
        this.stateMachine =
                new RoleStateMachine(context, switchover, stepDown, follower, leader, reseeding, durability, shutdown);
        this.restart = context.newEngineRestart(() -> publishedView().writable());
        this.viewBuilder = new RoleViewBuilder(context, switchover, follower, leader, reseeding, durability, restart);
    }

    /**
     * Starts the engine and then the Raft log, and follows the log's leadership events. Returns immediately. May be
     * called only once.
     */
    @Override
    public void start() {
        executor.execute(() -> {
            stateMachine.start();
            poll();
            runStep();
        });
    }

    @Override
    public RoleView view() {
        RoleView view = publisher.view();
        if (view.readable() && !unconfirmed.isEmpty()) { // The relay does not wait for the role thread.
            return new RoleView(NodeState.STALLED, view.reason(), view.epoch(), view.leader(), false, false, false);
        }
        return view.writable() && hasEnded(view.epoch()) ? DEPOSED : view;
    }

    /** The role thread may be blocked while the history already receives commits that this engine lacks. */
    private boolean hasEnded(long epoch) {
        return inputs.leadingTerm() != epoch
                || dependencies.history().committed().epoch() > epoch;
    }

    @Override
    public Optional<EngineInfo> engineInfo() {
        return supervisor.info();
    }

    /** Returns the tables that the leader must confirm. The caller reports the relay's schema changes to them. */
    public UnconfirmedTables unconfirmedTables() {
        return unconfirmed;
    }

    /** Returns the condition that goes with the current view, if any. */
    Optional<Condition> condition() {
        return condition;
    }

    /** Returns the replay that goes with the current view, if any. */
    Optional<Replay> replay() {
        return replay;
    }

    /** Returns the engine's progress as of the last poll. */
    Progress progress() {
        long seq = dependencies.history().committed().seq(); // The view must still be writable after this read.
        RoleView published = publishedView(); // A fence takes no transaction away from the engine.
        return published.writable() && !hasEnded(published.epoch()) ? new Progress(seq, 0) : follower.progress();
    }

    @Override
    public Optional<EngineRestart> engineRestart() {
        return Optional.of(restart);
    }

    @Override
    public CompletionStage<NodeId> transferLeadership(Optional<NodeId> to, boolean force) {
        return switchover.request(to, force, () -> !inputs.snapshot().stopping() && view().writable());
    }

    @Override
    public CompletionStage<Boolean> confirmApplied(String position) {
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        if (view().state() != NodeState.FOLLOWING) {
            return CompletableFuture.completedFuture(false);
        }
        EngineProcess engine = dependencies.engine();
        executor.runBlocking(
                () -> engine.administer().awaitApplied(engine.family().parsePosition(position), CONFIRMATION_TIMEOUT),
                (reached, failure) -> applied.complete(Boolean.TRUE.equals(reached) && unconfirmed.isEmpty()));
        return applied;
    }

    @Override
    public CompletionStage<Void> reseed(String reason) {
        CompletableFuture<Void> scheduled = new CompletableFuture<>();
        executor.execute(() -> {
            String refusal = reseedRefusalReason();
            if (refusal != null) {
                scheduled.completeExceptionally(new OperationException(dependencies.selfId() + refusal));
                return;
            }
            if (!reseeding.isPending()) {
                follower.reseed(reason);
            }
            publish();
            scheduled.complete(null);
            wake();
        });
        return scheduled;
    }

    private @Nullable String reseedRefusalReason() {
        if (stateMachine.isStopped() || inputs.snapshot().stopping()) {
            return " is stopping";
        }
        if (inputs.snapshot().isLeader()) {
            return " is the leader: run 'shareddb cluster switchover' first";
        }
        return dependencies.snapshotInstaller().hasDonor()
                ? null
                : " cannot be reseeded now: no other node can provide a copy";
    }

    /**
     * Shuts down gracefully: holds new writes, finishes pending ones, transfers leadership, and then stops the engine.
     *
     * @param patience how long a leader first continues to serve while no successor is ready
     * @return a stage that completes when the node has stopped
     */
    public CompletionStage<Void> stop(Duration patience) {
        switchover.setStopPatience(patience);
        inputs.requestStop();
        return stateMachine.whenStopped();
    }

    @Override
    public void close(Duration patience) {
        GracefulShutdown.await(context, stop(patience), patience);
    }

    @Override
    void wake() {
        if (stepQueued.compareAndSet(false, true)) {
            executor.execute(this::runStep);
        }
    }

    /**
     * Runs one step. The next step is queued behind tasks submitted in the meantime, such as the notification of an
     * engine exit.
     */
    private void runStep() {
        stepQueued.set(false);
        if (!stateMachine.isStarted()) {
            return;
        }
        try {
            boolean hasMoreSteps = stateMachine.step(inputs.snapshot());
            publish();
            if (hasMoreSteps) {
                wake();
            }
        } catch (RuntimeException e) {
            log.error("{}: a role transition failed", dependencies.selfId(), e);
            statusReason.set(String.valueOf(e.getMessage()));
            publish();
            executor.schedule(settings.maxBackOff(), this::wake);
        }
    }

    private void poll() {
        if (stateMachine.isStopped()) {
            return;
        }
        boolean running = supervisor.isReady() && !reseeding.isPending();
        idle = running && follower.detectIdle(isFollowing()) && !leader.mustResumeSyncing();
        dependencies.engine().setIdle(idle);
        if (engineExcused) {
            follower.excuseSilence();
        }
        if (running && (!idle || follower.skipPolls().isZero())) {
            // The engine must answer a poll before it can be told to sync again, so commits alone do not suffice then.
            if (leader.isWritable() && !leader.mustResumeSyncing()) {
                follower.observeCommits();
            }
            follower.poll(isFollowing(), this::onEngineResponse);
            if (follower.isUnresponsive()
                    || follower.isHung()
                    || follower.isStalled()
                    || inputs.snapshot().draining() // A successor may have returned.
                    || !buildView().equals(publisher.published()) // Not every input of the view wakes the role.
                    || !follower.isReconciled()) { // The awaited condition may be true by now.
                wake();
            }
        }
        if (inputs.snapshot().lastMissingIndex() > 0) {
            wake(); // A node that has the missing log entries may have returned.
        }
        // An idle node has nothing to check between two engine polls. The detector wakes it when the log or a peer
        // changes.
        boolean sleeping = idle && dependencies.idleDetector().trySleep(resumePolling);
        schedulePoll(sleeping ? follower.skipPolls() : settings.pollInterval());
    }

    /** Schedules the next poll in place of the one that is already scheduled. */
    private void schedulePoll(Duration delay) {
        long number = ++nextPoll;
        executor.schedule(delay, () -> {
            if (number == nextPoll) {
                poll();
            }
        });
    }

    private void pollSoon() {
        executor.execute(this::poll);
    }

    private boolean isFollowing() {
        return follower.isReconciled() && !leader.stoppedFollowing();
    }

    private void onEngineResponse() {
        if (idle && !follower.detectIdle(isFollowing())) { // The response shows a problem with the applier.
            schedulePoll(settings.pollInterval());
        }
        if (supervisor.isReady() && !reseeding.isPending()) {
            variables.poll(supervisor.relayEngine(), idle);
            if (isFollowing()) {
                readConflicts.poll(
                        supervisor.relayEngine(),
                        follower.progress().seq(),
                        dependencies.history().committed().seq(),
                        inputs.snapshot().isLeader());
            }
        }
        if (leader.promotion() != null) {
            leader.poll();
        } else if (follower.isReconciled() && supervisor.isReady() && !reseeding.isPending()) {
            follower.tuneApplier();
        }
    }

    @Override
    public CompletionStage<Void> prepareRemoval() {
        return CompletableFuture.runAsync(
                () -> {
                    if (supervisor.isReady() && leader.isWritable()) {
                        durability.resumeSyncing(supervisor.relayEngine());
                    }
                },
                executor::execute);
    }

    @Override
    public CompletionStage<Void> recordVariables() {
        CompletableFuture<Void> recorded = new CompletableFuture<>();
        executor.execute(() -> {
            if (supervisor.isReady()) {
                variables.record(supervisor.relayEngine()).whenComplete((_, failure) -> {
                    if (failure == null) {
                        recorded.complete(null);
                    } else {
                        recorded.completeExceptionally(failure);
                    }
                });
            } else {
                recorded.completeExceptionally(new EngineException("the engine is not running"));
            }
        });
        return recorded;
    }

    @Override
    public CompletionStage<Void> adoptVariables(EnginePosition position, Duration timeout) {
        return CompletableFuture.completedFuture(position)
                .thenComposeAsync(
                        target -> supervisor.isReady() && !reseeding.isPending()
                                ? variables.apply(supervisor.relayEngine(), target, timeout)
                                : CompletableFuture.completedFuture(null),
                        executor::execute);
    }

    private void publish() {
        condition = switchover.awaited().isEmpty() ? follower.condition() : Optional.of(Condition.AWAITING_SUCCESSOR);
        replay = follower.isReconciled() ? follower.replay() : Optional.empty();
        publisher.publish(buildView());
    }

    private RoleView buildView() {
        return viewBuilder.build(inputs.snapshot(), stateMachine.isStopped());
    }
}
