package io.shareddb.engine.mysql.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.shareddb.log.io.EventLoops;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;

/**
 * Applies backpressure to a thread that writes to a channel: the thread blocks while too many bytes are unsent.
 * Thread-safe.
 *
 * <p>The writer may outlive the event loop, and Netty logs an error for each listener that a terminated loop cannot
 * notify. This class therefore adds its listeners on the loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, which send() detects
final class WriteWindow {
    private static final long POLL_MILLIS = 200;

    private final Channel channel;
    private final int maxUnsentBytes;

    /** Guarded by this object's lock. The writer increments it, and the event loop decrements it. */
    private long unsentBytes;

    WriteWindow(Channel channel, int maxUnsentBytes) {
        this.channel = channel;
        this.maxUnsentBytes = maxUnsentBytes;
    }

    /**
     * Sends {@code bytes}, and takes ownership of the buffer.
     *
     * @throws IOException if the channel is closed
     */
    void send(ByteBuf bytes) throws IOException {
        int length = bytes.readableBytes();
        synchronized (this) {
            unsentBytes += length;
        }
        if (!tryWrite(bytes, future -> onSent(length))) {
            bytes.release();
            throw new ClosedChannelException();
        }
        awaitCapacity();
    }

    /** Closes the channel when all bytes have been sent. Does not block. */
    void closeAfterWrites() {
        tryWrite(Unpooled.EMPTY_BUFFER, ChannelFutureListener.CLOSE);
    }

    /** Returns false if the event loop has terminated, which has closed the channel. */
    private boolean tryWrite(ByteBuf bytes, ChannelFutureListener listener) {
        return EventLoops.tryExecute(
                channel.eventLoop(), () -> channel.writeAndFlush(bytes).addListener(listener));
    }

    private synchronized void onSent(int length) {
        unsentBytes -= length;
        notifyAll();
    }

    private synchronized void awaitCapacity() throws IOException {
        while (unsentBytes > maxUnsentBytes && channel.isActive()) {
            try {
                wait(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
        if (!channel.isActive()) {
            throw new IOException("the engine closed the connection");
        }
    }
}
