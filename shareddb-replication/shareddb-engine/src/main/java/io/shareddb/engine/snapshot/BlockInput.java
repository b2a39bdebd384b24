package io.shareddb.engine.snapshot;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32;

/**
 * Reads the output of {@link BlockOutput}, one block at a time. Not thread-safe. The caller retains ownership of the
 * stream.
 */
final class BlockInput {
    private static final int MAX_BLOCK_BYTES = 1 << 30;

    private final DataInputStream in;
    private long uncompressedBytes;

    /**
     * Reads and validates the magic bytes and the version.
     *
     * @param formatName the name of the expected format, for error messages
     */
    BlockInput(InputStream in, String magic, int version, String formatName) throws IOException {
        this.in = new DataInputStream(in);
        byte[] expected = magic.getBytes(StandardCharsets.US_ASCII);
        if (!Arrays.equals(this.in.readNBytes(expected.length), expected)) {
            throw new SnapshotFormatException("the data is not a " + formatName);
        }
        try {
            int actualVersion = this.in.readUnsignedShort();
            if (actualVersion != version) {
                throw new SnapshotFormatException(
                        formatName + " version " + actualVersion + " (expected: " + version + ")");
            }
        } catch (EOFException e) {
            throw new SnapshotFormatException(formatName + " is truncated in its header", e);
        }
    }

    static boolean startsWith(BufferedInputStream in, String magic) throws IOException {
        in.mark(magic.length());
        byte[] start = in.readNBytes(magic.length());
        in.reset();
        return Arrays.equals(start, magic.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Reads the next block.
     *
     * @throws SnapshotFormatException if the block is missing or damaged
     */
    byte[] read() throws IOException {
        try {
            int compressedLength = in.readInt();
            int uncompressedLength = in.readInt();
            int crc = in.readInt();
            if (compressedLength < 0
                    || compressedLength > MAX_BLOCK_BYTES
                    || uncompressedLength < 1
                    || uncompressedLength > MAX_BLOCK_BYTES) {
                throw new SnapshotFormatException("block of " + compressedLength + " and " + uncompressedLength
                        + " bytes (expected: up to " + MAX_BLOCK_BYTES + ")");
            }
            // The buffer grows as bytes arrive, so a false length wastes no memory.
            byte[] compressed = in.readNBytes(compressedLength);
            if (compressed.length < compressedLength) {
                throw new EOFException();
            }
            CRC32 actual = new CRC32();
            actual.update(compressed);
            if ((int) actual.getValue() != crc) {
                throw new SnapshotFormatException("copy is damaged: checksum does not match");
            }
            uncompressedBytes += uncompressedLength;
            return decompress(compressed, uncompressedLength);
        } catch (EOFException e) {
            throw new SnapshotFormatException("copy is truncated after " + uncompressedBytes + " bytes", e);
        }
    }

    /** Returns the total uncompressed size of the blocks read so far. */
    long uncompressedBytes() {
        return uncompressedBytes;
    }

    private static byte[] decompress(byte[] body, int length) throws IOException {
        try {
            byte[] bytes = body.length == length ? body : Zstd.decompress(body, length);
            if (bytes.length != length) {
                throw new SnapshotFormatException("block has " + bytes.length + " bytes (expected: " + length + ")");
            }
            return bytes;
        } catch (ZstdException e) {
            throw new SnapshotFormatException("copy is damaged: " + e.getMessage(), e);
        }
    }
}
