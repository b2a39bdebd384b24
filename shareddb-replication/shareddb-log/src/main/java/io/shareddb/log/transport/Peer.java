package io.shareddb.log.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.shareddb.log.NodeId;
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
     * fit within it, whereas a single frame of entries can hold a megabyte.
     */
    private static final int MAX_WAITING_BYTES = 64 << 10;

    private static final int FIRST_DELAY_MILLIS = 20;
    private static final int MAX_DELAY_MILLIS = 500;

    /** Opens connections for peers. Called on the event loop. */
    interface Connector {
        /** Starts one attempt, and reports its result to {@link Peer#connected} or {@link Peer#disconnected}. */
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
    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>();
    private int waitingBytes;
    private @Nullable Channel channel;
    private boolean dialling;
    private boolean wasConnected;
    private boolean unflushed;
    private int refusals;
    private int delayMillis = FIRST_DELAY_MILLIS;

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
        Channel open = channel;
        if (open != null && open.isWritable()) {
            open.write(frame, open.voidPromise());
            unflushed = true;
            return;
        }
        if (open == null && waitingBytes + frame.capacity() <= MAX_WAITING_BYTES) {
            waiting.add(frame);
            waitingBytes += frame.capacity();
        } else {
            frame.release(); // Raft retransmits dropped messages.
        }
        if (open == null) {
            dial();
        }
    }

    void flush() {
        Channel open = channel;
        if (unflushed && open != null) {
            open.flush();
        }
        unflushed = false;
    }

    private void dial() {
        if (dialling || connector.isClosed()) {
            return;
        }
        dialling = true;
        connector.connect(this);
    }

    /** Starts to use a connection on which both sides have been authenticated. */
    void connected(Channel opened) {
        log.info("{} connected to {} at {}", self, id, opened.remoteAddress());
        channel = opened;
        wasConnected = true;
        refusals = 0;
        delayMillis = FIRST_DELAY_MILLIS;
        for (ByteBuf frame = waiting.poll(); frame != null; frame = waiting.poll()) {
            opened.write(frame, opened.voidPromise());
        }
        waitingBytes = 0;
        opened.flush();
    }

    /** Schedules a reconnect after the connection was lost or could not be established. */
    void disconnected(boolean refused) {
        boolean had = channel != null;
        channel = null;
        dialling = false;
        if (had) {
            log.info("{} lost its connection to {}", self, id);
        }
        if (connector.isClosed()) {
            return;
        }
        refusals = refused ? refusals + 1 : 0;
        if (refusals == 2 && wasConnected) {
            // A lost connection and two refusals mean that the peer has stopped listening. A full backlog or a
            // transient error is unlikely.
            wasConnected = false;
            onRefused.run();
        }
        int delay = had ? 1 : delayMillis;
        if (!had) {
            delayMillis = Math.min(delayMillis * 2, MAX_DELAY_MILLIS);
        }
        int jittered = delay + ThreadLocalRandom.current().nextInt(delay);
        dialling = true;
        connector.schedule(this::redial, jittered);
    }

    private void redial() {
        dialling = false;
        dial();
    }

    void close() {
        Channel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
        waiting.forEach(ByteBuf::release);
        waiting.clear();
        waitingBytes = 0;
    }
}
