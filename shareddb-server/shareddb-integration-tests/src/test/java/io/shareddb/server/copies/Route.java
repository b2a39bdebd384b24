package io.shareddb.server.copies;

/** A way in which data gets from one engine to another. */
enum Route {
    SWITCHOVER,
    FAILOVER,
    /** A reseed that replays the whole history. A family that has this route prefers it while the history is short. */
    RESEED_BY_REPLAY,
    /** A reseed while all nodes run. It copies files, or uses the engine's own method. */
    RESEED,
    /** A reseed while the leader is the only donor. */
    RESEED_FROM_LEADER,
    /** A reseed from a leader of MariaDB or MySQL that cannot copy its files. */
    RESEED_BY_ROWS,
    /** The restore of a follower's backup in the default format. */
    RESTORE,
    RESTORE_OF_SQL,
    /** The download, upload and restore of a dump. */
    UPLOAD,
    /** A restore to a transaction, from a backup and the log. */
    ROLLBACK,
    /** A rebuild from a follower's backup and the log. */
    REBUILD,
    /** A rebuild from the leader's backup and the log. */
    REBUILD_FROM_LEADER,
    /** A rebuild from the backup of a leader of MariaDB or MySQL that cannot copy its files. */
    REBUILD_FROM_ROWS,
    IMPORT,
    UPGRADE
}
