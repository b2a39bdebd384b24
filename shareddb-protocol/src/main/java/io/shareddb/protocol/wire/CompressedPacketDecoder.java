package io.shareddb.protocol.wire;

import static io.shareddb.protocol.wire.CompressedPackets.HEADER_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decodes compressed packets into their uncompressed bytes, which the next handler owns. Event loop only.
 *
 * <p>The decoder inflates {@value #CHUNK_BYTES} bytes at a time, and only while the channel is being read. Its memory
 * use therefore does not depend on the length of a packet. It withholds the last chunk until the packet has been
 * validated.
 *
 * <p>A {@link MalformedPacketException} is reported through {@code exceptionCaught}. The decoder then discards all
 * input, and the caller must close the channel.
 */
final class CompressedPacketDecoder extends ChannelDuplexHandler {
    static final int CHUNK_BYTES = 64 << 10;

    /** After inflating this many bytes, the decoder yields to the other channels of its event loop. */
    private static final int BYTES_PER_TURN = 1 << 20;

    /** Limits how long a peer that stalls in the middle of a packet can hold memory. */
    private static final int STALL_TIMEOUT_SECONDS = 60;

    private final SequenceCounter sequence;
    private final Compression compression;
    private ByteBuf input = Unpooled.EMPTY_BUFFER; // Released in discard().
    private @Nullable ByteBuf chunk; // Released in discard().
    private Compression.@Nullable Decompressor decompressor; // Null between packets and in an uncompressed body.
    private int remainingBodyBytes; // Counts bytes on the wire.
    private int remainingInflatedBytes; // Announced bytes that the next handler has not received.
    private long inflatedBytes; // The total over all packets.
    private State state = State.AWAITING_INPUT;
    private @Nullable Future<?> stallTimeout; // Scheduled while a compressed body waits for input.
    private boolean readRequested; // True if a reader without auto-read has requested more.

    private enum State {
        /** More input is needed. */
        AWAITING_INPUT,
        DECODING,
        /** The reader has stopped, and input may be left. */
        PAUSED,
        /** A task will continue with the input that is left. */
        RESUMING,
        CLOSED
    }

    CompressedPacketDecoder(SequenceCounter sequence, Compression compression) {
        this.sequence = sequence;
        this.compression = compression;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (state == State.CLOSED) {
            bytes.release();
            return;
        }
        input = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), input, bytes);
        if (state == State.AWAITING_INPUT || state == State.PAUSED) {
            decode(ctx);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (state == State.AWAITING_INPUT && readRequested) {
            ctx.read();
        }
        ctx.fireChannelReadComplete();
    }

    /**
     * Reads from the socket only when the buffered input is exhausted. Otherwise a slow reader would let the input
     * grow.
     */
    @Override
    public void read(ChannelHandlerContext ctx) {
        readRequested = !ctx.channel().config().isAutoRead();
        if (state == State.PAUSED) {
            resumeLater(ctx);
        } else if (state != State.RESUMING) {
            ctx.read();
        }
    }

    private void resumeLater(ChannelHandlerContext ctx) {
        state = State.RESUMING;
        ctx.executor().execute(() -> resume(ctx));
    }

    private void resume(ChannelHandlerContext ctx) {
        if (state == State.RESUMING) {
            decode(ctx);
        }
        if (state == State.AWAITING_INPUT
                && (readRequested || ctx.channel().config().isAutoRead())) {
            ctx.read();
        }
        ctx.fireChannelReadComplete();
    }

    private void decode(ChannelHandlerContext ctx) {
        state = State.DECODING;
        cancelStallTimeout();
        try {
            long yieldThreshold = inflatedBytes + BYTES_PER_TURN;
            while (state == State.DECODING) {
                if (!readRequested && !ctx.channel().config().isAutoRead()) {
                    state = State.PAUSED;
                } else if (inflatedBytes > yieldThreshold) {
                    resumeLater(ctx);
                } else if (!step(ctx) && state == State.DECODING) {
                    state = State.AWAITING_INPUT;
                }
            }
        } catch (MalformedPacketException e) {
            fail(ctx, e);
        }
        if (state == State.AWAITING_INPUT && decompressor != null) {
            stallTimeout = ctx.executor()
                    .schedule(
                            () -> fail(
                                    ctx,
                                    new MalformedPacketException("the rest of a compressed packet did not arrive")),
                            STALL_TIMEOUT_SECONDS,
                            TimeUnit.SECONDS);
        }
        if (!input.isReadable()) {
            input.release();
            input = Unpooled.EMPTY_BUFFER;
        } else if (input.refCnt() == 1) {
            input.discardSomeReadBytes();
        }
    }

    /** Decodes the next header or chunk, and returns false if more input is needed. */
    private boolean step(ChannelHandlerContext ctx) {
        if (decompressor != null) {
            return inflate(ctx, decompressor);
        }
        if (remainingBodyBytes == 0) {
            return readHeader();
        }
        int count = Math.min(remainingBodyBytes, input.readableBytes());
        if (count > 0) {
            remainingBodyBytes -= count;
            emit(ctx, input.readRetainedSlice(count));
        }
        return count > 0;
    }

    private boolean readHeader() {
        if (input.readableBytes() < HEADER_BYTES) {
            return false;
        }
        remainingBodyBytes = input.readUnsignedMediumLE();
        int sequenceNumber = input.readUnsignedByte();
        remainingInflatedBytes = input.readUnsignedMediumLE();
        if (sequenceNumber != 0) { // Zero starts the next command.
            sequence.check(sequenceNumber);
        }
        sequence.set(sequenceNumber + 1);
        if (remainingInflatedBytes > 0) {
            decompressor = compression.decompressor();
        }
        return true;
    }

    private boolean inflate(ChannelHandlerContext ctx, Compression.Decompressor current) {
        ByteBuf out = chunk;
        if (out == null) {
            // The extra byte detects excess data.
            int capacity = remainingInflatedBytes > CHUNK_BYTES ? CHUNK_BYTES : remainingInflatedBytes + 1;
            out = ctx.alloc().directBuffer(capacity, capacity);
            chunk = out;
        }
        ByteBuf body = input.slice(input.readerIndex(), Math.min(remainingBodyBytes, input.readableBytes()));
        boolean finished = current.decompress(body, out);
        input.skipBytes(body.readerIndex());
        remainingBodyBytes -= body.readerIndex();
        int count = out.readableBytes();
        boolean truncated = !finished && out.isWritable() && remainingBodyBytes == 0;
        if (truncated
                || count > remainingInflatedBytes
                || (finished && (count < remainingInflatedBytes || remainingBodyBytes > 0))) {
            throw new MalformedPacketException("the length of a compressed packet differs from its header");
        }
        if (!finished && out.isWritable()) {
            return false;
        }
        if (finished) {
            current.close();
            decompressor = null;
        }
        chunk = null;
        remainingInflatedBytes -= count;
        inflatedBytes += count;
        emit(ctx, out);
        return true;
    }

    private void emit(ChannelHandlerContext ctx, ByteBuf bytes) {
        readRequested = false;
        ctx.fireChannelRead(bytes);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        discard();
    }

    private void fail(ChannelHandlerContext ctx, MalformedPacketException cause) {
        discard();
        ctx.fireExceptionCaught(cause);
    }

    private void cancelStallTimeout() {
        if (stallTimeout != null) {
            stallTimeout.cancel(false);
            stallTimeout = null;
        }
    }

    private void discard() {
        state = State.CLOSED;
        cancelStallTimeout();
        input.release();
        input = Unpooled.EMPTY_BUFFER;
        if (chunk != null) {
            chunk.release();
            chunk = null;
        }
        if (decompressor != null) {
            decompressor.close();
            decompressor = null;
        }
    }
}
