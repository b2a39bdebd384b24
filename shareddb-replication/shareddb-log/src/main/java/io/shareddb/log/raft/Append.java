package io.shareddb.log.raft;

import io.shareddb.log.AppendException;
import io.shareddb.log.AppendException.Reason;
import io.shareddb.log.Position;
import java.util.concurrent.CompletableFuture;

/** An append that has not completed yet. The log thread completes its future. */
final class Append {
    final long term;
    final EntryData entry;
    final long askedNanos;
    final CompletableFuture<Position> future = new CompletableFuture<>();

    /** The time at which the log thread dequeued the append. Log thread only. */
    long takenNanos;

    Append(long term, EntryData entry, long askedNanos) {
        this.term = term;
        this.entry = entry;
        this.askedNanos = askedNanos;
    }

    void fail(Reason reason, String message) {
        future.completeExceptionally(new AppendException(reason, message));
    }
}
