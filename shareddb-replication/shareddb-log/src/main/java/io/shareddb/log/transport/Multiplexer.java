package io.shareddb.log.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries many byte streams in one tunnel. The frames of one pass of the event loop share one system call and one TLS
 * record. Event loop only.
 *
 * <pre>
 * int&lt;4&gt; stream id | int&lt;1&gt; type | int&lt;3&gt; value, all big endian
 * 0 DATA    the value is the number of bytes that follow, at most 16,384
 * 1 OPEN    opens a stream; only the side that has connected sends it
 * 2 CLOSE   ends both directions of a stream
 * 3 CREDIT  the receiver accepts this many further bytes; a new stream starts with 16,384
 * 4 PING    sent regularly by the side that has connected, and echoed by the other side; the stream id is 0
 * </pre>
 *
 * <p>A stream may have up to {@link #WINDOW_BYTES} unconsumed bytes in each direction, as in HTTP/2 (RFC 9113, section
 * 5.2). The tunnel itself is always read, so a slow stream delays no other stream.
 *
 * <p>A tunnel closes with all its streams after 16 seconds without a frame, so that a peer whose process hangs does not
 * keep the locks of its sessions. The {@link Tunnel} itself detects a lost machine or network sooner.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes the tunnel.
public final class Multiplexer extends ByteToMessageDecoder {
    /** The most bytes that one stream buffers for a consumer that has stopped reading. */
    public static final int WINDOW_BYTES = 256 << 10;

    static final int MIN_WINDOW_BYTES = 16 << 10;
    static final int MAX_DATA_BYTES = 16 << 10;
    static final Duration PING_INTERVAL = Duration.ofSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(Multiplexer.class);
    private static final int HEADER_BYTES = 8;
    private static final int BATCH_BYTES = 32 << 10;
    private static final int MAX_SILENT_INTERVALS = 8;
    private static final int MAX_UNUSED_INTERVALS = 30;

    /** The frame types, in the order of their codes. */
    private enum Type {
        DATA,
        OPEN,
        CLOSE,
        CREDIT,
        PING;

        static final List<Type> ALL = List.of(values());
    }

    private final Channel tunnel;
    private final WindowBudget windows;
    private final @Nullable Consumer<Channel> acceptor; // Null on the side that opens the streams.
    private final IntObjectMap<StreamChannel> streams = new IntObjectHashMap<>();
    private final Queue<StreamChannel> readable = new ArrayDeque<>();
    private final Queue<StreamChannel> awaitingRoom = new ArrayDeque<>();
    private final Runnable flushTask = this::flush;
    private @Nullable ByteBuf batch; // Ours until it is written.
    private int lastId;
    private int silentIntervals;
    private int unusedIntervals;

    private Multiplexer(
            Channel tunnel, WindowBudget windows, @Nullable Consumer<Channel> acceptor, Duration pingInterval) {
        this.tunnel = tunnel;
        this.windows = windows;
        this.acceptor = acceptor;
        long nanos = pingInterval.toNanos();
        Future<?> timer = tunnel.eventLoop().scheduleWithFixedDelay(this::check, nanos, nanos, TimeUnit.NANOSECONDS);
        tunnel.closeFuture().addListener(closed -> timer.cancel(false));
    }

    /**
     * Serves the streams that the peer opens. The caller must be on the event loop of {@code tunnel}.
     *
     * @param windows limits the input that the streams hold while their handlers do not read
     * @param acceptor owns each new stream, which is active and reads automatically, and must add its handlers
     */
    public static void serve(Channel tunnel, WindowBudget windows, Consumer<Channel> acceptor) {
        new Multiplexer(tunnel, windows, acceptor, PING_INTERVAL).install();
    }

    /** Takes over {@code tunnel}, with full windows. Without an {@code acceptor}, this side opens the streams. */
    static Multiplexer start(Channel tunnel, @Nullable Consumer<Channel> acceptor, Duration pingInterval) {
        return new Multiplexer(tunnel, new WindowBudget(Long.MAX_VALUE), acceptor, pingInterval).install();
    }

    private Multiplexer install() {
        tunnel.pipeline().addLast(this);
        tunnel.config().setWriteBufferWaterMark(WriteBufferWaterMark.DEFAULT).setAutoRead(true);
        return this;
    }

    Channel tunnel() {
        return tunnel;
    }

    /** Returns whether a ping has been unanswered for a whole interval. */
    boolean isStalled() {
        return silentIntervals > 1;
    }

    /** Opens a stream, which can be written at once. It closes if the tunnel has closed. */
    Channel open(SocketAddress remote) {
        do {
            lastId++;
        } while (streams.containsKey(lastId));
        write(lastId, Type.OPEN, 0);
        StreamChannel stream = add(lastId, remote);
        if (!tunnel.isActive()) {
            tunnel.eventLoop().execute(stream::closeAfterInput); // The caller first adds its handlers.
        }
        return stream;
    }

    private StreamChannel add(int id, SocketAddress remote) {
        StreamChannel stream = new StreamChannel(this, windows, id, remote);
        streams.put(id, stream);
        unusedIntervals = 0;
        tunnel.eventLoop().register(stream);
        windows.add(stream);
        stream.grantCredit();
        return stream;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
        silentIntervals = 0;
        while (in.readableBytes() >= HEADER_BYTES && tunnel.isActive()) {
            int start = in.readerIndex();
            int code = in.getUnsignedByte(start + 4);
            int value = in.getUnsignedMedium(start + 5);
            Type type = code < Type.ALL.size() ? Type.ALL.get(code) : null;
            int dataBytes = type == Type.DATA ? value : 0;
            if (type == null || dataBytes > MAX_DATA_BYTES) {
                throw new CorruptedFrameException("invalid frame: type=" + code + " value=" + value);
            }
            if (in.readableBytes() < HEADER_BYTES + dataBytes) {
                return;
            }
            onFrame(in.getInt(start), type, value, in.skipBytes(HEADER_BYTES).readSlice(dataBytes));
        }
    }

    private void onFrame(int id, Type type, int value, ByteBuf data) {
        StreamChannel stream = streams.get(id);
        if (type == Type.OPEN) {
            if (acceptor == null || stream != null) {
                throw new CorruptedFrameException("the peer may not open the stream " + id);
            }
            acceptor.accept(add(id, tunnel.remoteAddress()));
        } else if (type == Type.PING && acceptor != null) {
            write(0, Type.PING, 0);
        } else if (stream != null) { // Otherwise this side has closed the stream while the frame was in flight.
            switch (type) {
                case DATA -> {
                    if (stream.receive(data)) {
                        readable.add(stream);
                    }
                }
                case CLOSE -> streams.remove(id).closeAfterInput();
                case CREDIT -> stream.addCredit(value);
                case OPEN, PING -> {}
            }
        }
    }

    /** Delivers the input only now, so that a response in several frames reaches its consumer in one piece. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        for (StreamChannel stream = readable.poll(); stream != null; stream = readable.poll()) {
            stream.deliver();
        }
        super.channelReadComplete(context);
    }

    /** Sends {@code bytes} bytes of {@code data}, which stays the caller's and keeps its reader index. */
    void sendData(int id, ByteBuf data, int bytes) {
        write(id, Type.DATA, bytes).writeBytes(data, data.readerIndex(), bytes);
    }

    void sendCredit(int id, int bytes) {
        write(id, Type.CREDIT, bytes);
    }

    /** Forgets a stream that has closed, and notifies the peer unless the peer has closed it. */
    void remove(int id) {
        StreamChannel stream = streams.remove(id);
        if (stream != null) {
            awaitingRoom.remove(stream);
            write(id, Type.CLOSE, 0);
            flush(); // A node that is stopping may close the tunnel before a task could run.
        }
    }

    /** Returns whether the tunnel accepts more data. */
    boolean hasRoom() {
        if (batch != null && batch.readableBytes() >= BATCH_BYTES) {
            flush();
        }
        return tunnel.isWritable();
    }

    /** Resumes {@code stream} when the tunnel has room, after the streams that are already waiting. */
    void awaitRoom(StreamChannel stream) {
        awaitingRoom.add(stream);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (tunnel.isWritable()) { // This event can occur inside a stream's own write.
            tunnel.eventLoop().execute(this::resumeWriters);
        }
    }

    private void resumeWriters() {
        while (!awaitingRoom.isEmpty() && hasRoom()) {
            awaitingRoom.remove().onRoom();
        }
    }

    /**
     * Appends a header to the batch, and returns the batch, which has room for the frame's data. A failure closes the
     * tunnel, because a missing or partial frame would corrupt other streams.
     */
    private ByteBuf write(int id, Type type, int value) {
        try {
            if (batch == null) {
                tunnel.eventLoop().execute(flushTask);
                batch = tunnel.alloc().ioBuffer(2048);
            }
            batch.ensureWritable(HEADER_BYTES + (type == Type.DATA ? value : 0));
        } catch (RuntimeException | OutOfMemoryError e) {
            log.warn("closing the tunnel to {}: {}", tunnel.remoteAddress(), e.toString());
            abort();
            throw e;
        }
        return batch.writeInt(id).writeByte(Type.ALL.indexOf(type)).writeMedium(value);
    }

    private void flush() {
        ByteBuf frames = batch;
        batch = null;
        if (frames != null && tunnel.isActive()) {
            tunnel.writeAndFlush(frames, tunnel.voidPromise());
        } else if (frames != null) {
            frames.release();
        }
    }

    /** Closes the tunnel at once. The TLS handler would first wait until it has sent its own last message. */
    private void abort() {
        tunnel.unsafe().close(tunnel.voidPromise());
    }

    /** Counts intervals instead of time, so that a pause of this process does not count as the peer's silence. */
    private void check() {
        if (++silentIntervals > MAX_SILENT_INTERVALS) {
            log.info("closing a silent tunnel: peer={} streams={}", tunnel.remoteAddress(), streams.size());
            abort();
        } else if (acceptor == null && streams.isEmpty() && ++unusedIntervals > MAX_UNUSED_INTERVALS) {
            abort();
        } else if (acceptor == null) {
            write(0, Type.PING, 0);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        super.channelInactive(context);
        List<StreamChannel> lost = List.copyOf(streams.values());
        streams.clear();
        awaitingRoom.clear();
        lost.forEach(StreamChannel::closeAfterInput);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException || !tunnel.isActive()) {
            log.debug("the tunnel to {} failed: {}", tunnel.remoteAddress(), cause.toString());
        } else {
            log.warn("closing the tunnel to {}: {}", tunnel.remoteAddress(), cause.toString());
        }
        abort();
    }
}
