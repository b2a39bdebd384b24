package io.shareddb.proxy.mysql.state;

import io.shareddb.engine.ReadEviction;
import io.shareddb.proxy.mysql.backend.Backend;
import org.jspecify.annotations.Nullable;

/**
 * The read-only transaction that a session has on a follower's engine. Without autocommit, it is open from the first
 * read, because the engine can hold metadata locks without reporting a transaction. Event loop only.
 */
public final class LocalTransaction {
    /** The proxy's knowledge of the transaction's snapshot. */
    public enum Snapshot {
        NONE,
        POSSIBLE,
        /** The engine reports reads of transactional tables only, so further reads need not wait. */
        TAKEN
    }

    private @Nullable Backend reader;
    private Snapshot snapshot = Snapshot.NONE;
    private long snapshotSeq;
    private boolean suspected;

    public boolean isOpen() {
        return reader != null;
    }

    /** Returns whether the transaction is open and still has its connection. */
    public boolean isAlive() {
        return reader != null && reader.isOpen();
    }

    /** Starts another transaction on {@code backend}, or none if it is null. */
    public void restart(@Nullable Backend backend) {
        reader = backend;
        snapshot = Snapshot.NONE;
        suspected = false;
    }

    /** Returns whether a read must wait for its consistency level. This is also true without a transaction. */
    public boolean needsCurrentData() {
        return snapshot != Snapshot.TAKEN;
    }

    public Snapshot snapshot() {
        return snapshot;
    }

    public void snapshot(Snapshot known) {
        snapshot = known;
    }

    /** Returns a sequence number that the snapshot includes, or a negative number if the transaction cannot move. */
    public long snapshotSeq() {
        return snapshotSeq;
    }

    public void snapshotSeq(long seq) {
        snapshotSeq = seq;
    }

    /** Returns whether the transaction must end for a blocked applier. Short transactions end between two calls. */
    public boolean mustYield(ReadEviction eviction) {
        boolean due = suspected && (snapshot == Snapshot.NONE || eviction == ReadEviction.STREAMING);
        suspected = true;
        return isAlive() && (due || eviction == ReadEviction.ALL);
    }
}
