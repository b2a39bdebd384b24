package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.Payload;

/**
 * A semi-synchronous replica's acknowledgement that all transactions up to a position are safely stored. The replica
 * sends it on the dump connection, in a packet with sequence number 0. The server does not respond.
 *
 * <pre>int&lt;1&gt; EF | int&lt;8&gt; position | rest: file name</pre>
 *
 * @param position the next position of the event that requested the acknowledgement, see {@link
 *     EventPacket#readAckRequest}
 * @param file the file name from the last {@link RotateEvent}
 */
public record SemiSyncAck(long position, String file) implements Payload {
    static final int MAGIC = 0xef;

    /** Reads an acknowledgement from {@code payload}. The caller keeps ownership of the buffer. */
    public static SemiSyncAck read(ByteBuf payload) {
        Fields.readHeader(payload, MAGIC, "an acknowledgement");
        return new SemiSyncAck(Fields.readInt8(payload), Fields.readRestString(payload));
    }

    @Override
    public void write(ByteBuf out) {
        out.writeByte(MAGIC).writeLongLE(position);
        ByteBufUtil.writeUtf8(out, file);
    }
}
