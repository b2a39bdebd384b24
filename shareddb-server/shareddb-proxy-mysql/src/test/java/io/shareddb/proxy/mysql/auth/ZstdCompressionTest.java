package io.shareddb.proxy.mysql.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.protocol.wire.CompressedPackets;
import io.shareddb.protocol.wire.Compression;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZstdCompressionTest {
    private static final byte[] TEXT = "abcdefghij".repeat(3000).getBytes(StandardCharsets.US_ASCII);

    private static final int MEMORY_KB = 20 << 10;

    private final Semaphore memory = new Semaphore(MEMORY_KB);

    @AfterEach
    void allMemoryIsReturned() {
        assertThat(memory.availablePermits()).isEqualTo(MEMORY_KB);
    }

    /** Decodes a packet whose body arrives in small chunks. */
    private static byte[] decode(Compression compression, ByteBuf body, int declaredLength) {
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        CompressedPackets.addTo(channel.pipeline(), channel.pipeline().firstContext(), compression);
        try {
            channel.writeInbound(Unpooled.buffer()
                    .writeMediumLE(body.readableBytes())
                    .writeByte(0)
                    .writeMediumLE(declaredLength));
            while (body.isReadable()) {
                channel.writeInbound(body.readBytes(Math.min(body.readableBytes(), 17)));
            }
            ByteBuf all = Unpooled.buffer();
            channel.inboundMessages().forEach(piece -> all.writeBytes((ByteBuf) piece));
            return ByteBufUtil.getBytes(all);
        } finally {
            channel.finishAndReleaseAll();
        }
    }

    @Test
    void longPacketIsDecompressedInChunks() {
        byte[] text = "0123456789".repeat(1_000_000).getBytes(StandardCharsets.US_ASCII);
        Compression compression = BudgetedCompression.zstd(3, memory);
        ByteBuf compressed = Unpooled.buffer();
        compression.compress(Unpooled.wrappedBuffer(text), compressed);
        assertThat(decode(compression, compressed, text.length)).isEqualTo(text);
    }

    @Test
    void packetThatExceedsTheMemoryBudgetIsRejected() {
        Compression compression = BudgetedCompression.zstd(3, memory);
        ByteBuf compressed = Unpooled.buffer();
        compression.compress(Unpooled.wrappedBuffer(new byte[15 << 20]), compressed);
        memory.acquireUninterruptibly(MEMORY_KB / 2);
        assertThatThrownBy(() -> decode(compression, compressed, 15 << 20))
                .hasMessageContaining("half of the operator's heap");
        memory.release(MEMORY_KB / 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1, 3, 6, 22, 255})
    void roundTripsAtEveryRequestedLevel(int level) {
        Compression compression = BudgetedCompression.zstd(level, memory);
        ByteBuf out = Unpooled.buffer().writeByte(7);
        assertThat(compression.compress(Unpooled.wrappedBuffer(TEXT), out)).isTrue();
        assertThat(out.readableBytes()).isLessThan(200);
        assertThat(decode(compression, out.skipBytes(1), TEXT.length)).isEqualTo(TEXT);
    }

    @Test
    void incompressibleDataIsNotCompressed() {
        byte[] noise = new byte[1000];
        new Random(1).nextBytes(noise);
        assertThat(BudgetedCompression.zstd(3, memory).compress(Unpooled.wrappedBuffer(noise), Unpooled.buffer()))
                .isFalse();
    }

    @Test
    void truncatedOrCorruptPacketOrWrongLengthIsRejected() {
        Compression compression = BudgetedCompression.zstd(3, memory);
        ByteBuf compressed = Unpooled.buffer();
        compression.compress(Unpooled.wrappedBuffer(TEXT), compressed);
        for (int cut = 0; cut < compressed.readableBytes(); cut++) {
            ByteBuf truncated = compressed.copy(0, cut);
            assertThatThrownBy(() -> decode(compression, truncated, TEXT.length))
                    .isInstanceOf(MalformedPacketException.class);
        }
        for (int claimed : new int[] {1, TEXT.length - 1, TEXT.length + 1, 0xffffff}) {
            assertThatThrownBy(() -> decode(compression, compressed.copy(), claimed))
                    .isInstanceOf(MalformedPacketException.class);
        }
        for (int seed = 0; seed < 1000; seed++) {
            byte[] noise = new byte[200];
            new Random(seed).nextBytes(noise);
            // This is zstd's magic number.
            System.arraycopy(new byte[] {0x28, (byte) 0xb5, 0x2f, (byte) 0xfd}, 0, noise, 0, 4);
            assertThatThrownBy(() -> decode(compression, Unpooled.wrappedBuffer(noise), 5000))
                    .isInstanceOf(MalformedPacketException.class);
        }
    }
}
