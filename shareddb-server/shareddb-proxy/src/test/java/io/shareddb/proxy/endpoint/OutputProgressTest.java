package io.shareddb.proxy.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class OutputProgressTest {
    private static final int CHUNK_BYTES = 100_000;

    private final OutputProgress progress = new OutputProgress();
    private final EmbeddedChannel congested = new EmbeddedChannel() {
        @Override
        protected void doWrite(ChannelOutboundBuffer pending) {}
    };

    @Test
    void readerIsStuckOnlyWhileItTakesNoBytes() {
        sendChunk();
        assertThat(progress.stuckNanos(congested, 10)).isZero();
        sendChunk();
        assertThat(progress.stuckNanos(congested, 20)).isEqualTo(10);

        congested.unsafe().outboundBuffer().removeBytes(CHUNK_BYTES);
        sendChunk();
        assertThat(progress.stuckNanos(congested, 30)).as("after a refill").isZero();

        congested.unsafe().outboundBuffer().removeBytes(1);
        assertThat(progress.stuckNanos(congested, 40)).as("within a chunk").isZero();
        assertThat(progress.stuckNanos(congested, 50)).isEqualTo(10);
        congested.finishAndReleaseAll();
    }

    private void sendChunk() {
        var _ = congested.writeAndFlush(Unpooled.wrappedBuffer(new byte[CHUNK_BYTES]));
    }
}
