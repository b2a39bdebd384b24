package org.example.codec;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.shareddb.protocol.auth.AuthWorker;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.handshake.Authenticator;
import io.shareddb.protocol.handshake.ServerLogin;
import io.shareddb.protocol.handshake.ServerLoginConfig;
import io.shareddb.protocol.wire.PayloadEncoder;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;

/** A MySQL server for the user {@code reader}, whose queries return this JVM's system properties. */
public final class PropertyServer implements AutoCloseable {
    private static final Credential PASSWORD = new Credential.PlainPassword("secret");
    private static final Authenticator USERS = attempt -> CompletableFuture.completedFuture(
            attempt.user().equals("reader") ? Optional.of(PASSWORD) : Optional.empty());

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final AuthWorker hashing = new AuthWorker(ForkJoinPool.commonPool());
    private final SecureRandom random = new SecureRandom();
    private final AtomicInteger connectionIds = new AtomicInteger();

    public static void main(String[] arguments) throws InterruptedException {
        try (PropertyServer server = new PropertyServer()) {
            System.out.println("Listening on port " + server.listen(3310));
            Thread.currentThread().join();
        }
    }

    /** Listens on loopback and returns the port. Port 0 selects a free one. */
    public int listen(int port) throws InterruptedException {
        Channel listener = new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        logIn(channel.pipeline());
                    }
                })
                .bind("127.0.0.1", port)
                .sync()
                .channel();
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    private void logIn(ChannelPipeline pipeline) {
        ServerLoginConfig greeting = ServerLoginConfig.of("8.0.0-properties", connectionIds.incrementAndGet());
        ServerLogin.addTo(pipeline, greeting, USERS, hashing, random)
                .session()
                .thenAccept(client -> pipeline.addLast(new CommandHandler(
                        client, pipeline.get(PayloadEncoder.class).sequence())));
    }

    @Override
    public void close() {
        loops.shutdownGracefully();
    }
}
