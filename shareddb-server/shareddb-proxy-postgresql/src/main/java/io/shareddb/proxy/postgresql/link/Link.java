package io.shareddb.proxy.postgresql.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;
import io.shareddb.engine.postgresql.wire.Message;
import io.shareddb.proxy.endpoint.BufferedChannel;
import org.jspecify.annotations.Nullable;

/** A connection from which its owner pulls PostgreSQL messages. Event loop only. */
public final class Link extends BufferedChannel {
    /** The largest body that {@link #poll} returns whole. */
    public static final int HEAD_BYTES = 16 << 10;

    private int tailBytes;

    /** Creates a link as the last handler of {@code channel}. */
    public Link(Channel channel) {
        super(channel, Message.HEADER_BYTES + HEAD_BYTES);
        channel.pipeline().addLast(this);
    }

    /** Encrypts everything after the output that has been written so far. */
    public void startTls(SslContext context) {
        if (input().isReadable()) {
            throw new MalformedMessageException("received unencrypted data after the request for TLS");
        }
        flush();
        channel().pipeline().addFirst(context.newHandler(channel().alloc()));
    }

    /** Returns the next message without consuming it, or null if its head is incomplete. Drops any unread tail. */
    public @Nullable Frame peek() {
        if (tailBytes > 0) {
            readTail();
        }
        if (input().readableBytes() < Message.HEADER_BYTES) {
            return null;
        }
        int bodyBytes = Message.peekBodyBytes(input(), Message.MAX_BODY_BYTES);
        int headBytes = Math.min(bodyBytes, HEAD_BYTES);
        int start = input().readerIndex();
        return input().readableBytes() - Message.HEADER_BYTES < headBytes
                ? null
                : new Frame(input().getByte(start), bodyBytes, input().slice(start + Message.HEADER_BYTES, headBytes));
    }

    /** Consumes the result of {@link #peek}. */
    public void consume(Frame frame) {
        input().skipBytes(Message.HEADER_BYTES + frame.head().readableBytes());
        tailBytes = frame.bodyBytes() - frame.head().readableBytes();
    }

    /** Consumes and returns the result of {@link #peek}. */
    public @Nullable Frame poll() {
        Frame frame = peek();
        if (frame != null) {
            consume(frame);
        }
        return frame;
    }

    /** Returns whether the last consumed message has unread bytes. */
    public boolean hasTail() {
        return tailBytes > 0;
    }

    /** Consumes the part of the tail that has arrived, and returns a view of it. */
    public ByteBuf readTail() {
        int bytes = Math.min(tailBytes, input().readableBytes());
        tailBytes -= bytes;
        return input().readSlice(bytes);
    }
}
