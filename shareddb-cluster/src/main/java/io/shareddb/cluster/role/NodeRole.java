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
 * What a node does, from start to stop: to follow, to lead, to be rebuilt. Thread-safe.
 *
 * <p>A role does not react to events one by one. It looks at what is so now (who leads, how the engine is, what was
 * asked for), takes the one step that leads there, and looks again. So a step may fail, be repeated, or become
 * pointless half-way, and the next look finds that out. All steps run on one thread; listeners are called on it,
 * outside of locks.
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
     * Prepares; nothing happens before {@link #start}.
     *
     * @param thread owned by this role from now on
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

    /** Starts the engine, then the log, then does what the log says. Returns at once; once. */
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

    /** Which engine it is, once it ran. */
    Optional<EngineInfo> engineInfo() {
        return runner.info();
    }

    /** How far the engine is; of the last look. */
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
     * Hands over and stops the engine: no new writes, what waits is finished, another node leads, then the engine
     * stops.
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
     * One step; the next one waits behind what the thread was given meanwhile, such as the news that the engine ended.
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
                    || !following.compared()) { // what it waits for may have come true
                wake();
            }
        }
        if (inputs.now().lacksUpTo() > 0) {
            wake(); // somebody may have come back with what the log lacks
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
