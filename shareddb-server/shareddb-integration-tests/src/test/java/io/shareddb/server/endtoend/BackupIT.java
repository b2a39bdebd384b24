package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups, restores and branches on three nodes. */
@SuppressWarnings("NullAway.Init") // Initialized in @BeforeEach.
@SharedDbTest(mode = NodeMode.PROCESS, exclusive = true) // Restores replay the whole history.
@Tag(Tags.CI)
@Tag(Tags.COPIES)
class BackupIT {
    /** The number of random states to restore. */
    private static final int STATE_COUNT = Depth.rounds("shareddb.restore.states", 2, 100);

    @TempDir
    static Path directory;

    private static TestCluster cluster;

    private BackupClient backups;
    private Connection connection;

    @BeforeAll
    static void start(TestCluster shared) {
        cluster = shared;
    }

    @BeforeEach
    void connect() throws SQLException {
        backups = new BackupClient(cluster.follower().adminPort());
        connection = cluster.leader().connect("");
    }

    @AfterEach
    void disconnect() throws SQLException {
        connection.close();
    }

    @Test
    void deletedRowsAreRestoredUnderLoadAndTheRestoreIsUndone() throws Exception {
        createDatabaseWithRows("shop");
        try (RowWriters writers = RowWriters.start(cluster, "during_restore", 2)) {
            JsonNode backup = backups.run("/v1/backups", "{'verify':true}");
            assertThat(backup.path("node").asText())
                    .isNotEqualTo(cluster.leader().name());
            execute("UPDATE t SET n = -n WHERE id = 2");
            String seq = currentSeq();
            List<String> intact = state("shop");
            execute("UPDATE t SET n = 7 WHERE id = 2", "DELETE FROM t WHERE id % 2", "INSERT INTO t VALUES (9999, 0)");
            List<String> broken = state("shop");

            JsonNode table = backups.preview("/v1/restore", BackupClient.rollbackRequest(seq, "shop.t"))
                    .at("/tables/0");
            assertThat(table.toString())
                    .contains(
                            "\"inserted\":500,\"updated\":1,\"deleted\":1",
                            "{\"before\":[\"2\",\"7\"],\"after\":[\"2\",\"-2\"]}");
            assertStateOnAllNodes("shop", broken);
            JsonNode restored = backups.rollBack(seq, "shop.t");
            assertStateOnAllNodes("shop", intact);
            backups.rollBack(restored.path("undoSeq").asText(), "shop");
            assertStateOnAllNodes("shop", broken);
            writers.stop();
            assertThat(writers.failureCount()).isZero();
            writers.assertOutcomesMatch(connection);
        }
    }

    @Test
    void snapshotIsVerifiedAndStartsAPointInTimeRecovery() throws Exception {
        createDatabaseWithRows("physical");
        JsonNode backup = backups.run("/v1/backups", "{'format':'snapshot','verify':true}");
        assertThat(backup.path("file").asText()).endsWith(".files");
        execute("ALTER TABLE t ADD COLUMN added INT DEFAULT 3", "DELETE FROM t WHERE id % 3");
        String seq = currentSeq();
        List<String> intact = state("physical");
        execute("DROP TABLE t");

        backups.rollBack(seq, "physical");

        assertStateOnAllNodes("physical", intact);
        assertThat(backups.api()
                        .send("DELETE", BackupClient.path(backup) + "?dryRun=true", "")
                        .status())
                .isEqualTo(200);
        assertThat(backups.api().get(BackupClient.path(backup)).status()).isEqualTo(200);
        backups.api().send("DELETE", BackupClient.path(backup), "");
    }

    @Test
    @Tag(Tags.RANDOM)
    @Tag(Tags.NIGHTLY)
    void randomStatesOfAllKindsOfTablesAreRestoredExactly() throws Exception {
        long seed = Seed.of(1);
        VariedTables tables = new VariedTables(new Random(seed), EngineUnderTest.isMySql());
        execute("CREATE DATABASE varied", "USE varied", "CREATE USER varied");
        execute(tables.schemaStatements().toArray(String[]::new));
        List<Map.Entry<String, List<String>>> states = new ArrayList<>();
        for (int i = 0; i < STATE_COUNT; i++) {
            execute(tables.randomDdl(), "BEGIN");
            execute(Stream.generate(tables::randomDml).limit(30).toArray(String[]::new));
            execute("COMMIT");
            states.add(Map.entry(currentSeq(), state("varied")));
            if (i == STATE_COUNT / 3) {
                backups.run("/v1/backups", "");
            }
        }
        execute("USE mysql", "DROP DATABASE varied");
        Collections.shuffle(states, tables.random());
        for (Map.Entry<String, List<String>> state : states) {
            backups.run("/v1/restore", "{'toSeq':'" + state.getKey() + "'}");
            assertStateOnAllNodes("varied", state.getValue());
        }
        assertThatThrownBy(() -> execute("INSERT INTO varied.children VALUES (-1, -1)"))
                .hasMessageContaining("foreign");

        JsonNode backup = backups.run("/v1/backups", "");
        JsonNode preview = backups.preview(BackupClient.path(backup) + "/restore", "");
        assertThat(preview.path("checks").toString())
                .as("seed %d: %s", seed, preview)
                .contains("already has this state");
        assertLoadsWithTheClientProgram(backup, "varied");
    }

    @Test
    @Tag(Tags.RANDOM)
    void rowChangesAreRolledBackWithoutABackup() throws Exception {
        VariedTables tables = new VariedTables(new Random(Seed.of(2)), EngineUnderTest.isMySql());
        execute("CREATE DATABASE inverted", "USE inverted");
        execute(tables.schemaStatements().toArray(String[]::new));
        List<Map.Entry<String, List<String>>> states = new ArrayList<>();
        for (int i = 0; i < 2 * STATE_COUNT; i++) {
            states.add(Map.entry(currentSeq(), state("inverted")));
            execute(Stream.generate(tables::randomDml)
                    .filter(sql -> sql.matches(".* (types|`odd|parts) .*"))
                    .limit(20)
                    .toArray(String[]::new));
        }
        Collections.shuffle(states, tables.random());
        for (Map.Entry<String, List<String>> state : states) {
            assertRollsBack(state.getKey(), state.getValue(), true);
        }

        execute(
                "CREATE TRIGGER shift BEFORE INSERT ON parents FOR EACH ROW SET NEW.code = NEW.code + 1",
                "INSERT INTO parents VALUES (1, 1)",
                "INSERT INTO children VALUES (1, 1)");
        for (String change : List.of("UPDATE parents SET code = 9", "REPLACE INTO parents VALUES (1, 5)")) {
            String seq = currentSeq();
            List<String> before = state("inverted");
            execute(change);
            assertStateOnAllNodes("inverted", state("inverted"));
            // REPLACE cascades, so its rollback needs a backup.
            assertRollsBack(seq, before, change.startsWith("UPDATE"));
        }
    }

    @Test
    @Tag(Tags.SOAK)
    void hugeRoutineFailsTheBackupWithoutCrashingAnOperator() throws Exception {
        execute("CREATE DATABASE huge", "CREATE PROCEDURE huge.p() DO '" + "x".repeat(25_000_000) + "'");
        try {
            assertThat(backups.awaitFailure(backups.api().send("POST", "/v1/backups", "")))
                    .contains("heap", "`huge`.`p`");
        } finally {
            execute("DROP DATABASE huge");
        }
    }

    private void assertRollsBack(String seq, List<String> expected, boolean fromLogOnly) throws Exception {
        String preview = backups.preview("/v1/restore", BackupClient.rollbackRequest(seq, "inverted"))
                .toString();
        assertThat(preview.contains("the restore needs no backup")).as(preview).isEqualTo(fromLogOnly);
        backups.rollBack(seq, "inverted");
        assertStateOnAllNodes("inverted", expected);
        assertThat(Files.readString(Layout.of(cluster.leader()).operatorLog()))
                .doesNotContain("reported warnings for values");
    }

    private void assertLoadsWithTheClientProgram(JsonNode backup, String database) throws Exception {
        List<String> expected = state(database);
        byte[] file = backups.download(BackupClient.path(backup) + "/file", 0);
        assertThat(backups.download(BackupClient.path(backup) + "/file", 100))
                .isEqualTo(Arrays.copyOfRange(file, 100, file.length));
        Path sql = Files.write(
                directory.resolve("dump.sql"), new GZIPInputStream(new ByteArrayInputStream(file)).readAllBytes());
        execute("DROP DATABASE " + database);
        ClientProgram.Outcome loaded =
                ClientProgram.run(cluster, cluster.leader().index(), sql);
        assertThat(loaded.exitCode()).as(loaded.output()).isZero();
        assertStateOnAllNodes(database, expected);
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void unusualTablesAreBackedUpAndThePreviewReportsObstacles() throws Exception {
        createDatabaseWithRows("odd");
        execute(
                "CREATE TABLE plain (id INT, b VARBINARY(4) DEFAULT 0xff00275c) ENGINE=MyISAM",
                "INSERT INTO plain (id) VALUES (1)",
                "CREATE TABLE merged (id INT, b VARBINARY(4)) ENGINE=MERGE UNION=(plain) INSERT_METHOD=LAST",
                "CREATE TABLE child (id INT PRIMARY KEY, CONSTRAINT link FOREIGN KEY (id) REFERENCES t (id))",
                "CREATE TRIGGER stale BEFORE UPDATE ON t FOR EACH ROW SET NEW.n = 1",
                "ALTER TABLE t DROP n");
        JsonNode backup = backups.run("/v1/backups", "");
        execute("DELETE FROM t");
        assertThat(backups.preview(
                                "/v1/restore",
                                BackupClient.rollbackRequest(backup.path("seq").asText(), "odd"))
                        .toString())
                .contains("\"allowed\":false", "no column `n`");

        execute("RENAME TABLE child TO former", "DROP TABLE merged, plain");
        String restore = BackupClient.path(backup) + "/restore";
        assertThat(backups.preview(restore, "{'only':['odd.child']}").toString())
                .contains("\"allowed\":false", "foreign key `link`");
        String options = "SELECT default_collation_name FROM information_schema.schemata WHERE schema_name = 'odd'";
        String collation = queryValue(options);
        execute("CREATE VIEW held AS SELECT 1", "ALTER DATABASE odd CHARACTER SET ascii");
        try (Connection reader = cluster.leader().connect("odd");
                Statement idle = reader.createStatement()) {
            idle.execute("BEGIN");
            idle.execute("SELECT * FROM held"); // The reader never ends its transaction.
            backups.run(restore, "{'only':['odd']}");
        }
        execute("INSERT INTO plain (id) VALUES (2)");
        assertThat(queryValue("SELECT GROUP_CONCAT(HEX(b)) FROM merged")).isEqualTo("FF00275C,FF00275C");
        assertThat(queryValue(options)).isEqualTo(collation);
        execute("DROP DATABASE odd");
    }

    @Test
    void triggerCreatedWhileARestoreWaitsAbortsTheRestore() throws Exception {
        createDatabaseWithRows("raced");
        String seq = currentSeq();
        execute("TRUNCATE t", "LOCK TABLES t WRITE");
        ApiClient.Response started =
                backups.api().send("POST", "/v1/restore", BackupClient.rollbackRequest(seq, "raced"));
        awaitStatement("LOCK TABLES");
        execute("CREATE TRIGGER late BEFORE INSERT ON t FOR EACH ROW SET @n = 1", "UNLOCK TABLES");
        assertThat(backups.awaitFailure(started)).contains("the schema changed", "Nothing was changed");
    }

    @Test
    void pastStateIsQueriedAndBranchedWithoutChangingTheCluster() throws Exception {
        createDatabaseWithRows("past");
        String seq = currentSeq();
        execute("DELETE FROM t");
        cluster.awaitHealthy();
        String at = "{'atSeq':'" + seq + "','sql':";
        assertThat(backups.api().query(at + "'DELETE FROM past.t'}").text())
                .containsAnyOf("command denied", "READ ONLY");
        assertThat(backups.api().query(at + "'SELECT COUNT(*) FROM past.t'}").text())
                .contains("[[1000]]");

        assertThat(backups.api()
                        .query("{'atSeq':'" + Instant.now() + "','sql':'SELECT COUNT(*) FROM past.t'}")
                        .text())
                .contains("[[0]]");

        backups.run("/v1/branches", "{'at':'" + seq + "'}");
        JsonNode branch = backups.api().get("/v1/branches").json().at("/items/0");
        String url = "jdbc:mysql://127.0.0.1:" + branch.path("port") + "/past?allowPublicKeyRetrieval=true";
        try (Connection other = DriverManager.getConnection(
                        url, "branch", branch.path("password").asText());
                Statement statement = other.createStatement()) {
            assertThat(backups.api()
                            .send("DELETE", "/v1/branches/" + branch.path("id").asText() + "?dryRun=true", "")
                            .status())
                    .isEqualTo(200);
            assertThat(statement.executeUpdate("UPDATE t SET n = 0")).isEqualTo(1000);
            backups.api().send("DELETE", "/v1/branches/" + branch.path("id").asText(), "");
            assertThat(other.isValid(5)).isFalse();
        }
        backups.run("/v1/branches", "{'seconds':1}");
        Poll.until(
                "the branch expires",
                BackupClient.TIMEOUT,
                () -> backups.api().get("/v1/branches").json().path("items").isEmpty());
    }

    @Test
    void uploadedDumpReplacesOnlyItsOwnTables() throws Exception {
        createDatabaseWithRows("uploaded");
        String form = "--x\r\nContent-Disposition: form-data; name=\"sqlFile\"; filename=\"old.sql\"\r\n\r\n" + """
            CREATE USER intruder;
            /*!40000 SET GLOBAL max_connections = 1 */;
            CREATE TABLE fresh (id INT PRIMARY KEY);
            INSERT INTO fresh VALUES (1);
            CREATE VIEW seen AS SELECT * FROM fresh; CREATE DEFINER=root@localhost VIEW local AS SELECT 1;
            USE `mysql`;
            DROP TABLE db;
            """
                + " ".repeat(3 << 20) + "\r\n--x--\r\n";
        JsonNode dump = backups.awaitSuccess(backups.post(
                "/upload-sql?database=uploaded",
                "multipart/form-data; boundary=x",
                form.getBytes(StandardCharsets.UTF_8)));
        assertThat(dump.at("/verification/reason").asText()).contains("[1, 2, 6, 7]");
        String file = dump.path("file").asText();
        assertThat(backups.api().get("/listbackups").text()).contains(file);

        backups.run("/executebackup", "{'filename':'" + file + "'}");
        assertThat(queryValue("SELECT COUNT(*) FROM seen, local, t")).isEqualTo("1000");
        assertThat(queryValue("SELECT COUNT(*) FROM mysql.user WHERE user = 'intruder'"))
                .isEqualTo("0");
        execute("UPDATE fresh SET id = 2"); // Only rows differ now, so one transaction restores them.
        backups.run(BackupClient.path(dump) + "/restore", "{'only':['uploaded.fresh']}");
        assertThat(queryValue("SELECT GROUP_CONCAT(id) FROM fresh")).isEqualTo("1");
        backups.api().send("POST", "/deletebackup", "{'filename':'old.sql'}");
        assertThat(backups.api().get("/getbackupfile/" + file).status()).isEqualTo(404);
    }

    @Test
    void invalidDumpsAreRefusedWithALineNumberAndNotStored() throws Exception {
        int before = backups.list().size();
        for (Map.Entry<String, String> bad : Map.of(
                        "DO 1;\nCREATE TABEL t;", "line 2: error 1064",
                        "DELETE FROM mysql.db;", "line 1: error 1142",
                        "SELECT 1 INTO OUTFILE 'x';", "denied")
                .entrySet()) {
            assertThat(backups.awaitFailure(backups.upload(bad.getKey().getBytes(StandardCharsets.UTF_8))))
                    .contains(bad.getValue());
        }
        String routines = IntStream.range(0, 8)
                .mapToObj(i -> "CREATE PROCEDURE p" + i + "() DO '" + "x".repeat(1_900_000) + "';")
                .collect(Collectors.joining());
        assertThat(backups.awaitFailure(backups.upload(routines.getBytes(StandardCharsets.UTF_8))))
                .contains("heap");
        assertThat(backups.list()).hasSize(before);
    }

    @Test
    void damagedBackupIsSkippedAndFailsVerification() throws Exception {
        createDatabaseWithRows("damaged");
        JsonNode backup = backups.run("/v1/backups", "{'node':'node1'}");
        Path file =
                Layout.of(cluster.node(0)).dumps().resolve(backup.path("file").asText());
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 300));
        execute("DROP TABLE t");
        backups.rollBack(backup.path("seq").asText(), "damaged");

        assertThat(backups.awaitFailure(backups.api().send("POST", BackupClient.path(backup) + "/verify", "")))
                .contains("truncated");
        assertThat(queryValue("SELECT COUNT(*) FROM t")).isEqualTo("1000");
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void leaderCrashRollsBackAnUncommittedRestoreAndCompletesACommittedOne() throws Exception {
        createDatabaseWithRows("crash");
        execute(
                "CREATE VIEW v AS SELECT 1 AS n",
                "CREATE TABLE gone (id INT)",
                "CREATE TRIGGER mark BEFORE INSERT ON t FOR EACH ROW SET NEW.n = 0");
        String seq = currentSeq();
        List<String> earlier = state("crash");
        execute("DELETE FROM t LIMIT 10", "DROP TABLE gone", "ALTER VIEW v AS SELECT 2 AS n");
        List<String> later = state("crash");

        killLeaderWhileRestoreWaitsFor("crash.t", "LOCK TABLES", seq);
        assertStateOnAllNodes("crash", later);
        killLeaderWhileRestoreWaitsFor("crash.v", "DROP VIEW", seq);
        assertStateOnAllNodes("crash", earlier);
    }

    private void killLeaderWhileRestoreWaitsFor(String object, String statement, String seq) throws Exception {
        TestNode leader = cluster.leader();
        execute("BEGIN", "SELECT * FROM " + object + " FOR UPDATE");
        ApiClient.Response started =
                backups.api().send("POST", "/v1/restore", BackupClient.rollbackRequest(seq, "crash"));
        assertThat(started.status()).as(started.text()).isEqualTo(202);
        awaitStatement(statement);
        try (Connection other = cluster.follower().connect("crash");
                Statement write = other.createStatement()) {
            assertThatThrownBy(() -> write.execute("INSERT INTO t VALUES (0, 1)"))
                    .hasMessageContaining("A restore is");
        }
        Poll.until(
                "the cluster's health reports the restore",
                BackupClient.TIMEOUT,
                () -> backups.api()
                        .get("/v1/cluster")
                        .json()
                        .at("/health/sentence")
                        .asText()
                        .contains("writes are refused during a restore"));
        Processes.kill(leader.operatorPid());
        cluster.awaitHealthy();
        connection.abort(Runnable::run);
        connect();
        Poll.until("clients write again", BackupClient.TIMEOUT, () -> {
            execute("DELETE FROM crash.t WHERE id = 0");
            return true;
        });
        assertThat(queryValue("SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name LIKE 'shareddb_%'"))
                .isEqualTo("0");
        assertThat(Layout.of(leader).scratch()).isEmptyDirectory();
    }

    @Test
    @Tag(Tags.SOAK)
    void cliBacksUpAndRestoresARowLargerThanAPacket() throws Exception {
        execute(
                "CREATE DATABASE large",
                "CREATE TABLE large.t (id INT PRIMARY KEY, content LONGBLOB)",
                "INSERT INTO large.t VALUES (1, REPEAT(0x2778, 10000000))");
        String hash = queryValue("SELECT SHA2(content, 256) FROM large.t");
        String file = directory.resolve("large.sql.gz").toString();
        runCli("backup", "create", "--name", "large", "--wait");
        runCli("backup", "download", "large", "--to", file);
        runCli("backup", "upload", file);
        execute("UPDATE large.t SET content = ''");

        assertThat(runCli("cluster", "restore", "--at", "large.sql.gz", "--table", "large", "--dry-run"))
                .contains("large.t", "patch");
        assertThat(runCli("cluster", "restore", "--at", "large.sql.gz", "--table", "large", "--yes", "--wait"))
                .contains("To reverse it");
        assertThat(queryValue("SELECT SHA2(content, 256) FROM large.t")).isEqualTo(hash);
        execute("DROP DATABASE large"); // Keeps the backups of other tests small.
    }

    private static void awaitStatement(String prefix) throws Exception {
        try (Connection direct = cluster.leader().connectEngine();
                Statement query = direct.createStatement()) {
            String waiting = "SELECT id FROM information_schema.processlist WHERE info LIKE '" + prefix + "%'";
            Poll.until(
                    "the restore waits",
                    BackupClient.TIMEOUT,
                    () -> !Engines.column(query, waiting).isEmpty());
        }
    }

    private static String runCli(String... arguments) throws Exception {
        Launcher.Outcome outcome = Launcher.run(cluster.node(0), arguments);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }

    private void createDatabaseWithRows(String database) throws SQLException {
        execute(
                "CREATE DATABASE " + database,
                "USE " + database,
                "CREATE TABLE t (id INT PRIMARY KEY, n INT)",
                IntStream.rangeClosed(1, 1000)
                        .mapToObj(i -> "(" + i + "," + i + ")")
                        .collect(Collectors.joining(",", "INSERT INTO t VALUES ", "")));
    }

    private static void assertStateOnAllNodes(String database, List<String> expected) throws Exception {
        long seq = cluster.leader().committedSeq();
        for (TestNode node : cluster.nodes()) {
            Poll.until(
                    "the engine catches up",
                    BackupClient.TIMEOUT,
                    () -> node.status().path("appliedSeq").asLong() >= seq);
            try (Connection direct = node.connectEngine()) {
                assertThat(DatabaseState.of(direct, database))
                        .as("node %d", node.index())
                        .containsExactlyElementsOf(expected);
            }
        }
    }

    private List<String> state(String database) throws SQLException {
        return DatabaseState.of(connection, database);
    }

    private String currentSeq() throws SQLException {
        return queryValue("SELECT @@shareddb_seq");
    }

    private String queryValue(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return Engines.column(statement, sql).get(0);
        }
    }

    private void execute(String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    @Test
    void repeatedUploadLeavesOneFile() throws Exception {
        byte[] dump = "CREATE TABLE once (id INT);".getBytes(StandardCharsets.US_ASCII);
        String path = "/v1/backups/upload?database=uploaded&name=once&Idempotency-Key=once";
        backups.awaitSuccess(backups.post(path, "application/octet-stream", dump));
        backups.awaitSuccess(backups.post(path, "application/octet-stream", dump));
        List<JsonNode> stored = backups.list().stream()
                .filter(backup -> backup.path("name").asText().equals("once"))
                .toList();
        assertThat(stored).hasSize(1);
        backups.api().send("DELETE", BackupClient.path(stored.get(0)), "");
    }
}
