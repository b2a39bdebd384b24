package io.shareddb.proxy.endpoint;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import io.shareddb.log.tls.PendingConnections;
import io.shareddb.proxy.config.ProxyConfig;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reads the PROXY protocol header of one connection from a listed load balancer, and then starts the login. The header
 * is mandatory, because a client could otherwise send its own through a balancer that adds none. Event loop only.
 *
 * @see <a href="https://www.haproxy.org/download/3.0/doc/proxy-protocol.txt">The PROXY protocol</a>
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failure to close the channel is harmless.
public final class ProxyProtocol extends SimpleChannelInboundHandler<HAProxyMessage> {
    private static final int MAX_EXTENSION_BYTES = 2048;
    private static final AttributeKey<InetSocketAddress> CLIENT = AttributeKey.valueOf(ProxyProtocol.class, "client");
    private static final AttributeKey<InetSocketAddress> SERVER = AttributeKey.valueOf(ProxyProtocol.class, "server");

    private final InetSocketAddress balancer;
    private final PendingConnections pending;
    private final Consumer<Channel> acceptor;
    private final Future<?> timeout;

    private ProxyProtocol(Channel channel, ProxyConfig config, PendingConnections pending, Consumer<Channel> acceptor) {
        this.balancer = clientAddress(channel);
        this.pending = pending;
        this.acceptor = acceptor;
        long millis = config.timeouts().handshake().toMillis();
        this.timeout = channel.eventLoop().schedule(() -> refuse(channel), millis, TimeUnit.MILLISECONDS);
    }

    /** Passes a new connection to {@code acceptor}: after its header if it comes from a balancer, or else at once. */
    static void accept(Channel channel, ProxyConfig config, PendingConnections pending, Consumer<Channel> acceptor) {
        if (config.ingress().balancers().allows(clientAddress(channel).getAddress())) {
            pending.add(clientAddress(channel), channel::isOpen, channel::close);
            channel.pipeline().addLast(new HAProxyMessageDecoder(MAX_EXTENSION_BYTES));
            channel.pipeline().addLast(new ProxyProtocol(channel, config, pending, acceptor));
        } else {
            acceptor.accept(channel);
        }
    }

    /** Returns the address of the client, which may be behind a balancer. Access rules must use this address. */
    public static InetSocketAddress clientAddress(Channel channel) {
        return channel.hasAttr(CLIENT) ? channel.attr(CLIENT).get() : (InetSocketAddress) channel.remoteAddress();
    }

    /** Returns the address that the client has dialed. The management API's sessions get the client port. */
    public static InetSocketAddress serverAddress(Channel channel, ProxyConfig config) {
        if (channel.hasAttr(SERVER)) {
            return channel.attr(SERVER).get();
        }
        if (!(channel.localAddress() instanceof InetSocketAddress local)) {
            return new InetSocketAddress(config.port());
        }
        boolean loopback = local.isUnresolved() || local.getAddress().isLoopbackAddress();
        int port = loopback ? config.port() : config.ingress().advertisedPort();
        return new InetSocketAddress(local.getAddress(), port == 0 ? local.getPort() : port);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HAProxyMessage header) throws UnknownHostException {
        Channel channel = ctx.channel();
        if (!channel.isActive()) {
            return;
        }
        // Other headers, such as those of health checks, leave the balancer itself as the client.
        HAProxyProxiedProtocol protocol = header.proxiedProtocol();
        if (protocol == HAProxyProxiedProtocol.TCP4 || protocol == HAProxyProxiedProtocol.TCP6) {
            InetSocketAddress client = parse(header.sourceAddress(), header.sourcePort());
            // A client on the balancer's machine must not get the rights of a client on this one.
            if (!mayBeLocal(client.getAddress()) || balancer.getAddress().isLoopbackAddress()) {
                channel.attr(CLIENT).set(client);
            }
            channel.attr(SERVER).set(parse(header.destinationAddress(), header.destinationPort()));
        }
        acceptor.accept(channel);
        ctx.fireChannelActive(); // The new handlers have missed this event.
        ctx.pipeline().remove(this);
    }

    private static InetSocketAddress parse(String host, int port) throws UnknownHostException {
        return new InetSocketAddress(InetAddress.getByAddress(NetUtil.createByteArrayFromIpAddressString(host)), port);
    }

    private static boolean mayBeLocal(InetAddress address) {
        return address.isLoopbackAddress()
                || address.isAnyLocalAddress()
                || (address instanceof Inet6Address ipv6 && ipv6.isIPv4CompatibleAddress()); // such as ::127.0.0.1
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            ctx.close(); // A TCP health check ends with a reset.
        } else {
            refuse(ctx.channel());
        }
    }

    private static void refuse(Channel channel) {
        String host = clientAddress(channel).getAddress().getHostAddress();
        Admission.REFUSALS.warn("this node", host, host, "it is in PROXY_PROTOCOL_FROM, but sent no valid header");
        channel.close();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        timeout.cancel(false);
        pending.remove(balancer);
    }
}
