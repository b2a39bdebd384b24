package io.shareddb.log.transport;

import io.netty.buffer.ByteBuf;
import io.shareddb.log.NodeId;
import java.io.IOException;

/**
 * Carries frames between the nodes of a Raft log. A frame arrives completely or not at all. Frames can be lost, and
 * across reconnects they can be duplicated or reordered, which Raft tolerates. A peer is authenticated before any of
 * its frames are delivered.
 *
 * <p>The log runs on the transport's thread, so receiving and sending need no thread switch.
 */
public interface LogTransport extends AutoCloseable {
    /** The maximum size of a frame. */
    int MAX_FRAME_BYTES = 8 << 20;

    /** Receives frames and connection events. All methods are called on {@link #thread()}. */
    interface Receiver {
        /**
         * Handles a frame from an authenticated peer. The transport keeps ownership of {@code frame}.
         *
         * @throws IllegalArgumentException if the frame is malformed, which closes the connection
         */
        void onFrame(NodeId from, ByteBuf frame);

        /**
         * Called when no more input is available for now. The receiver may flush the frames that it has sent in the
         * meantime.
         */
        void onBatchEnd();

        /**
         * Called when the connection to {@code peer} was lost and its host refuses a new one. The peer's process has
         * most likely died.
         */
        void onRefused(NodeId peer);
    }

    LogThread thread();

    /**
     * Starts to accept and open connections. Call this method once, and not on the log thread, because it may block.
     */
    void start(Receiver receiver) throws IOException;

    /** Allocates an empty frame for one message. The caller owns the frame until it passes it to {@link #send}. */
    ByteBuf allocateFrame(int expectedBytes);

    /** Sends a frame and takes ownership of it. Drops the frame if the peer cannot accept it now. Log thread only. */
    void send(NodeId to, ByteBuf frame);

    /** Flushes all frames that were sent. Log thread only. */
    void flush();

    /** Returns whether the connection on which {@code peer} sends its frames is open. Log thread only. */
    boolean isConnected(NodeId peer);

    /** Closes all connections and opens no new ones. The thread keeps running. Log thread only. */
    void disconnect();

    /** Disconnects and stops the thread. */
    @Override
    void close();
}
