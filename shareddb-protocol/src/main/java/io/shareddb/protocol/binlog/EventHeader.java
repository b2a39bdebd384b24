package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;

/**
 * The first 19 bytes of every event.
 *
 * <pre>
 * int&lt;4&gt; timestamp | int&lt;1&gt; type | int&lt;4&gt; server id | int&lt;4&gt; length with header and checksum
 * int&lt;4&gt; next position | int&lt;2&gt; flags
 * </pre>
 *
 * <p>The static accessors read and write single fields of an event in place. The caller must first validate the event
 * with {@link #read} or {@link #check}.
 *
 * @param timestamp seconds since the Unix epoch; 0 in artificial events
 * @param type one of the {@link EventType} constants, or an unknown number
 * @param serverId the id of the engine that wrote the event
 * @param length the length of the event in bytes
 * @param nextPosition the file offset of the next event; MariaDB 11.4 writes 0 within transactions
 * @param flags a combination of the flag constants
 * @see
 *     <a href=
 * "https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_replication_binlog_event.html">manual</a>
 */
public record EventHeader(long timestamp, int type, long serverId, long length, long nextPosition, int flags) {
    /** The length of the header in bytes. */
    public static final int BYTES = 19;

    /** Flag: the sender generated this "fake" event, and it is not in any file. */
    public static final int ARTIFICIAL = 0x0020;

    private static final int TYPE_OFFSET = 4;
    private static final int SERVER_ID_OFFSET = 5;
    private static final int LENGTH_OFFSET = 9;
    private static final int NEXT_POSITION_OFFSET = 13;
    private static final int FLAGS_OFFSET = 17;

    /**
     * Reads the header of {@code event} and advances the reader index past it. The caller keeps ownership of the
     * buffer.
     */
    public static EventHeader read(ByteBuf event) {
        check(event);
        return new EventHeader(
                event.readUnsignedIntLE(),
                event.readUnsignedByte(),
                event.readUnsignedIntLE(),
                event.readUnsignedIntLE(),
                event.readUnsignedIntLE(),
                event.readUnsignedShortLE());
    }

    /**
     * Reads the header from the {@code prefix} of an event that may be incomplete. The buffer is not released and
     * its reader index does not change.
     */
    public static EventHeader peek(ByteBuf prefix) {
        Fields.require(prefix, BYTES);
        return new EventHeader(
                timestamp(prefix), type(prefix), serverId(prefix), length(prefix), nextPosition(prefix), flags(prefix));
    }

    /**
     * Checks that the length of {@code event} matches its header. Does not change the reader index.
     *
     * @throws MalformedPacketException if the lengths differ
     */
    public static void check(ByteBuf event) {
        Fields.require(event, BYTES);
        long length = length(event);
        if (length != event.readableBytes()) {
            throw new MalformedPacketException(
                    "binlog event of length " + length + " in " + event.readableBytes() + " bytes");
        }
    }

    /** Returns whether the sender generated the event instead of reading it from a file. */
    public boolean isArtificial() {
        return (flags & ARTIFICIAL) != 0;
    }

    /** Appends the header to {@code out}. */
    public void write(ByteBuf out) {
        out.writeIntLE((int) timestamp).writeByte(type).writeIntLE((int) serverId);
        out.writeIntLE((int) length).writeIntLE((int) nextPosition).writeShortLE(flags);
    }

    public static int type(ByteBuf event) {
        return event.getUnsignedByte(event.readerIndex() + TYPE_OFFSET);
    }

    public static long timestamp(ByteBuf event) {
        return event.getUnsignedIntLE(event.readerIndex());
    }

    public static long serverId(ByteBuf event) {
        return event.getUnsignedIntLE(event.readerIndex() + SERVER_ID_OFFSET);
    }

    public static long length(ByteBuf event) {
        return event.getUnsignedIntLE(event.readerIndex() + LENGTH_OFFSET);
    }

    public static long nextPosition(ByteBuf event) {
        return event.getUnsignedIntLE(event.readerIndex() + NEXT_POSITION_OFFSET);
    }

    public static int flags(ByteBuf event) {
        return event.getUnsignedShortLE(event.readerIndex() + FLAGS_OFFSET);
    }

    /**
     * Sets the server id in place. The buffer must not be shared. Call {@link Checksum#recompute} after the last
     * change.
     */
    public static void setServerId(ByteBuf event, long serverId) {
        event.setIntLE(event.readerIndex() + SERVER_ID_OFFSET, (int) serverId);
    }

    /**
     * Sets the next position in place. The buffer must not be shared. Call {@link Checksum#recompute} after the last
     * change.
     */
    public static void setNextPosition(ByteBuf event, long nextPosition) {
        event.setIntLE(event.readerIndex() + NEXT_POSITION_OFFSET, (int) nextPosition);
    }

    /**
     * Sets the timestamp in place. The buffer must not be shared. Call {@link Checksum#recompute} after the last
     * change.
     */
    public static void setTimestamp(ByteBuf event, long timestamp) {
        event.setIntLE(event.readerIndex(), (int) timestamp);
    }

    static void setLength(ByteBuf event, int length) {
        event.setIntLE(event.readerIndex() + LENGTH_OFFSET, length);
    }

    /** Returns a view of the bytes between the header and the checksum. */
    public static ByteBuf body(ByteBuf event, Checksum checksum) {
        check(event);
        int length = event.readableBytes() - BYTES - checksum.bytes();
        if (length < 0) {
            throw new MalformedPacketException("binlog event of " + event.readableBytes() + " bytes has no checksum");
        }
        return event.slice(event.readerIndex() + BYTES, length);
    }
}
