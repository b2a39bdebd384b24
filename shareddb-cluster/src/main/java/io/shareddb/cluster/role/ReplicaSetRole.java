package io.shareddb.cluster.role;

import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.restart.EngineRestart;
import io.shareddb.cluster.role.health.AppliedSeq;
import io.shareddb.cluster.role.loop.Lifecycle;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.loop.StatusReason;
import io.shareddb.cluster.role.reconcile.Adoption;
import io.shareddb.engine.ReplicaSetEngine;
import io.shareddb.engine.ReplicaSetEngine.MemberState;
import io.shareddb.engine.ReplicaSetProcess;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.RemovedException;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The role of a node whose engine is a member of its own replica set. The node accepts writes while it leads the log
 * and its engine is the primary. Thread-safe.
 *
 * <p>Like {@link NodeRole}, this class runs a control loop on one thread. The safety of commits does not depend on that
 * loop, because the engines elect and commit by their own majority.
 */
public final class ReplicaSetRole extends Role {

    private final ReplicaSetProcess process;
    private final RoleContext context;
    private final StaleReadPolicy staleReadPolicy;
    private final EngineSupervisor supervisor;
    private final Switchover switchover;
    private final ReplicaSetMonitor monitor;
    private final ReplicaSetFormation formation;
    private final ReplicaSetLeader leader;
    private final ReplicaSetRepair repair;
    private final EngineRestart restart;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private Lifecycle lifecycle = Lifecycle.NEW; // Role thread only.

    /**
     * Creates the role, which stays inactive until {@link #start} is called.
     *
     * @param process the engine of {@code dependencies}
     * @param formerClusters the IDs of the clusters from which this one was recovered
     * @param markers calls {@link #captureMarker} on the node at an address
     * @param executor the executor, which this role owns from now on
     */
    public ReplicaSetRole(
            RoleDependencies dependencies,
            ReplicaSetProcess process,
            List<String> formerClusters,
            Function<PeerAddress, CompletionStage<Long>> markers,
            RoleSettings settings,
            RoleExecutor executor,
            StaleReadPolicy staleReadPolicy) {
        super(dependencies.selfId());
        this.process = process;
        this.staleReadPolicy = staleReadPolicy;
        this.supervisor = new EngineSupervisor(process, dependencies.clients(), executor, settings, this::wake);
        this.context = new RoleContext(
                dependencies, settings, executor, inputs, supervisor, new StatusReason(), this::wake, this::publish);
        Adoption adoption = new Adoption(dependencies.selfId(), dependencies.adopted(), dependencies.history());
        LeadershipTransfer transfer = new LeadershipTransfer(context, adoption);
        this.switchover = new Switchover(context, transfer);
        StepDown stepDown = new StepDown(context, transfer, switchover);
        this.monitor = new ReplicaSetMonitor(context);
        this.formation = new ReplicaSetFormation(context, monitor, formerClusters);
        this.repair = new ReplicaSetRepair(context, process, monitor, markers);
        this.restart = context.newEngineRestart(() -> publishedView().writable());
        this.leader = new ReplicaSetLeader(context, process, monitor, transfer, switchover, stepDown);
    }

    @Override
    public void start() {
        context.executor().execute(() -> {
            repair.advance(inputs.snapshot()); // The engine starts while the log recovers.
            context.startLog();
            lifecycle = Lifecycle.RUNNING;
            poll();
        });
    }

    @Override
    void wake() {
        context.executor().execute(this::step);
    }

    private void poll() {
        if (lifecycle != Lifecycle.RUNNING) {
            return;
        }
        context.executor()
                .schedule(
                        monitor.isConsistent()
                                ? ReplicaSetEngine.HEARTBEAT_INTERVAL
                                : context.settings().pollInterval(),
                        this::poll);
        if (engineExcused) {
            monitor.excuseSilence();
        }
        RoleInputs.Snapshot current = inputs.snapshot();
        if (supervisor.isReady() && current.fatalError() == null) {
            monitor.poll(process.administer());
            formation.poll(process.administer(), current);
            leader.maintain();
        } else {
            step();
        }
    }

    private void step() {
        if (lifecycle != Lifecycle.RUNNING) {
            return;
        }
        RoleInputs.Snapshot current = inputs.snapshot();
        leader.checkTenure(current);
        if (current.stopping()) {
            advanceStop(current);
        } else if (current.fatalError() instanceof RemovedException) {
            supervisor.stop(context.settings().stopTimeout());
        } else {
            repair.advance(current);
            if (leads(current)) {
                leader.advance(current);
            } else if (repair.findPrimary(current).isPresent()) {
                leader.onPrimaryKnown();
            }
        }
        publish();
    }

    private static boolean leads(RoleInputs.Snapshot current) {
        return current.isLeader() && current.fatalError() == null;
    }

    private void advanceStop(RoleInputs.Snapshot current) {
        if (leads(current) && !switchover.isFinished()) {
            switchover.leave(leader.isOpen());
            switchover.advance(leader.isOpen());
            return;
        }
        leader.close();
        publish();
        supervisor.stop(context.settings().stopTimeout());
        lifecycle = Lifecycle.STOPPED;
        publish();
        stopped.complete(null);
    }

    private void publish() {
        RoleInputs.Snapshot current = inputs.snapshot();
        NodeState state = state(current);
        publisher.publish(new RoleView(
                state,
                reason(current, state),
                current.leader().isPresent() ? current.term() : 0,
                current.leader(),
                leads(current) && leader.isOpen() && !switchover.isClosedForWrites(),
                monitor.isConsistent() && current.fatalError() == null,
                switchover.isHoldingClients() || restart.isHolding()));
    }

    private NodeState state(RoleInputs.Snapshot current) {
        if (current.stopping() && switchover.awaited().isEmpty()) {
            return lifecycle == Lifecycle.STOPPED ? NodeState.STOPPED : NodeState.DRAINING;
        }
        boolean engineFails = supervisor.failureCount() >= context.settings().failureThreshold()
                && !supervisor.failureReason().isEmpty();
        if (current.fatalError() != null || engineFails) {
            return NodeState.FAILED;
        }
        if (current.isLeader() && leader.isOpen()) {
            return NodeState.LEADING;
        }
        if (!monitor.isConsistent()) {
            return repair.status().isEmpty() ? NodeState.STARTING : NodeState.RESEEDING;
        }
        return current.draining() ? NodeState.DRAINING : NodeState.FOLLOWING;
    }

    private String reason(RoleInputs.Snapshot current, NodeState state) {
        Throwable fatal = current.fatalError();
        return switch (state) {
            case FAILED -> fatal == null ? supervisor.failureReason() : RoleViewBuilder.describeLogFailure(fatal);
            case DRAINING -> RoleViewBuilder.describeDrain(current);
            case RESEEDING -> repair.status().orElse("");
            case STARTING ->
                monitor.state()
                        .map(this::describe)
                        .orElse(
                                supervisor.failureReason().isEmpty()
                                        ? "waiting for the engine"
                                        : supervisor.failureReason());
            case LEADING, FOLLOWING, STALLED ->
                switchover.awaited().isEmpty() ? leader.problem() : "switches over when " + switchover.awaited();
            case STOPPED -> "";
        };
    }

    private String describe(MemberState state) {
        return switch (state) {
            case UNCONFIGURED ->
                context.history().committed().epoch() > 0
                        ? "waiting for an engine with the cluster's data to admit this one to the replica set"
                        : ("forming the replica set, which needs the engines of all nodes. " + formation.problem())
                                .strip();
            case SYNCING -> "the engine copies the data from another node";
            case RECOVERING -> "the engine is recovering";
            case STALE -> "the engine is too far behind, and is reseeded once enough other nodes are healthy";
            case SECONDARY, PRIMARY -> "";
        };
    }

    /** Returns this node's status without blocking. */
    public NodeStatus status() {
        RoleView view = view();
        long committed = context.history().committed().seq();
        AppliedSeq.Progress progress = view.writable() ? new AppliedSeq.Progress(committed, 0) : monitor.progress();
        return new NodeStatus(
                        view.state(),
                        view.reason(),
                        view.epoch(),
                        view.leader().orElse(null),
                        view.writable(),
                        view.readable() && view.leader().isPresent(),
                        committed,
                        progress.seq(),
                        progress.lagSeconds(),
                        ProcessHandle.current().pid(),
                        supervisor
                                .info()
                                .map(info -> new NodeStatus.EngineSummary(
                                        info.product(), info.version(), process.pid(), info.port()))
                                .orElse(null),
                        null,
                        null)
                .withProgress(process.startProgress())
                .withAddedReason(
                        view.state() == NodeState.FAILED
                                ? ""
                                : staleReadPolicy.describe("reads and writes are refused"));
    }

    @Override
    public boolean isEngineConnectedTo(NodeId member) {
        return monitor.isConnectedTo(member);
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
    public CompletionStage<Void> releaseMember(NodeId node) {
        CompletableFuture<Void> removed = new CompletableFuture<>();
        context.executor().execute(() -> leader.remove(node, removed));
        return removed;
    }

    @Override
    public CompletionStage<Void> reseed(String reason) {
        CompletableFuture<Optional<String>> obstacle = new CompletableFuture<>();
        if (view().readable()) {
            // An engine that fails to answer may need the reseed all the more.
            context.runBlocking(
                    () -> obstacle.complete(process.administer().findSyncObstacle()),
                    failure -> obstacle.complete(Optional.empty()));
        } else {
            obstacle.complete(Optional.empty());
        }
        return obstacle.thenComposeAsync(
                found -> {
                    if (found.isPresent()) {
                        throw new OperationException(context.selfId() + " keeps its data: " + found.get());
                    }
                    return repair.request(reason, inputs.snapshot());
                },
                context.executor()::execute);
    }

    @Override
    public CompletionStage<Long> captureMarker() {
        CompletableFuture<Long> seq = new CompletableFuture<>();
        context.runBlocking(() -> process.administer().captureMarker(context.history()), failure -> {
            if (failure == null) {
                seq.complete(context.history().committed().seq());
            } else {
                seq.completeExceptionally(new OperationException(FailureText.of(failure)));
            }
        });
        return seq;
    }

    /** Shuts down gracefully, like {@link NodeRole#stop}. */
    CompletionStage<Void> stop(Duration patience) {
        switchover.setStopPatience(patience);
        inputs.requestStop();
        return stopped.copy();
    }

    @Override
    public void close(Duration patience) {
        GracefulShutdown.await(context, stop(patience), patience);
    }
}
