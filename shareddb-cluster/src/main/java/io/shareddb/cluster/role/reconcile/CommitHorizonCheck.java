package io.shareddb.cluster.role.reconcile;

import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.archive.TransactionArchive;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out when this node knows the fate of everything that its engine wrote or applied before {@link #restart}. Role
 * thread only.
 *
 * <p>That is so when it leads (everything of earlier terms was delivered), when it has what a leader answered to a read
 * barrier, or when it has the entry with which another node opened the present term's epoch, and everything that this
 * leader knew to be committed afterwards: what the engine applied may be of the present epoch, and a node that was
 * started again knows less than before of what is committed.
 */
public final class CommitHorizonCheck {
    private static final Duration RETRY = Duration.ofMillis(100);
    private static final Duration ANSWER = Duration.ofSeconds(1); // so old may be what a status says when it comes

    /** The progress of the read barrier in the current round. */
    private sealed interface Barrier {}

    private record NotRequested() implements Barrier {}

    private record Requested() implements Barrier {}

    /** The leader's answer. The history is complete once this node has applied {@code logIndex}. */
    private record Answered(long logIndex) implements Barrier {}

    private final NodeId own;
    private final ReplicatedLog log;
    private final TransactionArchive archive;
    private final Supplier<List<PeerStatus>> peers;
    private final RoleExecutor thread;
    private final Runnable wake;
    private long round; // answers to an earlier round do not count
    private Barrier barrier = new NotRequested();
    private long restartNanos;

    /** @param peers what others said last */
    public CommitHorizonCheck(
            NodeId own,
            ReplicatedLog log,
            TransactionArchive archive,
            Supplier<List<PeerStatus>> peers,
            RoleExecutor thread,
            Runnable wake) {
        this.own = own;
        this.log = log;
        this.archive = archive;
        this.peers = peers;
        this.restartNanos = thread.nanoTime();
        this.thread = thread;
        this.wake = wake;
    }

    /** The engine may have written something since the last time. */
    public void restart() {
        round++;
        barrier = new NotRequested();
        restartNanos = thread.nanoTime();
    }

    /** Whether it is known; asks the leader if not, and wakes the role when there is an answer. */
    public boolean settled(boolean leads) {
        LogState state = log.state();
        if (leads || hasWhatTheLeaderHad(state)) {
            return true;
        }
        if (barrier instanceof Answered answer) {
            if (state.appliedIndex() >= answer.logIndex()) {
                return true;
            }
            thread.schedule(RETRY, wake);
            return false;
        }
        if (barrier instanceof NotRequested) {
            barrier = new Requested();
            long asked = round;
            log.readBarrier().whenComplete((index, failure) -> thread.execute(() -> answered(asked, index, failure)));
        }
        return false;
    }

    private boolean hasWhatTheLeaderHad(LogState state) {
        if (archive.committed().epoch() != state.term()) {
            return false;
        }
        Duration since = Duration.ofNanos(thread.nanoTime() - restartNanos).minus(ANSWER);
        return state.leader()
                .filter(leader -> !leader.equals(own))
                .flatMap(leader -> peers.get().stream()
                        .filter(peer ->
                                peer.member().id().equals(leader) && peer.age().compareTo(since) < 0)
                        .map(PeerStatus::lastKnown)
                        .filter(said -> said != null && said.epoch() == state.term())
                        .findFirst())
                .filter(said -> archive.committed().seq() >= said.committedSeq())
                .isPresent();
    }

    private void answered(long asked, @Nullable Long index, @Nullable Throwable failure) {
        if (asked != round) {
            return;
        }
        if (failure == null && index != null) {
            barrier = new Answered(index);
            wake.run();
        } else {
            barrier = new NotRequested();
            thread.schedule(RETRY, wake);
        }
    }
}
