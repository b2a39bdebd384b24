package io.shareddb.engine.snapshot;

import io.shareddb.log.io.SparseFile;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.function.DoubleConsumer;

/**
 * Reads a file snapshot that {@link FilesWriter} has written. Not thread-safe. The caller retains ownership of the
 * stream.
 */
public final class FilesReader {
    private final BlockInput in;

    public FilesReader(InputStream in) throws IOException {
        this.in = new BlockInput(in, FilesWriter.MAGIC, FilesWriter.VERSION, "file copy");
    }

    /** Returns whether a stream starts like a file snapshot, without consuming it. */
    public static boolean isFileSnapshot(BufferedInputStream in) throws IOException {
        return BlockInput.startsWith(in, FilesWriter.MAGIC);
    }

    /**
     * Blocks until the source sends the header, and returns it.
     *
     * @param preparationProgress receives the source's progress in collecting the files, in percent
     */
    public FilesHeader readHeader(DoubleConsumer preparationProgress) throws IOException {
        while (true) {
            DataInputStream block = readBlock();
            try {
                int type = block.readUnsignedByte();
                if (type == FilesWriter.HEADER) {
                    return FilesHeader.read(block);
                }
                if (type != FilesWriter.PREPARING) {
                    throw new SnapshotFormatException("file copy has no header");
                }
                preparationProgress.accept(block.readDouble());
            } catch (EOFException e) {
                throw new SnapshotFormatException("a header block of the copy is truncated", e);
            }
        }
    }

    /**
     * Creates the files, with the holes of a {@link SparseFile}. They are complete when this method returns, but have
     * not been synced to disk.
     *
     * @param folder an existing, empty directory
     * @param progress receives the number of file bytes written so far
     */
    public void readFiles(Path folder, FilesHeader header, FilesWriter.Progress progress) throws IOException {
        for (String name : header.folders()) {
            Files.createDirectory(resolveInside(folder, name));
        }
        long bytesDone = 0;
        DataInputStream block = readBlock();
        int type = block.read();
        for (int i = 0; i < header.files().size(); i++) {
            FilesHeader.Entry file = header.files().get(i);
            try (SparseFile target = new SparseFile(resolveInside(folder, file.name()))) {
                target.setLength(file.bytes());
                while (type == FilesWriter.CHUNK && consumeFileIndex(block, i)) {
                    long offset = block.readLong();
                    byte[] bytes = block.readAllBytes();
                    if (offset < 0 || offset > file.bytes() - bytes.length) {
                        throw new SnapshotFormatException("chunk at offset " + offset + " of " + bytes.length
                                + " bytes lies outside " + file.name() + ", whose size is " + file.bytes());
                    }
                    target.write(offset, ByteBuffer.wrap(bytes));
                    progress.onProgress(bytesDone + offset + bytes.length);
                    block = readBlock();
                    type = block.read();
                }
            } catch (EOFException e) {
                throw new SnapshotFormatException("a block of the copy is truncated", e);
            }
            bytesDone += file.bytes();
            progress.onProgress(bytesDone);
        }
        if (type != FilesWriter.END || block.available() != Long.BYTES || block.readLong() != bytesDone) {
            throw new SnapshotFormatException("the end of the copy does not match its header");
        }
    }

    /**
     * Returns whether the next integer in {@code block} equals the index {@code file}, and consumes it only in that
     * case.
     */
    private static boolean consumeFileIndex(DataInputStream block, int file) throws IOException {
        block.mark(Integer.BYTES);
        if (block.readInt() == file) {
            return true;
        }
        block.reset();
        return false;
    }

    private DataInputStream readBlock() throws IOException {
        return new DataInputStream(new ByteArrayInputStream(in.read()));
    }

    /** Resolves {@code name} in {@code folder}, and rejects any name that would escape that directory. */
    private static Path resolveInside(Path folder, String name) throws IOException {
        try {
            Path path = folder.resolve(name).normalize();
            if (path.startsWith(folder.normalize()) && !path.equals(folder.normalize())) {
                return path;
            }
        } catch (InvalidPathException e) {
            throw new SnapshotFormatException("'" + name + "' is not a valid file name", e);
        }
        throw new SnapshotFormatException("'" + name + "' is outside the copy");
    }
}
