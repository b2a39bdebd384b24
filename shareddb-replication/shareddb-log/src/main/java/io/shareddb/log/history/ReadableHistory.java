package io.shareddb.log.history;

import io.shareddb.log.NodeId;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** The committed transaction history. Each transaction has the same sequence number on every node. Thread-safe. */
public interface ReadableHistory {
    /** Returns the current end of the committed history. */
    CommitPoint committed();

    /**
     * Returns whether {@code transactionId}, which this node's engine reported in the open epoch, is durable on a
     * quorum. Never blocks.
     */
    boolean isCommitted(TransactionId transactionId);

    /**
     * Returns a stage that completes with true once {@link #isCommitted} is true. It completes with false if the epoch
     * ends first, in which case the outcome is not known yet. The stage completes on the log thread, so callbacks must
     * not block.
     */
    CompletionStage<Boolean> whenCommitted(TransactionId transactionId);

    /** Returns a stage that completes on the log thread when {@link #committed} has reached {@code seq}. */
    CompletionStage<Void> whenSeq(long seq);

    /** Locates {@code position} in the history. Reads files. */
    PositionResolution resolve(EnginePosition position);

    /**
     * Returns the sequence number of the transaction with exactly this id, or empty if the history lacks it. Reads
     * files.
     */
    OptionalLong seqOf(TransactionId transactionId);

    /** Returns the position of an engine that has applied all transactions up to {@code seq}. Reads files. */
    EnginePosition positionAt(long seq);

    /** Returns the node that opened {@code epoch}, or empty if this node does not know the epoch or the epoch is 0. */
    Optional<NodeId> leaderOf(long epoch);

    /** Returns the family's description of the format of the events in {@code epoch}. */
    ByteBuffer formatOf(long epoch);

    /**
     * Opens a cursor that starts at {@code fromSeq}. At the end of the history, the cursor waits for new transactions.
     */
    TransactionCursor read(long fromSeq);

    /** Returns how long a thread that feeds the engine may let transactions accumulate, given the readers' demand. */
    default Duration batchInterval() {
        return Duration.ZERO;
    }

    /**
     * Lets transactions accumulate for up to {@code delay}, so that a thread can process them as one batch. Returns
     * earlier if the {@link #batchInterval} becomes shorter.
     */
    default void awaitBatch(Duration delay) throws InterruptedException {}
}
