package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.postgresql.process.Programs;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.server.endtoend.RowWriters;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the guides that take a database from the oldest PostgreSQL to the newest, as they are written. */
@Tag(Tags.COMPAT)
@ExpectedLog(".") // The kills cause errors.
class PostgresUpgradeIT {
    private static final Logger log = LoggerFactory.getLogger(PostgresUpgradeIT.class);
    private static final Path OLD = PostgresPrograms.find(PostgresPrograms.OLDEST, "postgres");
    private static final Path NEW = PostgresPrograms.find(PostgresPrograms.EMBEDDED, "postgres");
    private static final String DATABASE = "shop";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void subscriptionMovesARunningDatabase(boolean fromPackagedEngine) throws Exception {
        try (TestCluster source = builder(fromPackagedEngine ? Path.of("") : OLD)
                        .nodes(1)
                        .set(Setting.ENGINE_OPTIONS, "--wal_level=logical")
                        .start();
                TestCluster target = builder(NEW).start()) {
            Notes notes = createShop(source);
            TestNode old = source.leader();
            List<String> pid = Files.readAllLines(old.directory().resolve("data/postmaster.pid"));
            Map<String, String> variables = Map.of(
                    "ADMIN",
                    "host=" + pid.get(4) + " port=" + pid.get(3) + " dbname=shop user=shareddb_operator",
                    "SOURCE",
                    "host=127.0.0.1 port=" + old.clientPort() + " dbname=shop user=mover password=word",
                    "TARGET",
                    "host=127.0.0.1 port=" + target.follower().clientPort() + " user=postgres password="
                            + target.password(),
                    "DATABASE",
                    DATABASE,
                    "SLOT",
                    "move_shop",
                    "MOVER_PASSWORD",
                    "word");
            List<String> steps = blocks("move-postgresql.md");
            try (RowWriters writers = notes.startWriters()) {
                for (String step : steps.subList(1, 4)) {
                    run(step, variables);
                }
                notes.execute(old, "UPDATE deferred SET id = 1");
                crashLeader(target);
                writers.awaitAcknowledged(100, Notes.TIMEOUT);
                writers.expectTermination();
                long startNanos = System.nanoTime();
                run(steps.get(4), variables);
                log.info("the writes stopped for {} ms", (System.nanoTime() - startNanos) / 1_000_000);
                assertThat(run(steps.get(5), variables)).contains("The data is equal.");
                writers.stopAndVerify();
            }
            notes.execute(old, "BEGIN READ WRITE", "UPDATE keyless SET text = E'two\\nwords'", "COMMIT");
            assertThatThrownBy(() -> run(steps.get(5), variables)).hasMessageContaining("The data differs.");
            assertUsable(target, "before", "after");
            run(steps.get(6), variables);
            notes.add(old, "returned");
        }
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void pgUpgradeKeepsTheDataAndCanBeRolledBack() throws Exception {
        try (TestCluster cluster = builder(OLD).start()) {
            Notes notes = createShop(cluster);
            try (Connection engine = cluster.leader().connectSuperuser(DATABASE)) {
                assertThatThrownBy(
                                () -> Sql.execute(engine, "SELECT pg_create_logical_replication_slot('s', 'pgoutput')"))
                        .hasMessageContaining("wal_level");
            }
            List<String> steps = blocks("upgrade-postgresql.md");
            try (RowWriters writers = notes.startWriters()) {
                crashLeader(cluster);
                writers.stopAndVerify();
            }
            String before = dumpRows(cluster);
            TestNode leader = cluster.leader();
            leader.stop();
            cluster.nodes().forEach(TestNode::stop);
            for (TestNode node : cluster.nodes()) {
                run(steps.get(1), variablesOf(node));
            }
            run(steps.get(2), variablesOf(leader));
            restart(cluster, NEW);
            assertThat(dumpRows(cluster)).isEqualTo(before);
            assertUsable(cluster, "before", "after");
            notes.execute(
                    cluster.follower(),
                    "ALTER ROLE app CONNECTION LIMIT 5",
                    "SELECT pg_create_logical_replication_slot('s', 'pgoutput')");

            cluster.nodes().forEach(TestNode::stop);
            for (TestNode node : cluster.nodes()) {
                run(steps.get(3), variablesOf(node));
            }
            restart(cluster, OLD);
            assertThat(dumpRows(cluster)).isEqualTo(before);
            cluster.assertEnginesEqual();
        }
    }

    private static TestCluster.Builder builder(Path server) {
        return TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .set(Setting.ENGINE_FAMILY, "postgresql")
                .set(Setting.LEADER_TIMEOUT, "2s")
                .set(Setting.ENGINE_BINARY, server.toString());
    }

    private static Notes createShop(TestCluster cluster) throws SQLException {
        cluster.leader().execute("CREATE DATABASE " + DATABASE, "CREATE ROLE app LOGIN PASSWORD 'secret'");
        Notes notes = Notes.create(cluster, DATABASE);
        notes.execute(
                cluster.leader(),
                "GRANT ALL ON notes, notes_id_seq TO app",
                "CREATE TABLE keyless AS SELECT E'two\\nlines' AS text",
                "CREATE TABLE deferred (id INT PRIMARY KEY DEFERRABLE)",
                "CREATE SEQUENCE unused",
                "ALTER SEQUENCE unused RESTART WITH 5000",
                Notes.insert("before"));
        return notes;
    }

    /** Checks the password and the privileges of a role, and the position of a sequence. */
    private static void assertUsable(TestCluster cluster, String... expected) throws SQLException {
        try (Connection app = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + cluster.follower().clientPort() + "/" + DATABASE, "app", "secret")) {
            app.createStatement().execute(Notes.insert("after"));
        }
        new Notes(cluster, DATABASE).assertEverywhere(expected);
    }

    private static void crashLeader(TestCluster cluster) throws IOException {
        TestNode leader = cluster.leader();
        leader.kill();
        leader.start();
        cluster.awaitReady();
    }

    private static void restart(TestCluster cluster, Path server) throws IOException {
        cluster.nodes().forEach(node -> node.set(Setting.ENGINE_BINARY, server.toString()));
        cluster.startNodes();
        cluster.awaitHealthy(Notes.TIMEOUT);
    }

    private String dumpRows(TestCluster cluster) throws Exception {
        return run(
                "pg_dump --data-only --inserts shop | grep ^INSERT | sort | sha256sum",
                Map.of(
                        "PGHOST",
                        "127.0.0.1",
                        "PGPORT",
                        "" + cluster.leader().clientPort(),
                        "PGUSER",
                        cluster.user(),
                        "PGPASSWORD",
                        cluster.password()));
    }

    private Map<String, String> variablesOf(TestNode node) {
        return Map.of(
                "DATA_DIR", node.directory().toString(),
                "KEEP", directory.resolve(node.name()).toString(),
                "OLD", OLD.resolveSibling("").toString(),
                "NEW", NEW.resolveSibling("").toString());
    }

    private static List<String> blocks(String guide) throws IOException {
        return Pattern.compile("(?s)```sh\\n(.*?)\\n```")
                .matcher(Files.readString(
                        Launcher.REPOSITORY.resolve("docs/how-to").resolve(guide)))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Runs commands as the engine's user, because PostgreSQL's programs refuse root. */
    private String run(String commands, Map<String, String> variables) throws IOException {
        StringBuilder script = new StringBuilder("set -eo pipefail; PATH=" + NEW.resolveSibling("") + ":$PATH\n");
        variables.forEach((name, value) -> script.append("export " + name + "='" + value + "'\n"));
        return new Programs(Path.of("/bin"), EngineVersion.parse("0.0"))
                .run("bash", List.of("-c", script + commands), "");
    }
}
