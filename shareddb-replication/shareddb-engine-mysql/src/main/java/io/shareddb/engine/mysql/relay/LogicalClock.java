package io.shareddb.engine.mysql.relay;

import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.MySqlGtidEvent;

/**
 * Follows the sequence numbers in a stream of MySQL's transactions. The leader numbers them per binlog file, and a
 * parallel applier stops if the numbers decrease within a file. Not thread-safe.
 */
final class LogicalClock {
    private long sequenceNumber;

    /** Advances to the transaction that begins with the event {@code gtid}, and returns whether it needs a new file. */
    boolean restartsAt(EventCursor gtid) {
        if (gtid.type() == EventType.MARIADB_GTID) {
            return false;
        }
        long previous = sequenceNumber;
        sequenceNumber = MySqlGtidEvent.read(gtid.readFully(), Checksum.CRC32).sequenceNumber();
        return sequenceNumber <= previous;
    }
}
