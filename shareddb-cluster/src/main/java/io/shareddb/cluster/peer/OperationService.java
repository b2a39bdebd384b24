package io.shareddb.cluster.peer;

import io.shareddb.log.NodeId;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The cluster operations that a node offers. Thread-safe and non-blocking. Every stage fails with
 * {@link OperationException} if the operation was not performed.
 */
public interface OperationService {
    /** Transfers leadership to another node. */
    CompletionStage<TransferResult> transfer(TransferRequest request);

    /**
     * Starts or cancels the drain of a node. A drained node yields leadership to other nodes.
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

    /**
     * A request to the leader for a switchover.
     *
     * @param to the name or id of the new leader, or null for the best candidate
     * @param force whether to abort running transactions that do not finish in time; if false, the leader keeps its
     *     role in that case
     */
    record TransferRequest(@Nullable String to, boolean force) {}

    /**
     * The result of a switchover. The new leader may need a moment before it accepts writes.
     *
     * @param leader the new leader
     */
    record TransferResult(NodeId leader) {}

    /**
     * A request to drain a node. A drained node yields leadership to other nodes until the drain is canceled or the
     * node's process exits.
     *
     * @param node the name or id of the node
     * @param on true to drain the node, false to cancel the drain
     */
    record DrainRequest(String node, boolean on) {}

    /**
     * A request to the leader to remove a node permanently.
     *
     * @param node the name or id of the node
     * @param force whether to remove the node even if too few of the remaining nodes are reachable
     * @param replacing why the node requests its own removal in order to rejoin under a new id, or null if an
     *     administrator requests the removal
     */
    record RemoveRequest(
            String node, boolean force, @Nullable String replacing) {
        /** Creates an administrator's request. */
        public RemoveRequest(String node, boolean force) {
            this(node, force, null);
        }
    }
}
