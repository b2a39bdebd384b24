package io.shareddb.engine.snapshot;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/**
 * Writes compressed, checksummed blocks of bytes. Thread-safe: each thread's blocks keep their order, and threads
 * compress in parallel. The caller retains ownership of the stream.
 *
 * <pre>
 * magic, 8 bytes | u16 version | block …
 * block: u32 body length | u32 uncompressed length | u32 CRC-32 of the body
 *        | body, compressed with deflate (zlib) unless both lengths are equal
 * </pre>
 */
final class BlockOutput {
    /**
     * The size of the prefix that is compressed as a trial, to avoid wasting time on incompressible data such as
     * photos.
     */
    private static final int SAMPLE_BYTES = 4096;

    private final DataOutputStream out; // Guarded by this.
    private final AtomicLong uncompressedBytes = new AtomicLong();

    BlockOutput(OutputStream out, String magic, int version) throws IOException {
        this.out = new DataOutputStream(out);
        this.out.write(magic.getBytes(StandardCharsets.US_ASCII));
        this.out.writeShort(version);
    }

    void write(byte[] uncompressed) throws IOException {
        byte[] body = uncompressed;
        int length = uncompressed.length;
        if (uncompressed.length <= SAMPLE_BYTES || deflate(uncompressed, SAMPLE_BYTES, new byte[SAMPLE_BYTES]) > 0) {
            byte[] compressed = new byte[uncompressed.length];
            int compressedLength = deflate(uncompressed, uncompressed.length, compressed);
            if (compressedLength > 0) {
                body = compressed;
                length = compressedLength;
            }
        }
        CRC32 crc = new CRC32();
        crc.update(body, 0, length);
        synchronized (this) {
            out.writeInt(length);
            out.writeInt(uncompressed.length);
            out.writeInt((int) crc.getValue());
            out.write(body, 0, length);
        }
        uncompressedBytes.addAndGet(uncompressed.length);
    }

    /**
     * Compresses the first {@code length} bytes and returns the compressed size, or 0 if compression saves no space.
     */
    private static int deflate(byte[] uncompressed, int length, byte[] output) {
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            deflater.setInput(uncompressed, 0, length);
            deflater.finish();
            int compressedLength = deflater.deflate(output, 0, length - 1);
            return deflater.finished() ? compressedLength : 0;
        } finally {
            deflater.end();
        }
    }

    /** Returns the total size of all blocks before compression. */
    long uncompressedBytes() {
        return uncompressedBytes.get();
    }

    synchronized void flush() throws IOException {
        out.flush();
    }
}
