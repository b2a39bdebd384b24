package io.shareddb.engine.snapshot;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads the output of {@link SnapshotWriter}, one frame at a time. Not thread-safe. The caller retains ownership of the
 * stream.
 */
public final class SnapshotReader {
    private final BlockInput in;

    public SnapshotReader(InputStream in) throws IOException {
        this.in = new BlockInput(in, SnapshotWriter.MAGIC, SnapshotWriter.VERSION, "snapshot");
    }

    /** Returns whether a stream starts like a row snapshot, without consuming it. */
    public static boolean isRowSnapshot(BufferedInputStream in) throws IOException {
        return BlockInput.startsWith(in, SnapshotWriter.MAGIC);
    }

    /**
     * Reads the next frame. A valid snapshot always has another frame until {@link SnapshotFrame.End} has been read.
     */
    public SnapshotFrame read() throws IOException {
        byte[] block = in.read();
        try {
            return SnapshotFrame.read(new DataInputStream(new ByteArrayInputStream(block)));
        } catch (EOFException e) {
            throw new SnapshotFormatException("frame of " + block.length + " bytes is truncated", e);
        }
    }

    /** Returns the total uncompressed size of the frames read so far. */
    public long uncompressedBytes() {
        return in.uncompressedBytes();
    }
}
