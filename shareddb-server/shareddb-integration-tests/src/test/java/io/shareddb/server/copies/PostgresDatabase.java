package io.shareddb.server.copies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.shareddb.log.io.Folders;
import io.shareddb.server.postgresql.PostgresPrograms;
import io.shareddb.server.proxy.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/**
 * A PostgreSQL server, as {@code psql} and {@code pg_dump} see it.
 *
 * @param server returns the connection string
 */
record PostgresDatabase(Callable<String> server) implements Database {
    static String script(String name) {
        return contentOf(PostgresDatabase.class.getResource("/copies/" + name), StandardCharsets.UTF_8);
    }

    @Override
    public void execute(String script) throws Exception {
        query("postgres", script);
    }

    String query(String database, String script) throws Exception {
        return run("psql", database, script, "-XqAt", "--set=ON_ERROR_STOP=1");
    }

    @Override
    public Map<String, String> read() throws Exception {
        Map<String, String> content = new TreeMap<>();
        for (String database : List.of("awkward", "legacy")) {
            query(database, script("postgresql-read.sql"))
                    .lines()
                    .forEach(line -> content.put(database + ": " + line.split("\\|", 2)[0], line));
            String dump = run("pg_dump", database, "", "--create", "--schema-only", "--encoding=UTF8");
            for (String entry : dump.split("\n-- Name: ", -1)) {
                content.merge(database + ": " + entry.split("; Owner|\n", 2)[0], normalize(entry), String::concat);
            }
        }
        return content;
    }

    /** Removes the parts of a dump's entry that depend on the server's version or on the number of reloads. */
    private static String normalize(String entry) {
        return entry.replaceAll("ALTER TABLE [^;]* SET \\(pg_attver=\\d+\\);", "")
                .replace("CREATE UNLOGGED TABLE", "CREATE TABLE") // A cluster logs every table.
                .lines()
                .filter(line -> !line.matches("|--.*|\\\\(un)?restrict .*"))
                .map(line -> line.startsWith(" SELECT ") ? line.replaceAll("\\w+\\.", "") : line)
                .map(line -> line.contains("= ANY") ? line.replaceAll("[()]|::text(\\[])?", "") : line)
                .collect(Collectors.joining("\n"))
                .replaceFirst("(Type: ACL;.*); Owner: .*", "$1");
    }

    private String run(String program, String database, String input, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                PostgresPrograms.find(PostgresPrograms.EMBEDDED, program).toString(),
                "--dbname=" + server.call() + " client_encoding=UTF8 options=--client_min_messages=error dbname="
                        + database));
        command.addAll(List.of(options));
        Path directory = Files.createTempDirectory("postgres");
        try {
            Programs.Result result = Programs.execute(directory, input, command);
            assertThat(result.exitCode()).as(result.output()).isZero();
            return result.output();
        } finally {
            Folders.delete(directory);
        }
    }
}
