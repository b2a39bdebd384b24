package io.shareddb.log.segment;

import io.shareddb.log.io.Checksums;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The binary format of a record. All numbers are big endian.
 *
 * <pre>
 *  0 int&lt;4&gt; magic 'SDBR'
 *  4 int&lt;4&gt; CRC32C of bytes 8 to the end of the payload
 *  8 int&lt;4&gt; length of the payload, 0 to {@value #MAX_PAYLOAD_BYTES}
 * 12 int&lt;4&gt; kind, 0 to 255
 * 16 int&lt;8&gt; index
 * 24 int&lt;8&gt; term
 * 32 int&lt;8&gt; last durable index at the time of writing; damage up to that index is not a torn write
 * 40 int&lt;4&gt; checksum of the previous record; detects stale records left over from a truncation
 * 44 int&lt;4&gt; zero
 * 48 payload, padded with zeros to a multiple of 8
 * </pre>
 */
final class RecordFormat {
    static final int HEADER_BYTES = 48;
    static final int ALIGNMENT = 8;
    static final int MAX_PAYLOAD_BYTES = 4 << 20;
    static final int MAGIC = 0x53444252;

    private static final int CHECKSUM_OFFSET = 4;
    private static final int LENGTH_OFFSET = 8;
    private static final int KIND_OFFSET = 12;
    private static final int INDEX_OFFSET = 16;
    private static final int TERM_OFFSET = 24;
    private static final int DURABLE_INDEX_OFFSET = 32;
    private static final int PREVIOUS_CHECKSUM_OFFSET = 40;

    /** The decoded header of a record. */
    record Header(int checksum, int length, int kind, long index, long term, long durableIndex, int previousChecksum) {
        int totalBytes() {
            return RecordFormat.totalBytes(length);
        }
    }

    private RecordFormat() {}

    static int totalBytes(int payloadBytes) {
        return HEADER_BYTES + (payloadBytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    }

    /**
     * Appends a record to {@code out}, which must have room for it, and returns the record's checksum. Does not modify
     * {@code payload}.
     */
    static int write(
            ByteBuffer out,
            long index,
            long term,
            int kind,
            long durableIndex,
            int previousChecksum,
            ByteBuffer payload) {
        int start = out.position();
        int length = payload.remaining();
        out.putInt(MAGIC).putInt(0).putInt(length).putInt(kind).putLong(index).putLong(term);
        out.putLong(durableIndex).putInt(previousChecksum).putInt(0);
        out.put(payload.duplicate());
        int end = out.position();
        int checksum = Checksums.crc32c(out.duplicate().limit(end).position(start + LENGTH_OFFSET));
        out.putInt(start + CHECKSUM_OFFSET, checksum);
        while (out.position() < start + totalBytes(length)) {
            out.put((byte) 0);
        }
        return checksum;
    }

    /**
     * Decodes the header at {@code offset}, or returns null if no record starts there. The buffer must contain the
     * complete header. Does not verify the checksum.
     */
    static @Nullable Header readHeader(ByteBuffer bytes, int offset) {
        int length = bytes.getInt(offset + LENGTH_OFFSET);
        int kind = bytes.getInt(offset + KIND_OFFSET);
        long index = bytes.getLong(offset + INDEX_OFFSET);
        if (bytes.getInt(offset) != MAGIC
                || length < 0
                || length > MAX_PAYLOAD_BYTES
                || (kind & ~0xff) != 0
                || index < 1) {
            return null;
        }
        return new Header(
                bytes.getInt(offset + CHECKSUM_OFFSET),
                length,
                kind,
                index,
                bytes.getLong(offset + TERM_OFFSET),
                bytes.getLong(offset + DURABLE_INDEX_OFFSET),
                bytes.getInt(offset + PREVIOUS_CHECKSUM_OFFSET));
    }

    /**
     * Returns whether the checksum of the record at {@code offset} is valid. The buffer must contain the complete
     * record.
     */
    static boolean isIntact(ByteBuffer bytes, int offset, Header header) {
        int end = offset + HEADER_BYTES + header.length();
        return Checksums.crc32c(bytes.duplicate().limit(end).position(offset + LENGTH_OFFSET)) == header.checksum();
    }
}
