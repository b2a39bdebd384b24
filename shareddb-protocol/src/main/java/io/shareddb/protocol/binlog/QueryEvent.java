package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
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
 * @param text the statement, in the character set given by the status variables
 */
public record QueryEvent(long threadId, int error, String database, Bytes text) {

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
}
