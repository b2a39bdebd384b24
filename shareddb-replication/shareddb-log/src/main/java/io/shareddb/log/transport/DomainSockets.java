package io.shareddb.log.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;

/** Opens Unix domain sockets on the event loops of this package, such as the log's. Stateless. */
public final class DomainSockets {
    private DomainSockets() {}

    /** Starts to connect to the socket file {@code socket}. */
    public static ChannelFuture connect(EventLoopGroup loop, Path socket, ChannelHandler handler) {
        return new Bootstrap()
                .group(loop)
                .channel(Epoll.isAvailable() ? EpollDomainSocketChannel.class : NioDomainSocketChannel.class)
                .handler(handler)
                .connect(address(socket));
    }

    /** Starts to listen. Accepted channels do not read until their handler enables reading. */
    static ChannelFuture bind(EventLoopGroup loop, Path socket, ChannelHandler childHandler) {
        return new ServerBootstrap()
                .group(loop)
                .channel(
                        Epoll.isAvailable() ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(childHandler)
                .bind(address(socket));
    }

    private static SocketAddress address(Path socket) {
        return Epoll.isAvailable() ? new DomainSocketAddress(socket.toString()) : UnixDomainSocketAddress.of(socket);
    }
}
