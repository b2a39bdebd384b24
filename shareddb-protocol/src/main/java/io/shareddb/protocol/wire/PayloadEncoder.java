package io.shareddb.protocol.wire;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;
import static io.shareddb.protocol.wire.Packets.MAX_BODY_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Encodes payloads as packets. Event loop only.
 *
 * <p>The encoder accepts a {@link Payload} or a {@link ByteBuf} that contains a payload. It takes ownership of such a
 * buffer, and sends it without a copy if it is longer than a few hundred bytes. A {@link Packet} is sent unchanged and
 * does not advance the sequence counter.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write fails the promise of the payload's last part.
public final class PayloadEncoder extends ChannelOutboundHandlerAdapter {
    private static final int MAX_COPY_BYTES = 512; // Up to this size, a copy is cheaper than an extra buffer.

    private final SequenceCounter sequence;

    /**
     * Creates an encoder.
     *
     * @param sequence the counter that is shared with the channel's decoder
     */
    public PayloadEncoder(SequenceCounter sequence) {
        this.sequence = sequence;
    }

    /** Returns the counter that numbers the packets. */
    public SequenceCounter sequence() {
        return sequence;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        switch (message) {
            case Payload payload -> ctx.write(frame(ctx.alloc(), payload, sequence), promise);
            case Packet packet -> ctx.write(packet.content(), promise);
            case ByteBuf payload -> writeParts(ctx, payload, promise);
            default -> ctx.write(message, promise);
        }
    }

    /**
     * Encodes {@code payload} as packets, for a channel without an encoder. The caller owns the result.
     *
     * @param sequence the counter that numbers the packets
     */
    public static ByteBuf frame(ByteBufAllocator allocator, Payload payload, SequenceCounter sequence) {
        ByteBuf out = allocator.buffer();
        try {
            out.writeZero(HEADER_BYTES);
            payload.write(out);
            int length = out.readableBytes() - HEADER_BYTES;
            if (length >= MAX_BODY_BYTES) {
                return split(allocator, out.skipBytes(HEADER_BYTES), sequence);
            }
            out.setMediumLE(out.readerIndex(), length);
            out.setByte(out.readerIndex() + 3, sequence.next());
            return out.retain();
        } finally {
            out.release();
        }
    }

    /** Copies {@code payload} into several packets. The caller retains ownership of the buffer. */
    private static ByteBuf split(ByteBufAllocator allocator, ByteBuf payload, SequenceCounter sequence) {
        int packets = payload.readableBytes() / MAX_BODY_BYTES + 1;
        ByteBuf out = allocator.buffer(payload.readableBytes() + packets * HEADER_BYTES);
        for (int i = 0; i < packets; i++) {
            int length = Math.min(MAX_BODY_BYTES, payload.readableBytes());
            Packets.writeHeader(out, length, sequence.next());
            out.writeBytes(payload, length);
        }
        return out;
    }

    private void writeParts(ChannelHandlerContext ctx, ByteBuf payload, ChannelPromise promise) {
        try {
            int length = payload.readableBytes();
            if (length <= MAX_COPY_BYTES) {
                ByteBuf packet = ctx.alloc().buffer(HEADER_BYTES + length);
                Packets.writeHeader(packet, length, sequence.next());
                ctx.write(packet.writeBytes(payload), promise);
                return;
            }
            while (payload.readableBytes() >= MAX_BODY_BYTES) {
                writeHeader(ctx, MAX_BODY_BYTES);
                ctx.write(payload.readRetainedSlice(MAX_BODY_BYTES));
            }
            writeHeader(ctx, payload.readableBytes());
            ctx.write(payload.readRetainedSlice(payload.readableBytes()), promise);
        } finally {
            payload.release();
        }
    }

    private void writeHeader(ChannelHandlerContext ctx, int length) {
        ByteBuf header = ctx.alloc().buffer(HEADER_BYTES);
        Packets.writeHeader(header, length, sequence.next());
        ctx.write(header);
    }
}
