package io.shareddb.cluster.role.reconcile;

import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.history.ReadableHistory;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Determines when this node knows the outcome of every transaction that its engine wrote or applied before
 * {@link #restart}. Role thread only.
 *
 * <p>One of these conditions must hold:
 *
 * <ul>
 *   <li>This node is the leader, so all entries of earlier terms have been delivered.
 *   <li>This node has applied the index that a leader returned for a read barrier.
 *   <li>Another node leads the current term, and this node has both the entry that opened that epoch and all
 * transactions that the leader has since reported as committed. Those transactions are required because the engine may
 * have applied
 *       transactions of the current epoch, and a restarted node may know an older commit point than before.
 * </ul>
 */
public final class CommitHorizonCheck {
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final Duration MAX_STATUS_DELAY = Duration.ofSeconds(1); // The maximum age of a status on arrival.

    /** The progress of the read barrier in the current round. */
    private sealed interface Barrier {}

    private record NotRequested() implements Barrier {}

    private record Requested() implements Barrier {}

    /** The leader's response. The history is complete once this node has applied {@code logIndex}. */
    private record Answered(long logIndex) implements Barrier {}

    private final NodeId localId;
    private final ReplicatedLog log;
    private final ReadableHistory history;
    private final Supplier<List<PeerStatus>> peers;
    private final RoleExecutor executor;
    private final Runnable wake;
    private long round; // Responses from an earlier round are ignored.
    private Barrier barrier = new NotRequested();
    private long restartNanos;

    /**
     * Creates a check for node {@code localId}.
     *
     * @param peers supplies the last reported status of the other nodes
     */
    public CommitHorizonCheck(
            NodeId localId,
            ReplicatedLog log,
            ReadableHistory history,
            Supplier<List<PeerStatus>> peers,
            RoleExecutor executor,
            Runnable wake) {
        this.localId = localId;
        this.log = log;
        this.history = history;
        this.peers = peers;
        this.restartNanos = executor.nanoTime();
        this.executor = executor;
        this.wake = wake;
    }

    /** Starts a new round, because the engine may have written transactions since the previous round. */
    public void restart() {
        round++;
        barrier = new NotRequested();
        restartNanos = executor.nanoTime();
    }

    /**
     * Returns whether the outcome of all transactions is known. Otherwise requests a read barrier from the leader and
     * wakes the role when the response arrives.
     */
    public boolean isSettled(boolean isLeader) {
        LogState state = log.state();
        if (isLeader || hasCaughtUpWithLeader(state)) {
            return true;
        }
        if (barrier instanceof Answered answer) {
            if (state.appliedIndex() >= answer.logIndex()) {
                return true;
            }
            executor.schedule(RETRY_DELAY, wake);
            return false;
        }
        if (barrier instanceof NotRequested) {
            barrier = new Requested();
            long requestRound = round;
            log.readBarrier()
                    .whenComplete((index, failure) ->
                            executor.execute(() -> onBarrierCompleted(requestRound, index, failure)));
        }
        return false;
    }

    private boolean hasCaughtUpWithLeader(LogState state) {
        if (history.committed().epoch() != state.term()) {
            return false;
        }
        Duration maxAge = Duration.ofNanos(executor.nanoTime() - restartNanos).minus(MAX_STATUS_DELAY);
        return state.leader()
                .filter(leader -> !leader.equals(localId))
                .flatMap(leader -> peers.get().stream()
                        .filter(peer ->
                                peer.member().id().equals(leader) && peer.age().compareTo(maxAge) < 0)
                        .map(PeerStatus::lastKnown)
                        .filter(status -> status != null && status.epoch() == state.term())
                        .findFirst())
                .filter(status -> history.committed().seq() >= status.committedSeq())
                .isPresent();
    }

    private void onBarrierCompleted(long requestRound, @Nullable Long index, @Nullable Throwable failure) {
        if (requestRound != round) {
            return;
        }
        if (failure == null && index != null) {
            barrier = new Answered(index);
            wake.run();
        } else {
            barrier = new NotRequested();
            executor.schedule(RETRY_DELAY, wake);
        }
    }
}
