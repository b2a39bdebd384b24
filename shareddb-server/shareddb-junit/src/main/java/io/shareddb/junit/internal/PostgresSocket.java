package io.shareddb.junit.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The Unix domain socket of a running PostgreSQL server, in the form that {@code psql -h -p} takes. */
public record PostgresSocket(Path directory, int port) {
    private static final int PORT_LINE = 3;
    private static final int DIRECTORY_LINE = 4;

    /**
     * Reads the socket's location from {@code postmaster.pid}.
     *
     * @throws IOException if the server has not created its socket
     */
    public static PostgresSocket of(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve("postmaster.pid");
        List<String> lines = Files.readAllLines(file);
        if (lines.size() <= DIRECTORY_LINE || lines.get(DIRECTORY_LINE).isEmpty()) {
            throw new IOException(file + " names no socket");
        }
        return new PostgresSocket(Path.of(lines.get(DIRECTORY_LINE)), Integer.parseInt(lines.get(PORT_LINE)));
    }

    /** Returns the socket file. */
    public Path path() {
        return directory.resolve(".s.PGSQL." + port);
    }
}
