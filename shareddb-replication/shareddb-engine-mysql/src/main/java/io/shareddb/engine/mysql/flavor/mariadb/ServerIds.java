package io.shareddb.engine.mysql.flavor.mariadb;

/**
 * Assigns the {@code server_id} of an engine, which is part of every GTID that the engine generates. Each epoch has its
 * own ID, so equal GTIDs always denote the same transaction.
 */
final class ServerIds {
    /** The ID of every engine that is not the leader. It identifies errant transactions. */
    static final long FOLLOWER = 1;

    private static final long FIRST_LEADER_ID = 100; // Lower IDs are for followers, the relay and the capture.
    private static final long MAX_ID = 0xffff_ffffL;

    private ServerIds() {}

    static long forEpoch(long epoch) {
        if (epoch < 0 || epoch > MAX_ID - FIRST_LEADER_ID) {
            throw new IllegalArgumentException(
                    "epoch: " + epoch + " (expected: 0 to " + (MAX_ID - FIRST_LEADER_ID) + ")");
        }
        return FIRST_LEADER_ID + epoch;
    }
}
