package io.shareddb.proxy.stats;

import org.jspecify.annotations.Nullable;

/**
 * One statement that took long.
 *
 * @param atMillis when it ended, since 1970
 * @param session that it came from
 * @param peer that one is another node's, which knows more of the client and less of the engine
 * @param connection session or connection that executed it, on the other side; 0 for none
 * @param user the account
 * @param text its beginning
 * @param waits what it waited for
 */
public record SlowStatement(
        long atMillis,
        long session,
        boolean peer,
        long connection,
        String user,
        @Nullable String database,
        String text,
        Execution execution,
        Waits waits) {
    /**
     * What a statement waited for, in microseconds; what its engine did in between was looked at each second.
     *
     * @param node a leader, or what it had to see to arrive at this node
     * @param majority its commit had to be on more disks
     * @param lock another transaction, or a change of the table
     * @param blocker who held that, as far as it was seen; null for nobody known
     * @param rowsRead as the engine said last; null where it did not
     */
    public record Waits(
            long node,
            long majority,
            long lock,
            @Nullable String blocker,
            @Nullable Long rowsRead) {
        /** For nothing. */
        public static final Waits NONE = new Waits(0, 0, 0, null, null);
    }
}
