package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import java.nio.charset.StandardCharsets;

/**
 * {@link EventType#QUERY}: a statement as text.
 *
 * <pre>
 * int&lt;4&gt; thread id | int&lt;4&gt; seconds it took | int&lt;1&gt; length of the database | int&lt;2&gt; error
 * int&lt;2&gt; length of the status variables | status variables | database | 00 | rest: text
 * </pre>
 *
 * @param database current when the statement ran; may be empty
 * @param text in the character set that the status variables name
 */
public record QueryEvent(long threadId, int error, String database, Bytes text) {

    /** Reads {@code event}, which stays the caller's and unread. */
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

    /** A view of the text of {@code event}, which stays the caller's and unread. */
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
