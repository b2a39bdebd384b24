package io.shareddb.proxy.mysql.state;

/**
 * The state that a session has lost with a connection. The proxy must report such a loss to the client. Event loop
 * only.
 */
public final class LostState {
    private boolean insertIdLost;
    private boolean sequenceValuesLost;
    private boolean transactionLost;
    private boolean stateLost;

    /** Records which state the connection to the leader held when it was lost. */
    void add(boolean transaction, boolean state, boolean sequenceValues, boolean insertId) {
        transactionLost |= transaction;
        stateLost |= state;
        sequenceValuesLost |= sequenceValues;
        insertIdLost |= insertId;
    }

    void insertIdReplaced() {
        insertIdLost = false;
    }

    void sequenceValuesReplaced() {
        sequenceValuesLost = false;
    }

    /** Returns whether {@code LAST_INSERT_ID()} was lost with its connection and no insert has set it since. */
    public boolean insertIdLost() {
        return insertIdLost;
    }

    /**
     * Returns whether the values of {@code LASTVAL} may have been lost with a connection, and no statement that could
     * use a sequence has run since.
     */
    public boolean sequenceValuesLost() {
        return sequenceValuesLost;
    }

    /** Records the loss of a setting that existed only on the lost connection. */
    public void markSettingLost() {
        stateLost = true;
    }

    /** Records the loss of a transaction whose first statement has had no response. */
    public void markTransactionLost() {
        transactionLost = true;
    }

    public boolean transactionLost() {
        return transactionLost;
    }

    public void transactionLossReported() {
        transactionLost = false;
    }

    public boolean stateLost() {
        return stateLost;
    }

    public boolean any() {
        return transactionLost || stateLost || sequenceValuesLost || insertIdLost;
    }
}
