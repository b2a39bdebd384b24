package io.shareddb.protocol.command;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.shareddb.protocol.binlog.GtidSetCodec;
import io.shareddb.protocol.binlog.MySqlGtidSet;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;
import java.nio.charset.StandardCharsets;

/**
 * {@code COM_BINLOG_DUMP_GTID} (MySQL only): requests all transactions that are not in a GTID set. The response is the
 * same as for {@link ComBinlogDump}.
 *
 * <pre>
 * int&lt;1&gt; 0x1E | int&lt;2&gt; flags | int&lt;4&gt; server id
 * int&lt;4&gt; name length | file name | int&lt;8&gt; position, 4
 * int&lt;4&gt; set length | set, see {@link GtidSetCodec}
 * </pre>
 *
 * <p>The server always reads the name, position and set. A native replica sends an empty name and position 4.
 *
 * @param flags a combination of the flag constants
 * @param serverId the replica's server id, unsigned 32 bits
 * @param executedGtids the transactions that the replica already has
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_binlog_dump_gtid.html">manual</a>
 */
public record ComBinlogDumpGtid(int flags, long serverId, String file, long position, MySqlGtidSet executedGtids)
        implements Command {
    /** Flag: send an EOF packet instead of waiting for more events. */
    public static final int NON_BLOCK = 0x0001;

    private static final long FILE_START = 4;

    /** Returns the command for a replica that already has the transactions in {@code executedGtids}. */
    public static ComBinlogDumpGtid of(long serverId, MySqlGtidSet executedGtids) {
        return new ComBinlogDumpGtid(0, serverId, "", FILE_START, executedGtids);
    }

    static ComBinlogDumpGtid read(ByteBuf payload) {
        int flags = Fields.readInt2(payload);
        long serverId = Fields.readInt4(payload);
        String file = Fields.readSlice(payload, Fields.readInt4(payload)).toString(StandardCharsets.UTF_8);
        long position = Fields.readInt8(payload);
        ByteBuf set = Fields.readSlice(payload, Fields.readInt4(payload));
        return new ComBinlogDumpGtid(flags, serverId, file, position, GtidSetCodec.read(set));
    }

    @Override
    public void write(ByteBuf out) {
        out.writeByte(code()).writeShortLE(flags).writeIntLE((int) serverId);
        out.writeIntLE(ByteBufUtil.utf8Bytes(file));
        ByteBufUtil.writeUtf8(out, file);
        out.writeLongLE(position);
        int lengthIndex = out.writerIndex();
        out.writeIntLE(0);
        GtidSetCodec.write(executedGtids, out);
        out.setIntLE(lengthIndex, out.writerIndex() - lengthIndex - 4);
    }

    @Override
    public int code() {
        return CommandCode.BINLOG_DUMP_GTID;
    }
}
