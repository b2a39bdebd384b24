package io.shareddb.cluster.role.reconcile;

import io.shareddb.engine.EngineState;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.ReadableHistory;
import java.util.List;
import java.util.Optional;

/**
 * Handles the start of a cluster that adopts the existing database of one node. The history starts at that engine's
 * position, regardless of its earlier transactions, and only that node may open the first epoch. The other nodes wait
 * for the first epoch and then load snapshots. Role thread only.
 */
public final class Adoption {
    private final NodeId localId;
    private final Optional<NodeId> adoptedNode;
    private final ReadableHistory history;

    /**
     * Creates the adoption rules for node {@code localId}.
     *
     * @param adoptedNode the node whose database is adopted, or empty if the cluster starts without data, in which case
     *     this class has no effect
     */
    public Adoption(NodeId localId, Optional<NodeId> adoptedNode, ReadableHistory history) {
        this.localId = localId;
        this.adoptedNode = adoptedNode;
        this.history = history;
    }

    /** Returns whether a database is being adopted and this node knows of no epoch yet. */
    private boolean isPending() {
        return adoptedNode.isPresent() && history.committed().epoch() == 0;
    }

    /** Returns whether this node must wait for another node to open the first epoch. */
    boolean isWaitingForAdoptedNode() {
        return isPending() && !adoptedNode.equals(Optional.of(localId));
    }

    /**
     * Decides how to proceed with an engine before a history exists to compare it with.
     *
     * @param settled whether this node knows which of the engine's writes will ever be committed
     * @return the decision, or empty if the engine must be compared with the history
     */
    Optional<Reconciliation> reconcile(EngineState state, boolean settled) {
        if (!isPending()) {
            return Optional.empty();
        }
        if (isWaitingForAdoptedNode()) {
            return Optional.of(new Reconciliation.Wait("the cluster adopts the database of " + adoptedNode.orElseThrow()
                    + ": waiting for that node to become the leader"));
        }
        if (!settled) {
            return Optional.of(
                    new Reconciliation.Wait("the cluster adopts this node's database: waiting for a quorum"));
        }
        // Writes by a privileged account after the engine was adopted are part of the adopted data.
        return Optional.of(new Reconciliation.Follow(state.originated()
                .filter(last -> !state.applied().contains(last))
                .map(state.applied()::plus)
                .orElse(state.applied())));
    }

    /** Returns the candidates that may lead instead of this node. */
    public List<NodeId> eligibleLeaders(List<NodeId> candidates) {
        return isWaitingForAdoptedNode()
                ? candidates.stream()
                        .filter(candidate -> adoptedNode.equals(Optional.of(candidate)))
                        .toList()
                : candidates;
    }
}
