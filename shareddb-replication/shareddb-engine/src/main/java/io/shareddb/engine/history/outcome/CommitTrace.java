package io.shareddb.engine.history.outcome;

import io.shareddb.log.history.TransactionRecord;
import java.util.function.Function;

/**
 * The facts by which a node finds a transaction in its log after the leader has failed to answer.
 *
 * @param afterSeq a sequence number that precedes all effects of the transaction
 * @param generation the generation in which the transaction may still have effects
 * @param examiner examines one transaction of the log; may block
 */
public record CommitTrace(long afterSeq, EpochGeneration generation, Function<TransactionRecord, Proof> examiner) {
    /** The evidence about a transaction, in one transaction of the log or in all of them. */
    public enum Proof {
        COMMITTED,
        ABSENT,
        /** The transaction is absent, but the log has changes that it may have made outside its own scope. */
        ESCAPED,
        /** The search could not be completed. */
        MISSING
    }
}
