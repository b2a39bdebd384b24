package io.shareddb.log.raft.internal;

import io.shareddb.log.LogState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The log state that is visible to other threads. The log thread writes it, and any thread can read it or wait for it.
 * The lock makes each {@link LogState} a consistent snapshot and lets readers wait for commits.
 */
public final class PublishedLogState {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private long term;
    private @Nullable NodeId leader;
    private boolean ready;
    private long commitIndex;
    private long appliedIndex;
    private Members members = Members.ofVoters(List.of());
    private Members committedMembers = members;
    private Map<NodeId, Long> matchIndex = Map.of();
    private int waiterCount;
    private boolean closed;

    public void updateRole(long newTerm, @Nullable NodeId newLeader, boolean newReady) {
        lock.lock();
        try {
            term = newTerm;
            leader = newLeader;
            ready = newReady;
        } finally {
            lock.unlock();
        }
    }

    public void updateMembers(Members latest, Members committed) {
        lock.lock();
        try {
            members = latest;
            committedMembers = committed;
        } finally {
            lock.unlock();
        }
    }

    public void updateMatchIndexes(Map<NodeId, Long> newMatchIndex) {
        lock.lock();
        try {
            matchIndex = newMatchIndex;
        } finally {
            lock.unlock();
        }
    }

    /** Advances the commit index and the applied index. Neither index ever decreases. */
    public void advanceIndexes(long committed, long applied) {
        lock.lock();
        try {
            commitIndex = Math.max(commitIndex, committed);
            appliedIndex = Math.max(appliedIndex, applied);
            if (waiterCount > 0) {
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    public void close() {
        lock.lock();
        try {
            closed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }

    public long commitIndex() {
        lock.lock();
        try {
            return commitIndex;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until {@code index} is committed, the log is closed, or {@code nanos} have elapsed. Returns the remaining
     * nanoseconds.
     */
    long awaitCommitted(long index, long nanos) throws InterruptedException {
        lock.lockInterruptibly();
        long remainingNanos = nanos;
        try {
            waiterCount++;
            while (commitIndex < index && !closed && remainingNanos > 0) {
                remainingNanos = changed.awaitNanos(remainingNanos);
            }
            return remainingNanos;
        } finally {
            waiterCount--;
            lock.unlock();
        }
    }

    /**
     * Waits at most one millisecond, for an entry that becomes readable shortly after its commit. Returns the remainder
     * of {@code nanos}.
     */
    long awaitBriefly(long nanos) throws InterruptedException {
        long waitNanos = Math.min(nanos, TimeUnit.MILLISECONDS.toNanos(1));
        return nanos - waitNanos + awaitCommitted(Long.MAX_VALUE, waitNanos);
    }

    public LogState state(long firstIndex, long lastIndex) {
        lock.lock();
        try {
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
        } finally {
            lock.unlock();
        }
    }
}
