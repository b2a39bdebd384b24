package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.engine.ReplicaSetEngine.MemberState;
import io.shareddb.engine.ReplicaSetProcess;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the leadership of the log and the primary of a replica set on the same node. A leader lets its engine stand for
 * election, and transfers the leadership if the engine loses. Role thread only.
 */
final class ReplicaSetLeader {
    private static final Logger log = LoggerFactory.getLogger(ReplicaSetLeader.class);

    /** The time for the votes of the first election. Each consecutive failure adds the same time again. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(700);

    private static final int MAX_TIMEOUT_FACTOR = 8;
    private static final Duration MAX_BACK_OFF = Duration.ofSeconds(2);

    /**
     * One attempt to lead.
     *
     * @param generation identifies the engine's process
     * @param openedNanos the time at which the engine became writable, or empty during its election
     */
    private record Tenure(long term, int generation, ReplicaSetTerm work, OptionalLong openedNanos) {}

    private final RoleContext context;
    private final ReplicaSetProcess process;
    private final ReplicaSetMonitor monitor;
    private final LeadershipTransfer transfer;
    private final Switchover switchover;
    private final StepDown stepDown;
    private final BackOff backOff;
    private @Nullable Tenure tenure;
    private boolean maintaining;
    private boolean removing;
    private String problem = "";

    ReplicaSetLeader(
            RoleContext context,
            ReplicaSetProcess process,
            ReplicaSetMonitor monitor,
            LeadershipTransfer transfer,
            Switchover switchover,
            StepDown stepDown) {
        this.context = context;
        this.process = process;
        this.monitor = monitor;
        this.transfer = transfer;
        this.switchover = switchover;
        this.stepDown = stepDown;
        this.backOff = new BackOff(context.executor(), context.settings().firstBackOff(), MAX_BACK_OFF);
    }

    /** Returns whether the engine has won its election in the current term. */
    boolean isOpen() {
        return tenure != null && tenure.openedNanos().isPresent();
    }

    /** Returns the last failure of an election or of a change of members, or an empty string. */
    String problem() {
        return problem;
    }

    /** Ends the tenure if this node has lost the leadership, or if its engine is no longer the primary. */
    void checkTenure(RoleInputs.Snapshot inputs) {
        boolean deposed = !inputs.isLeader()
                || inputs.fatalError() != null
                || (tenure != null && tenure.term() != inputs.leadingTerm());
        if (deposed) {
            switchover.onLeadershipLost(inputs, "leadership was lost");
        }
        if (tenure != null && (deposed || hasLostPrimary(tenure))) {
            close();
        }
    }

    private boolean hasLostPrimary(Tenure current) {
        return current.generation() != context.supervisor().generation()
                || (current.openedNanos().isPresent()
                        && monitor.hasPolledSince(current.openedNanos().getAsLong())
                        && !monitor.is(MemberState.PRIMARY)
                        && !switchover.isClosedForWrites());
    }

    /** Takes the next step of a node that leads the log. */
    void advance(RoleInputs.Snapshot inputs) {
        if (!inputs.draining()) {
            switchover.cancelDrain();
        }
        if (switchover.isActive()) {
            switchover.advance(isOpen());
        } else if (isOpen()) {
            if (inputs.draining() && transfer.isPossible()) {
                switchover.drain();
            }
        } else if (tenure == null && !transfer.isPending()) {
            if (!monitor.isConsistent()) {
                stepDown.withoutEngine(inputs, "the engine is not ready");
            } else if (backOff.isDue(context.wake())) {
                standForElection(inputs.leadingTerm());
            }
        }
    }

    private void standForElection(long term) {
        ReplicaSetTerm work = new ReplicaSetTerm(context, process.administer(), term);
        Tenure attempt = new Tenure(term, context.supervisor().generation(), work, OptionalLong.empty());
        Duration timeout = ELECTION_TIMEOUT.multipliedBy(Math.min(backOff.failures() + 1, MAX_TIMEOUT_FACTOR));
        tenure = attempt;
        context.runBlocking(() -> work.open(timeout), failure -> {
            if (attempt.equals(tenure)) {
                onElectionEnded(attempt, failure);
                context.wake().run();
            }
        });
    }

    private void onElectionEnded(Tenure attempt, @Nullable Throwable failure) {
        if (failure == null) {
            tenure = new Tenure(
                    attempt.term(), attempt.generation(), attempt.work(), OptionalLong.of(context.nanoTime()));
            stepDown.onPromoted();
            onPrimaryKnown();
            return;
        }
        close();
        backOff.recordFailure();
        report("the engine did not become the primary: " + FailureText.of(failure));
        stepDown.inTurn(context.inputs().snapshot(), "its engine lost the election", backOff.failures() - 1);
    }

    /** Forgets earlier failures, because some node's engine has won an election since. */
    void onPrimaryKnown() {
        backOff.reset();
        problem = "";
    }

    /** Starts the periodic work of a writable leader, unless it is still running. */
    void maintain() {
        if (tenure != null && isOpen() && !switchover.isActive() && !maintaining) {
            maintaining = true;
            context.runBlocking(tenure.work()::maintain, failure -> {
                maintaining = false;
                report(failure == null ? "" : "cannot update the replica set yet: " + FailureText.of(failure));
            });
        }
    }

    private void report(String newProblem) {
        if (!newProblem.isEmpty() && !newProblem.equals(problem)) {
            log.info("{}: {}", context.selfId(), newProblem);
        }
        problem = newProblem;
    }

    /** Takes {@code node} out of the replica set, and completes {@code removed}. Waits for a pending election. */
    void remove(NodeId node, CompletableFuture<Void> removed) {
        removeBefore(context.nanoTime() + context.settings().transferTimeout().toNanos(), node, removed);
    }

    private void removeBefore(long deadlineNanos, NodeId node, CompletableFuture<Void> removed) {
        String refusal = "cannot remove " + node + " from the replica set: ";
        if (removing) {
            removed.completeExceptionally(new OperationException(refusal + "another removal is in progress"));
        } else if (tenure != null && isOpen()) {
            removing = true;
            ReplicaSetTerm work = tenure.work();
            context.runBlocking(() -> work.remove(node), failure -> {
                removing = false;
                if (failure == null) {
                    removed.complete(null);
                } else {
                    removed.completeExceptionally(new OperationException(refusal + FailureText.of(failure)));
                }
            });
        } else if (context.history().committed().epoch() == 0 && monitor.is(MemberState.UNCONFIGURED)) {
            removed.complete(null); // The replica set cannot form until a lost founder is removed.
        } else if (context.nanoTime() - deadlineNanos < 0) {
            context.executor()
                    .schedule(context.settings().pollInterval(), () -> removeBefore(deadlineNanos, node, removed));
        } else {
            removed.completeExceptionally(new OperationException(refusal + "it has no primary now"));
        }
    }

    void close() {
        if (tenure != null) {
            tenure.work().close();
            tenure = null;
        }
    }
}
