package io.shareddb.engine.mysql.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.shareddb.protocol.wire.Packets;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Frames payloads of known length as packets while they are written incrementally. Packets are buffered and sent in
 * batches. Not thread-safe.
 */
final class PacketStream implements AutoCloseable {
    private static final int CHUNK_BYTES = 128 << 10;

    private final WriteWindow window;
    private final ByteBufAllocator allocator;
    private ByteBuf chunk;
    private int sequence = 1; // the command that requested the stream had sequence number 0
    private long payloadRemaining;
    private int packetRemaining;
    private boolean maxLengthPacket; // a packet of maximum length needs a successor, even an empty one

    PacketStream(WriteWindow window, ByteBufAllocator allocator) {
        this.window = window;
        this.allocator = allocator;
        this.chunk = allocator.ioBuffer(CHUNK_BYTES);
    }

    /** Starts a payload of {@code length} bytes. */
    void beginPayload(long length) throws IOException {
        payloadRemaining = length;
        nextPacket();
    }

    /** Starts the payload of a binlog event, which is a zero byte and then the event. */
    void beginEvent(long eventBytes) throws IOException {
        beginPayload(1 + eventBytes);
        write(ByteBuffer.allocate(1));
    }

    /** Writes a complete binlog event as one payload. The caller keeps ownership of the buffer. */
    void writeEvent(ByteBuf event) throws IOException {
        beginEvent(event.readableBytes());
        write(event);
    }

    private void nextPacket() throws IOException {
        if (chunk.readableBytes() >= CHUNK_BYTES) {
            flush();
        }
        packetRemaining = (int) Math.min(payloadRemaining, Packets.MAX_BODY_BYTES);
        maxLengthPacket = packetRemaining == Packets.MAX_BODY_BYTES;
        payloadRemaining -= packetRemaining;
        Packets.writeHeader(chunk, packetRemaining, sequence++ & 0xff);
    }

    /** Appends {@code bytes} to the current payload. The buffer is consumed, but the caller keeps ownership of it. */
    void write(ByteBuf bytes) throws IOException {
        while (bytes.isReadable()) {
            int length = writableLength(bytes.readableBytes());
            chunk.writeBytes(bytes, length);
            advance(length);
        }
    }

    /** Appends {@code bytes} to the current payload, and consumes the buffer. */
    void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            int length = writableLength(bytes.remaining());
            ByteBuffer slice = bytes.slice(bytes.position(), length);
            chunk.writeBytes(slice);
            bytes.position(bytes.position() + length);
            advance(length);
        }
    }

    private int writableLength(int available) {
        return Math.min(Math.min(available, packetRemaining), CHUNK_BYTES);
    }

    private void advance(int length) throws IOException {
        packetRemaining -= length;
        if (packetRemaining == 0 && maxLengthPacket) {
            nextPacket();
        } else if (chunk.readableBytes() >= CHUNK_BYTES) {
            flush();
        }
    }

    /** Sends the buffered packets. */
    void flush() throws IOException {
        if (chunk.isReadable()) {
            ByteBuf buffered = chunk;
            chunk = allocator.ioBuffer(CHUNK_BYTES);
            window.send(buffered);
        }
    }

    @Override
    public void close() {
        chunk.release();
    }
}
