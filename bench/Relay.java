import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;

/**
 * The cheapest proxy that Java and Netty allow: one thread that copies bytes and parses no statement. It shows how much
 * of a node's cost belongs to that platform. With {@code tls}, it encrypts the server's side, as a follower must.
 *
 * <pre>java -cp 'shareddb-server/shareddb-launcher/target/lib/*' bench/Relay.java PORT SERVER_PORT [tls]</pre>
 *
 * <p>The relay is for loopback only. It verifies no certificate, and expects each login packet in a single read.
 */
public final class Relay {
    private static final String HOST = "127.0.0.1";

    public static void main(String[] args) throws Exception {
        SslContext tls = args.length < 3
                ? null
                : SslContextBuilder.forClient()
                        .sslProvider(SslProvider.OPENSSL)
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .endpointIdentificationAlgorithm(null)
                        .build();
        new ServerBootstrap()
                .group(new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory()))
                .channel(EpollServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel client) {
                        connect(client, Integer.parseInt(args[1]), tls);
                    }
                })
                .bind(HOST, Integer.parseInt(args[0]))
                .sync();
    }

    private static void connect(Channel client, int serverPort, SslContext tls) {
        Channel server = new Bootstrap()
                .group(client.eventLoop())
                .channel(EpollSocketChannel.class)
                .handler(new Copy(client))
                .connect(HOST, serverPort)
                .channel();
        client.pipeline().addLast(new Copy(server));
        if (tls != null) {
            client.pipeline().addFirst(new StartTls(server, tls));
        }
    }

    private static final class Copy extends ChannelInboundHandlerAdapter {
        private final Channel target;

        Copy(Channel target) {
            this.target = target;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            target.writeAndFlush(bytes, target.voidPromise());
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            target.close();
        }
    }

    /** Sends an {@code SSLRequest} before the client's login packet, and hides it from the sequence numbers. */
    private static final class StartTls extends ChannelInboundHandlerAdapter {
        private static final int SEQUENCE = 3; // This and the next two constants are offsets in a packet.
        private static final int PAYLOAD = 4;
        private static final int SSL_REQUEST_END = PAYLOAD + 32;
        private static final int CLIENT_SSL = 0x800;

        private final Channel server;
        private final SslContext tls;

        StartTls(Channel server, SslContext tls) {
            this.server = server;
            this.tls = tls;
        }

        @Override
        public void channelRead(ChannelHandlerContext client, Object message) {
            ByteBuf packet = (ByteBuf) message;
            if (packet.getByte(SEQUENCE) == 1) {
                packet.setIntLE(PAYLOAD, packet.getIntLE(PAYLOAD) | CLIENT_SSL);
                server.writeAndFlush(packet.copy(0, SSL_REQUEST_END).setMediumLE(0, SSL_REQUEST_END - PAYLOAD));
                server.pipeline().addFirst(tls.newHandler(server.alloc()), renumberResponses(client));
            }
            client.fireChannelRead(packet.setByte(SEQUENCE, packet.getByte(SEQUENCE) + 1));
        }

        private ChannelInboundHandlerAdapter renumberResponses(ChannelHandlerContext client) {
            return new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object message) {
                    ByteBuf packet = (ByteBuf) message;
                    boolean loggedIn = packet.getByte(PAYLOAD) == 0;
                    context.fireChannelRead(packet.setByte(SEQUENCE, packet.getByte(SEQUENCE) - 1));
                    if (loggedIn) {
                        context.pipeline().remove(this);
                        client.pipeline().remove(StartTls.this);
                    }
                }
            };
        }
    }
}
