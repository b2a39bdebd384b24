package io.shareddb.cluster.peer;

import java.util.concurrent.CompletionStage;

/**
 * The cluster operations that a node offers. Thread-safe and non-blocking. Every stage fails with
 * {@link OperationException} if the operation was not performed.
 */
public interface OperationService {
    /** Transfers leadership to another node. */
    CompletionStage<TransferResult> transfer(TransferRequest request);

    /**
     * Starts or cancels the drain of a node. A drained node leaves leadership to other nodes.
     *
     * @return a stage that completes with {@code request}
     */
    CompletionStage<DrainRequest> drain(DrainRequest request);

    /**
     * Permanently removes a node from the cluster. Idempotent.
     *
     * @return a stage that completes with {@code request} when the removal is committed
     */
    CompletionStage<RemoveRequest> remove(RemoveRequest request);
}
