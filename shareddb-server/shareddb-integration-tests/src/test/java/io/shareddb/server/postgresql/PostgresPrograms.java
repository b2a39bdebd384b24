package io.shareddb.server.postgresql;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds the programs of the PostgreSQL installations that {@code .ci/install-tools} provides. */
public final class PostgresPrograms {
    /** The oldest supported major version. */
    public static final int OLDEST = 15;

    /** The major version of the embedded server. Its {@code pg_dump} must not be older. */
    public static final int EMBEDDED = 18;

    private PostgresPrograms() {}

    /**
     * Returns a program such as {@code psql} from Debian's directory for {@code major}, or from the directory to which
     * the link {@code postgres-MAJOR} on the {@code PATH} points.
     */
    public static Path find(int major, String program) {
        return first(Stream.concat(debianServer(major), linkedServers(major)), major, program);
    }

    /**
     * Returns the server for an upgrade. {@code pg_upgrade} can fail on the files of a minor release that is younger than
     * itself, so this method prefers the links, whose installations all come from one source.
     */
    static Path findForUpgrade(int major) {
        return first(Stream.concat(linkedServers(major), debianServer(major)), major, "postgres");
    }

    private static Stream<Path> debianServer(int major) {
        return Stream.of(Path.of("/usr/lib/postgresql/" + major + "/bin/postgres"));
    }

    private static Stream<Path> linkedServers(int major) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> Path.of(directory, "postgres-" + major));
    }

    private static Path first(Stream<Path> servers, int major, String program) {
        Path server = servers.filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new AssertionError(
                        "this test needs " + program + " of PostgreSQL " + major + "; run .ci/install-tools"));
        try {
            return server.toRealPath().resolveSibling(program);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
