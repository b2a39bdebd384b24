package io.shareddb.proxy;

import io.shareddb.log.ReadDemand;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** This node's view of the cluster's transaction history. Thread-safe, never blocks. */
public interface CommittedHistory {
    /** Returns the sequence number of the last committed transaction; 0 before the first. */
    long committedSeq();

    /**
     * Returns the position of an engine that has applied all committed transactions. It may be ahead of an earlier
     * result of {@link #committedSeq}.
     *
     * @throws IllegalStateException if the node is not yet a member of a cluster
     */
    EnginePosition position();

    /**
     * Returns the last transaction that this node's engine is known to have applied. The engine may already be further
     * ahead.
     */
    long appliedSeq();

    /**
     * Returns how long the oldest committed transaction that this node's engine lacks has been waiting, as last
     * measured.
     */
    Duration lag();

    /** Returns a stage that completes, on any thread, when {@link #committedSeq} has reached {@code seq}. */
    CompletionStage<Void> whenCommitted(long seq);

    /**
     * Reports that a client reads on this node, or waits for its log or engine. A follower under load receives and
     * applies transactions in batches, which the demand shortens. Cheap enough to call for every read.
     */
    default void expedite(ReadDemand demand) {}

    /**
     * Returns an index of this node's log that covers every transaction committed before this call, if the node holds a
     * read lease. On a follower, the last of these entries may be uncommitted. A call requests or prolongs the lease.
     * Cheap enough to call for every read.
     */
    default OptionalLong leasedIndex() {
        return OptionalLong.empty();
    }

    /** Returns a stage that completes, on any thread, when this node knows that entry {@code index} is committed. */
    default CompletionStage<Void> whenEntryCommitted(long index) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Returns a sequence number that covers every transaction committed before this call. With a lease, no message is
     * sent, and the stage is usually complete. Otherwise, all waiting callers share one request to the leader, and the
     * stage fails if no leader confirms its quorum. It completes on any thread. A call requests or prolongs the lease.
     */
    CompletionStage<Long> readIndex();

    /** Like {@link #readIndex}, but the stage fails if this node is not the leader. */
    default CompletionStage<Long> leaderReadIndex() {
        return readIndex();
    }

    /**
     * Returns the view for the cluster's own reads, such as the check of an API token. That view never requests a lease
     * and ignores {@link ReadDemand#READING}, because both would make later commits more expensive.
     */
    default CommittedHistory forInternalReads() {
        return this;
    }
}
