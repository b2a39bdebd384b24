package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/** Assembles events from a header, a body and a checksum. */
final class EventWriter {
    private EventWriter() {}

    /**
     * Appends an event with timestamp 0.
     *
     * @param nextPosition an unsigned 32-bit file offset
     * @param body a callback that appends the body
     */
    static void write(
            ByteBuf out,
            int type,
            long serverId,
            long nextPosition,
            int flags,
            Checksum checksum,
            Consumer<ByteBuf> body) {
        int start = out.writerIndex();
        new EventHeader(0, type, serverId, 0, nextPosition, flags).write(out);
        body.accept(out);
        out.writeZero(checksum.bytes());
        int length = out.writerIndex() - start;
        ByteBuf event = out.slice(start, length);
        EventHeader.setLength(event, length);
        checksum.recompute(event);
    }
}
