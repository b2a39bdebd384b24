package io.shareddb.engine.postgresql.process;

import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.log.io.Folders;
import io.shareddb.log.io.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The installation and the private files with which servers run in one directory. Immutable.
 *
 * @param directory an absolute path, which holds the log and the data directories
 */
public record ServerHome(Programs programs, Path directory) {
    /** The path of a socket has at most 107 bytes, and PostgreSQL parses some characters in its options. */
    private static final Pattern USABLE_SOCKET_DIRECTORY = Pattern.compile("[\\w/.-]{1,85}");

    private static final String ACCESS_RULES = """
            local all all trust
            local replication %s trust
            host all all 127.0.0.1/32 md5
            """.formatted(PostgresServer.OPERATOR_ROLE);

    public ServerHome {
        directory = directory.toAbsolutePath().normalize();
    }

    public Path data() {
        return directory.resolve("data");
    }

    public Path log() {
        return directory.resolve("engine.log");
    }

    /** Returns the directory of the Unix domain sockets. A user who can enter it can be any role. */
    public Path sockets() {
        String name = "shareddb-" + Sha256.hex(directory.toString()).substring(0, 16);
        return Stream.of(
                        directory.resolve("run"),
                        Path.of(System.getProperty("java.io.tmpdir"), name).toAbsolutePath())
                .filter(path -> USABLE_SOCKET_DIRECTORY.matcher(path.toString()).matches())
                .findFirst()
                .orElseGet(() -> Path.of("/tmp", name));
    }

    /** Returns the socket to which PostgreSQL's programs connect for the host {@link #sockets} and {@code port}. */
    public Path socket(int port) {
        return sockets().resolve(".s.PGSQL." + port);
    }

    Path accessRules() {
        return sockets().resolve("pg_hba.conf");
    }

    /** Creates an empty {@link #sockets} directory. It is never reused, because another user may have created it. */
    public void createSockets() throws IOException {
        deleteSockets();
        Files.createDirectory(
                sockets(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.writeString(accessRules(), ACCESS_RULES);
    }

    public void deleteSockets() throws IOException {
        Folders.delete(sockets());
    }
}
