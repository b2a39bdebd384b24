package io.shareddb.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.locks.LockSupport;

/** Copies a large directory and reports the progress. Stateless. */
public final class FolderCopy {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int MAX_READS = 20;
    private static final long RETRY_NANOS = 10_000_000;

    /** Selects the files to copy. */
    @FunctionalInterface
    public interface Filter {
        /**
         * Returns whether to copy a file.
         *
         * @param relative the file's path relative to the source directory
         * @throws IOException if the file is not allowed in the source directory
         */
        boolean accept(Path relative) throws IOException;
    }

    /** Checks the chunks of a file in order. A rejected chunk is read again, because a write may have torn it. */
    @FunctionalInterface
    public interface Verifier {
        /** Returns whether the bytes at {@code offset} of a file are valid, without consuming them. */
        boolean isIntact(Path relative, long offset, ByteBuffer chunk);
    }

    /** Receives progress updates during a copy. */
    @FunctionalInterface
    public interface Progress {
        /**
         * Reports the progress after each chunk.
         *
         * @param copiedBytes the number of bytes copied so far
         * @param totalBytes the size of the source directory in bytes when the copy started
         */
        void onProgress(long copiedBytes, long totalBytes) throws IOException;
    }

    private FolderCopy() {}

    /**
     * Returns the total size in bytes of the files in {@code directory}, or 0 if it does not exist. Files may be
     * created, written and deleted concurrently.
     */
    public static long totalBytes(Path directory) throws IOException {
        long[] bytes = new long[1];
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                bytes[0] += attributes.size();
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) {
                return FileVisitResult.CONTINUE;
            }
        });
        return bytes[0];
    }

    /** Copies the directory to {@code target}, which must lack the selected files. The copy is not synced. */
    public static void copy(Path source, Path target, Filter filter, Verifier verifier, Progress progress)
            throws IOException {
        long totalBytes = totalBytes(source);
        ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
        Files.walkFileTree(source, new SimpleFileVisitor<>() {
            private long copiedBytes;

            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
                    throws IOException {
                Files.createDirectories(target.resolve(source.relativize(directory)));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                return filter.accept(source.relativize(file))
                        ? super.visitFileFailed(file, failure)
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Path relative = source.relativize(file);
                if (!filter.accept(relative)) {
                    return FileVisitResult.CONTINUE;
                }
                if (!attributes.isRegularFile()) {
                    throw new IOException(
                            file + " is not a regular file (expected: only regular files in the data directory)");
                }
                try (FileChannel in = FileChannel.open(file, StandardOpenOption.READ);
                        FileChannel out = FileChannel.open(
                                target.resolve(relative), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                    while (in.read(chunk.clear()) >= 0) {
                        long offset = out.position();
                        for (int reads = 1; !verifier.isIntact(relative, offset, chunk.flip()); reads++) {
                            if (reads == MAX_READS) {
                                throw new IOException(file + " has a wrong checksum after byte " + offset);
                            }
                            LockSupport.parkNanos(RETRY_NANOS);
                            in.position(offset).read(chunk.clear());
                        }
                        copiedBytes += chunk.remaining();
                        while (chunk.hasRemaining()) {
                            out.write(chunk);
                        }
                        progress.onProgress(copiedBytes, totalBytes);
                    }
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
