package io.shareddb.proxy.endpoint;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A channel with an input buffer, from which its owner pulls messages, and an output buffer. It stops reading
 * while its input buffer is full. It owns both buffers until {@link #close}, which the owner must call even if the
 * other side has closed first. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, and the owner is notified.
public class BufferedChannel extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(BufferedChannel.class);
    private static final int MAX_READ_BYTES = 32 << 10;
    private static final int OUTPUT_BYTES = 32 << 10;

    private final Channel channel;
    private final int inputBytes;
    private Runnable listener = () -> {};
    private ByteBuf input = Unpooled.EMPTY_BUFFER;
    private @Nullable ByteBuf output;
    private Duration linger = Duration.ofSeconds(2);
    private long receivedBytes;
    private boolean corked;
    private boolean closed;

    /** Creates a handler that reads until it has {@code inputBytes}. The caller adds it to the channel's pipeline. */
    public BufferedChannel(Channel channel, int inputBytes) {
        this.inputBytes = inputBytes;
        this.channel = channel;
        channel.config().setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(512, 2048, MAX_READ_BYTES));
    }

    public Channel channel() {
        return channel;
    }

    /** Sets the action that runs when input has arrived, output has drained, or the connection has ended. */
    public void onEvent(Runnable action) {
        listener = action;
    }

    /** Returns the unread input, which stays this object's. */
    public ByteBuf input() {
        return input;
    }

    public long receivedBytes() {
        return receivedBytes;
    }

    public long consumedBytes() {
        return receivedBytes - input.readableBytes();
    }

    /** Returns the buffer that the next {@link #flush} sends. It stays this object's. */
    public ByteBuf output() {
        if (closed) {
            return Unpooled.buffer();
        }
        if (output == null) {
            output = channel.alloc().ioBuffer(1024);
        }
        return output;
    }

    /** Returns whether the owner may produce more output. Sends a full buffer. */
    public boolean hasRoom() {
        if (output != null && output.readableBytes() >= OUTPUT_BYTES) {
            send();
        }
        return channel.isWritable();
    }

    /** Sends the output, and resumes reading. Invalidates all views of the input. */
    public void flush() {
        if (!input.isReadable()) {
            releaseInput();
        }
        updateReading();
        if (!corked || closed) {
            send();
        }
    }

    /** Keeps {@link #flush} from sending while {@code on}, so that output which follows soon shares its packet. */
    public void cork(boolean on) {
        corked = on;
    }

    private void send() {
        ByteBuf ready = output;
        output = null;
        if (ready != null) {
            channel.writeAndFlush(ready, channel.voidPromise());
        }
    }

    private void updateReading() {
        boolean wanted = input.readableBytes() < inputBytes;
        if (wanted != channel.config().isAutoRead()) {
            channel.config().setAutoRead(wanted);
        }
    }

    /** Returns whether the owner has closed this object. */
    public boolean isClosed() {
        return closed;
    }

    /** Returns whether more input can arrive. */
    public boolean isOpen() {
        return !closed && channel.isActive();
    }

    /** Sets how long the connection may stay open after {@link #close} to send its output. The default is 2 s. */
    public void setLinger(Duration limit) {
        linger = limit;
    }

    /** Sends the output, and closes the connection. Idempotent. */
    public void close() {
        if (finish()) {
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Sends the output, and lets the other side close first, so that a reset cannot destroy the last message. */
    public void closeAfterPeer() {
        finish();
    }

    private boolean finish() {
        if (closed) {
            return false;
        }
        closed = true;
        releaseInput();
        flush();
        if (channel.isOpen()) {
            Future<?> timer =
                    channel.eventLoop().schedule(() -> channel.close(), linger.toMillis(), TimeUnit.MILLISECONDS);
            channel.closeFuture().addListener(done -> timer.cancel(false));
        }
        return true;
    }

    private void releaseInput() {
        input.release();
        input = Unpooled.EMPTY_BUFFER;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (closed) {
            bytes.release();
            return;
        }
        receivedBytes += bytes.readableBytes();
        ByteBuf unread = input.isReadable() && input.refCnt() == 1 ? input.discardSomeReadBytes() : input;
        input = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), unread, bytes);
        listener.run();
        updateReading();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        listener.run();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        listener.run();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        log.debug("closing the connection with {}: {}", channel.remoteAddress(), cause.toString());
        channel.close();
    }
}
