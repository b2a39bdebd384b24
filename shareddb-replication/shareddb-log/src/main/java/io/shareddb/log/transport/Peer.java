package io.shareddb.log.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ConnectTimeoutException;
import io.shareddb.log.NodeId;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The outbound connection to one other node. Reconnects when the connection is lost. Event loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, and the close future reports that.
final class Peer {
    private static final Logger log = LoggerFactory.getLogger(Peer.class);

    /**
     * Limits the frames that are queued while there is no connection. New frames beyond the limit are dropped. Votes
     * fit within the limit, whereas a single frame of entries can hold a megabyte.
     */
    private static final int MAX_QUEUED_BYTES = 64 << 10;

    private static final int INITIAL_BACKOFF_MILLIS = 20;
    private static final int MAX_BACKOFF_MILLIS = 500;

    /** The reason why a connection or an attempt has ended. */
    enum Cause {
        /** The peer's machine has answered that no process listens on the port. */
        REFUSED,
        /** The peer's machine has not answered the attempt. */
        TIMED_OUT,
        OTHER;

        static Cause of(Throwable failedAttempt) {
            if (failedAttempt instanceof ConnectTimeoutException) { // This is a subclass of ConnectException.
                return TIMED_OUT;
            }
            return failedAttempt instanceof ConnectException ? REFUSED : OTHER;
        }
    }

    /** Opens connections for peers. Called on the event loop. */
    interface Connector {
        /** Starts one attempt, and reports its result to {@link Peer#onConnected} or {@link Peer#onDisconnected}. */
        void connect(Peer peer);

        /** Runs {@code task} on the event loop after a delay. */
        void schedule(Runnable task, int delayMillis);

        /** Returns true once no more connections may be opened. */
        boolean isClosed();
    }

    private final Connector connector;
    private final NodeId self;
    private final NodeId id;
    private final Runnable onRefused;
    private final ArrayDeque<ByteBuf> queuedFrames = new ArrayDeque<>();
    private int queuedBytes;
    private @Nullable Channel channel;
    private boolean connecting;
    private @Nullable Object backOff; // Identifies the delay that precedes the next attempt, while it lasts.
    private boolean wasConnected;
    private boolean needsFlush;
    private int consecutiveRefusals;
    private int delayMillis = INITIAL_BACKOFF_MILLIS;

    /** Creates a peer. {@code onRefused} runs when a node that was connected no longer listens on its port. */
    Peer(Connector connector, NodeId self, NodeId id, Runnable onRefused) {
        this.connector = connector;
        this.self = self;
        this.id = id;
        this.onRefused = onRefused;
    }

    NodeId id() {
        return id;
    }

    /** Sends, queues or drops a frame, and takes ownership of it. */
    void send(ByteBuf frame) {
        Channel current = channel;
        if (current != null && current.isWritable()) {
            current.write(frame, current.voidPromise());
            needsFlush = true;
            return;
        }
        if (current == null && queuedBytes + frame.capacity() <= MAX_QUEUED_BYTES) {
            queuedFrames.add(frame);
            queuedBytes += frame.capacity();
        } else {
            frame.release(); // Raft retransmits dropped messages.
        }
        if (current == null) {
            connect();
        }
    }

    void flush() {
        Channel current = channel;
        if (needsFlush && current != null) {
            current.flush();
        }
        needsFlush = false;
    }

    private void connect() {
        if (connecting || connector.isClosed()) {
            return;
        }
        connecting = true;
        connector.connect(this);
    }

    /** Starts to use a connection on which both sides have been authenticated. */
    void onConnected(Channel opened) {
        log.info("{} connected to {} at {}", self, id, opened.remoteAddress());
        channel = opened;
        wasConnected = true;
        consecutiveRefusals = 0;
        delayMillis = INITIAL_BACKOFF_MILLIS;
        for (ByteBuf frame = queuedFrames.poll(); frame != null; frame = queuedFrames.poll()) {
            opened.write(frame, opened.voidPromise());
        }
        queuedBytes = 0;
        opened.flush();
    }

    /** Schedules a reconnect after the connection was lost or could not be established. */
    void onDisconnected(Cause cause) {
        boolean hadChannel = channel != null;
        channel = null;
        connecting = false;
        if (hadChannel) {
            log.info("{} lost its connection to {}", self, id);
        }
        if (connector.isClosed()) {
            return;
        }
        consecutiveRefusals = cause == Cause.REFUSED ? consecutiveRefusals + 1 : 0;
        if (consecutiveRefusals == 2 && wasConnected) {
            // A lost connection and two refusals mean that the peer has stopped listening. A full backlog or a
            // transient error is unlikely.
            wasConnected = false;
            onRefused.run();
        }
        // An attempt that timed out has waited long enough, and the network may return at any moment.
        int delay = hadChannel || cause == Cause.TIMED_OUT ? 1 : delayMillis;
        if (!hadChannel) {
            delayMillis = Math.min(delayMillis * 2, MAX_BACKOFF_MILLIS);
        }
        int jittered = delay + ThreadLocalRandom.current().nextInt(delay);
        connecting = true;
        Object started = new Object();
        backOff = started;
        connector.schedule(() -> endBackOff(started), jittered);
    }

    /** Skips the rest of a back-off, because the peer has connected to this node and is therefore running again. */
    void onInboundConnection() {
        if (backOff != null) {
            endBackOff(backOff);
        }
    }

    /**
     * Replaces the connection, because the one in the opposite direction has broken. That one never has data in flight,
     * so its silence is detected even without epoll.
     */
    void onInboundConnectionBroken() {
        Channel current = channel;
        if (current != null) {
            current.close();
        }
    }

    private void endBackOff(Object expected) {
        if (expected.equals(backOff)) {
            backOff = null;
            connecting = false;
            connect();
        }
    }

    void close() {
        Channel current = channel;
        channel = null;
        if (current != null) {
            current.close();
        }
        queuedFrames.forEach(ByteBuf::release);
        queuedFrames.clear();
        queuedBytes = 0;
    }
}
