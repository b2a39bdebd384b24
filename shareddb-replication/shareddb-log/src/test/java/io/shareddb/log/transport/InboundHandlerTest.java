package io.shareddb.log.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InboundHandlerTest {
    private static final NodeId SELF = new NodeId("a");
    private static final NodeId PEER = new NodeId("b");

    private final List<String> events = new ArrayList<>();
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @BeforeEach
    void connect() {
        channel.freezeTime();
        FrameDecoder decoder = new FrameDecoder(Hello.MAX_BYTES);
        channel.pipeline().addLast(decoder, new InboundHandler("test", SELF, decoder, new Recorder(), new Recorder()));
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private static ByteBuf hello() {
        return new Hello("test", PEER, SELF).toFrame();
    }

    private void assertRefused(ByteBuf frame, String reason) {
        channel.writeInbound(frame);

        assertThat(events).singleElement().asString().contains(reason);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void peerThatExpectsAnotherNodeAtThisAddressIsRefused() {
        assertRefused(new Hello("test", PEER, new NodeId("former")).toFrame(), "expects node former");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # offset, value, reason
            0,        255,   at most 512
            1,        1,     at most 512
            4,        0,     not a Shared DB node
            9,        99,    protocol version 99
            10,       0,     empty or truncated
            10,       200,   empty or truncated
            """)
    void helloWithAWrongByteIsRefused(int offset, int value, String reason) {
        assertRefused(hello().setByte(offset, value), reason);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void connectionOutlivesTheTimeoutOnlyAfterAHello(boolean greets) {
        if (greets) {
            channel.writeInbound(hello());
        }
        channel.advanceTimeBy(Hello.TIMEOUT_SECONDS, TimeUnit.SECONDS);
        channel.runPendingTasks();

        assertThat(channel.isOpen()).isEqualTo(greets);
    }

    private final class Recorder implements InboundHandler.Events, LogTransport.Receiver {
        @Override
        public void onOpened(NodeId peer, Channel connection) {
            events.add("opened");
        }

        @Override
        public void onFailure(Channel connection, String peer, Throwable cause) {
            events.add(cause.toString());
        }

        @Override
        public void onFrame(NodeId from, ByteBuf frame) {
            events.add("frame");
        }

        @Override
        public void onBatchEnd() {}

        @Override
        public void onRefused(NodeId peer) {}
    }
}
