package io.shareddb.engine.snapshot;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * Writes a snapshot that consists of an engine's files. Not thread-safe. The caller retains ownership of the stream.
 *
 * <pre>
 * "SHDBFILE" | u16 version = 1 | blocks of {@link BlockOutput}:
 * u8 1 | f64 percent                    any number of times, while the source collects the files
 * u8 2 | {@link FilesHeader}            once
 * u8 3 | u32 file | u64 offset | bytes  a chunk of a file, identified by its 0-based index in the header
 * u8 4 | u64 bytes                      last: the total length of all files
 * </pre>
 *
 * <p>File ranges that no chunk covers contain zeros. A snapshot without the last block is incomplete.
 */
public final class FilesWriter {
    static final String MAGIC = "SHDBFILE";
    static final int VERSION = 1;
    static final int PREPARING = 1;
    static final int HEADER = 2;
    static final int CHUNK = 3;
    static final int END = 4;

    /** The chunk size, which is large enough to compress well and small enough to keep several chunks in memory. */
    private static final int CHUNK_BYTES = 1 << 20;

    private static final int CHUNK_HEADER_BYTES = 13;

    private final BlockOutput out;

    public FilesWriter(OutputStream out) throws IOException {
        this.out = new BlockOutput(out, MAGIC, VERSION);
        this.out.flush();
    }

    /**
     * Notifies the receiver that the snapshot is still being prepared.
     *
     * @param percent the progress in collecting the files
     */
    public void writePreparing(double percent) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream block = new DataOutputStream(bytes);
        block.writeByte(PREPARING);
        block.writeDouble(percent);
        out.write(bytes.toByteArray());
        out.flush();
    }

    /** Receives the number of file bytes transferred so far. */
    @FunctionalInterface
    public interface Progress {
        void onProgress(long bytes) throws IOException;
    }

    /**
     * Writes the header, all files that it lists, and the end block. The files in {@code folder} must not change during
     * this call.
     */
    public void writeFiles(Path folder, FilesHeader header, Progress progress) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream block = new DataOutputStream(bytes);
        block.writeByte(HEADER);
        header.write(block);
        out.write(bytes.toByteArray());
        long bytesDone = 0;
        for (int i = 0; i < header.files().size(); i++) {
            FilesHeader.Entry file = header.files().get(i);
            try (FileChannel channel = FileChannel.open(folder.resolve(file.name()), StandardOpenOption.READ)) {
                for (long offset = 0; offset < file.bytes(); offset += CHUNK_BYTES) {
                    int length = (int) Math.min(CHUNK_BYTES, file.bytes() - offset);
                    writeChunk(channel, i, offset, length);
                    bytesDone += length;
                    progress.onProgress(bytesDone);
                }
            }
        }
        ByteBuffer end = ByteBuffer.allocate(1 + Long.BYTES).put((byte) END).putLong(header.bytes());
        out.write(end.array());
        out.flush();
    }

    private void writeChunk(FileChannel channel, int file, long offset, int length) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_HEADER_BYTES + length);
        chunk.put((byte) CHUNK).putInt(file).putLong(offset);
        while (chunk.hasRemaining()) {
            if (channel.read(chunk, offset + chunk.position() - CHUNK_HEADER_BYTES) < 0) {
                throw new EOFException("file became shorter than " + (offset + length) + " bytes while it was sent");
            }
        }
        // A chunk of zeros is omitted.
        if (Arrays.mismatch(chunk.array(), CHUNK_HEADER_BYTES, chunk.capacity(), new byte[length], 0, length) >= 0) {
            out.write(chunk.array());
        }
    }
}
