package io.shareddb.log.position;

/**
 * The part of the transaction history that an engine has applied, in its family's own terms. Immutable. Two positions
 * in the same history are equal if and only if they contain the same transactions.
 */
public interface EnginePosition {
    /**
     * Returns the text form, which {@link PositionCodec#parsePosition} parses. The text is empty before the first
     * transaction.
     */
    String text();

    /**
     * Returns whether an engine at this position has applied {@code transactionId}. Both must belong to the same
     * history.
     */
    boolean contains(TransactionId transactionId);

    /** Returns the position after applying {@code transactionId}, which must be the next transaction of the history. */
    EnginePosition plus(TransactionId transactionId);

    /**
     * Returns whether the history has every change between this position and {@code later}. Only a family that captures
     * its changes asynchronously can have gaps.
     */
    default boolean leadsTo(EnginePosition later) {
        return true;
    }

    /**
     * Returns whether an engine at this position has applied a part of {@code next}, and can continue from there. Only
     * a family that replicates bytes has such positions.
     *
     * @param next the first transaction of the history that this position does not contain
     */
    default boolean isWithin(TransactionId next) {
        return false;
    }

    default WriteOrder writeOrder() {
        return WriteOrder.NONE;
    }
}
