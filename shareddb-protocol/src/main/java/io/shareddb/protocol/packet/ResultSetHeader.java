package io.shareddb.protocol.packet;

import static io.shareddb.protocol.capability.Capability.MARIADB_CACHE_METADATA;
import static io.shareddb.protocol.capability.Capability.OPTIONAL_RESULTSET_METADATA;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Payload;
import org.jspecify.annotations.Nullable;

/**
 * The first packet of a result set.
 *
 * <pre>
 * length-encoded int: columns
 * with OPTIONAL_RESULTSET_METADATA or MARIADB_CACHE_METADATA: int&lt;1&gt; 01 if definitions follow
 * </pre>
 *
 * <p>The MySQL manual puts the flag first, but MySQL 9.7 sends it last, as MariaDB does.
 *
 * @param columns the column count, 1 to 65535
 * @param definitionsFollow whether column definitions follow; {@code null} if the connection has no such flag, in which
 *     case they always follow
 * @see
 *     <a href=
 * "https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_query_response_text_resultset.html">manual</a>
 */
public record ResultSetHeader(int columns, @Nullable Boolean definitionsFollow) implements Payload {
    private static final int MAX_COLUMNS = 0xffff;

    /**
     * Decodes {@code payload} for a connection with {@code capabilities}. The caller retains ownership of the buffer.
     */
    public static ResultSetHeader read(ByteBuf payload, Capabilities capabilities) {
        long columns = Fields.readLengthEncodedInt(payload);
        if (columns < 1 || columns > MAX_COLUMNS) {
            throw new MalformedPacketException(
                    "result set of " + Long.toUnsignedString(columns) + " columns (expected: 1 to 65535)");
        }
        Boolean follow = null;
        if (capabilities.has(OPTIONAL_RESULTSET_METADATA) || capabilities.has(MARIADB_CACHE_METADATA)) {
            follow = Fields.readInt1(payload) != 0;
        }
        return new ResultSetHeader((int) columns, follow);
    }

    /** Returns the number of column definitions that follow. */
    public int definitionCount() {
        return definitionsFollow == null || definitionsFollow ? columns : 0;
    }

    @Override
    public void write(ByteBuf out) {
        Fields.writeLengthEncodedInt(out, columns);
        if (definitionsFollow != null) {
            out.writeByte(definitionsFollow ? 1 : 0);
        }
    }
}
