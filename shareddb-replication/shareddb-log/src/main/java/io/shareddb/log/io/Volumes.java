package io.shareddb.log.io;

import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Supports volumes, which are folders that are mount points or symbolic links. The content of a volume {@code NAME} is
 * in {@code NAME/shareddb.d/NAME}, an ordinary directory that can be deleted, or replaced with a sibling. Stateless.
 */
public final class Volumes {
    /** No database has this directory, because engines escape the dot. */
    private static final String HOME = "shareddb.d";

    private Volumes() {}

    /** Returns the directory for the content of the folder {@code name}, which need not exist. */
    public static Path resolve(Path parent, String name) {
        Path home = parent.resolve(name).resolve(HOME);
        return (Files.isDirectory(home) ? home : parent).resolve(name);
    }

    /**
     * Sets up an unused folder if it is a new volume. A second call completes the work after a crash.
     *
     * @param ownsFiles whether the files in a new volume are the folder's content; otherwise they stay untouched
     * @param disposable whether the volume may lose its content, as a tmpfs does at each boot
     * @throws IOException if the folder was a volume, and that volume is missing
     */
    public static void prepare(Path folder, boolean ownsFiles, boolean disposable) throws IOException {
        Path marker = folder.resolveSibling(folder.getFileName() + ".volume");
        if (!Files.isDirectory(folder.resolve(HOME))) {
            boolean volume = Files.isDirectory(folder) && isVolume(folder);
            boolean link = Files.isSymbolicLink(folder);
            if (link && !volume) {
                throw new IOException("the target of the link " + folder + " is missing");
            }
            // An empty mounted disk has replaced a lost one, but a link may lead to a mount point without its disk.
            // Files outside the home may be an outdated copy that the disk used to cover.
            if (Files.exists(marker) && (ownsFiles || link || !volume)) {
                throw new IOException("the disk of " + folder + " is missing. Mount it, or delete " + marker
                        + " to continue with the folder's present content");
            }
            if (!volume) {
                return;
            }
            createHome(folder, ownsFiles);
        } else if (ownsFiles) {
            throw new IOException(folder + " has a node's files beside " + HOME + " (expected: only one of the two)");
        }
        if (!disposable && Files.notExists(marker)) {
            DurableFiles.write(marker, "");
        }
    }

    private static void createHome(Path folder, boolean ownsFiles) throws IOException {
        Path staging = DurableFiles.createDirectories(folder.resolve(HOME + ".new"));
        Path content = staging.resolve(folder.getFileName());
        if (ownsFiles || Files.exists(content)) {
            DurableFiles.createDirectories(content);
            try (DirectoryStream<Path> entries =
                    Files.newDirectoryStream(folder, path -> !path.equals(staging) && !path.endsWith("lost+found"))) {
                for (Path entry : entries) {
                    Files.move(entry, content.resolve(entry.getFileName()), StandardCopyOption.ATOMIC_MOVE);
                }
            }
            Folders.force(content);
        }
        DurableFiles.move(staging, folder.resolve(HOME));
    }

    /** Examines an existing folder. Tries a rename, because a bind mount can have its parent's device number. */
    public static boolean isVolume(Path folder) throws IOException {
        Path probe = Files.write(folder.resolveSibling(".mount.probe"), new byte[0]);
        try {
            Files.delete(Files.move(probe, folder.resolve(probe.getFileName()), StandardCopyOption.ATOMIC_MOVE));
            return Files.isSymbolicLink(folder);
        } catch (AtomicMoveNotSupportedException e) {
            Files.delete(probe);
            return true;
        }
    }
}
