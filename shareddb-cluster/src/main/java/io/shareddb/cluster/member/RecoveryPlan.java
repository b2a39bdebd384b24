package io.shareddb.cluster.member;

import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.position.WriteOrder;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The plan for recovering a cluster that has lost its quorum. Every participating node stores it in
 * {@code recovery.json} before anything is changed. Immutable.
 *
 * @param former the id of the cluster that lost its quorum
 * @param successor the id of the cluster that replaces it
 * @param chosen the node whose Raft log the new cluster continues
 * @param voters the initial voters of the new cluster
 * @param term the term of the membership change, higher than any term that a participant has seen
 * @param at the human-readable start time
 * @param done whether all steps are complete
 * @param discardsAfter the last transaction of the chosen node's engine if a new history starts with its
 *     data, or null if the Raft log continues
 * @param fork set in a promotion of replicas, in which each node applies the plan by itself; otherwise null
 */
public record RecoveryPlan(
        String former,
        String successor,
        NodeId chosen,
        List<NodeId> voters,
        long term,
        String at,
        boolean done,
        @Nullable Long discardsAfter,
        @Nullable Fork fork) {
    private static final String DOCUMENT_NAME = "recovery";

    /**
     * The point at which promoted replicas leave the former cluster's history.
     *
     * @param end the last entry of the chosen node's log
     * @param lastSeq the last transaction, or null if the engines replicate by themselves
     * @param lastCommitMillis the time of the last commit on the former leader's clock, since 1970; 0 without a commit
     * @param lastWrite the last write of an engine that replicates by itself
     */
    public record Fork(Position end, @Nullable Long lastSeq, long lastCommitMillis, WriteOrder lastWrite) {
        public Fork(Position end, long lastSeq, long lastCommitMillis) {
            this(end, lastSeq, lastCommitMillis, WriteOrder.NONE);
        }

        /**
         * Returns whether the chosen log has each entry that another node may have applied. By Raft's leader
         * completeness, the chosen log has all entries that were committed before its last term.
         *
         * @param last the last entry of the other node's log
         * @param term the highest term that the other node has seen
         */
        public boolean covers(Position last, long term) {
            return last.term() == end.term() ? last.index() <= end.index() : term <= end.term();
        }
    }

    public RecoveryPlan {
        voters = List.copyOf(voters);
        if (!voters.contains(chosen)) {
            throw new IllegalArgumentException("chosen: " + chosen + " (expected: one of " + voters + ")");
        }
    }

    /** Reads the plan of the latest recovery in which this node took part. */
    public static Optional<RecoveryPlan> read(StateStore store) {
        return store.readRecord(DOCUMENT_NAME, RecoveryPlan.class, "restore the file");
    }

    /** Stores this plan. It is durable when this method returns. */
    public void write(StateStore store) {
        store.writeRecord(DOCUMENT_NAME, this);
    }

    /** Returns a copy of this plan that is marked as done. */
    public RecoveryPlan asFinished() {
        return new RecoveryPlan(former, successor, chosen, voters, term, at, true, discardsAfter, fork);
    }

    /** Returns an unfinished copy of this plan with the given fork. */
    public RecoveryPlan withFork(Fork newFork) {
        return new RecoveryPlan(former, successor, chosen, voters, term, at, false, discardsAfter, newFork);
    }

    /**
     * Checks, before a node starts, that no recovery is in progress.
     *
     * @throws StateException if a recovery was interrupted
     */
    static void checkFinished(StateStore store) {
        Optional<RecoveryPlan> unfinished = read(store).filter(plan -> !plan.done());
        if (unfinished.isPresent()) {
            throw new StateException(store.describe(DOCUMENT_NAME) + ": the recovery started at "
                    + unfinished.get().at()
                    + " was not finished (run 'shareddb cluster recover' on this directory again)");
        }
    }
}
