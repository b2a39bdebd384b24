package io.shareddb.proxy.mysql.state;

/** The state that a session has lost with a connection, and that its client must not silently miss. Event loop only. */
public final class LostState {
    private boolean insertIdLost;
    private boolean sequenceValuesLost;
    private boolean transactionLost;
    private boolean stateLost;

    /** Notes what the connection to the leader held when it was lost. */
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

    /** It went with a connection, and no other was made since. */
    public boolean insertIdLost() {
        return insertIdLost;
    }

    /** What {@code LASTVAL} tells may have gone with a connection, and nothing since can have used a sequence. */
    public boolean sequenceValuesLost() {
        return sequenceValuesLost;
    }

    /** A setting was on a connection alone, and that is gone. */
    public void settingLost() {
        stateLost = true;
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
}
