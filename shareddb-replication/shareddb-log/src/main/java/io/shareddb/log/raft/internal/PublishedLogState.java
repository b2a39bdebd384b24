package io.shareddb.log.raft.internal;

import io.shareddb.log.LogState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The log state that is visible to other threads. The log thread writes it, and any thread can read it or wait for it.
 * The lock makes each {@link LogState} a consistent snapshot and lets readers wait for commits.
 */
public final class PublishedLogState {

    private long term;
    private @Nullable NodeId leader;
    private boolean ready;
    private long commitIndex;
    private long appliedIndex;
    private Members members = Members.ofVoters(List.of());
    private Members committedMembers = members;
    private Map<NodeId, Long> matchIndex = Map.of();

    private boolean closed;

    public synchronized void updateRole(long newTerm, @Nullable NodeId newLeader, boolean newReady) {
        term = newTerm;
        leader = newLeader;
        ready = newReady;
    }

    public synchronized void updateMembers(Members latest, Members committed) {
        members = latest;
        committedMembers = committed;
    }

    public synchronized void updateMatchIndexes(Map<NodeId, Long> newMatchIndex) {
        matchIndex = newMatchIndex;
    }

    /** Advances the commit index and the applied index. Neither index ever decreases. */
    public synchronized void advanceIndexes(long committed, long applied) {
        appliedIndex = Math.max(appliedIndex, applied);
        if (committed > commitIndex) {
            commitIndex = committed;
            notifyAll();
        }
    }

    public synchronized void close() {
        closed = true;
        notifyAll();
    }

    synchronized boolean isClosed() {
        return closed;
    }

    public synchronized long commitIndex() {
        return commitIndex;
    }

    /**
     * Waits until {@code index} is committed, the log is closed, or {@code nanos} have elapsed. Returns the remaining
     * nanoseconds.
     */
    synchronized long awaitCommitted(long index, long nanos) throws InterruptedException {
        long startNanos = System.nanoTime();
        long remainingNanos = nanos;
        while (commitIndex < index && !closed && remainingNanos > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
            remainingNanos = nanos - (System.nanoTime() - startNanos);
        }
        return remainingNanos;
    }

    /**
     * Waits at most one millisecond, so that the caller can poll for a committed entry that has not been written yet.
     * Returns how much of {@code nanos} remains.
     */
    long awaitBriefly(long nanos) throws InterruptedException {
        long waitNanos = Math.min(nanos, TimeUnit.MILLISECONDS.toNanos(1));
        return nanos - waitNanos + awaitCommitted(Long.MAX_VALUE, waitNanos);
    }

    public synchronized LogState state(long firstIndex, long lastIndex) {
        return new LogState(
                term,
                Optional.ofNullable(leader),
                ready,
                commitIndex,
                appliedIndex,
                firstIndex,
                lastIndex,
                members,
                committedMembers,
                matchIndex);
    }
}
