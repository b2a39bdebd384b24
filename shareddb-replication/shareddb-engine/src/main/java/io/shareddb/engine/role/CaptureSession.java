package io.shareddb.engine.role;

import java.util.concurrent.CompletionStage;

/** A session that appends the engine's transactions to the Raft log. Thread-safe. */
public interface CaptureSession extends AutoCloseable {
    /**
     * Appends the entry that opens the epoch. Transactions are appended only after that entry.
     *
     * @return a stage that completes once the entry is durable on a quorum, and fails if the entry was not confirmed
     */
    CompletionStage<Void> openEpoch();

    /** Stops acknowledging transactions and disconnects. Idempotent; does not wait for the log. */
    @Override
    void close();
}
