package io.shareddb.log.transport;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.DaemonThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Opens and serves tunnels between the members of one cluster. A tunnel names its cluster and its node, so it fails if
 * another node has taken over the address. Thread-safe.
 */
public final class MemberTunnels implements AutoCloseable {
    private final SharedPort port;
    private final NettyLogTransport.Settings settings;
    private final ExecutorService resolver = Executors.newCachedThreadPool(DaemonThreads.factory("tunnel-resolver"));
    private final Map<InetSocketAddress, CompletableFuture<InetSocketAddress>> lookups = new ConcurrentHashMap<>();

    /** Creates tunnels with the identity, the addresses and the TLS setup of the log's transport. */
    public MemberTunnels(SharedPort port, NettyLogTransport.Settings settings) {
        this.port = port;
        this.settings = settings;
    }

    /**
     * Offers a service to the other members.
     *
     * @param receiver owns each authenticated channel, and must add its handlers and enable reading; runs on the
     *     channel's event loop
     */
    public void serve(String service, Consumer<Channel> receiver) {
        port.serveTunnel(settings.tls(), qualify(settings.self(), service), receiver);
    }

    /**
     * Connects to a service of another member. Does not block. Cancelling the result ends the attempt.
     *
     * @return the channel on {@code loop}; the caller must add its handlers, enable reading and speak first
     */
    public Future<Channel> open(EventLoop loop, NodeId node, String service) {
        Promise<Channel> opened = loop.newPromise();
        Optional<InetSocketAddress> address = settings.addresses().apply(node);
        if (address.isEmpty() || resolver.isShutdown()) {
            return opened.setFailure(new IOException("the address of " + node + " is unknown"));
        }
        var unused = resolve(address.get())
                .thenAcceptAsync(
                        resolved -> {
                            if (resolved.isUnresolved()) {
                                opened.tryFailure(new UnknownHostException(resolved.getHostString()));
                            } else if (!opened.isDone()) {
                                Tunnel.open(loop, resolved, settings.tls(), qualify(node, service), opened);
                            }
                        },
                        loop);
        return opened;
    }

    /** Shares one lookup among concurrent callers, so that a slow name server occupies one thread for each member. */
    private CompletableFuture<InetSocketAddress> resolve(InetSocketAddress address) {
        return lookups.computeIfAbsent(
                        address,
                        unused -> CompletableFuture.supplyAsync(
                                () -> new InetSocketAddress(address.getHostString(), address.getPort()), resolver))
                .whenComplete((resolved, failure) -> lookups.remove(address));
    }

    private String qualify(NodeId node, String service) {
        return settings.cluster() + "/" + node + "/" + service;
    }

    EventLoop loop() {
        return port.loop();
    }

    public NodeId self() {
        return settings.self();
    }

    @Override
    public void close() {
        resolver.shutdownNow();
    }
}
