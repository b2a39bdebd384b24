package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.capability.CharacterSet;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import java.nio.charset.StandardCharsets;

/**
 * The {@link EventType#QUERY} event, which carries the text of a statement.
 *
 * <pre>
 * int&lt;4&gt; thread id | int&lt;4&gt; execution time in seconds | int&lt;1&gt; database name length
 * int&lt;2&gt; error | int&lt;2&gt; status variables length | status variables | database | 00 | rest: text
 * </pre>
 *
 * @param database the default database when the statement ran; may be empty
 * @param text the statement, in the {@linkplain #charset client's character set}
 */
public record QueryEvent(long threadId, int error, String database, Bytes text) {
    public static final long NO_BACKSLASH_ESCAPES = 1 << 20;
    public static final long ALLOW_INVALID_DATES = 1 << 25;

    private static final int STATUS_OFFSET = EventHeader.BYTES + 13;

    // The codes of status variables. Codes from 128 up are specific to MariaDB.
    public static final int FLAGS = 0;
    public static final int SQL_MODE = 1;
    public static final int AUTO_INCREMENT = 3;
    public static final int CHARSET = 4;
    public static final int TIME_ZONE = 5;
    public static final int LOCALE = 7;
    public static final int MICROSECONDS = 13;
    public static final int EXPLICIT_DEFAULTS = 16;
    public static final int UTF8MB4_COLLATION = 18;
    public static final int MARIADB_MICROSECONDS = 128;
    public static final int ALTER_PHASE = 130;

    /** Parses {@code event}. The buffer is not released and its reader index does not change. */
    public static QueryEvent read(ByteBuf event, Checksum checksum) {
        ByteBuf body = EventHeader.body(event, checksum);
        long threadId = Fields.readInt4(body);
        Fields.skip(body, 4);
        int databaseBytes = Fields.readInt1(body);
        int error = Fields.readInt2(body);
        Fields.skip(body, Fields.readInt2(body));
        String database = Fields.readSlice(body, databaseBytes).toString(StandardCharsets.UTF_8);
        Fields.skip(body, 1);
        return new QueryEvent(threadId, error, database, Fields.readRest(body));
    }

    /**
     * Returns a view of the statement text in {@code event}. The buffer is not released and its reader index does not
     * change.
     */
    public static ByteBuf text(ByteBuf event, Checksum checksum) {
        ByteBuf body = EventHeader.body(event, checksum);
        Fields.skip(body, 4 + 4);
        int databaseBytes = Fields.readInt1(body);
        Fields.skip(body, 2);
        Fields.skip(body, (long) Fields.readInt2(body) + databaseBytes + 1);
        return body;
    }

    /** Appends the event without status variables, timestamp and position. */
    public void write(ByteBuf out, long serverId, Checksum checksum) {
        byte[] name = database.getBytes(StandardCharsets.UTF_8);
        EventWriter.write(out, EventType.QUERY, serverId, 0, 0, checksum, body -> {
            body.writeIntLE((int) threadId).writeIntLE(0).writeByte(name.length);
            body.writeShortLE(error).writeShortLE(0).writeBytes(name).writeByte(0);
            text.write(body);
        });
    }

    /** Returns an unpooled event that makes a replica run {@code sql} under {@code sqlMode}, without a database. */
    public static ByteBuf encode(String sql, long sqlMode, long serverId) {
        int utf8 = Collation.UTF8MB4_GENERAL_CI;
        ByteBuf status = Unpooled.buffer().writeByte(SQL_MODE).writeLongLE(sqlMode);
        status.writeByte(CHARSET).writeShortLE(utf8).writeShortLE(utf8).writeShortLE(utf8);
        ByteBuf event = Unpooled.buffer();
        EventWriter.write(event, EventType.QUERY, serverId, 0, 0, Checksum.CRC32, body -> {
            body.writeZero(4 + 4 + 1 + 2).writeShortLE(status.readableBytes()).writeBytes(status);
            body.writeByte(0).writeBytes(sql.getBytes(StandardCharsets.UTF_8));
        });
        return event;
    }

    /** Returns the character set of the client that sent the statement in {@code event}. */
    public static CharacterSet charset(ByteBuf event) {
        int offset = findStatus(event, CHARSET);
        return offset < 0 ? CharacterSet.UTF8 : CharacterSet.ofCollation(event.getUnsignedShortLE(offset));
    }

    /**
     * Changes the status variables in {@code event}, so that a replica parses the text as UTF-8 with backslash escapes.
     * The caller must recompute the checksum.
     */
    public static void markAsEngineText(ByteBuf event) {
        int charset = findStatus(event, CHARSET);
        if (charset(event) != CharacterSet.UTF8) {
            event.setShortLE(charset, Collation.UTF8MB4_GENERAL_CI)
                    .setShortLE(charset + 2, Collation.UTF8MB4_GENERAL_CI);
        }
        int mode = findStatus(event, SQL_MODE);
        if (mode >= 0) {
            event.setLongLE(mode, event.getLongLE(mode) & ~NO_BACKSLASH_ESCAPES);
        }
    }

    /** Returns whether the {@code sql_mode} of {@code event} has {@code flag}. */
    public static boolean hasMode(ByteBuf event, long flag) {
        int offset = findStatus(event, SQL_MODE);
        return offset >= 0 && (event.getLongLE(offset) & flag) != 0;
    }

    /** Returns the index of a status variable's value, or -1. The search ends at an unknown variable. */
    public static int findStatus(ByteBuf event, int wanted) {
        int position = event.readerIndex() + STATUS_OFFSET;
        int end = Math.min(position + event.getUnsignedShortLE(position - 2), event.writerIndex() - 1);
        while (position < end) {
            int code = event.getUnsignedByte(position++);
            int first = event.getUnsignedByte(position);
            int bytes = switch (code) {
                case EXPLICIT_DEFAULTS, ALTER_PHASE -> 1;
                case LOCALE, UTF8MB4_COLLATION, 8 -> 2; // 8: the database's collation
                case MICROSECONDS, MARIADB_MICROSECONDS -> 3;
                case FLAGS, AUTO_INCREMENT -> 4;
                case CHARSET -> 6;
                case SQL_MODE, 9, 17, 129 -> 8; // the updated tables, and each product's XID
                case TIME_ZONE, 6 -> 1 + first; // 6: the catalog
                case 11 -> 2 + first + event.getUnsignedByte(Math.min(end, position + 1 + first)); // the invoker
                case 12 -> skipNames(event, position + 1, first == 254 ? 0 : first) - position; // the databases
                case 131 -> 1 + 4 * first; // the default collations
                default -> end;
            };
            if (code == wanted && position + bytes <= end) {
                return position;
            }
            position += bytes;
        }
        return -1;
    }

    private static int skipNames(ByteBuf event, int position, int count) {
        int end = event.indexOf(position, event.writerIndex(), (byte) 0);
        return count == 0 || end < 0 ? position : skipNames(event, end + 1, count - 1);
    }
}
