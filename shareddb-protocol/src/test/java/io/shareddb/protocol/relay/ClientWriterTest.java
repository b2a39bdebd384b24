package io.shareddb.protocol.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientWriterTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ClientWriter writer = new ClientWriter(channel);
    private final List<ByteBuf> written = new ArrayList<>();
    private byte nextByte;

    @AfterEach
    void assertBuffersReleased() {
        channel.finishAndReleaseAll();
        assertThat(written).allMatch(bytes -> bytes.refCnt() == 0);
    }

    /** Writes bytes whose values continue the count of the previous write. */
    private void write(int length) {
        ByteBuf bytes = Unpooled.buffer(length);
        for (int i = 0; i < length; i++) {
            bytes.writeByte(nextByte++);
        }
        written.add(bytes);
        writer.write(bytes);
    }

    private List<Integer> sentLengths() {
        List<Integer> lengths = new ArrayList<>();
        byte expected = 0;
        for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
            lengths.add(bytes.readableBytes());
            while (bytes.isReadable()) {
                assertThat(bytes.readByte()).isEqualTo(expected++);
            }
            bytes.release();
        }
        return lengths;
    }

    @Test
    void smallWritesAreCoalescedInOrder() {
        write(100);
        write(5);
        write(200);
        writer.flush();
        assertThat(sentLengths()).containsExactly(305);
    }

    @Test
    void nothingIsSentBeforeItIsFlushed() {
        write(5);
        write(5);
        assertThat(sentLengths()).isEmpty();
        writer.flush();
        assertThat(sentLengths()).containsExactly(10);
    }

    @Test
    void flushWithoutNewBytesDoesNotReachTheChannel() {
        AtomicInteger flushes = new AtomicInteger();
        channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext ctx) {
                flushes.incrementAndGet();
                ctx.flush();
            }
        });

        writer.flush();
        write(9000);
        writer.flush();
        writer.flush();

        assertThat(flushes).hasValue(1);
        assertThat(sentLengths()).containsExactly(9000);
    }

    @Test
    void isolatedAndLargeWritesAreNotCopied() {
        write(7);
        write(9000);
        write(600);
        write(8);
        writer.flush();
        assertThat(channel.<ByteBuf>readOutbound()).isSameAs(written.get(0));
        assertThat(channel.<ByteBuf>readOutbound()).isSameAs(written.get(1));
        assertThat(channel.<ByteBuf>readOutbound()).isSameAs(written.get(2));
        assertThat(channel.<ByteBuf>readOutbound()).isSameAs(written.get(3));
        written.forEach(ByteBuf::release);
    }

    @Test
    void manySmallWritesFillSeveralBlocks() {
        for (int i = 0; i < 20; i++) {
            write(500);
        }
        writer.flush();
        assertThat(sentLengths().stream().mapToInt(length -> length).sum()).isEqualTo(10_000);
    }

    @Test
    void closeFlushesPendingBytes() {
        write(5);
        write(6);
        writer.close();
        assertThat(channel.isOpen()).isFalse();
        assertThat(sentLengths()).startsWith(11);
    }

    @Test
    void writeAfterDiscardIsReleased() {
        write(5);
        writer.discard();
        write(6);
        writer.flush();
        assertThat(sentLengths()).isEmpty();
    }
}
