package io.shareddb.proxy.mongodb.session;

import io.netty.channel.Channel;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.core.SessionMemory;
import io.shareddb.proxy.endpoint.BufferedChannel;
import org.jspecify.annotations.Nullable;

/** A connection from which its owner pulls MongoDB messages. Event loop only. */
public final class Link extends BufferedChannel {
    /** The size up to which a message arrives whole in the input buffer. */
    static final int SMALL_MESSAGE_BYTES = SessionMemory.UNRESERVED_BYTES;

    /** Creates a link as the last handler of {@code channel}. */
    public Link(Channel channel) {
        super(channel, SMALL_MESSAGE_BYTES);
        channel.pipeline().addLast(this);
    }

    boolean hasHeader() {
        return input().readableBytes() >= Message.HEADER_BYTES;
    }

    /** Returns the length of the next message, whose header must have arrived. */
    int nextLength(int maxBytes) {
        return Message.checkLength(input().getIntLE(input().readerIndex()), maxBytes);
    }

    /** Consumes the next reply if it has arrived completely. */
    @Nullable
    Message pollReply() {
        if (!hasHeader() || input().readableBytes() < nextLength(Message.MAX_BYTES)) {
            return null;
        }
        byte[] bytes = new byte[nextLength(Message.MAX_BYTES)];
        input().readBytes(bytes);
        return Message.readReply(bytes);
    }

    void write(Message message) {
        output().writeBytes(message.bytes(), 0, message.length());
    }
}
