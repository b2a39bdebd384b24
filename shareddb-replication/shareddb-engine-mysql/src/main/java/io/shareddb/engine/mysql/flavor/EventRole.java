package io.shareddb.engine.mysql.flavor;

/** The role of a binlog event in the framing of transactions. */
public enum EventRole {
    /** Names the file that contains the following events. */
    ROTATE,
    /** Describes the format of the following events. */
    FORMAT,
    /**
     * Marks the start of the stream. The event's next position is the end of the transactions that were already
     * captured, so everything up to that position may be acknowledged.
     */
    START,
    /** Opens a transaction and carries its GTID. */
    BEGIN,
    /** Belongs to the open transaction. */
    PART,
    /** Belongs to the open transaction and ends it. */
    END,
    /** Is unrelated to transactions. */
    SKIP
}
