package io.shareddb.log.segment;

import io.shareddb.log.io.Checksums;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The header of a segment file. All numbers are big endian.
 *
 * <pre>
 *  0 bytes&lt;8&gt; "SDBSEGMT"
 *  8 int&lt;4&gt; version, 1
 * 12 int&lt;4&gt; CRC32C of bytes 16 to 63
 * 16 int&lt;8&gt; index of the first record
 * 24 int&lt;8&gt; term of the preceding record, 0 if there is none
 * 32 int&lt;4&gt; checksum of the preceding record, 0 if there is none
 * 36 zeros up to 64
 * </pre>
 *
 * @param firstIndex the index of the first record
 * @param previousTerm the term of the record that precedes the segment
 * @param previousChecksum the checksum of the record that precedes the segment
 */
record SegmentHeader(long firstIndex, long previousTerm, int previousChecksum) {
    static final int BYTES = 64;

    private static final long MAGIC = 0x5344425345474d54L;
    private static final int VERSION = 1;
    private static final int CHECKSUMMED_FROM_OFFSET = 16;

    ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.putLong(MAGIC).putInt(VERSION).putInt(0).putLong(firstIndex).putLong(previousTerm);
        bytes.putInt(previousChecksum);
        bytes.clear();
        bytes.putInt(12, checksum(bytes));
        return bytes;
    }

    /** Decodes a header, or returns empty if the bytes are not a valid segment header. */
    static Optional<SegmentHeader> read(ByteBuffer bytes) {
        if (bytes.remaining() < BYTES
                || bytes.getLong(0) != MAGIC
                || bytes.getInt(8) != VERSION
                || bytes.getInt(12) != checksum(bytes)) {
            return Optional.empty();
        }
        return Optional.of(new SegmentHeader(bytes.getLong(16), bytes.getLong(24), bytes.getInt(32)));
    }

    private static int checksum(ByteBuffer bytes) {
        return Checksums.crc32c(bytes.duplicate().limit(BYTES).position(CHECKSUMMED_FROM_OFFSET));
    }
}
