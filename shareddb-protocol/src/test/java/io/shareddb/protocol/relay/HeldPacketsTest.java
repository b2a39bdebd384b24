package io.shareddb.protocol.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.shareddb.protocol.wire.Packets;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeldPacketsTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 65_532, 65_533, 0xfffffe, 0xffffff, 0x1000000})
    void textSkipsTheHeadersOfPackets(int length) {
        byte[] payload = new byte[length];
        new Random(length).nextBytes(payload);
        HeldPackets packets = new HeldPackets(UnpooledByteBufAllocator.DEFAULT);
        for (int offset = 0; offset <= length; offset += Packets.MAX_BODY_BYTES) {
            int count = Math.min(Packets.MAX_BODY_BYTES, length - offset);
            packets.append(Unpooled.buffer().writeMediumLE(count).writeByte(0).writeBytes(payload, offset, count));
        }
        assertThat(packets.text(1).toString().getBytes(StandardCharsets.ISO_8859_1))
                .isEqualTo(Arrays.copyOfRange(payload, 1, length));
        packets.text(0).setCharAt(length - 1, 'é');
        assertThat(packets.text(0).charAt(length - 1)).isEqualTo('é');
        packets.release();
    }
}
