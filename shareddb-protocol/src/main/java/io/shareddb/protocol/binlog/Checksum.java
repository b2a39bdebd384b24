package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.nio.ByteBuffer;

/**
 * The checksum algorithm of a binlog file. A checksum is the last four bytes of an event, little endian, and covers all
 * bytes before it.
 */
public enum Checksum {
    /** Algorithm 0: no checksum. */
    NONE(0, 0),
    /** Algorithm 1: zlib's CRC-32. */
    CRC32(1, 4);

    private final int number;
    private final int bytes;

    Checksum(int number, int bytes) {
        this.number = number;
        this.bytes = bytes;
    }

    /** Returns the algorithm's number in a format description event. */
    public int number() {
        return number;
    }

    /** Returns the length of the checksum in bytes: 0 or 4. */
    public int bytes() {
        return bytes;
    }

    /** Returns the algorithm that {@code number} denotes in a format description event. */
    public static Checksum of(int number) {
        return switch (number) {
            case 0 -> NONE;
            case 1 -> CRC32;
            default ->
                throw new MalformedPacketException(
                        "binlog checksum algorithm " + number + " (expected: 0 none, 1 CRC32)");
        };
    }

    /**
     * Returns whether {@code event} ends in the correct checksum. The buffer is not released and its reader index does
     * not change.
     */
    public boolean verify(ByteBuf event) {
        if (this == NONE) {
            return true;
        }
        int coveredBytes = event.readableBytes() - bytes;
        return coveredBytes >= 0 && event.getIntLE(event.readerIndex() + coveredBytes) == compute(event, coveredBytes);
    }

    /**
     * Recomputes the checksum and overwrites the last bytes of {@code event} with it. The caller keeps ownership of the
     * buffer, which must not be shared.
     */
    public void recompute(ByteBuf event) {
        if (this == CRC32) {
            int coveredBytes = event.readableBytes() - bytes;
            event.setIntLE(event.readerIndex() + coveredBytes, compute(event, coveredBytes));
        }
    }

    private static int compute(ByteBuf event, int bytes) {
        java.util.zip.CRC32 crc = new java.util.zip.CRC32();
        if (event.nioBufferCount() == 1) {
            crc.update(event.nioBuffer(event.readerIndex(), bytes));
        } else {
            for (ByteBuffer part : event.nioBuffers(event.readerIndex(), bytes)) {
                crc.update(part);
            }
        }
        return (int) crc.getValue();
    }
}
