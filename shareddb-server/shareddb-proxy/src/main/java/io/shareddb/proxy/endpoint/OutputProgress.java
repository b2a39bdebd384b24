package io.shareddb.proxy.endpoint;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;

/** Detects a client that does not read, from periodic samples of its pending output. Event loop only. */
public final class OutputProgress {
    private long stuckSinceNanos;
    private long stuckBytes = -1;

    /** Returns how long the client has made no progress in reading its pending output, in nanoseconds. */
    public long stuckNanos(Channel channel, long nowNanos) {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        long bytes = buffer == null || channel.isWritable() ? -1 : buffer.totalPendingWriteBytes();
        if (bytes < 0 || stuckBytes < 0 || bytes < stuckBytes) {
            stuckSinceNanos = nowNanos;
        }
        stuckBytes = bytes;
        return nowNanos - stuckSinceNanos;
    }
}
