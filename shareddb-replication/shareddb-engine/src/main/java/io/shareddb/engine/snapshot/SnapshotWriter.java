package io.shareddb.engine.snapshot;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes a snapshot that consists of SQL statements and rows. Thread-safe: each thread's frames keep their order, and
 * threads compress in parallel. The caller retains ownership of the stream.
 *
 * <pre>
 * "SHDBSNAP" | u16 version = 2 | one block of {@link BlockOutput} for each {@link SnapshotFrame}
 * </pre>
 */
public final class SnapshotWriter {
    static final String MAGIC = "SHDBSNAP";
    static final int VERSION = 2;

    private final BlockOutput out;

    public SnapshotWriter(OutputStream out) throws IOException {
        this.out = new BlockOutput(out, MAGIC, VERSION);
    }

    public void write(SnapshotFrame frame) throws IOException {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        SnapshotFrame.write(frame, new DataOutputStream(buffer));
        out.write(buffer.toByteArray());
    }

    /** Returns the total size of all frames before compression. */
    public long uncompressedBytes() {
        return out.uncompressedBytes();
    }

    public void flush() throws IOException {
        out.flush();
    }
}
