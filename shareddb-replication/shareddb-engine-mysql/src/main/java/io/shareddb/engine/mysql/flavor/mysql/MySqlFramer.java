package io.shareddb.engine.mysql.flavor.mysql;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.flavor.EventRole;
import io.shareddb.engine.mysql.flavor.TransactionFramer;
import io.shareddb.log.position.TransactionId;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.MySqlGtidEvent;
import io.shareddb.protocol.wire.MalformedPacketException;
import org.jspecify.annotations.Nullable;

/**
 * Finds transaction boundaries in MySQL's binlog stream. A GTID event contains the length of its transaction, so no
 * other event needs to be parsed.
 *
 * <p>The engine sends a heartbeat after it has skipped events that the capture already has, and while it is idle. Every
 * event before the position of a heartbeat was either sent or is part of the requested start position.
 */
final class MySqlFramer implements TransactionFramer {

    private MySqlPosition position;
    private @Nullable MySqlTransactionId lastGtid;
    private long remainingBytes; // Bytes left in the current transaction; 0 between transactions.

    MySqlFramer(MySqlPosition from) {
        position = from;
    }

    @Override
    public EventRole next(EventHeader header, ByteBuf event) {
        return switch (header.type()) {
            case EventType.ROTATE -> requireNoTransaction(EventRole.ROTATE);
            case EventType.FORMAT_DESCRIPTION -> requireNoTransaction(EventRole.FORMAT);
            case EventType.HEARTBEAT -> remainingBytes == 0 ? EventRole.START : EventRole.SKIP;
            case EventType.PREVIOUS_GTIDS, EventType.STOP -> requireNoTransaction(EventRole.SKIP);
            case EventType.GTID, EventType.GTID_TAGGED -> beginTransaction(header, event);
            case EventType.ANONYMOUS_GTID ->
                throw new EngineException(
                        "a transaction without GTID follows " + lastGtid + " in the binlog (expected: gtid_mode=ON)");
            case EventType.INCIDENT ->
                throw new EngineException("the engine reports an incident in its binlog after " + lastGtid
                        + ": it holds changes that cannot be captured");
            default -> continueTransaction(header);
        };
    }

    private EventRole requireNoTransaction(EventRole role) {
        if (remainingBytes != 0) {
            throw new EngineException("transaction " + lastGtid + " has no end in the binlog");
        }
        return role;
    }

    private EventRole beginTransaction(EventHeader header, ByteBuf event) {
        requireNoTransaction(EventRole.BEGIN);
        MySqlGtidEvent gtidEvent = readGtidEvent(header, event);
        MySqlTransactionId gtid = new MySqlTransactionId(gtidEvent.gtid());
        if (position.contains(gtid)) {
            throw new EngineException("transaction " + gtid + " occurs twice in the binlog");
        }
        if (gtidEvent.transactionLength() <= header.length()) {
            throw new EngineException("transaction " + gtid + " declares " + gtidEvent.transactionLength()
                    + " bytes (expected: more than the " + header.length()
                    + " of its first event, from a server of version 8.0.2 or newer)");
        }
        position = position.plus(gtid);
        lastGtid = gtid;
        remainingBytes = gtidEvent.transactionLength() - header.length();
        return EventRole.BEGIN;
    }

    /**
     * Parses a GTID event. The event arrives without its checksum, so the length in its header must be corrected first.
     */
    private static MySqlGtidEvent readGtidEvent(EventHeader header, ByteBuf event) {
        ByteBuf copy = event.copy();
        try {
            copy.setIntLE(9, copy.readableBytes());
            return MySqlGtidEvent.read(copy, Checksum.NONE);
        } catch (MalformedPacketException | IndexOutOfBoundsException e) {
            throw new EngineException(
                    "binlog event of type " + header.type() + " cannot be read: " + e.getMessage(), e);
        } finally {
            copy.release();
        }
    }

    private EventRole continueTransaction(EventHeader header) {
        if (remainingBytes == 0) {
            throw new EngineException(
                    "binlog event of type " + header.type() + " after " + lastGtid + " is outside of any transaction");
        }
        if (header.length() > remainingBytes) {
            throw new EngineException(
                    "binlog event of type " + header.type() + " and " + header.length() + " bytes goes "
                            + (header.length() - remainingBytes) + " bytes beyond the end of transaction " + lastGtid);
        }
        remainingBytes -= header.length();
        return remainingBytes == 0 ? EventRole.END : EventRole.PART;
    }

    @Override
    public TransactionId gtid() {
        MySqlTransactionId gtid = lastGtid;
        if (gtid == null) {
            throw new IllegalStateException("no transaction yet");
        }
        return gtid;
    }
}
