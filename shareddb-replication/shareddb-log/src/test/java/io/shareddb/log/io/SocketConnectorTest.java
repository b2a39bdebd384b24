package io.shareddb.log.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SocketConnectorTest {
    @TempDir
    Path directory;

    private @Nullable EventLoopGroup loopsToStop;

    @AfterEach
    void stop() {
        if (loopsToStop != null) {
            loopsToStop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    static Stream<EventLoopGroup> loops() {
        return Stream.of(EventLoops.start(1, "test"), new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()));
    }

    @ParameterizedTest
    @MethodSource("loops")
    void connectsToFirstListeningAddress(EventLoopGroup loops) throws Exception {
        SocketAddress unbound = UnixDomainSocketAddress.of(directory.resolve("nobody"));
        SocketAddress unix = UnixDomainSocketAddress.of(directory.resolve("server"));
        loopsToStop = loops;
        try (ServerSocketChannel unixServer = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
                ServerSocketChannel tcpServer = ServerSocketChannel.open()) {
            unixServer.bind(unix);
            tcpServer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            SocketAddress tcp = tcpServer.getLocalAddress();

            assertThat(greeting(loops, List.of(unix, tcp), unixServer)).isEqualTo("unix: true");
            assertThat(greeting(loops, List.of(unbound, tcp), tcpServer)).isEqualTo("unix: false");
            assertThat(greeting(loops, List.of(unbound, unix, tcp), unixServer)).isEqualTo("unix: true");
        }
    }

    @ParameterizedTest
    @MethodSource("loops")
    void reportsFailureOfLastAddress(EventLoopGroup loops) throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        loopsToStop = loops;
        List<SocketAddress> addresses = List.of(
                UnixDomainSocketAddress.of(directory.resolve("nobody")),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        assertThatThrownBy(() -> connect(loops, addresses).get(10, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining("refused")
                .hasMessageContaining(String.valueOf(port));
    }

    /** Connects, makes {@code server} send a greeting immediately, and returns the text that the client received. */
    private static String greeting(EventLoopGroup loops, List<SocketAddress> addresses, ServerSocketChannel server)
            throws Exception {
        CompletableFuture<String> received = connect(loops, addresses);
        try (SocketChannel accepted = server.accept()) {
            accepted.write(ByteBuffer.wrap("unix: ".getBytes(StandardCharsets.UTF_8)));
            return received.get(10, TimeUnit.SECONDS);
        }
    }

    /** Connects and returns the first received text, followed by whether the channel is a Unix socket. */
    private static CompletableFuture<String> connect(EventLoopGroup loops, List<SocketAddress> addresses) {
        CompletableFuture<String> received = new CompletableFuture<>();
        SocketConnector.connectToFirst(loops.next(), addresses, Duration.ofSeconds(3), new SocketConnector.Listener() {
            @Override
            public void onConnected(Channel channel) {
                channel.pipeline().addLast(new SimpleChannelInboundHandler<ByteBuf>() {
                    private boolean active;

                    @Override
                    public void channelActive(ChannelHandlerContext ctx) {
                        active = true;
                    }

                    @Override
                    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
                        assertThat(active).isTrue();
                        received.complete(bytes.toString(StandardCharsets.UTF_8)
                                + !(channel.remoteAddress() instanceof InetSocketAddress));
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                        received.completeExceptionally(cause);
                    }
                });
            }

            @Override
            public void onConnectFailed(Throwable failure) {
                received.completeExceptionally(failure);
            }
        });
        return received;
    }
}
