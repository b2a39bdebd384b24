package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.role.health.AppliedSeq.Progress;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.loop.StatusReason;
import io.shareddb.cluster.role.reconcile.Adoption;
import io.shareddb.cluster.role.reconcile.CommitHorizonCheck;
import io.shareddb.cluster.role.reconcile.PersistentRoleState;
import io.shareddb.cluster.role.tuning.VariableReplicator;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.archive.LeadershipListener;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the life cycle of a node with an engine: following, leading and reseeding. Thread-safe.
 *
 * <p>The role is a reconciliation loop and does not react to individual events. It reads the current state (the leader,
 * the engine's condition, pending requests), performs one step toward the desired state, and repeats. A step may
 * therefore fail, be repeated or become obsolete, and the next iteration detects that. All steps run on one thread.
 * Listeners are called on that thread, outside of locks.
 */
public final class NodeRole implements Role {
    private static final Logger log = LoggerFactory.getLogger(NodeRole.class);

    private final RoleDependencies parts;
    private final RoleSettings settings;
    private final RoleExecutor executor;
    private final RoleInputs inputs;
    private final RolePublisher publisher;
    private final EngineSupervisor runner;
    private final StatusReason statusReason = new StatusReason();
    private final DurabilityPolicy durability;
    private final VariableReplicator variables;
    private final LeadershipTransfer handOver;
    private final Reseeding reseeding;
    private final FollowerState follower;
    private final LeaderState leader;
    private final RoleStateMachine stateMachine;
    private final RoleViewBuilder viewBuilder;
    private final AtomicBoolean stepQueued = new AtomicBoolean();

    /**
     * Creates a role, which is inactive until {@link #start} is called.
     *
     * @param executor the executor, which this role owns from now on
     */
    public NodeRole(RoleDependencies parts, RoleSettings settings, RoleExecutor executor) {
        this.parts = parts;
        this.settings = settings;
        this.executor = executor;
        this.inputs = new RoleInputs(this::wake);
        this.publisher = new RolePublisher(parts.selfId().value());
        this.runner = new EngineSupervisor(parts.engine(), parts.clients(), executor, settings, this::wake);
        RoleContext context =
                new RoleContext(parts, settings, executor, inputs, runner, statusReason, this::wake, this::publish);
        PersistentRoleState plan = new PersistentRoleState(parts.store());
        Adoption adoption = new Adoption(parts.selfId(), parts.adopted(), parts.archive());
        CommitHorizonCheck commitHorizon = new CommitHorizonCheck(
                parts.selfId(), parts.log(), parts.archive(), parts.peers(), executor, this::wake);
        this.durability = new DurabilityPolicy(parts, plan, executor);
        this.variables = new VariableReplicator(executor);
        this.handOver = new LeadershipTransfer(parts, settings, executor, runner, adoption, this::wake, this::publish);
        this.reseeding = new Reseeding(context, plan, commitHorizon);
        this.follower = new FollowerState(context, plan, commitHorizon, adoption, handOver, reseeding, durability);
        this.leader = new LeaderState(context, handOver, follower, reseeding, durability);
        this.stateMachine = new RoleStateMachine(context, handOver, follower, leader, reseeding, durability);
        this.viewBuilder = new RoleViewBuilder(context, handOver, follower, leader, reseeding, durability);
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
        return publisher.view();
    }

    @Override
    public void addListener(Consumer<RoleView> listener) {
        publisher.addListener(listener);
    }

    /** Returns the engine's description, or empty before its first start. */
    Optional<EngineInfo> engineInfo() {
        return runner.info();
    }

    /** Returns the engine's progress as of the last poll. */
    Progress progress() {
        return publisher.view().writable()
                ? new Progress(parts.archive().committed().seq(), 0)
                : follower.progress();
    }

    @Override
    public LeadershipListener leadershipListener() {
        return inputs;
    }

    @Override
    public CompletionStage<NodeId> transferLeadership(Optional<NodeId> to, boolean force) {
        CompletableFuture<NodeId> result = new CompletableFuture<>();
        LeadershipTransfer.Mode mode = force ? LeadershipTransfer.Mode.FORCE : LeadershipTransfer.Mode.IF_QUIET;
        executor.execute(() -> {
            if (stateMachine.isStopped()
                    || inputs.snapshot().stopping()
                    || !publisher.view().writable()) {
                result.completeExceptionally(new OperationException(parts.selfId() + " is not the leader"));
            } else {
                handOver.startSwitchover(to, mode, result);
            }
        });
        return result;
    }

    @Override
    public void drain(boolean enabled) {
        inputs.setDraining(enabled);
    }

    @Override
    public CompletionStage<Void> reseed(String reason) {
        CompletableFuture<Void> scheduled = new CompletableFuture<>();
        executor.execute(() -> {
            String refusal = reseedRefusalReason();
            if (refusal != null) {
                scheduled.completeExceptionally(new OperationException(parts.selfId() + refusal));
                return;
            }
            if (!reseeding.isPending()) {
                reseeding.request(reason);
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
        return parts.snapshotInstaller().hasDonor()
                ? null
                : " cannot be reseeded now: no other node can provide a copy";
    }

    /**
     * Shuts down gracefully: holds new writes, finishes pending ones, transfers leadership, and then stops the engine.
     */
    @Override
    public CompletionStage<Void> stop() {
        inputs.requestStop();
        return stateMachine.whenStopped();
    }

    @Override
    public void close() {
        Duration timeout = settings.drainTimeout()
                .plus(settings.transferTimeout())
                .plus(settings.transferTimeout())
                .plus(settings.stopTimeout())
                .plus(settings.stopTimeout());
        try {
            stop().toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            log.warn("{} did not stop gracefully within {}ms; killing its engine", parts.selfId(), timeout.toMillis());
            parts.engine().kill();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            parts.engine().kill();
        }
        executor.close();
    }

    private void wake() {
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
            log.error("{}: a role transition failed", parts.selfId(), e);
            statusReason.set(String.valueOf(e.getMessage()));
            publish();
            executor.schedule(settings.maxBackOff(), this::wake);
        }
    }

    private void poll() {
        if (stateMachine.isStopped()) {
            return;
        }
        if (runner.isReady() && !reseeding.isPending()) {
            follower.poll(follower.isReconciled() && !leader.stoppedFollowing(), this::onEngineResponse);
            if (follower.isUnresponsive()
                    || follower.isStalled()
                    || !viewBuilder.isUpToDate()
                    || !follower.isReconciled()) { // The awaited condition may be true by now.
                wake();
            }
        }
        if (inputs.snapshot().lastMissingIndex() > 0) {
            wake(); // A node that has the missing log entries may have returned.
        }
        executor.schedule(settings.pollInterval(), this::poll);
    }

    private void onEngineResponse() {
        if (runner.isReady() && !reseeding.isPending()) {
            variables.poll(runner.engine());
        }
        if (leader.promotion() != null) {
            leader.poll();
        } else if (follower.isReconciled() && runner.isReady() && !reseeding.isPending()) {
            follower.tuneApplier();
        }
    }

    @Override
    public CompletionStage<Void> prepareRemoval() {
        return CompletableFuture.runAsync(
                () -> {
                    if (runner.isReady() && leader.isWritable()) {
                        durability.resumeSyncing(runner.engine());
                    }
                },
                executor::execute);
    }

    @Override
    public CompletionStage<Void> recordVariables() {
        CompletableFuture<Void> recorded = new CompletableFuture<>();
        executor.execute(() -> {
            if (runner.isReady()) {
                variables.record(runner.engine()).whenComplete((unused, failure) -> {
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
                        target -> runner.isReady() && !reseeding.isPending()
                                ? variables.apply(runner.engine(), target, timeout)
                                : CompletableFuture.completedFuture(null),
                        executor::execute);
    }

    private void publish() {
        publisher.publish(viewBuilder.build(inputs.snapshot(), stateMachine.isStopped()));
    }
}
