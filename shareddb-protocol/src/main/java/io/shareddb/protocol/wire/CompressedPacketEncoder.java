package io.shareddb.protocol.wire;

import static io.shareddb.protocol.wire.CompressedPackets.HEADER_BYTES;
import static io.shareddb.protocol.wire.CompressedPackets.MIN_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CoalescingBufferQueue;
import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;

/**
 * Encodes outbound bytes as compressed packets. The bytes written between two flushes are compressed together, in
 * chunks of at most {@value #CHUNK_BYTES} bytes. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write fails the promises of all buffers in the packet.
final class CompressedPacketEncoder extends ChannelDuplexHandler {
    /** Larger chunks barely improve compression and add latency. */
    static final int CHUNK_BYTES = 256 * 1024;

    private final SequenceCounter sequence;
    private final Compression compression;
    private @Nullable CoalescingBufferQueue pendingWrites;

    CompressedPacketEncoder(SequenceCounter sequence, Compression compression) {
        this.sequence = sequence;
        this.compression = compression;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        pendingWrites = new CoalescingBufferQueue(ctx.channel(), 16, true);
    }

    private CoalescingBufferQueue pendingWrites() {
        CoalescingBufferQueue queue = pendingWrites;
        if (queue == null) {
            throw new IllegalStateException("not in a pipeline");
        }
        return queue;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBuf bytes)) {
            ctx.write(message, promise);
            return;
        }
        pendingWrites().add(bytes, promise);
        while (pendingWrites().readableBytes() >= CHUNK_BYTES) {
            writeChunk(ctx);
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        while (!pendingWrites().isEmpty()) {
            writeChunk(ctx);
        }
        ctx.flush();
    }

    private void writeChunk(ChannelHandlerContext ctx) {
        ChannelPromise promise = ctx.newPromise();
        ByteBuf chunk = pendingWrites().remove(CHUNK_BYTES, promise);
        if (!chunk.isReadable()) {
            ctx.write(chunk, promise); // An empty write completes after the writes before it.
            return;
        }
        int length = chunk.readableBytes();
        ByteBuf packet = ctx.alloc().buffer(HEADER_BYTES + length);
        try {
            packet.writeZero(HEADER_BYTES);
            boolean compressed = length >= MIN_BYTES && compression.compress(chunk.duplicate(), packet);
            if (!compressed) {
                packet.writerIndex(HEADER_BYTES).writeBytes(chunk);
            }
            packet.setMediumLE(0, packet.readableBytes() - HEADER_BYTES);
            packet.setByte(3, sequence.next());
            packet.setMediumLE(4, compressed ? length : 0);
            ctx.write(packet.retain(), promise);
        } finally {
            packet.release();
            chunk.release();
        }
    }

    /** Fails the writes that were not flushed, as the channel would without this handler. */
    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        pendingWrites().releaseAndFailAll(ctx, new ClosedChannelException());
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        pendingWrites().releaseAndFailAll(ctx, new ClosedChannelException());
        ctx.fireChannelInactive();
    }
}
