package io.shareddb.protocol.command;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;

/**
 * {@code COM_BINLOG_DUMP}: requests the binlog stream.
 *
 * <p>The server sends {@link io.shareddb.protocol.binlog.EventPacket}s until an error occurs, or until an EOF packet if
 * {@link #NON_BLOCK} is set. If {@code @slave_connect_state} is set, MariaDB takes the position from that variable
 * instead.
 *
 * <pre>
 * int&lt;1&gt; 0x12 | int&lt;4&gt; position | int&lt;2&gt; flags | int&lt;4&gt; server id | rest: file name
 * </pre>
 *
 * @param position the unsigned 32-bit file offset; 4 is the start of the file
 * @param flags a combination of the flag constants
 * @param serverId the replica's server id, unsigned 32 bits
 * @param file the file name, or empty for the server's first file
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_binlog_dump.html">manual</a>
 */
public record ComBinlogDump(long position, int flags, long serverId, String file) implements Command {
    /** Flag: send an EOF packet instead of waiting for more events. */
    public static final int NON_BLOCK = 0x0001;

    /** Flag, MariaDB only: also send the events that carry statement text. */
    public static final int SEND_ANNOTATE_ROWS = 0x0002;

    static ComBinlogDump read(ByteBuf payload) {
        return new ComBinlogDump(
                Fields.readInt4(payload),
                Fields.readInt2(payload),
                Fields.readInt4(payload),
                Fields.readRestString(payload));
    }

    @Override
    public void write(ByteBuf out) {
        out.writeByte(code()).writeIntLE((int) position).writeShortLE(flags).writeIntLE((int) serverId);
        ByteBufUtil.writeUtf8(out, file);
    }

    @Override
    public int code() {
        return CommandCode.BINLOG_DUMP;
    }
}
