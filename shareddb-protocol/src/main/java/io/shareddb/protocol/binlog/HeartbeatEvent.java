package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.shareddb.protocol.wire.Fields;

/**
 * The {@link EventType#HEARTBEAT} event, which signals that an idle stream is alive.
 *
 * <p>Both MariaDB and MySQL replicas accept this format. They check that the file matches the last {@link RotateEvent}
 * and that the position is not behind their own.
 *
 * <pre>next position in the header: current position of the stream | rest: file name</pre>
 *
 * @param position an unsigned 32-bit file offset
 */
public record HeartbeatEvent(long position, String file) {
    /** Parses {@code event}. The buffer is not released and its reader index does not change. */
    public static HeartbeatEvent read(ByteBuf event, Checksum checksum) {
        ByteBuf body = EventHeader.body(event, checksum);
        return new HeartbeatEvent(EventHeader.nextPosition(event), Fields.readRestString(body));
    }

    /** Appends the event to {@code out}. */
    public void write(ByteBuf out, long serverId, Checksum checksum) {
        EventWriter.write(
                out, EventType.HEARTBEAT, serverId, position, 0, checksum, body -> ByteBufUtil.writeUtf8(body, file));
    }
}
