package io.shareddb.protocol.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A decoder that can be paused between messages, for servers that finish one command before they decode the next. Event
 * loop only.
 *
 * <p>A paused decoder buffers incoming bytes. If it buffers more than {@value #MAX_BUFFERED_BYTES} bytes, it stops
 * reading from the channel until {@link #resume()} is called.
 */
public abstract class PausableDecoder extends ByteToMessageDecoder {
    static final int MAX_BUFFERED_BYTES = 64 * 1024;

    private @Nullable ChannelHandlerContext context;
    private boolean paused;
    private boolean inChannelRead;
    private boolean autoReadSuspended;
    private boolean failed;

    PausableDecoder() {}

    /** Decodes at most one message. This method is not called while the decoder is paused. */
    abstract void decodeNext(ChannelHandlerContext ctx, ByteBuf in, List<Object> out);

    /** Stops emitting messages after the current one, until {@link #resume()} is called. */
    public final void pause() {
        paused = true;
    }

    /**
     * Resumes decoding, starting with the buffered bytes. A decoding failure is reported through
     * {@code exceptionCaught}.
     */
    public final void resume() {
        paused = false;
        ChannelHandlerContext ctx = context;
        if (ctx == null || inChannelRead) {
            return; // A running decode loop continues by itself.
        }
        if (autoReadSuspended) {
            autoReadSuspended = false;
            ctx.channel().config().setAutoRead(true);
        }
        if (actualReadableBytes() > 0) {
            try {
                channelRead(ctx, Unpooled.EMPTY_BUFFER);
            } catch (Exception e) {
                ctx.fireExceptionCaught(e);
            }
            ctx.fireChannelReadComplete();
        }
    }

    @Override
    public final void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public final void channelRead(ChannelHandlerContext ctx, Object input) throws Exception {
        inChannelRead = true;
        try {
            super.channelRead(ctx, input);
        } finally {
            inChannelRead = false;
        }
        if (paused && !autoReadSuspended && !ctx.isRemoved() && actualReadableBytes() > MAX_BUFFERED_BYTES) {
            autoReadSuspended = ctx.channel().config().isAutoRead();
            ctx.channel().config().setAutoRead(false);
        }
    }

    /**
     * Does not call the superclass, which requests more input whenever nothing was decoded, even if auto-read is off.
     */
    @Override
    public final void channelReadComplete(ChannelHandlerContext ctx) {
        discardSomeReadBytes();
        ctx.fireChannelReadComplete();
    }

    @Override
    protected final void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (failed) {
            // The stream cannot be resynchronized. The exception's handler closes the channel.
            in.skipBytes(in.readableBytes());
        } else if (!paused) {
            try {
                decodeNext(ctx, in, out);
            } catch (MalformedPacketException e) {
                failed = true;
                throw e;
            }
        }
    }
}
