package io.shareddb.log.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.log.NodeId;
import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(GoldenFiles.class)
class GoldenHandshakeTest {
    private static final String FILE = "handshake.hex";

    @Test
    void handshakeIsWrittenAndReadAsBefore() throws IOException {
        Hello hello = new Hello("shop", new NodeId("n1"), new NodeId("n2"));

        GoldenFiles.assertHex(
                FILE,
                Map.of(
                        "hello",
                        ByteBufUtil.getBytes(hello.toFrame()),
                        "response",
                        ByteBufUtil.getBytes(Hello.responseFrame())));
        assertThat(Hello.read(body("hello"))).isEqualTo(hello);
        assertThat(Hello.isResponse(body("response"))).isTrue();
    }

    private static ByteBuf body(String label) {
        return Unpooled.wrappedBuffer(GoldenFiles.readHex(FILE, label)).skipBytes(FrameDecoder.LENGTH_BYTES);
    }
}
