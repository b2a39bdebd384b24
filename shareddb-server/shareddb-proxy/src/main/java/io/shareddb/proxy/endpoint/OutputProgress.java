package io.shareddb.proxy.endpoint;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;

/** Detects a client that does not read, from periodic samples of its pending output. Event loop only. */
public final class OutputProgress {
    private long stuckSinceNanos;
    private int oldestMessageId;
    private long oldestSentBytes = -1;

    /** Returns how long the client has made no progress in reading its pending output, in nanoseconds. */
    public long stuckNanos(Channel channel, long nowNanos) {
        ChannelOutboundBuffer buffer =
                channel.isWritable() ? null : channel.unsafe().outboundBuffer();
        // The size of the queue shows no progress, because a long response refills it.
        int messageId = buffer == null ? 0 : System.identityHashCode(buffer.current());
        long sentBytes = buffer == null ? -1 : buffer.currentProgress();
        if (buffer == null || messageId != oldestMessageId || sentBytes != oldestSentBytes) {
            stuckSinceNanos = nowNanos;
        }
        oldestMessageId = messageId;
        oldestSentBytes = sentBytes;
        return nowNanos - stuckSinceNanos;
    }
}
