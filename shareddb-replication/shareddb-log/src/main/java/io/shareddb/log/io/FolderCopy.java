package io.shareddb.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Copies a large directory, with the holes of a {@link SparseFile}, and reports the progress. Stateless. */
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
         * @param totalBytes the size of the source directory, or of the listed files, in bytes when the copy started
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

    /**
     * Copies the directory to {@code target}, which must lack the selected files. The copy is not synced.
     *
     * @return the number of bytes copied
     */
    public static long copy(Path source, Path target, Filter filter, Verifier verifier, Progress progress)
            throws IOException {
        Copier copier = new Copier(source, target, verifier, progress, totalBytes(source));
        Files.walkFileTree(source, new SimpleFileVisitor<>() {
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
                if (filter.accept(relative)) {
                    copier.copy(relative);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return copier.copiedBytes;
    }

    /**
     * Copies some files without visiting the rest of the directory. Their folders must exist in {@code target}.
     *
     * @param files paths relative to {@code source}
     */
    public static void copyFiles(Path source, Path target, List<Path> files, Verifier verifier, Progress progress)
            throws IOException {
        long totalBytes = 0;
        for (Path file : files) {
            totalBytes += Files.size(source.resolve(file));
        }
        Copier copier = new Copier(source, target, verifier, progress, totalBytes);
        for (Path file : files) {
            copier.copy(file);
        }
    }

    /** Copies the files of one call. Not thread-safe. */
    private static final class Copier {
        private final Path source;
        private final Path target;
        private final Verifier verifier;
        private final Progress progress;
        private final long totalBytes;
        private final ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
        private long copiedBytes;

        Copier(Path source, Path target, Verifier verifier, Progress progress, long totalBytes) {
            this.source = source;
            this.target = target;
            this.verifier = verifier;
            this.progress = progress;
            this.totalBytes = totalBytes;
        }

        void copy(Path relative) throws IOException {
            Path file = source.resolve(relative);
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException(
                        file + " is not a regular file (expected: only regular files in the data directory)");
            }
            try (FileChannel in = FileChannel.open(file, StandardOpenOption.READ);
                    SparseFile out = new SparseFile(target.resolve(relative))) {
                long offset = 0;
                while (in.read(chunk.clear(), offset) >= 0) {
                    for (int reads = 1; !verifier.isIntact(relative, offset, chunk.flip()); reads++) {
                        if (reads == MAX_READS) {
                            throw new IOException(file + " has a wrong checksum after byte " + offset);
                        }
                        LockSupport.parkNanos(RETRY_NANOS);
                        in.read(chunk.clear(), offset);
                    }
                    out.write(offset, chunk);
                    offset += chunk.remaining();
                    copiedBytes += chunk.remaining();
                    progress.onProgress(copiedBytes, totalBytes);
                }
                out.setLength(offset);
            }
        }
    }
}
