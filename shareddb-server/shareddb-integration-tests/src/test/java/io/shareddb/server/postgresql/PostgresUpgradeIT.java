package io.shareddb.server.postgresql;

import static io.shareddb.server.postgresql.PostgresGuides.NEW;
import static io.shareddb.server.postgresql.PostgresGuides.OLD;
import static io.shareddb.server.postgresql.PostgresGuides.move;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.RowWriters;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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
                        .set(Setting.SUPERUSER_ACCESS, "true")
                        .start();
                TestCluster target = builder(NEW)
                        .set(Setting.SUPERUSER_ACCESS, String.valueOf(fromPackagedEngine))
                        .start()) {
            Notes notes = createShop(source);
            TestNode old = source.leader();
            Map<String, String> variables = PostgresGuides.moveVariables(
                    DATABASE,
                    PostgresGuides.client(source, old),
                    old.clientPort(),
                    PostgresGuides.client(target, target.follower()),
                    directory);
            try (RowWriters writers = notes.startWriters()) {
                move(variables, "check", "schema", "copy");

                crashLeader(target);
                writers.awaitAcknowledged(100, Notes.TIMEOUT);
                writers.expectTermination();
                long startNanos = System.nanoTime();
                move(variables, "finish");
                log.info("the writes stopped for {} ms", (System.nanoTime() - startNanos) / 1_000_000);
                assertThat(move(variables, "compare")).contains("The data is equal.");
                writers.stopAndVerify();
            }
            assertUsable(target, "before", "after");
            move(variables, "abandon");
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

            try (RowWriters writers = notes.startWriters()) {
                crashLeader(cluster);
                writers.stopAndVerify();
            }
            String before = dumpRows(cluster);
            PostgresGuides.upgrade(cluster, directory);
            assertThat(dumpRows(cluster)).isEqualTo(before);
            assertUsable(cluster, "before", "after");
            notes.execute(
                    cluster.follower(),
                    "ALTER ROLE app CONNECTION LIMIT 5",
                    "SELECT pg_create_logical_replication_slot('s', 'pgoutput')");

            PostgresGuides.rollBack(cluster, directory);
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
        notes.execute(cluster.leader(), "GRANT ALL ON notes, notes_id_seq TO app", Notes.insert("before"));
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

    private static String dumpRows(TestCluster cluster) throws Exception {
        return PostgresGuides.run(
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
}
