package io.shareddb.engine.postgresql.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.shareddb.engine.postgresql.server.UnixSocket;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.Message;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A blocking connection that carries PostgreSQL's messages. One thread may read while other threads send. */
final class MessageSocket implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MessageSocket.class);

    private final UnixSocket socket;
    private final DataInputStream in;
    private final OutputStream out; // Guarded by this.

    /** Takes ownership of {@code socket}. */
    MessageSocket(UnixSocket socket) {
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        this.out = socket.getOutputStream();
    }

    StartupPacket readStartup() throws IOException {
        return StartupPacket.read(in);
    }

    /** Reads the next message. An ErrorResponse becomes an exception. */
    Message read() throws IOException {
        Message message = Message.read(in, StreamMessages.MAX_BODY_BYTES);
        if (message.type() == BackendMessages.ERROR_RESPONSE) {
            throw new IOException("the engine reported " + ErrorResponse.read(message.body()));
        }
        return message;
    }

    /** Sends the messages that {@code writer} appends to a buffer. */
    synchronized void send(Consumer<ByteBuf> writer) throws IOException {
        ByteBuf buffer = ByteBufAllocator.DEFAULT.heapBuffer();
        try {
            writer.accept(buffer);
            buffer.readBytes(out, buffer.readableBytes());
        } finally {
            buffer.release();
        }
    }

    boolean isOpen() {
        return !socket.isClosed();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            log.debug("cannot close a replication connection: {}", e.toString());
        }
    }
}
