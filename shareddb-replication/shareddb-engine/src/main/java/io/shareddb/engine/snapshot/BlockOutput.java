package io.shareddb.engine.snapshot;

import com.github.luben.zstd.Zstd;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32;

/**
 * Writes compressed, checksummed blocks of bytes. Thread-safe: each thread's blocks keep their order, and threads
 * compress in parallel. The caller retains ownership of the stream.
 *
 * <pre>
 * magic, 8 bytes | u16 version | block …
 * block: u32 body length | u32 uncompressed length | u32 CRC-32 of the body
 *        | body, compressed with zstd unless both lengths are equal
 * </pre>
 */
final class BlockOutput {
    private static final int LEVEL = 1;

    private final DataOutputStream out; // Guarded by this.
    private final AtomicLong uncompressedBytes = new AtomicLong();

    BlockOutput(OutputStream out, String magic, int version) throws IOException {
        this.out = new DataOutputStream(out);
        this.out.write(magic.getBytes(StandardCharsets.US_ASCII));
        this.out.writeShort(version);
    }

    void write(byte[] uncompressed) throws IOException {
        byte[] compressed = Zstd.compress(uncompressed, LEVEL);
        byte[] body = compressed.length < uncompressed.length ? compressed : uncompressed;
        CRC32 crc = new CRC32();
        crc.update(body);
        synchronized (this) {
            out.writeInt(body.length);
            out.writeInt(uncompressed.length);
            out.writeInt((int) crc.getValue());
            out.write(body);
        }
        uncompressedBytes.addAndGet(uncompressed.length);
    }

    /** Returns the total size of all blocks before compression. */
    long uncompressedBytes() {
        return uncompressedBytes.get();
    }

    synchronized void flush() throws IOException {
        out.flush();
    }
}
