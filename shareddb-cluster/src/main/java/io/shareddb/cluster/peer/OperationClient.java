package io.shareddb.cluster.peer;

import io.shareddb.cluster.member.PeerAddress;
import java.util.concurrent.CompletionStage;

/**
 * Requests operations from other nodes. Thread-safe and non-blocking.
 *
 * <p>Every stage completes within a timeout. It fails with {@link OperationException} if the operation was not
 * performed, and with {@link PeerException} if the outcome is unknown.
 */
public interface OperationClient {
    /** Asks the leader to transfer leadership, which can take a few seconds. */
    CompletionStage<TransferResult> transfer(PeerAddress leader, TransferRequest request);

    /** Asks a node to start or cancel a drain. */
    CompletionStage<DrainRequest> drain(PeerAddress address, DrainRequest request);

    /** Asks the leader to remove a node. */
    CompletionStage<RemoveRequest> remove(PeerAddress leader, RemoveRequest request);

    /** Asks to join the cluster. Any member forwards the request to the leader. */
    CompletionStage<JoinResult> join(PeerAddress address, JoinRequest request);
}
