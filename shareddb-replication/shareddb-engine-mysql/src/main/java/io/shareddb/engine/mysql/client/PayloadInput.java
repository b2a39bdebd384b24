package io.shareddb.engine.mysql.client;

import io.shareddb.engine.mysql.client.BulkConnection.ByteSink;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * Streams payloads of any length without buffering them, by joining packets of at most 2^24 - 1 bytes. Not thread-safe.
 */
final class PayloadInput {
    private static final int MAX_PACKET_BYTES = 0xffffff;
    private static final int MAX_BUFFERED_BYTES = 1 << 20;

    private final InputStream in;
    private final byte[] buffer = new byte[64 << 10];
    private int position;
    private int limit;
    private int packetLength;
    private int packetRemaining;
    private int sequence;

    PayloadInput(InputStream in) {
        this.in = in;
    }

    /**
     * Starts the next payload, whose first packet has {@link #packetLength} bytes. The previous payload must have been
     * read completely.
     */
    void next() throws IOException {
        readPacketHeader();
    }

    private void readPacketHeader() throws IOException {
        int low = readRawByte();
        int middle = readRawByte();
        packetLength = low | middle << 8 | readRawByte() << 16;
        packetRemaining = packetLength;
        sequence = readRawByte();
    }

    int packetLength() {
        return packetLength;
    }

    /** Returns the sequence number of the last packet. */
    int sequence() {
        return sequence;
    }

    /** Returns the first byte of the payload without consuming it. */
    int peekFirstByte() throws IOException {
        if (packetRemaining == 0) {
            throw new IOException("the engine sent an empty packet");
        }
        fill();
        return buffer[position] & 0xff;
    }

    /** Reads one byte of the payload. */
    int read() throws IOException {
        ensurePacket();
        packetRemaining--;
        return readRawByte();
    }

    /** Reads a length-encoded integer whose first byte was already read. */
    long readLength(int first) throws IOException {
        return switch (first) {
            case 0xfc -> readLittleEndian(2);
            case 0xfd -> readLittleEndian(3);
            case 0xfe -> readLittleEndian(8);
            default -> first;
        };
    }

    private long readLittleEndian(int bytes) throws IOException {
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value |= (long) read() << (8 * i);
        }
        return value;
    }

    /** Passes the next {@code length} bytes of the payload to {@code sink}. */
    void copy(long length, ByteSink sink) throws IOException {
        long remaining = length;
        while (remaining > 0) {
            ensurePacket();
            fill();
            int count = (int) Math.min(remaining, Math.min(packetRemaining, limit - position));
            sink.bytes(buffer, position, count);
            position += count;
            packetRemaining -= count;
            remaining -= count;
        }
    }

    /** Reads the remainder of a short payload. */
    byte[] readRemaining() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        while (packetRemaining > 0) {
            fill();
            int count = Math.min(packetRemaining, limit - position);
            if (out.size() + count > MAX_BUFFERED_BYTES) {
                throw new IOException(
                        "the engine sent an unexpected packet of more than " + MAX_BUFFERED_BYTES + " bytes");
            }
            out.write(buffer, position, count);
            position += count;
            packetRemaining -= count;
        }
        return out.toByteArray();
    }

    /** Moves to the next packet if the current one is consumed. Only a full packet has a continuation. */
    private void ensurePacket() throws IOException {
        while (packetRemaining == 0) {
            if (packetLength != MAX_PACKET_BYTES) {
                throw new IOException("a packet from the engine is truncated");
            }
            readPacketHeader();
        }
    }

    /**
     * Finishes a row after all of its values were read. A payload that fills its last packet exactly ends with an empty
     * packet.
     */
    void finishRow() throws IOException {
        if (packetRemaining > 0) {
            throw new IOException("a row from the engine has " + packetRemaining + " unexpected trailing bytes");
        }
        if (packetLength == MAX_PACKET_BYTES) {
            readPacketHeader();
            if (packetRemaining > 0) {
                throw new IOException("a row from the engine has " + packetRemaining + " unexpected trailing bytes");
            }
        }
    }

    private int readRawByte() throws IOException {
        fill();
        return buffer[position++] & 0xff;
    }

    private void fill() throws IOException {
        if (position == limit) {
            position = 0;
            limit = Math.max(0, in.read(buffer));
            if (limit == 0) {
                throw new EOFException("the engine closed the connection");
            }
        }
    }
}
