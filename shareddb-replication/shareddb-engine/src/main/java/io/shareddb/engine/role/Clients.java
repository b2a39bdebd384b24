package io.shareddb.engine.role;

import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.ReadEviction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A role's view of the client sessions that write to this node's engine. Implementations are thread-safe and do not
 * block, except where noted.
 */
public interface Clients extends ReadEviction.Readers {
    /**
     * A running statement, an open transaction or a lock, which a change of leader would end.
     *
     * @param description names the session and its work, such as "session 7 has had an open transaction"
     * @param age the time since the work began
     */
    record Work(String description, Duration age, Kind kind) {
        /** The reason why the work is unfinished. */
        public enum Kind {
            STATEMENT,
            TRANSACTION,
            /** A switchover ends an idle session's lock after its wait, even without force. */
            LOCK,
            /** A session reads the next part of a result, which may be endless. */
            CURSOR
        }
    }

    /** Returns the number of sessions that have committed through this node since the previous call. */
    int pollWriterCount();

    /**
     * Returns the number of client statements that were running when this node's engine terminated, counted since the
     * previous call.
     */
    int pollLostStatementCount();

    /**
     * Returns the unfinished work. Commands that begin after this call see the role that was current at the time of
     * the call. If a new role is published first, each command is therefore either counted or subject to the new role.
     */
    CompletionStage<List<Work>> unfinishedWork();

    /** Returns the work on this follower's engine. Like {@link #unfinishedWork}, it misses no earlier command. */
    default CompletionStage<List<Work>> unfinishedReads() {
        return CompletableFuture.completedFuture(List.of());
    }

    /**
     * Runs the held logins and statements that begin no transaction. An application may need them on a second
     * connection before it ends its transaction. Later calls of {@link #unfinishedWork} count them.
     *
     * @param nested whether to run also those transactions and locks for which stalled transactions probably wait
     */
    default CompletionStage<Void> admitStatements(boolean nested) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Refuses new clients because the node stops, and ends each session between its transactions.
     *
     * @return a stage that completes when the clients are gone, or else after twice the {@code wait}
     */
    default CompletionStage<Void> dismiss(Duration wait) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Called before sessions start writing to {@code engine}, which is about to become the leader. This is the only
     * method that may block, for the duration of one query.
     */
    default void beforeWrites(EngineProcess engine) {}
}
