package io.shareddb.protocol.relay;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;
import static io.shareddb.protocol.wire.Packets.MAX_BODY_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.shareddb.protocol.packet.ErrPacket;
import org.junit.jupiter.api.Test;

class CommandStreamTest {
    private final RecordingListener listener = new RecordingListener();
    private final CommandStream stream = new CommandStream(UnpooledByteBufAllocator.DEFAULT, 1 << 28, listener);

    /** Counts the forwarded bytes and the completed transfers. */
    private static final class RecordingListener implements CommandStream.Listener {
        private long forwardedBytes;
        private int completions;

        @Override
        public void onCommand(ByteBuf packet) {
            packet.release();
        }

        @Override
        public void onLargeCommand(ByteBuf head) {
            throw new AssertionError("unexpected large command");
        }

        @Override
        public void onData(ByteBuf bytes) {
            forwardedBytes += bytes.readableBytes();
            bytes.release();
        }

        @Override
        public void onDataComplete() {
            completions++;
        }

        @Override
        public void onAuthResponse(ByteBuf body) {
            throw new AssertionError("unexpected authentication response");
        }

        @Override
        public void onProtocolError(ErrPacket error) {
            throw new AssertionError(error.toString());
        }
    }

    private static ByteBuf packet(int sequence, int length) {
        return Unpooled.buffer(HEADER_BYTES + length)
                .writeMediumLE(length)
                .writeByte(sequence)
                .writeZero(length);
    }

    @Test
    void emptyContinuationPacketDoesNotEndFile() {
        stream.feed(packet(0, 5));
        stream.forwardFile(1, 0);
        stream.feed(packet(2, MAX_BODY_BYTES));
        stream.feed(packet(3, 0));
        assertThat(listener.completions).isZero();
        stream.feed(packet(4, 7));
        assertThat(listener.completions).isZero();
        stream.feed(packet(5, 0));
        assertThat(listener.completions).isEqualTo(1);
        assertThat(listener.forwardedBytes).isEqualTo(4 * HEADER_BYTES + MAX_BODY_BYTES + 7);
    }

    @Test
    void pipelinedCommandsFillTheBuffer() {
        stream.feed(packet(0, 5));
        stream.feed(packet(0, 5));
        assertThat(stream.isFull()).isFalse();
        stream.feed(packet(0, CommandStream.HEAD_BYTES));
        assertThat(stream.isFull()).isTrue();
        stream.next();
        stream.next();
        assertThat(stream.isFull()).isFalse();
    }
}
