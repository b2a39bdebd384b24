package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.role.health.AppliedSeq.Progress;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.loop.StatusReason;
import io.shareddb.cluster.role.reconcile.Adoption;
import io.shareddb.cluster.role.reconcile.CommitHorizonCheck;
import io.shareddb.cluster.role.reconcile.RolePlan;
import io.shareddb.cluster.role.tuning.VariableSharing;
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

    private final RoleParts parts;
    private final RoleSettings settings;
    private final RoleExecutor thread;
    private final RoleInputs inputs;
    private final RolePublisher publisher;
    private final EngineRunner runner;
    private final StatusReason trouble = new StatusReason();
    private final LeaderSync sync;
    private final VariableSharing variables;
    private final LeadershipTransfer handOver;
    private final Rebuild rebuild;
    private final FollowerState following;
    private final LeaderState leading;
    private final RoleStateMachine machine;
    private final RoleDescription description;
    private final AtomicBoolean queued = new AtomicBoolean();

    /**
     * Creates a role, which is inactive until {@link #start} is called.
     *
     * @param thread the executor, which this role owns from now on
     */
    public NodeRole(RoleParts parts, RoleSettings settings, RoleExecutor thread) {
        this.parts = parts;
        this.settings = settings;
        this.thread = thread;
        this.inputs = new RoleInputs(this::wake);
        this.publisher = new RolePublisher(parts.own().value());
        this.runner = new EngineRunner(parts.engine(), parts.clients(), thread, settings, this::wake);
        RoleContext role = new RoleContext(parts, settings, thread, inputs, runner, trouble, this::wake, this::publish);
        RolePlan plan = new RolePlan(parts.store());
        Adoption adoption = new Adoption(parts.own(), parts.adopted(), parts.archive());
        CommitHorizonCheck settlement =
                new CommitHorizonCheck(parts.own(), parts.log(), parts.archive(), parts.peers(), thread, this::wake);
        this.sync = new LeaderSync(parts, plan, thread);
        this.variables = new VariableSharing(thread);
        this.handOver = new LeadershipTransfer(parts, settings, thread, runner, adoption, this::wake, this::publish);
        this.rebuild = new Rebuild(role, plan, settlement);
        this.following = new FollowerState(role, plan, settlement, adoption, handOver, rebuild, sync);
        this.leading = new LeaderState(role, handOver, following, rebuild, sync);
        this.machine = new RoleStateMachine(role, handOver, following, leading, rebuild, sync);
        this.description = new RoleDescription(role, handOver, following, leading, rebuild, sync);
    }

    /**
     * Starts the engine and then the Raft log, and follows the log's leadership events. Returns immediately. May be
     * called only once.
     */
    @Override
    public void start() {
        thread.execute(() -> {
            machine.start();
            poll();
            turn();
        });
    }

    @Override
    public RoleView view() {
        return publisher.view();
    }

    @Override
    public void addListener(Consumer<RoleView> listener) {
        publisher.add(listener);
    }

    /** Returns the engine's description, or empty before its first start. */
    Optional<EngineInfo> engineInfo() {
        return runner.info();
    }

    /** Returns the engine's progress as of the last poll. */
    Progress progress() {
        return publisher.view().writable()
                ? new Progress(parts.archive().committed().seq(), 0)
                : following.progress();
    }

    @Override
    public LeadershipListener leadership() {
        return inputs;
    }

    @Override
    public CompletionStage<NodeId> handOver(Optional<NodeId> to, boolean insist) {
        CompletableFuture<NodeId> result = new CompletableFuture<>();
        LeadershipTransfer.Mode mode = insist ? LeadershipTransfer.Mode.INSIST : LeadershipTransfer.Mode.IF_QUIET;
        thread.execute(() -> {
            if (machine.isStopped()
                    || inputs.now().stopping()
                    || !publisher.view().writable()) {
                result.completeExceptionally(new OperationException(parts.own() + " is not the leader"));
            } else {
                handOver.begin(to, mode, result);
            }
        });
        return result;
    }

    @Override
    public void drain(boolean on) {
        inputs.draining(on);
    }

    @Override
    public CompletionStage<Void> reseed(String reason) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        thread.execute(() -> {
            String refusal = refusalOfReseed();
            if (refusal != null) {
                due.completeExceptionally(new OperationException(parts.own() + refusal));
                return;
            }
            if (!rebuild.due()) {
                rebuild.request(reason);
            }
            publish();
            due.complete(null);
            wake();
        });
        return due;
    }

    private @Nullable String refusalOfReseed() {
        if (machine.isStopped() || inputs.now().stopping()) {
            return " is stopping";
        }
        if (inputs.now().leads()) {
            return " is the leader: run 'shareddb cluster switchover' first";
        }
        return parts.reseed().possible() ? null : " cannot be reseeded now: no other node can provide a copy";
    }

    /**
     * Shuts down gracefully: holds new writes, finishes pending ones, transfers leadership, and then stops the engine.
     */
    @Override
    public CompletionStage<Void> stop() {
        inputs.stop();
        return machine.whenStopped();
    }

    @Override
    public void close() {
        Duration limit = settings.drain()
                .plus(settings.transfer())
                .plus(settings.transfer())
                .plus(settings.stop())
                .plus(settings.stop());
        try {
            stop().toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            log.warn("{} did not stop gracefully within {}ms; killing its engine", parts.own(), limit.toMillis());
            parts.engine().kill();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            parts.engine().kill();
        }
        thread.close();
    }

    private void wake() {
        if (queued.compareAndSet(false, true)) {
            thread.execute(this::turn);
        }
    }

    /**
     * Runs one step. The next step is queued behind tasks submitted in the meantime, such as the notification of an
     * engine exit.
     */
    private void turn() {
        queued.set(false);
        if (!machine.isStarted()) {
            return;
        }
        try {
            boolean more = machine.step(inputs.now());
            publish();
            if (more) {
                wake();
            }
        } catch (RuntimeException e) {
            log.error("{}: a role transition failed", parts.own(), e);
            trouble.is(String.valueOf(e.getMessage()));
            publish();
            thread.schedule(settings.maxBackOff(), this::wake);
        }
    }

    private void poll() {
        if (machine.isStopped()) {
            return;
        }
        if (runner.ready() && !rebuild.due()) {
            following.look(following.compared() && !leading.stoppedFollowing(), this::engineAnswered);
            if (following.silent()
                    || following.stalled()
                    || !description.upToDate()
                    || !following.compared()) { // The awaited condition may be true by now.
                wake();
            }
        }
        if (inputs.now().lacksUpTo() > 0) {
            wake(); // A node that has the missing log entries may have returned.
        }
        thread.schedule(settings.poll(), this::poll);
    }

    private void engineAnswered() {
        if (runner.ready() && !rebuild.due()) {
            variables.look(runner.engine());
        }
        if (leading.takeover() != null) {
            leading.look();
        } else if (following.compared() && runner.ready() && !rebuild.due()) {
            following.keepUp();
        }
    }

    @Override
    public CompletionStage<Void> prepareRemoval() {
        return CompletableFuture.runAsync(
                () -> {
                    if (runner.ready() && leading.isOpen()) {
                        sync.resume(runner.engine());
                    }
                },
                thread::execute);
    }

    @Override
    public CompletionStage<Void> recordVariables() {
        CompletableFuture<Void> recorded = new CompletableFuture<>();
        thread.execute(() -> {
            if (runner.ready()) {
                variables.record(runner.engine()).whenComplete((done, failure) -> {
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
    public CompletionStage<Void> adoptVariables(EnginePosition position, Duration limit) {
        return CompletableFuture.completedFuture(position)
                .thenComposeAsync(
                        wanted -> runner.ready() && !rebuild.due()
                                ? variables.adopt(runner.engine(), wanted, limit)
                                : CompletableFuture.completedFuture(null),
                        thread::execute);
    }

    private void publish() {
        publisher.publish(description.view(inputs.now(), machine.isStopped()));
    }
}
