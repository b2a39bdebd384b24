package io.shareddb.server.chaos;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.ReferenceCountUtil;
import io.shareddb.log.io.EventLoops;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A simulated network between nodes. Thread-safe; all work runs on one event loop.
 *
 * <p>Node {@code i} reaches node {@code j} through a forwarder at an address that is reserved for this pair. A hosts
 * file ({@code jdk.net.hosts.file}) resolves the node names in each JVM to its own forwarders.
 *
 * <p>A cut direction carries no data. As with TCP, no connection can be opened while either direction is cut. Data in
 * flight arrives after the network is healed, if the receiver is still connected.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A write or close fails only on a channel that is already closed.
public final class Network implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;
    private static final int FIRST_SUBNET = 16;
    private static final int SUBNETS = 224;

    private final int nodeCount;
    private final List<Set<Integer>> ports;
    private final int subnetOffset = ThreadLocalRandom.current().nextInt(SUBNETS);
    private final int[] moves; // Guarded by this.
    private final Map<Integer, List<Channel>> listeners = new HashMap<>(); // By target node. Guarded by this.
    private final EventLoopGroup group = EventLoops.start(1, "network");
    private final EventLoop loop = group.next();
    private final Direction[][] directions;

    /** The traffic from one node to another. Event loop only. */
    private static final class Direction {
        final Set<Pipe> pipes = new HashSet<>();
        // These connection attempts wait until the cut is healed.
        final List<Runnable> pendingConnects = new ArrayList<>();
        boolean cut;
        long delayMillis;
    }

    private Network(List<Set<Integer>> ports) {
        this.nodeCount = ports.size();
        this.ports = ports;
        this.moves = new int[nodeCount];
        directions = new Direction[nodeCount][nodeCount];
        for (Direction[] from : directions) {
            for (int to = 0; to < nodeCount; to++) {
                from[to] = new Direction();
            }
        }
    }

    /**
     * Starts the forwarders for all pairs of nodes.
     *
     * @param ports for each node, the ports on 127.0.0.1 that other nodes must be able to reach
     */
    static Network open(List<Set<Integer>> ports) throws InterruptedException {
        Network network = new Network(ports);
        for (int to = 0; to < ports.size(); to++) {
            network.forwardTo(to);
        }
        return network;
    }

    private synchronized void forwardTo(int to) throws InterruptedException {
        List<Channel> opened = new ArrayList<>();
        for (int from = 0; from < nodeCount; from++) {
            if (from != to) {
                for (int port : ports.get(to)) {
                    opened.add(listen(from, to, port));
                }
            }
        }
        listeners.getOrDefault(to, List.of()).forEach(Channel::close);
        listeners.put(to, opened);
    }

    /** Gives a stopped node a new host name and new addresses. Its former addresses refuse connections. */
    synchronized void move(int node) throws InterruptedException {
        moves[node]++;
        forwardTo(node);
    }

    private synchronized String address(int from, int to) {
        return "127." + (FIRST_SUBNET + (subnetOffset + moves[to]) % SUBNETS) + "." + (from + 1) + "." + (to + 1);
    }

    /** Returns the host name that a node advertises. */
    synchronized String hostName(int node) {
        return "node" + (node + 1) + (moves[node] == 0 ? "" : "-" + moves[node]) + ".chaos.test";
    }

    /** Writes the hosts file that {@code node} must use as {@code jdk.net.hosts.file}. */
    void writeHosts(int node, Path file) throws IOException {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        IntStream.range(0, nodeCount)
                .mapToObj(other -> (other == node ? "127.0.0.1" : address(node, other)) + " " + hostName(other))
                .forEach(lines::add);
        Path next = Files.write(Path.of(file + ".new"), lines, StandardCharsets.US_ASCII);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private Channel listen(int from, int to, int port) throws InterruptedException {
        return new ServerBootstrap()
                .group(group)
                .channel(EventLoops.serverChannel(group))
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel accepted) {
                        connect(accepted, from, to, port);
                    }
                })
                .bind(address(from, to), port)
                .sync()
                .channel();
    }

    /** Connects to the target as soon as neither direction is cut. */
    private void connect(Channel accepted, int from, int to, int port) {
        Direction outbound = directions[from][to];
        Direction inbound = directions[to][from];
        Direction blocking = outbound.cut ? outbound : inbound;
        if (blocking.cut) {
            blocking.pendingConnects.add(() -> connect(accepted, from, to, port));
            return;
        }
        Bootstrap bootstrap = new Bootstrap()
                .group(group)
                .channel(EventLoops.clientChannel(group))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                        if (context.pipeline().get(Pipe.class) == null) {
                            context.close(); // A read can fail before the connection attempt does.
                        } else {
                            context.fireExceptionCaught(cause);
                        }
                    }
                });
        bootstrap.connect("127.0.0.1", port).addListener(future -> {
            Channel target = ((io.netty.channel.ChannelFuture) future).channel();
            if (!future.isSuccess() || !accepted.isActive()) {
                accepted.close();
                target.close();
                return;
            }
            Pipe forward = new Pipe(accepted, target, outbound);
            Pipe reply = new Pipe(target, accepted, inbound);
            accepted.pipeline().addLast(forward);
            target.pipeline().addLast(reply);
            target.pipeline().addLast(new ResumeOnWritable(forward));
            accepted.pipeline().addLast(new ResumeOnWritable(reply));
        });
    }

    /** Forwards data from one channel to another, subject to the direction's cut and delay. Event loop only. */
    private static final class Pipe extends ChannelInboundHandlerAdapter {
        private final Channel source;
        private final Channel target;
        private final Direction direction;
        private final Queue<Runnable> delayed = new ArrayDeque<>();
        private long lastDueNanos = System.nanoTime();

        Pipe(Channel source, Channel target, Direction direction) {
            this.source = source;
            this.target = target;
            this.direction = direction;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            direction.pipes.add(this);
            source.closeFuture().addListener(closed -> {
                direction.pipes.remove(this);
                runDelayed(target::close);
            });
            updateAutoRead();
        }

        void updateAutoRead() {
            source.config().setAutoRead(!direction.cut && target.isWritable());
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            runDelayed(() -> {
                if (target.isActive()) {
                    target.writeAndFlush(message);
                } else {
                    ReferenceCountUtil.release(message);
                }
                updateAutoRead();
            });
        }

        /** Runs {@code task} after the direction's delay, in order of arrival. */
        private void runDelayed(Runnable task) {
            long now = System.nanoTime();
            long dueNanos = Math.max(lastDueNanos, now + TimeUnit.MILLISECONDS.toNanos(direction.delayMillis));
            lastDueNanos = dueNanos;
            if (dueNanos <= now && delayed.isEmpty()) {
                task.run();
            } else {
                delayed.add(task); // Timers with the same deadline may fire in any order.
                source.eventLoop().schedule(() -> delayed.remove().run(), dueNanos - now, TimeUnit.NANOSECONDS);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }

    /** A handler on the target channel of a pipe that resumes reading when the target becomes writable again. */
    private static final class ResumeOnWritable extends ChannelInboundHandlerAdapter {
        private final Pipe pipe;

        ResumeOnWritable(Pipe pipe) {
            this.pipe = pipe;
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            pipe.updateAutoRead();
        }
    }

    /** Blocks all traffic from one node to another, including the notification that a connection was closed. */
    public void cut(int from, int to) {
        change(from, to, direction -> direction.cut = true);
    }

    /** Adds latency to the traffic from one node to another. */
    void delay(int from, int to, Duration delay) {
        change(from, to, direction -> direction.delayMillis = delay.toMillis());
    }

    /** Closes the connections between two nodes. New connections remain possible. */
    public void reset(int one, int other) {
        for (Direction direction : List.of(directions[one][other], directions[other][one])) {
            runOnEventLoop(() -> List.copyOf(direction.pipes).forEach(pipe -> pipe.source.close()));
        }
    }

    /** Removes all cuts and delays. */
    public void heal() {
        for (int from = 0; from < nodeCount; from++) {
            for (int to = 0; to < nodeCount; to++) {
                change(from, to, direction -> {
                    direction.cut = false;
                    direction.delayMillis = 0;
                });
            }
        }
        for (Direction[] from : directions) {
            for (Direction direction : from) {
                runOnEventLoop(() -> {
                    List<Runnable> waiting = List.copyOf(direction.pendingConnects);
                    direction.pendingConnects.clear();
                    waiting.forEach(Runnable::run);
                });
            }
        }
    }

    private void change(int from, int to, Consumer<Direction> change) {
        Direction direction = directions[from][to];
        runOnEventLoop(() -> {
            change.accept(direction);
            direction.pipes.forEach(Pipe::updateAutoRead);
        });
    }

    private void runOnEventLoop(Runnable task) {
        loop.submit(task).awaitUninterruptibly(10, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }
}
