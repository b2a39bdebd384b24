package io.shareddb.engine.managed;

import io.shareddb.log.io.Folders;
import io.shareddb.log.io.Sha256;
import io.shareddb.log.io.Volumes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses and creates the private directory for an engine's Unix domain sockets. Stateless. */
public final class SocketDirectory {
    /** The limit of the JDK on macOS, which is four bytes lower than on Linux. */
    private static final int MAX_SOCKET_PATH_BYTES = 102;

    /** Engines give other characters a meaning in their options. */
    private static final Pattern PLAIN_PATH = Pattern.compile("[\\w/.-]+");

    private SocketDirectory() {}

    /**
     * Returns {@code run} in the absolute directory {@code home}, or a temporary directory if that path is unusable.
     *
     * @param maxNameBytes the length of the longest socket's name, at most 70
     */
    public static Path choose(Path home, int maxNameBytes) {
        String name = "shareddb-" + Sha256.hex(home.toString()).substring(0, 16);
        return Stream.of(
                        Volumes.resolve(home, "run"),
                        Path.of(System.getProperty("java.io.tmpdir"), name).toAbsolutePath())
                .filter(path -> PLAIN_PATH.matcher(path.toString()).matches())
                .filter(path -> path.toString().length() + maxNameBytes < MAX_SOCKET_PATH_BYTES)
                .findFirst()
                .orElseGet(() -> Path.of("/tmp", name));
    }

    /** Creates {@code directory} empty. An existing one is never reused, because another user may have created it. */
    public static void create(Path directory) throws IOException {
        Folders.delete(directory);
        Files.createDirectory(directory, Folders.OWNER_ONLY);
    }
}
