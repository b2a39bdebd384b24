package io.shareddb.server.chaos;

import java.sql.SQLException;

/** The outcome of a transaction as reported to the client. */
enum Outcome {
    COMMITTED,
    /** The transaction did not commit. */
    ROLLED_BACK,
    /** The transaction may have committed. */
    UNKNOWN;

    /**
     * Returns the outcome of a transaction that failed with {@code e}.
     *
     * @param commitRequested whether the client had requested the commit; before that, a lost connection rolls the
     *     transaction back
     */
    static Outcome of(SQLException e, boolean commitRequested) {
        return commitRequested && isConnectionLost(e) ? UNKNOWN : ROLLED_BACK;
    }

    /** Returns whether the error means that the connection is no longer usable. */
    static boolean isConnectionLost(SQLException e) {
        return e.getSQLState() == null || e.getSQLState().startsWith("08");
    }

    /** Returns whether PostgreSQL has reported a damaged table or index. */
    static boolean isCorruption(SQLException e) {
        return "XX001".equals(e.getSQLState()) || "XX002".equals(e.getSQLState());
    }
}
