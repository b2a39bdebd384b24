package io.shareddb.engine.role;

import io.shareddb.log.NodeId;
import io.shareddb.log.history.ReadableHistory;
import java.util.Optional;

/**
 * This node's role at one instant. Immutable.
 *
 * @param state the node's current activity
 * @param reason a human-readable explanation of the state FAILED or RESEEDING; otherwise empty
 * @param epoch the epoch in which the node leads or follows; 0 if there is none
 * @param leader the leader as known to this node
 * @param writable whether this node's engine accepts writes and the epoch is open
 * @param readable whether this node's engine serves reads
 * @param switching whether an orderly leadership transfer to or from this node is in progress; new commands for the
 *     leader wait on this node in the meantime
 * @param vacating whether this follower's engine is about to stop, so that it only finishes the reads that have begun
 */
public record RoleView(
        NodeState state,
        String reason,
        long epoch,
        Optional<NodeId> leader,
        boolean writable,
        boolean readable,
        boolean switching,
        boolean vacating) {
    /** Creates the view of a node that is not vacating its engine. */
    public RoleView(
            NodeState state,
            String reason,
            long epoch,
            Optional<NodeId> leader,
            boolean writable,
            boolean readable,
            boolean switching) {
        this(state, reason, epoch, leader, writable, readable, switching, false);
    }

    /**
     * Returns the epoch that settles the outcome of transactions from older epochs. If the history does not contain
     * such a transaction after this call, it never will.
     *
     * <p>This is normally the most recently opened epoch. However, no epoch settles outcomes while the node that opened
     * it may still append earlier transactions from its engine.
     *
     * @param localNode the id of this node
     * @return the epoch, or 0 if there is none
     */
    public long decidingEpoch(NodeId localNode, ReadableHistory history) {
        long latestEpoch = history.committed().epoch();
        boolean openedByThisNode = history.leaderOf(latestEpoch).equals(Optional.of(localNode));
        return openedByThisNode && !(writable && epoch == latestEpoch) ? 0 : latestEpoch;
    }
}
