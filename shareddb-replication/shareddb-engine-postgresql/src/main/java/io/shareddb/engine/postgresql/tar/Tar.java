package io.shareddb.engine.postgresql.tar;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Iterator;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Writes and extracts tar archives. The caller keeps ownership of all streams. Stateless. */
public final class Tar {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int OWNER_MAY_EXECUTE = 0b001_000_000;

    private Tar() {}

    /** Returns a writer whose {@code finish} method completes the archive. */
    public static TarArchiveOutputStream writer(OutputStream out) {
        TarArchiveOutputStream tar = new TarArchiveOutputStream(out);
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
        tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_STAR);
        return tar;
    }

    /** Writes the content of a directory, which must not change meanwhile. */
    public static void create(Path directory, OutputStream out) throws IOException {
        TarArchiveOutputStream tar = writer(out);
        try (Stream<Path> walk = Files.walk(directory)) {
            for (Iterator<Path> paths = walk.skip(1).iterator(); paths.hasNext(); ) {
                Path path = paths.next();
                boolean isDirectory = Files.isDirectory(path);
                TarArchiveEntry entry = new TarArchiveEntry(directory.relativize(path) + (isDirectory ? "/" : ""));
                entry.setSize(isDirectory ? 0 : Files.size(path));
                tar.putArchiveEntry(entry);
                if (!isDirectory) {
                    Files.copy(path, tar);
                }
                tar.closeArchiveEntry();
            }
        }
        tar.finish();
    }

    /** Extracts files and directories without syncing them. Refuses links, because they could lead anywhere. */
    public static void extractData(InputStream in, Path directory) throws IOException {
        extract(in, directory, false);
    }

    /** Extracts a trusted archive, including its symbolic links and its permissions to execute. */
    public static void extractPrograms(InputStream in, Path directory) throws IOException {
        extract(in, directory, true);
    }

    private static void extract(InputStream in, Path directory, boolean trusted) throws IOException {
        TarArchiveInputStream tar = new TarArchiveInputStream(new BufferedInputStream(in, BUFFER_BYTES));
        byte[] buffer = new byte[BUFFER_BYTES];
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            Path path = entry.resolveIn(directory.toAbsolutePath().normalize());
            Path folder = entry.isDirectory() ? path : path.resolveSibling("");
            if (!Files.isDirectory(folder)) {
                Files.createDirectories(folder);
            }
            if (entry.isSymbolicLink() && trusted) {
                Files.createSymbolicLink(path, Path.of(entry.getLinkName()));
            } else if (entry.isSymbolicLink() || entry.isLink() || entry.isSparse()) {
                throw new IOException(entry.getName() + " is not a regular file or a directory");
            } else if (!entry.isDirectory()) {
                try (OutputStream file = Files.newOutputStream(path)) {
                    for (int count = tar.read(buffer); count > 0; count = tar.read(buffer)) {
                        file.write(buffer, 0, count);
                    }
                }
                if (trusted && (entry.getMode() & OWNER_MAY_EXECUTE) != 0) {
                    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
                }
            }
        }
    }
}
