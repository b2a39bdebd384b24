package io.shareddb.server.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.server.proxy.Programs;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs PostgreSQL's own programs, and drivers in other languages, against a follower's node. */
@OnPostgresCluster
class PostgresClientsIT {
    private final String url;
    private final String password;
    private final Path directory;

    PostgresClientsIT(TestCluster cluster, TestDatabase database, @TempDir Path directory) {
        TestNode node = cluster.follower();
        this.url = "postgresql://%s:%s@%s:%d/%s"
                .formatted(database.user(), database.password(), node.host(), node.clientPort(), database.name());
        this.password = database.password(); // pg_dumpall does not pass on the password of a URL.
        this.directory = directory;
    }

    private String run(String input, List<String> command) throws Exception {
        Programs.Result result = Programs.execute(directory, input, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output().strip();
    }

    private String tool(String program, String... arguments) throws Exception {
        String path = PostgresPrograms.find(PostgresPrograms.EMBEDDED, program).toString();
        return run(
                "",
                Stream.concat(Stream.of("env", "PGPASSWORD=" + password, path), Stream.of(arguments))
                        .toList());
    }

    @Test
    void psqlNegotiatesTheProtocolAndBindsTheChannel() throws Exception {
        String strict = url
                + "?sslmode=require&channel_binding=require&max_protocol_version=3.2&target_session_attrs=read-write";
        assertThat(tool("psql", "-Xc", "CREATE TABLE t (id serial PRIMARY KEY)", "-c", "\\d+ t", strict))
                .contains("t_pkey");
    }

    @Test
    void tablesOfPgbenchSurviveAParallelDumpAndRestore() throws Exception {
        tool("pgbench", "--initialize", url);
        for (String protocol : List.of("simple", "extended", "prepared")) {
            assertThat(tool("pgbench", "-n", "-c4", "-t25", "-btpcb", "-bselect", "-M" + protocol, url))
                    .contains("100/100");
        }
        tool("psql", "-Xc", "SELECT lo_from_bytea(4711, 'large object')", url);
        String summary = "SELECT count(*), sum(abalance), lo_get(4711) FROM pgbench_accounts";
        String before = tool("psql", "-Xc", summary, url);
        String dump = directory.resolve("dump").toString();
        tool("pg_dump", "--format=directory", "--jobs=2", "--file", dump, url);
        tool("psql", "-Xc", "TRUNCATE pgbench_accounts", url);
        tool("pg_restore", "--clean", "--jobs=2", "--dbname", url, dump);
        assertThat(tool("psql", "-Xc", summary, url)).isEqualTo(before);
    }

    @Test
    void toolsVisitAllDatabases() throws Exception {
        tool("vacuumdb", "--all", "--analyze-only", "--maintenance-db", url);
        tool("reindexdb", "--all", "--maintenance-db", url);
        tool("psql", "-Xc", "CREATE USER dumped", url);
        String dump = tool("pg_dumpall", "--no-role-passwords", "--dbname", url);
        assertThat(dump).doesNotContain("DATABASE shareddb ", "inet_client");

        tool("psql", "-Xc", "DROP USER dumped", url);
        run(
                dump.lines().filter(line -> line.matches("\\w+ ROLE dumped.*")).collect(joining("\n")),
                List.of(PostgresPrograms.find(PostgresPrograms.EMBEDDED, "psql").toString(), "-X", url));
        assertThat(tool("psql", "-XAtc", "SELECT rolcanlogin FROM pg_roles WHERE rolname = 'dumped'", url))
                .isEqualTo("t");
        tool("psql", "-Xc", "DROP USER dumped", url);
    }

    @Test
    @Tag(Tags.COMPAT)
    void psycopgWorks() throws Exception {
        assertThat(run(script("postgresql.py"), List.of("/usr/bin/python3", "-", url)))
                .isEqualTo("ok");
    }

    @Test
    @Tag(Tags.COMPAT)
    void nodePostgresWorks() throws Exception {
        assertThat(run(script("postgresql.js"), List.of("node-with-pg", "-", url)))
                .isEqualTo("ok");
    }

    private static String script(String name) throws IOException {
        try (InputStream in = requireNonNull(PostgresClientsIT.class.getResourceAsStream("/clients/" + name))) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
