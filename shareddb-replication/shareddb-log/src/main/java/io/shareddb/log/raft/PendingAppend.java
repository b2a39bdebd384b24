package io.shareddb.log.raft;

import io.shareddb.log.AppendException;
import io.shareddb.log.AppendException.Reason;
import io.shareddb.log.Position;
import java.util.concurrent.CompletableFuture;

/** An append that has not completed yet. The log thread completes its future. */
final class PendingAppend {
    final long term;
    final EntryData entry;
    final long submittedNanos;
    final CompletableFuture<Position> future = new CompletableFuture<>();

    /** The time at which the log thread dequeued the append. Log thread only. */
    long dequeuedNanos;

    PendingAppend(long term, EntryData entry, long submittedNanos) {
        this.term = term;
        this.entry = entry;
        this.submittedNanos = submittedNanos;
    }

    void fail(Reason reason, String message) {
        future.completeExceptionally(new AppendException(reason, message));
    }
}
