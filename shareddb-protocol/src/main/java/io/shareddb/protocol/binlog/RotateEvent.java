package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.shareddb.protocol.wire.Fields;

/**
 * The {@link EventType#ROTATE} event, which names the file of the following events. Acknowledgements refer to this
 * name.
 *
 * <pre>int&lt;8&gt; position | rest: file name</pre>
 *
 * @param position the file offset at which the stream continues, usually 4
 * @param file the file name without a directory
 */
public record RotateEvent(long position, String file) {
    /** Parses the body of {@code event}. The buffer is not released and its reader index does not change. */
    public static RotateEvent read(ByteBuf event, Checksum checksum) {
        ByteBuf body = EventHeader.body(event, checksum);
        return new RotateEvent(Fields.readInt8(body), Fields.readRestString(body));
    }

    /** Appends the artificial event that starts a stream. */
    public void writeArtificial(ByteBuf out, long serverId, Checksum checksum) {
        EventWriter.write(out, EventType.ROTATE, serverId, 0, EventHeader.ARTIFICIAL, checksum, body -> {
            body.writeLongLE(position);
            ByteBufUtil.writeUtf8(body, file);
        });
    }
}
