package io.shareddb.protocol.relay;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import org.jspecify.annotations.Nullable;

/**
 * Writes buffers to a client and coalesces the small ones. Event loop only.
 *
 * <p>Consecutive small buffers, such as the packets inserted into a short response, are copied into one block. That is
 * cheaper than writing each to the channel. Large buffers and a single small buffer are written without a copy.
 */
// A failed write closes the channel; the channel's handler sees channelInactive.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ClientWriter {
    private static final int MAX_COALESCED_WRITE_BYTES = 512;
    private static final int BLOCK_BYTES = 2048;

    private final Channel channel;
    private @Nullable ByteBuf pending; // Small buffers that have not been written yet.
    private boolean pendingIsBlock; // True if pending was allocated here and has spare capacity.
    private boolean unflushed; // True if bytes were written since the last flush.
    private boolean closed;

    public ClientWriter(Channel channel) {
        this.channel = channel;
    }

    /** Writes {@code bytes}, which may contain complete or partial packets, and takes ownership of the buffer. */
    public void write(ByteBuf bytes) {
        if (closed) {
            bytes.release();
            return;
        }
        unflushed = true;
        int length = bytes.readableBytes();
        ByteBuf previous = pending;
        if (length > MAX_COALESCED_WRITE_BYTES
                || (previous != null && previous.readableBytes() + length > BLOCK_BYTES)) {
            writePending();
            channel.write(bytes, channel.voidPromise());
        } else if (previous == null) {
            pending = bytes;
            pendingIsBlock = false;
        } else {
            ByteBuf joined = previous;
            if (!pendingIsBlock) {
                joined = channel.alloc().buffer(BLOCK_BYTES, BLOCK_BYTES).writeBytes(previous);
                previous.release();
                pending = joined;
                pendingIsBlock = true;
            }
            joined.writeBytes(bytes);
            bytes.release();
        }
    }

    private void writePending() {
        ByteBuf bytes = pending;
        if (bytes != null) {
            pending = null;
            channel.write(bytes, channel.voidPromise());
        }
    }

    /** Sends the written bytes. Does nothing if there are none, because an empty flush runs the TLS engine. */
    public void flush() {
        if (unflushed) {
            unflushed = false;
            writePending();
            channel.flush();
        }
    }

    /** Flushes the pending bytes and then closes the channel. */
    public void close() {
        writePending();
        channel.writeAndFlush(channel.alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
        discard();
    }

    /** Discards the pending bytes and all later writes. Idempotent. */
    public void discard() {
        closed = true;
        ByteBuf bytes = pending;
        if (bytes != null) {
            pending = null;
            bytes.release();
        }
    }
}
