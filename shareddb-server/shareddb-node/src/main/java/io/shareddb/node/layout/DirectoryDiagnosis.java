package io.shareddb.node.layout;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Explains why a node cannot use its data directory. Stateless. */
public final class DirectoryDiagnosis {
    private DirectoryDiagnosis() {}

    /**
     * Throws an error that names the directory if a full disk explains {@code failure}. The operating system's message
     * does not name it.
     */
    public static void requireFreeSpace(Path directory, Exception failure) throws IOException {
        File folder = directory.toFile();
        if (folder.getTotalSpace() > 0 && folder.getUsableSpace() < 1 << 20) {
            throw new IOException(
                    "DATA_DIR: the disk of " + directory + " is full; free some space and start the node again ("
                            + failure.getMessage() + ")",
                    failure);
        }
    }

    /**
     * Throws an error that names the cause and the remedy if permissions or a read-only mount explain {@code failure}.
     */
    public static void requireWritable(Path directory, Exception failure) throws IOException {
        Path existing = directory;
        while (Files.notExists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isWritable(existing)) {
            throw new IOException(
                    "DATA_DIR: the user " + uid() + " cannot write to " + existing
                            + ". Mount it writable and run 'chown -R " + uid() + "' on it, or choose another DATA_DIR.",
                    failure);
        }
    }

    private static String uid() {
        try {
            return String.valueOf(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return System.getProperty("user.name"); // Only Linux has /proc/self, so use the user name.
        }
    }
}
