package io.shareddb.engine.mysql.flavor;

import org.jspecify.annotations.Nullable;

/**
 * What one connection of an engine does at this moment.
 *
 * @param id the engine's number of it
 * @param state what the engine says that its statement does; may be empty
 * @param rowsRead by its statement; null where the engine does not tell
 * @param transaction null if none is open
 * @param blockedBy the connection that holds the row lock that it waits for; 0 for none
 */
public record ConnectionActivity(
        long id,
        String state,
        @Nullable Long rowsRead,
        @Nullable OpenTransaction transaction,
        long blockedBy) {
    /** It waits for a lock, of whatever kind. */
    public boolean isLocked() {
        return (transaction != null && transaction.waits())
                || state.equals("User lock")
                || (state.startsWith("Waiting for") && state.endsWith("lock"));
    }

    /** Its commit waits for its operator, and so for a majority. */
    public boolean isReplicating() {
        return state.contains("semi-sync ACK");
    }

    /**
     * A transaction of InnoDB.
     *
     * @param millis since it began
     * @param rows that it has changed
     * @param waits for a row lock
     */
    public record OpenTransaction(long millis, long rows, boolean waits) {}
}
