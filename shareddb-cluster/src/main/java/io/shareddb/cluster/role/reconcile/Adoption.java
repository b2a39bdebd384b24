package io.shareddb.cluster.role.reconcile;

import io.shareddb.engine.EngineState;
import io.shareddb.log.NodeId;
import io.shareddb.log.archive.TransactionArchive;
import java.util.List;
import java.util.Optional;

/**
 * Handles the start of a cluster that adopts the existing database of one node. The history starts at that engine's
 * position, regardless of its earlier transactions, and only that node may open the first epoch. The other nodes wait
 * for the first epoch and then load snapshots. Role thread only.
 */
public final class Adoption {
    private final NodeId own;
    private final Optional<NodeId> adopted;
    private final TransactionArchive archive;

    /**
     * Creates the adoption rules for node {@code own}.
     *
     * @param adopted the node whose database is adopted, or empty if the cluster starts without data, in which case
     *     this class has no effect
     */
    public Adoption(NodeId own, Optional<NodeId> adopted, TransactionArchive archive) {
        this.own = own;
        this.adopted = adopted;
        this.archive = archive;
    }

    /** Returns whether a database is being adopted and this node knows of no epoch yet. */
    private boolean pending() {
        return adopted.isPresent() && archive.committed().epoch() == 0;
    }

    /** Returns whether this node must wait for another node to open the first epoch. */
    boolean waits() {
        return pending() && !adopted.equals(Optional.of(own));
    }

    /**
     * Decides how to proceed with an engine before a history exists to compare it with.
     *
     * @param settled whether this node knows which of the engine's writes will ever be committed
     * @return the decision, or empty if the engine must be compared with the history
     */
    Optional<Verdict> judge(EngineState state, boolean settled) {
        if (!pending()) {
            return Optional.empty();
        }
        if (waits()) {
            return Optional.of(new Verdict.Wait("the cluster adopts the database of " + adopted.orElseThrow()
                    + ": waiting for that node to become the leader and provide a copy"));
        }
        if (!settled) {
            return Optional.of(new Verdict.Wait("the cluster adopts this node's database: waiting for a quorum"));
        }
        // Writes by a privileged account after the engine was adopted are part of the adopted data.
        return Optional.of(new Verdict.Follow(state.originated()
                .filter(gtid -> !state.applied().contains(gtid))
                .map(state.applied()::plus)
                .orElse(state.applied())));
    }

    /** Returns the candidates that may lead instead of this node. */
    public List<NodeId> mayLead(List<NodeId> candidates) {
        return waits()
                ? candidates.stream()
                        .filter(candidate -> adopted.equals(Optional.of(candidate)))
                        .toList()
                : candidates;
    }
}
