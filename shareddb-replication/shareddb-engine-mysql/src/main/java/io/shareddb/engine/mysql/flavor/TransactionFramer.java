package io.shareddb.engine.mysql.flavor;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.EngineException;
import io.shareddb.log.position.TransactionId;
import io.shareddb.protocol.binlog.EventHeader;

/** Finds the transaction boundaries in one engine's stream of binlog events. Not thread-safe. */
public interface TransactionFramer {
    /** The maximum number of leading bytes of an event that the framer receives. */
    int MAX_HEAD_BYTES = 64 << 10;

    /**
     * Classifies the next event.
     *
     * @param header the header of the event
     * @param event the event with its header and without its checksum, limited to the first {@link #MAX_HEAD_BYTES}
     *     bytes; the caller keeps ownership
     * @throws EngineException if the stream violates a rule on which the history relies, for example if a GTID does not
     *     follow its predecessor; nothing more can be captured afterwards
     */
    EventRole next(EventHeader header, ByteBuf event);

    /** Returns the GTID of the most recently opened transaction. */
    TransactionId gtid();

    /** The role of a binlog event in the framing of transactions. */
    enum EventRole {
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
}
