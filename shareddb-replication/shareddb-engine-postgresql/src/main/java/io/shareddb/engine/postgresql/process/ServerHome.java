package io.shareddb.engine.postgresql.process;

import io.shareddb.engine.managed.SocketDirectory;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.log.io.Folders;
import io.shareddb.log.io.Volumes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The installation and the private files with which servers run in one directory. Immutable.
 *
 * @param directory an absolute path, which holds the log and the data directories
 */
public record ServerHome(Programs programs, Path directory) {
    private static final int MAX_SOCKET_NAME_BYTES = 20;

    private static final String ACCESS_RULES = """
            local all all trust
            local replication %s trust
            host all all 127.0.0.1/32 md5
            """.formatted(PostgresServer.OPERATOR_ROLE);

    public ServerHome {
        directory = directory.toAbsolutePath().normalize();
    }

    public Path data() {
        return Volumes.resolve(directory, "data");
    }

    public Path log() {
        return directory.resolve("engine.log");
    }

    /** Returns the directory of the Unix domain sockets. A user who can enter it can be any role. */
    public Path sockets() {
        return SocketDirectory.choose(directory, MAX_SOCKET_NAME_BYTES);
    }

    /** Returns the socket to which PostgreSQL's programs connect for the host {@link #sockets} and {@code port}. */
    public Path socket(int port) {
        return sockets().resolve(".s.PGSQL." + port);
    }

    Path accessRules() {
        return sockets().resolve("pg_hba.conf");
    }

    /** Creates a new {@link #sockets} directory with the access rules. */
    public void createSockets() throws IOException {
        SocketDirectory.create(sockets());
        Files.writeString(accessRules(), ACCESS_RULES);
    }

    public void deleteSockets() throws IOException {
        Folders.delete(sockets());
    }
}
