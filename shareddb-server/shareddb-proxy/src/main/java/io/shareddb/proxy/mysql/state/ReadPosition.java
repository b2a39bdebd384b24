package io.shareddb.proxy.mysql.state;

import io.shareddb.proxy.mysql.sql.Consistency;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The part of the history that a session's reads have to see, and how much of it the local engine has. Event loop only.
 */
public final class ReadPosition {
    private @Nullable Consistency consistency;
    private long minSeq;
    private long appliedSeq;
    private @Nullable String lastGtid;
    private @Nullable String appliedGtid;

    /** Of reads, where the session has set it. */
    public Optional<Consistency> consistency() {
        return Optional.ofNullable(consistency);
    }

    public void consistency(@Nullable Consistency wanted) {
        consistency = wanted;
    }

    /** What the session has written, read at the leader, or was told to see at least. */
    public long minSeq() {
        return minSeq;
    }

    public void seen(long seq) {
        minSeq = Math.max(minSeq, seq);
    }

    /** What the local engine is known to have applied. */
    public long appliedSeq() {
        return appliedSeq;
    }

    public void appliedSeq(long seq) {
        appliedSeq = Math.max(appliedSeq, seq);
    }

    /**
     * A connection to this node's engine, which may have been filled anew meanwhile: nothing is known of what it has
     * applied.
     */
    public void readerOpened() {
        appliedSeq = 0;
        appliedGtid = null;
    }

    public void committed(String gtid) {
        lastGtid = gtid;
    }

    /** The last write that the local engine must have applied before it serves a read; null if it has. */
    @Nullable
    public String awaitedGtid() {
        return lastGtid != null && lastGtid.equals(appliedGtid) ? null : lastGtid;
    }

    /** The leader has said which seq the last commit is in. */
    public void committedIn(long seq) {
        lastGtid = null;
        seen(seq);
    }

    public void applied(String gtid) {
        appliedGtid = gtid;
    }
}
