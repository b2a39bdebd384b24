package io.shareddb.log.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Gives an engine that replicates by itself one Unix domain socket for each other member's engine. The engines
 * therefore need neither an open port nor each other's addresses. Thread-safe.
 *
 * <p>Such engines exchange heartbeats. If a member sends nothing for a while, the mesh closes all connections to it.
 * The local engine then chooses another source, instead of waiting for its own, much longer timeouts.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes its channel.
public final class EngineMesh implements AutoCloseable {
    private static final long CHECK_INTERVAL_MILLIS = 250;

    private final MemberTunnels tunnels;
    private final Function<NodeId, Path> sockets;
    private final long maxSilentChecks;
    private final Map<NodeId, Channel> listeners = new HashMap<>(); // Guarded by this.

    /**
     * Offers the local engine to the other members.
     *
     * @param sockets returns the socket file of a member; the local engine listens on that of its own node
     * @param maxSilence more than the engines' heartbeat interval
     */
    public EngineMesh(MemberTunnels tunnels, Function<NodeId, Path> sockets, Duration maxSilence) {
        this.tunnels = tunnels;
        this.sockets = sockets;
        this.maxSilentChecks = maxSilence.toMillis() / CHECK_INTERVAL_MILLIS;
        Path engine = sockets.apply(tunnels.self());
        tunnels.serve(EngineTunnel.SERVICE, peer -> EngineTunnel.connectToEngine(peer, engine));
    }

    /** Creates the sockets of new members, and closes those of former members. Blocks briefly. */
    public synchronized void update(Collection<NodeId> members) throws IOException {
        for (NodeId node : List.copyOf(listeners.keySet())) {
            if (!members.contains(node)) {
                Objects.requireNonNull(listeners.remove(node)).close();
            }
        }
        for (NodeId node : members) {
            if (!node.equals(tunnels.self()) && !listeners.containsKey(node)) {
                listeners.put(node, new Route(node).listen());
            }
        }
    }

    @Override
    public synchronized void close() {
        listeners.values().forEach(listener -> listener.close().awaitUninterruptibly());
    }

    /** The local engine's connections to one member. Event loop only, except for {@link #listen}. */
    @ChannelHandler.Sharable
    private final class Route extends ChannelInboundHandlerAdapter {
        private final NodeId node;
        private final Set<Channel> connections = new HashSet<>();
        private int silentChecks;

        Route(NodeId node) {
            this.node = node;
        }

        Channel listen() throws IOException {
            Channel listener = EngineTunnel.bind(tunnels.loop(), sockets.apply(node), this::accept);
            Future<?> checks =
                    tunnels.loop().scheduleWithFixedDelay(this::check, 0, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            listener.closeFuture().addListener(closed -> {
                checks.cancel(false);
                disconnect();
            });
            return listener;
        }

        private void accept(Channel local) {
            if (silentChecks > maxSilentChecks) { // The engine's immediate retries fail too, until the next check.
                local.close();
                return;
            }
            connections.add(local);
            local.closeFuture().addListener(closed -> connections.remove(local));
            EngineTunnel.forward(local, tunnels.open(local.eventLoop(), node, EngineTunnel.SERVICE), this);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            silentChecks = 0;
            context.fireChannelRead(bytes);
        }

        private void check() {
            silentChecks = connections.isEmpty() ? 0 : silentChecks + 1;
            if (silentChecks > maxSilentChecks) {
                disconnect();
            }
        }

        private void disconnect() {
            List.copyOf(connections).forEach(Channel::close);
        }
    }
}
