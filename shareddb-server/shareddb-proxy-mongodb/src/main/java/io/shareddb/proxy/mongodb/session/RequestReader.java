package io.shareddb.proxy.mongodb.session;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.core.SessionMemory;
import org.jspecify.annotations.Nullable;

/** Assembles a client's requests within the node's memory budget. Event loop only. */
final class RequestReader {
    private final Link client;
    private final SessionMemory memory;
    private final byte[] header = new byte[Message.HEADER_BYTES];
    private byte @Nullable [] partial;
    private int filledBytes;

    RequestReader(Link client, SessionMemory memory) {
        this.client = client;
        this.memory = memory;
    }

    /** Returns the next request once it is complete. The caller releases its reservation. */
    @Nullable
    Message poll(int maxBytes) {
        ByteBuf input = client.input();
        byte[] bytes = partial;
        if (bytes == null) {
            if (!client.hasHeader()) {
                return null;
            }
            input.getBytes(input.readerIndex(), header);
            int length = client.nextLength(maxBytes);
            if (!memory.admitCommand(length, false)) {
                return null;
            }
            bytes = new byte[length];
            filledBytes = 0;
        }
        int count = Math.min(input.readableBytes(), bytes.length - filledBytes);
        input.readBytes(bytes, filledBytes, count);
        filledBytes += count;
        partial = filledBytes < bytes.length ? bytes : null;
        return partial == null ? Message.readRequest(bytes) : null;
    }

    void discard() {
        partial = null;
    }

    /** Returns the envelope of the latest request, even if that request is malformed. */
    Message.Envelope envelope() {
        return Message.Envelope.ofHeader(header);
    }
}
