package io.shareddb.proxy.mysql.simulation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One end of a connection. Each flush, and the close, reaches the other end as an event of the scheduler. */
@SuppressWarnings("FutureReturnValueIgnored") // An embedded channel closes at once.
final class SimulatedSocket extends EmbeddedChannel {
    static final SocketAddress LOOPBACK = new InetSocketAddress(InetAddress.getLoopbackAddress(), 3307);
    private static final int MAX_TRACED_BYTES = 70;

    private final Scheduler scheduler;
    private final String name;
    private final SocketAddress remoteAddress;
    private final Scheduler.Lane input;
    private @Nullable SimulatedSocket peer; // Null once the connection is cut.
    private boolean readsAtOnce;

    /** The two ends of a connection. */
    record Connection(SimulatedSocket client, SimulatedSocket server) {
        /** Connects two ends, whose names appear in the trace. */
        static Connection open(Scheduler scheduler, String client, String server, SocketAddress serverAddress) {
            SimulatedSocket clientEnd = new SimulatedSocket(scheduler, server + " -> " + client, serverAddress);
            SimulatedSocket serverEnd = new SimulatedSocket(scheduler, client + " -> " + server, LOOPBACK);
            clientEnd.peer = serverEnd;
            serverEnd.peer = clientEnd;
            return new Connection(clientEnd, serverEnd);
        }

        boolean isOpen() {
            return client.isOpen() || server.isOpen();
        }

        List<Scheduler.Lane> lanes() {
            return List.of(client.input, server.input);
        }

        /** Loses the bytes in transit. Each end then notices the loss at its own time. */
        void cut() {
            for (SimulatedSocket end : List.of(client, server)) {
                end.peer = null;
                end.input.clear();
                end.input.post("reset", end::close);
            }
        }

        @Override
        public String toString() {
            return server.name;
        }
    }

    private SimulatedSocket(Scheduler scheduler, String name, SocketAddress remoteAddress) {
        super(DefaultChannelId.newInstance(), /* register= */ false, /* hasDisconnect= */ false);
        this.scheduler = scheduler;
        this.name = name;
        this.remoteAddress = remoteAddress;
        this.input = scheduler.newLane(name);
        config().setAllocator(scheduler.allocator());
        try {
            register();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Makes this end receive without a delay, so that a test sees the state in which the other end has written. */
    void readAtOnce() {
        readsAtOnce = true;
    }

    /** Returns the loop of the whole simulation, because a session and its backends must share one. */
    @Override
    public EventLoop eventLoop() {
        return scheduler.loop();
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return remoteAddress;
    }

    @Override
    protected SocketAddress localAddress0() {
        return LOOPBACK;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer flushed) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (Object message = flushed.current(); message != null; message = flushed.current()) {
            bytes.writeBytes(ByteBufUtil.getBytes((ByteBuf) message));
            flushed.remove();
        }
        if (peer != null && bytes.size() > 0) {
            peer.receive(bytes.toByteArray());
        }
    }

    private void receive(byte[] bytes) {
        Runnable read = () -> {
            if (isOpen()) {
                pipeline().fireChannelRead(alloc().buffer(bytes.length).writeBytes(bytes));
                pipeline().fireChannelReadComplete();
            }
        };
        if (readsAtOnce) {
            read.run();
        } else {
            input.post(() -> printable(bytes), this::isReading, read);
        }
    }

    private boolean isReading() {
        return config().isAutoRead() || !isOpen();
    }

    private static String printable(byte[] bytes) {
        return new String(bytes, 0, Math.min(bytes.length, MAX_TRACED_BYTES), StandardCharsets.ISO_8859_1)
                .replaceAll("[^ -~]", ".");
    }

    @Override
    protected void doClose() throws Exception {
        super.doClose();
        SimulatedSocket other = peer;
        if (other != null && other.isOpen()) {
            other.input.post(() -> "end of stream", other::isReading, other::close);
        }
    }
}
