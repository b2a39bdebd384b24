package io.shareddb.log.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.Future;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.EventLoops;
import io.shareddb.log.tls.PendingConnections;
import io.shareddb.testing.GoldenFiles;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests streams over real sockets. Both sides of each tunnel run on one event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // The tests observe the other side.
class MultiplexerTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final MemberAddress PEER = new MemberAddress(new NodeId("peer"));
    private static final Duration SHORT_INTERVAL = Duration.ofMillis(10);
    private static final int TIMEOUT_SECONDS = 30;
    private static final int BUDGET_BYTES = 2 * Multiplexer.WINDOW_BYTES;

    private final EventLoopGroup loops = EventLoops.start(1, "streams");
    private final EventLoop loop = loops.next();
    private final SharedPort port = new SharedPort(ANY_PORT, ANY_PORT, new PendingConnections(4));
    private final MemberTunnels tunnels = new MemberTunnels(
            port,
            new NettyLogTransport.Settings(
                    "cluster", PEER.node(), port.address(), node -> Optional.of(port.address()), Optional.empty()));
    private final WindowBudget windows = new WindowBudget(BUDGET_BYTES);
    private final BlockingQueue<End> accepted = new LinkedBlockingQueue<>();

    MultiplexerTest() throws IOException {
        serve("streams", tunnel -> Multiplexer.serve(tunnel, windows, stream -> accepted.add(new End(stream))));
    }

    /** One end of a stream, which collects its input. */
    private static final class End extends SimpleChannelInboundHandler<ByteBuf> {
        final Channel channel;
        final ByteArrayOutputStream input = new ByteArrayOutputStream();
        private final CompletableFuture<byte[]> allInput = new CompletableFuture<>();
        volatile Runnable afterRead = () -> {};

        End(Channel channel) {
            this.channel = channel;
            channel.pipeline().addLast(this);
        }

        ChannelFuture send(byte[] bytes) {
            return channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
        }

        byte[] awaitEnd() throws Exception {
            return allInput.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            input.writeBytes(ByteBufUtil.getBytes(bytes));
            afterRead.run();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            allInput.complete(input.toByteArray());
        }
    }

    @AfterEach
    void stop() {
        tunnels.close();
        port.close();
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private void serve(String service, Consumer<Channel> receiver) {
        tunnels.serve(service, tunnel -> ChannelHandover.move(tunnel, loop, () -> receiver.accept(tunnel)));
    }

    private <T> T onLoop(Callable<T> task) throws Exception {
        return loop.submit(task).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private Channel connect(String service) throws Exception {
        return tunnels.open(loop, PEER.node(), service).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private End open() throws Exception {
        Channel stream = onLoop(() -> tunnels.openStream(loop, PEER, "streams")).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return onLoop(() -> new End(stream));
    }

    private End accept() throws InterruptedException {
        return Objects.requireNonNull(accepted.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    /** Returns once the frames that were sent earlier have arrived, in both directions. */
    private void roundTrip() throws Exception {
        End client = open();
        accept().send(new byte[] {1}).addListener(ChannelFutureListener.CLOSE);
        assertThat(client.awaitEnd()).containsExactly(1);
    }

    /** The recorded peer opens the service and a stream, sends "hello", and closes the stream. */
    @Test
    @ExtendWith(GoldenFiles.class)
    void tunnelOfAnEarlierBuildIsServed() throws Exception {
        try (Socket peer =
                new Socket(port.address().getAddress(), port.address().getPort())) {
            peer.setSoTimeout(TIMEOUT_SECONDS * 1_000);
            peer.getOutputStream().write(GoldenFiles.readHex("tunnel.hex", "greeting"));
            assertThat(peer.getInputStream().read()).isEqualTo(1);
            peer.getOutputStream().write(GoldenFiles.readHex("tunnel.hex", "frames"));

            assertThat(accept().awaitEnd()).asString(UTF_8).isEqualTo("hello");
        }
    }

    @Test
    void streamFailsWithAReasonOnceTheNodeIsStopping() {
        tunnels.close();

        assertThatThrownBy(this::open).cause().isInstanceOf(IOException.class).hasMessage("this node is stopping");
    }

    @Test
    void streamsShareOneTunnelAndKeepTheirBytesInOrder() throws Exception {
        Random random = new Random(Seed.of(1));
        List<End> senders = new ArrayList<>();
        List<End> receivers = new ArrayList<>();
        List<byte[]> contents = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            List<End> ends = List.of(open(), accept());
            End receiver = ends.get(i % 2);
            Random pauses = new Random(random.nextLong());
            receiver.afterRead = () -> {
                receiver.channel.config().setAutoRead(pauses.nextBoolean());
                loop.execute(() -> receiver.channel.config().setAutoRead(true));
            };
            receivers.add(receiver);
            senders.add(ends.get(1 - i % 2));
            contents.add(new byte[random.nextInt(4 * Multiplexer.WINDOW_BYTES)]);
            random.nextBytes(contents.get(i));
        }
        onLoop(() -> {
            for (int i = 0; i < senders.size(); i++) {
                ByteBuf rest = Unpooled.wrappedBuffer(contents.get(i));
                while (rest.isReadable()) {
                    int bytes = Math.min(rest.readableBytes(), random.nextInt(1 << random.nextInt(18)));
                    senders.get(i).send(ByteBufUtil.getBytes(rest.readSlice(bytes)));
                }
                senders.get(i).send(new byte[0]).addListener(ChannelFutureListener.CLOSE);
            }
            return true;
        });
        for (int i = 0; i < receivers.size(); i++) {
            assertThat(receivers.get(i).awaitEnd()).isEqualTo(contents.get(i));
        }
        assertThat(senders.stream().map(end -> end.channel.parent()).distinct()).hasSize(2);
    }

    @Test
    void pausedStreamStopsOnlyItsOwnSender() throws Exception {
        End sender = open();
        End receiver = accept();
        receiver.channel.config().setAutoRead(false);
        ChannelFuture window = sender.send(new byte[Multiplexer.WINDOW_BYTES]);
        ChannelFuture rest = sender.send(new byte[Multiplexer.WINDOW_BYTES]);
        window.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        roundTrip();
        assertThat(rest.isDone()).isFalse();
        assertThat(sender.channel.isWritable()).isFalse();
        assertThat(receiver.input.size()).isZero();

        receiver.channel.config().setAutoRead(true);
        rest.addListener(ChannelFutureListener.CLOSE);
        assertThat(receiver.awaitEnd()).hasSize(2 * Multiplexer.WINDOW_BYTES);
    }

    @Test
    void pausedStreamsShareABudget() throws Exception {
        List<End> senders = new ArrayList<>();
        List<End> receivers = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            senders.add(open());
            receivers.add(accept());
            receivers.get(i).channel.config().setAutoRead(false);
            senders.get(i).send(new byte[Multiplexer.WINDOW_BYTES]);
        }
        roundTrip();
        senders.forEach(sender -> sender.channel.close());
        long held = 0;
        for (End receiver : receivers) {
            held += receiver.awaitEnd().length;
        }
        assertThat(held).isBetween((long) BUDGET_BYTES, 4L * BUDGET_BYTES + 100 * Multiplexer.MIN_WINDOW_BYTES);

        End alone = open(); // The closed streams have returned their shares.
        accept().channel.config().setAutoRead(false);
        alone.send(new byte[Multiplexer.WINDOW_BYTES]).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void creditDoesNotSendWhatWasNotFlushed() throws Exception {
        End sender = open();
        End receiver = accept();
        ChannelFuture flushed = onLoop(() -> {
            ChannelFuture result = sender.send(new byte[2 * Multiplexer.WINDOW_BYTES]);
            sender.channel.write(Unpooled.wrappedBuffer(new byte[1]));
            return result;
        });
        flushed.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        roundTrip();
        sender.channel.close();
        assertThat(receiver.awaitEnd()).hasSize(2 * Multiplexer.WINDOW_BYTES);
    }

    @Test
    void lostTunnelEndsItsStreamsAfterTheirInputAndIsReplaced() throws Exception {
        End client = open();
        End server = accept();
        client.channel.config().setAutoRead(false);
        server.send(new byte[] {7});
        roundTrip();
        server.channel.parent().close();
        assertThat(client.awaitEnd()).containsExactly(7);
        assertThat(server.awaitEnd()).isEmpty();
        roundTrip();
    }

    @Test
    void missingServiceFailsTheAttempt() throws Exception {
        Future<Channel> attempt = onLoop(() -> tunnels.openStream(loop, PEER, "unknown"));
        assertThat(attempt.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(attempt.cause()).hasMessageContaining("does not serve");
    }

    @Test
    void silentPeerLosesItsStreams() throws Exception {
        serve("impatient", tunnel -> Multiplexer.start(tunnel, stream -> {}, SHORT_INTERVAL));
        serve("silent", tunnel -> {});
        Channel silentClient = connect("impatient");
        End unserved = onLoop(() -> new End(silentClient.read()));
        Channel toSilentServer = connect("silent");
        End stream = onLoop(() ->
                new End(Multiplexer.start(toSilentServer, null, SHORT_INTERVAL).open(PEER)));
        assertThat(unserved.awaitEnd()).isEmpty();
        assertThat(stream.awaitEnd()).isEmpty();
    }

    @Test
    @Tag(Tags.SLOW)
    void newStreamsAvoidAStalledTunnel() throws Exception {
        serve("streams", tunnel -> {});
        Channel stalled = open().channel.parent();
        serve("streams", tunnel -> Multiplexer.serve(tunnel, windows, stream -> {}));
        while (open().channel.parent().equals(stalled)) {
            assertThat(stalled.closeFuture().await(100)).isFalse();
        }
        assertThat(stalled.isActive()).isTrue();
    }

    @Test
    void failedAllocationMovesNoBytesToAnotherStream() throws Exception {
        End failing = open();
        End receiver = accept();
        End other = open();
        accept();
        failing.channel.parent().config().setAllocator(new AbstractByteBufAllocator(true) {
            @Override
            protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
                return Unpooled.buffer(initialCapacity, initialCapacity);
            }

            @Override
            protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
                return Unpooled.directBuffer(initialCapacity, initialCapacity);
            }

            @Override
            public boolean isDirectBufferPooled() {
                return true;
            }
        });
        onLoop(() -> failing.send(new byte[3_000])); // These buffers cannot grow.
        for (int i = 0; i < 4; i++) {
            onLoop(() -> other.send(new byte[1_000]));
        }
        failing.channel.parent().close();
        assertThat(receiver.awaitEnd()).isEmpty();
    }

    @Test
    void idleStreamOutlivesATunnelWithoutStreams() throws Exception {
        Channel used = connect("streams");
        Channel unused = connect("streams");
        Channel stream = onLoop(() -> {
            Channel opened = Multiplexer.start(used, null, SHORT_INTERVAL).open(PEER);
            Multiplexer.start(unused, null, SHORT_INTERVAL);
            return opened;
        });
        assertThat(unused.closeFuture().await(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .isTrue();
        assertThat(stream.isActive()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00000001" + "05000000", // an unknown type
                "00000001" + "00004001", // one byte more than a frame may have
                "00000001" + "01000000" + "00000001" + "01000000" // two OPEN frames for one stream
            })
    void invalidFrameClosesTheTunnel(String hex) throws Exception {
        serve("patient", tunnel -> Multiplexer.start(tunnel, stream -> {}, Duration.ofDays(1)));
        Channel tunnel = connect("patient");
        End raw = onLoop(() -> new End(tunnel.read()));
        raw.send(ByteBufUtil.decodeHexDump(hex));
        assertThat(raw.awaitEnd()).isEmpty();
    }

    @Test
    void peerThatExceedsTheWindowLosesTheTunnel() throws Exception {
        serve(
                "paused",
                tunnel -> Multiplexer.start(tunnel, stream -> stream.config().setAutoRead(false), Duration.ofDays(1)));
        Channel tunnel = connect("paused");
        End raw = onLoop(() -> new End(tunnel));
        tunnel.config().setAutoRead(true);
        ByteBuf frames = Unpooled.buffer().writeInt(1).writeByte(1).writeMedium(0);
        for (int sent = 0; sent <= Multiplexer.WINDOW_BYTES; sent += Multiplexer.MAX_DATA_BYTES) {
            frames.writeInt(1)
                    .writeByte(0)
                    .writeMedium(Multiplexer.MAX_DATA_BYTES)
                    .writeZero(Multiplexer.MAX_DATA_BYTES);
        }
        tunnel.writeAndFlush(frames);
        assertThat(ByteBufUtil.hexDump(raw.awaitEnd())).isIn("", "00000001" + "0303c000"); // The first credit.
    }
}
