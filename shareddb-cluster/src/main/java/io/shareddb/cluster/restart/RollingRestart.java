package io.shareddb.cluster.restart;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.RestartPlan;
import io.shareddb.cluster.member.RestartPlan.State;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.Redundancy;
import io.shareddb.cluster.peer.RestartStatus;
import io.shareddb.cluster.restart.EngineRestart.Outcome;
import io.shareddb.engine.StartValues;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.Failures;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's part in the rolling restart of the engines. Thread-safe.
 *
 * <p>The first remaining member of the {@link RestartPlan} is the coordinator. It restarts its own engine, and then
 * passes the turn on with the next version of the plan. Other nodes can only end a plan, so two coordinators never act
 * at once, whichever node leads. A coordinator that dies repeats its turn when it returns.
 */
public final class RollingRestart {
    private static final Logger log = LoggerFactory.getLogger(RollingRestart.class);
    private static final String DOCUMENT = "restart";

    /** The longest wait for a healthy cluster. A later restart would surprise the administrator. */
    public static final Duration TURN_TIMEOUT = Duration.ofMinutes(10);

    /** Each failed attempt of a leader has held its clients, so attempts are few and far apart. */
    private static final int MAX_LEADER_ATTEMPTS = 3;

    private static final Duration RETRY_DELAY = Duration.ofSeconds(15);

    /**
     * The collaborators of a rolling restart.
     *
     * @param engine stops this node's engine; empty on a witness
     * @param switchover moves the leadership to the given or the best node, with or without force
     * @param cluster supplies the current reports, of which this node's own is not yet {@linkplain #describe described}
     * @param onActivity keeps the node from becoming idle, because an idle node does not poll
     */
    public record Dependencies(
            Member self,
            StateStore store,
            Optional<EngineRestart> engine,
            BiFunction<Optional<NodeId>, Boolean, CompletionStage<NodeId>> switchover,
            Supplier<Redundancy> cluster,
            Runnable onActivity,
            LongSupplier nanoTime,
            InstantSource clock) {}

    /** The progress of this node's turn, which is lost with the process. */
    private sealed interface Step {}

    private record Waiting() implements Step {}

    private record SwitchingOver(CompletableFuture<NodeId> successor) implements Step {}

    private record Stopping(RestartPlan turn, CompletableFuture<Outcome> outcome) implements Step {}

    private record Starting(RestartPlan turn) implements Step {}

    private final Dependencies dependencies;
    private final Member self;

    // These fields are written under this object's lock.
    private volatile @Nullable RestartPlan plan;
    private volatile Step step = new Waiting();
    private volatile String activity = "";
    private long turnSinceNanos;
    private long retryAtNanos;
    private int failedAttempts;
    private boolean preparesSuccession;

    /** Creates an instance that continues the stored plan, if there is one. */
    public RollingRestart(Dependencies dependencies) {
        this.dependencies = dependencies;
        this.self = dependencies.self();
        this.plan = dependencies
                .store()
                .readRecord(DOCUMENT, RestartPlan.class, "delete the file")
                .orElse(null);
        this.turnSinceNanos = dependencies.nanoTime().getAsLong();
        this.retryAtNanos = turnSinceNanos;
    }

    /** Returns the newest plan that this node knows. Does not block. */
    public Optional<RestartPlan> plan() {
        return Optional.ofNullable(plan);
    }

    /** Adds this node's part in the restart to its status. Does not block. */
    public NodeStatus describe(Supplier<NodeStatus> status) {
        boolean managed = dependencies
                .engine()
                .filter(engine -> engine.process().isManaged())
                .isPresent();
        boolean vacated = dependencies.engine().filter(EngineRestart::isVacated).isPresent();
        // The plan is read first, so that a report is at least as new as the plan that it confirms.
        RestartStatus part = new RestartStatus(managed, plan, activity, vacated);
        Step current = step;
        NodeStatus described = status.get().withRestart(part);
        return switch (current) {
            case Stopping _, Starting _ -> described.withCondition(NodeStatus.Condition.RESTARTING, "");
            case Waiting _, SwitchingOver _ -> described;
        };
    }

    /**
     * Stores a new plan. Blocks on the disk.
     *
     * @throws OperationException if another restart is running
     */
    public synchronized RestartPlan start(RestartPlan.Request request, List<NodeId> nodes) {
        learn(dependencies.cluster().get());
        RestartPlan last = plan;
        if (last != null && last.running()) {
            throw new OperationException("the restart " + last.request().id() + " is still running");
        }
        RestartPlan started = RestartPlan.begin(last == null ? 1 : last.generation() + 1, request, nodes);
        adopt(started);
        return started;
    }

    /** Ends the restart with this ID if it is running. An engine that has stopped starts again. Blocks on the disk. */
    public synchronized void cancel(String id) {
        plan().filter(current -> current.request().id().equals(id))
                .ifPresent(current -> end(current, State.CANCELLED, ""));
    }

    /** Returns the member whose turn it is, or empty if none remains. A removed node loses its turn. */
    public static Optional<Member> coordinator(RestartPlan plan, Redundancy cluster) {
        return remainingMembers(plan, cluster).stream().findFirst();
    }

    private static List<Member> remainingMembers(RestartPlan plan, Redundancy cluster) {
        return plan.remaining().stream()
                .flatMap(id -> cluster.nodes().stream().filter(node -> node.id().equals(id)))
                .toList();
    }

    /** Adopts the peers' plan, and takes the next step. Call this method periodically. Blocks on the disk. */
    public synchronized void poll() {
        // The reports must be newer than the end of an attempt.
        Step current = step;
        boolean finished =
                current instanceof Stopping stopping && stopping.outcome().isDone();
        Redundancy cluster = dependencies.cluster().get();
        learn(cluster);
        prepareSuccession(cluster);
        switch (current) {
            case Waiting _ -> plan().filter(RestartPlan::running).ifPresent(running -> awaitTurn(running, cluster));
            case SwitchingOver(var successor) -> awaitSwitchover(successor);
            case Stopping stopping -> awaitStop(stopping, finished, cluster);
            case Starting(var turn) -> awaitStart(turn, cluster);
        }
        if (!(step instanceof Waiting) || plan().filter(RestartPlan::running).isPresent()) {
            dependencies.onActivity().run();
        }
    }

    /** Prepares a possible successor from the leader's turn until another node leads. */
    private void prepareSuccession(Redundancy cluster) {
        List<Member> remaining = plan().filter(RestartPlan::running)
                .map(running -> remainingMembers(running, cluster))
                .orElse(List.of());
        boolean wanted = remaining.size() == 1
                && self.kind() == NodeKind.FULL
                && !cluster.isLeader(self.id())
                && (cluster.hasLeader() ? cluster.isLeader(remaining.getFirst().id()) : preparesSuccession);
        if (wanted != preparesSuccession) {
            preparesSuccession = wanted;
            dependencies.engine().ifPresent(engine -> engine.prepareSuccession(wanted));
        }
    }

    private void learn(Redundancy cluster) {
        for (Member node : cluster.nodes()) {
            reportedPlan(node, cluster).ifPresent(this::adopt);
        }
    }

    private static Optional<RestartPlan> reportedPlan(Member node, Redundancy cluster) {
        return cluster.report(node.id()).map(NodeStatus::restart).map(RestartStatus::plan);
    }

    private void adopt(RestartPlan next) {
        if (!next.supersedes(plan)) {
            return;
        }
        dependencies.store().writeRecord(DOCUMENT, next);
        plan = next;
        activity = "";
        failedAttempts = 0;
        turnSinceNanos = dependencies.nanoTime().getAsLong();
        retryAtNanos = turnSinceNanos;
        log.info(
                "restart {} is {}: remaining={} {}",
                next.request().id(),
                next.state(),
                next.remaining(),
                next.failure());
        dependencies.onActivity().run();
    }

    private void end(RestartPlan current, State outcome, String reason) {
        if (current.running()) {
            adopt(current.end(outcome, reason, dependencies.clock().instant()));
        }
    }

    private void awaitTurn(RestartPlan running, Redundancy cluster) {
        List<Member> remaining = remainingMembers(running, cluster);
        if (remaining.isEmpty()) {
            end(running, State.DONE, "");
            return;
        }
        Member coordinator = remaining.getFirst();
        if (!coordinator.id().equals(self.id())) {
            watchCoordinator(running, coordinator, cluster);
        } else if (cluster.isLeader(self.id()) && remaining.size() > 1) {
            adopt(running.postpone(self.id()));
        } else {
            findObstacle(running, cluster)
                    .ifPresentOrElse(obstacle -> waitFor(running, obstacle), () -> takeTurn(running, cluster));
        }
    }

    /** A coordinator that answers enforces its own timeouts. */
    private void watchCoordinator(RestartPlan running, Member coordinator, Redundancy cluster) {
        if (reportedPlan(coordinator, cluster).isPresent()) {
            turnSinceNanos = dependencies.nanoTime().getAsLong();
        } else if (hasTimedOut()) {
            end(running, State.FAILED, coordinator.name() + " has been unreachable for " + describeTimeout());
        }
    }

    /** A report with this version of the plan is newer than the previous turn, so its health can be trusted. */
    private Optional<String> findObstacle(RestartPlan running, Redundancy cluster) {
        return cluster.findStopObstacle(self.id())
                .or(() -> cluster.findProblem(self))
                .or(() -> cluster.nodes().stream()
                        .filter(node -> !node.id().equals(self.id()))
                        .filter(node -> !reportedPlan(node, cluster).equals(Optional.of(running)))
                        .map(node -> node.name() + " has not confirmed the plan")
                        .findFirst());
    }

    private void waitFor(RestartPlan running, String obstacle) {
        activity = self.name() + " waits, because " + obstacle;
        if (hasTimedOut()) {
            end(running, State.FAILED, self.name() + " has waited for " + describeTimeout() + ", because " + obstacle);
        }
    }

    private boolean hasTimedOut() {
        return dependencies.nanoTime().getAsLong() - turnSinceNanos > TURN_TIMEOUT.toNanos();
    }

    private static String describeTimeout() {
        return TURN_TIMEOUT.toMinutes() + " minutes";
    }

    private void takeTurn(RestartPlan running, Redundancy cluster) {
        if (dependencies.nanoTime().getAsLong() - retryAtNanos < 0) {
            return;
        }
        boolean leads = cluster.isLeader(self.id());
        boolean force = running.request().force();
        Optional<EngineRestart> engine =
                dependencies.engine().filter(restart -> restart.process().isManaged());
        if (engine.isEmpty()) {
            end(running, State.FAILED, self.name() + " no longer runs its own engine");
        } else if (leads && cluster.hasSuccessor(self.id())) {
            switchOver(running, cluster);
        } else {
            activity = self.name() + " stops its engine";
            step = new Stopping(running, engine.get().request(leads, force));
        }
    }

    private void switchOver(RestartPlan running, Redundancy cluster) {
        boolean force = running.request().force();
        Optional<NodeId> successor = cluster.readySuccessors().stream()
                .filter(node -> cluster.report(node)
                        .map(NodeStatus::restart)
                        .filter(RestartStatus::vacated)
                        .isPresent())
                .max(Comparator.comparingInt(
                        node -> cluster.report(node).orElseThrow().leaderPriority()));
        if (successor.isEmpty() && !force) {
            waitFor(running, "no successor has finished its reads");
            return;
        }
        activity = self.name() + " hands over the leadership";
        step = new SwitchingOver(
                dependencies.switchover().apply(successor, force).toCompletableFuture());
    }

    private void awaitSwitchover(CompletableFuture<NodeId> successor) {
        if (successor.isDone()) {
            step = new Waiting();
            if (successor.isCompletedExceptionally()) {
                onFailedAttempt(successor.exceptionNow(), MAX_LEADER_ATTEMPTS);
            }
        }
    }

    private void awaitStop(Stopping stopping, boolean finished, Redundancy cluster) {
        CompletableFuture<Outcome> outcome = stopping.outcome();
        EngineRestart engine = dependencies.engine().orElseThrow();
        if (!finished) {
            // The wait for clients can be long, and another node may fail meanwhile.
            if (!stopping.turn().equals(plan) || (!cluster.isLeader(self.id()) && isNeeded(cluster))) {
                engine.abandon();
            }
            String awaited = engine.awaited();
            activity = self.name() + (awaited.isEmpty() ? " stops its engine" : " waits, because " + awaited);
        } else if (outcome.isCompletedExceptionally()) {
            step = new Waiting();
            if (stopping.turn().equals(plan)) {
                Throwable failure = outcome.exceptionNow();
                boolean heldClients = cluster.isLeader(self.id()) && failure instanceof OperationException;
                onFailedAttempt(failure, heldClients ? MAX_LEADER_ATTEMPTS : 1);
            }
        } else if (outcome.resultNow() == Outcome.STOPPED) {
            step = new Starting(stopping.turn());
            awaitStart(stopping.turn(), cluster);
        } else {
            step = new Waiting();
        }
    }

    private boolean isNeeded(Redundancy cluster) {
        return cluster.findStopObstacle(self.id()).isPresent();
    }

    private void onFailedAttempt(Throwable failure, int maxAttempts) {
        String reason = FailureText.of(Failures.unwrap(failure));
        activity = self.name() + " will try again: " + reason;
        retryAtNanos = dependencies.nanoTime().getAsLong() + RETRY_DELAY.toNanos();
        if (++failedAttempts >= maxAttempts) {
            plan().ifPresent(current -> end(current, State.FAILED, self.name() + " cannot restart: " + reason));
        }
    }

    /** Waits without a limit, because the start of a large engine has none. */
    private void awaitStart(RestartPlan turn, Redundancy cluster) {
        NodeStatus status = cluster.report(self.id()).orElseThrow();
        boolean failed = status.state() == NodeState.FAILED;
        boolean serves = status.state() != NodeState.STARTING && status.state() != NodeState.RESEEDING;
        if (!serves) {
            activity = self.name() + " starts its engine" + (status.reason().isEmpty() ? "" : ": " + status.reason());
            return;
        }
        Optional<String> failure = failed
                ? Optional.of(status.reason())
                : dependencies
                        .engine()
                        .flatMap(engine -> engine.process().startValues())
                        .flatMap(StartValues::failure)
                        .map(StartValues.Failure::describe);
        if (failure.isPresent()) {
            end(turn, State.FAILED, self.name() + ": " + failure.get());
        } else if (turn.equals(plan) && remainingMembers(turn, cluster).size() == 1 && isCatchingUp(cluster)) {
            return; // Otherwise the next coordinator waits for this node.
        } else {
            adopt(turn.complete(self.id()));
        }
        step = new Waiting();
    }

    private boolean isCatchingUp(Redundancy cluster) {
        Optional<String> problem = cluster.findProblem(self);
        activity = problem.orElse("");
        return problem.isPresent();
    }
}
