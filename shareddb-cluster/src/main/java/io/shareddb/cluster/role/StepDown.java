package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.successor.SuccessorSelector;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up the leadership of a node that cannot lead. Unlike a {@link Switchover}, a step-down waits neither for the
 * clients nor for the engine. Role thread only.
 */
final class StepDown {
    private static final Logger log = LoggerFactory.getLogger(StepDown.class);

    /**
     * A failure after leading for this long is unrelated to the failure of the previous leader, so it resets the
     * restart back-off.
     */
    private static final Duration STABLE_LEADERSHIP = Duration.ofSeconds(10);

    /**
     * How long a leader whose engine failed soon after the promotion waits for a restart before it steps down. The wait
     * doubles with each failure.
     */
    private static final Duration INITIAL_RESTART_WAIT = Duration.ofSeconds(2);

    private static final Duration MAX_RESTART_WAIT = Duration.ofSeconds(16);

    /** After its engine has been down this long, a leader also transfers to a node whose engine is not ready. */
    private static final Duration LAST_RESORT_DELAY = Duration.ofSeconds(15);

    private static final Duration CANDIDATE_POLL_INTERVAL = Duration.ofMillis(200);

    private final RoleDependencies dependencies;
    private final RoleExecutor executor;
    private final EngineSupervisor supervisor;
    private final Runnable wake;
    private final LeadershipTransfer transfer;
    private final Switchover switchover;
    private final BackOff restartBackOff;
    private long engineDownTerm; // The term in which this node leads without an engine.
    private long engineDownSinceNanos;
    private boolean pollScheduled;
    private int transferAttempts;

    StepDown(RoleContext context, LeadershipTransfer transfer, Switchover switchover) {
        this.dependencies = context.dependencies();
        this.executor = context.executor();
        this.supervisor = context.supervisor();
        this.wake = context.wake();
        this.transfer = transfer;
        this.switchover = switchover;
        this.restartBackOff = new BackOff(executor, INITIAL_RESTART_WAIT, MAX_RESTART_WAIT);
    }

    /** Returns why this node should yield leadership to another candidate, or empty if it may lead. */
    Optional<String> yieldReason(RoleInputs.Snapshot inputs) {
        List<PeerStatus> peers = dependencies.peers().get();
        if (inputs.draining()
                && transfer.candidates().stream().anyMatch(other -> !SuccessorSelector.isLagging(other, peers))) {
            return Optional.of("the node is drained");
        }
        return SuccessorSelector.findVersionProblem(
                supervisor.info(),
                dependencies.selfId(),
                dependencies.log().state(),
                dependencies.peers().get());
    }

    /**
     * Records that this node cannot continue as the leader, and adjusts the back-offs for the transfer that follows.
     *
     * @param leadershipDuration how long this node accepted writes
     * @param engineLost whether the engine must be restarted, which takes seconds
     */
    void onLeaderFailure(Duration leadershipDuration, boolean engineLost) {
        if (leadershipDuration.compareTo(STABLE_LEADERSHIP) >= 0) {
            restartBackOff.reset();
        } else if (engineLost) {
            restartBackOff.recordFailure(); // The next leader's engine would probably fail too.
        }
        transfer.allowRetry();
    }

    /** Records that this node has become writable. */
    void onPromoted() {
        engineDownTerm = 0;
    }

    /**
     * Steps down because this node's engine is not running, preferring a node whose engine is ready. While there is no
     * such node, restarting the local engine is faster than an election.
     */
    void withoutEngine(RoleInputs.Snapshot inputs, String reason) {
        if (!inputs.isLeader() || transfer.isPending() || switchover.isActive() || !restartBackOff.isDue(wake)) {
            return;
        }
        if (engineDownTerm != inputs.leadingTerm()) {
            engineDownTerm = inputs.leadingTerm();
            engineDownSinceNanos = executor.nanoTime();
        }
        boolean acceptAnyCandidate = executor.nanoTime() - engineDownSinceNanos >= LAST_RESORT_DELAY.toNanos();
        List<PeerStatus> peers = dependencies.peers().get();
        List<NodeId> candidates = transfer.candidates().stream()
                .filter(candidate -> SuccessorSelector.isReady(candidate, peers)
                        || (acceptAnyCandidate && !areBothStarting(candidate, peers)))
                .toList();
        if (!candidates.isEmpty()) {
            toOneOf(inputs, reason, candidates);
        } else if (!pollScheduled) {
            pollScheduled = true;
            executor.schedule(CANDIDATE_POLL_INTERVAL, () -> {
                pollScheduled = false;
                wake.run();
            });
        }
    }

    /** Transfers leadership to a ready node, if any. Successive values of {@code turn} select each one in turn. */
    void inTurn(RoleInputs.Snapshot inputs, String reason, int turn) {
        List<PeerStatus> peers = dependencies.peers().get();
        List<NodeId> ready = transfer.candidates().stream()
                .filter(candidate -> SuccessorSelector.isReady(candidate, peers))
                .toList();
        if (!ready.isEmpty()) {
            toOneOf(inputs, reason, List.of(ready.get(turn % ready.size())));
        }
    }

    /** Transfers leadership to a node whose engine has applied transaction {@code seq}, if there is one. */
    void ifApplied(RoleInputs.Snapshot inputs, long seq, boolean halted) {
        List<PeerStatus> peers = dependencies.peers().get();
        List<NodeId> advanced = transfer.candidates().stream()
                .filter(candidate -> SuccessorSelector.hasApplied(candidate, seq, peers))
                // A newer series would hand the leadership back to a node that still follows.
                .filter(candidate -> halted || !SuccessorSelector.hasNewerSeries(candidate, supervisor.info(), peers))
                .toList();
        if (!advanced.isEmpty()) {
            toOneOf(inputs, "that node can accept writes sooner", advanced);
        }
    }

    /** Returns whether both nodes still wait for the first start of their engines, so that a transfer cannot help. */
    private boolean areBothStarting(NodeId candidate, List<PeerStatus> peers) {
        return !supervisor.startAttempted() && !SuccessorSelector.hasStartedEngine(candidate, peers);
    }

    /** Transfers leadership immediately. Failed transfers are retried for as long as this node leads. */
    void now(RoleInputs.Snapshot inputs, String reason) {
        toOneOf(inputs, reason, transfer.candidates());
    }

    private void toOneOf(RoleInputs.Snapshot inputs, String reason, List<NodeId> candidates) {
        if (!inputs.isLeader() || transfer.isPending() || switchover.isActive() || !transfer.isRetryDue()) {
            return;
        }
        if (candidates.isEmpty()) {
            transfer.delayRetry();
            transfer.scheduleRetry();
            return;
        }
        NodeId to = candidates.get(transferAttempts++ % candidates.size());
        log.info("{} transfers leadership to {}: term={} {}", dependencies.selfId(), to, inputs.leadingTerm(), reason);
        transfer.start(to, failure -> {
            if (failure == null) {
                transferAttempts = 0;
                transfer.allowRetry();
            } else {
                transfer.delayRetry();
            }
        });
    }
}
