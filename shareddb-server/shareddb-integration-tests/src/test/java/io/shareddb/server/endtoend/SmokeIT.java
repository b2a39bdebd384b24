package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.Platform;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.log.io.Folders;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs one test per capability on a single cluster started by {@code ./shareddb up}. Other classes test each capability
 * in depth.
 */
@Tag(Tags.SMOKE)
@Tag(Tags.CI)
class SmokeIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static UpProcess up;

    @BeforeAll
    static void start() throws IOException {
        // Paths may contain spaces.
        cluster =
                TestCluster.builder().directory(directory.resolve("a cluster")).build();
        up = new UpProcess(cluster);
        // Applications may connect during startup, and the node must not log an error.
        for (TestNode node : cluster.nodes()) {
            Poll.until(() -> node + " accepts a connection:\n" + up.output(), TIMEOUT, () -> {
                assertThat(Processes.isAlive(up.pid()))
                        .as("'shareddb up' is running:\n%s", up.output())
                        .isTrue();
                new Socket(InetAddress.getLoopbackAddress(), node.clientPort()).close();
                return true;
            });
            Poll.until(
                    node + " accepts a login",
                    TIMEOUT,
                    () -> query(node, "SELECT 1").equals(List.of("1")));
        }
        up.awaitReady();
    }

    @AfterAll
    static void stop() {
        try {
            up.close();
        } finally {
            cluster.close();
        }
    }

    @AfterEach
    void assertEnginesEqual() {
        try {
            if (Processes.isAlive(up.pid())) {
                cluster.assertEnginesEqual();
            }
        } finally {
            cluster.forwardLogs();
        }
    }

    @Test
    @Tag(Tags.SLOW)
    @Tag(Tags.BOTH_PRODUCTS)
    void upAndStatusDescribeTheCluster() throws Exception {
        assertThat(up.output())
                .contains("Ready after", "node1", "node2", "node3", "LEADING", "FOLLOWING", "mysql -h 127.0.0.1 -P ")
                .doesNotContain(cluster.password());
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(cluster.directory().resolve("password"))))
                .isEqualTo("rw-------");

        assertThat(runCli("status"))
                .contains("LEADING", "FOLLOWING", "127.0.0.1:" + cluster.node(0).clientPort());
        JsonNode nodes = JsonMapper.builder()
                .build()
                .readTree(runCli("status", "-o", "json"))
                .path("nodes");
        assertThat(nodes).hasSize(3).allSatisfy(node -> {
            assertThat(node.at("/engine/product").asText()).isEqualTo(EngineUnderTest.isMySql() ? "MySQL" : "MariaDB");
            assertThat(node.path("operatorPid").asLong()).isPositive();
        });
    }

    @Test
    @Tag(Tags.SLOW)
    void operatorsUseTheClassCache() throws IOException {
        String pid = String.valueOf(cluster.leader().operatorPid());
        String mappedFiles = Platform.current().isMac()
                ? ChildProcess.readOutput("/usr/sbin/lsof", "-Fn", "-a", "-dtxt", "-p", pid)
                : Files.readString(Path.of("/proc", pid, "maps"));

        assertThat(mappedFiles).contains("shareddb.jsa");
    }

    @Test
    @Tag(Tags.SLOW)
    void plainJarRunsANodeWithTheOperatorsFlagsAndStopsIt() throws Exception {
        int port = FreePorts.allocate(3);
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-jar",
                        System.getProperty("shareddb.launcher"),
                        "server",
                        "--data-dir=" + directory.resolve("a witness"),
                        "--node-kind=witness",
                        "--discovery=wait",
                        "--client-port=" + port,
                        "--admin-port=" + (port + 1),
                        "--cluster-port=" + (port + 2))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("witness.out").toFile());
        builder.environment().clear(); // JVM options from the environment would keep the node in the first JVM.
        builder.environment()
                .putAll(Map.of("DB_INIT_PASS", "unused", "CLUSTER_SECRET", "a secret of this test".repeat(2)));
        Process launcher = builder.start();
        try {
            Poll.until("the node listens", TIMEOUT, () -> {
                assertThat(launcher.isAlive())
                        .as(Files.readString(directory.resolve("witness.out")))
                        .isTrue();
                new Socket(InetAddress.getLoopbackAddress(), port + 1).close();
                return true;
            });
            ProcessHandle operator = launcher.children().findFirst().orElseThrow();
            assertThat(operator.info().commandLine().orElseThrow()).contains("operator.jvm");

            launcher.destroy();

            assertThat(launcher.waitFor()).isZero();
            assertThat(operator.isAlive()).isFalse();
        } finally {
            launcher.destroyForcibly();
        }
    }

    @Test
    @Tag(Tags.SLOW)
    void secondUpIsRefusedOnTheSameDirectoryOrPorts() throws Exception {
        Launcher.Outcome sameDirectory =
                Launcher.run(directory, up.arguments(cluster.directory()).toArray(String[]::new));
        assertThat(sameDirectory.exitCode()).isEqualTo(ExitCodes.CANNOT_START);
        assertThat(sameDirectory.output()).contains(cluster.directory() + " is in use by process " + up.pid());

        Launcher.Outcome samePorts =
                Launcher.run(directory, up.arguments(directory.resolve("other")).toArray(String[]::new));
        assertThat(samePorts.exitCode()).isEqualTo(ExitCodes.CANNOT_START);
        assertThat(samePorts.output())
                .contains("--client-port: " + cluster.node(0).clientPort() + " for node1 is in use");
    }

    @Test
    void rowsWrittenThroughAnyNodeAreReadThroughEveryNode() throws Exception {
        createTable("anywhere");
        for (TestNode node : cluster.nodes()) {
            node.execute("INSERT INTO anywhere.t (id) VALUES (" + node.index() + ")");
        }
        cluster.awaitHealthy();
        for (TestNode node : cluster.nodes()) {
            assertThat(query(node, "SELECT id FROM anywhere.t ORDER BY id")).containsExactly("0", "1", "2");
        }
    }

    /** A read lock holds the follower's applier back, so a local read without a wait would miss the rows. */
    @Test
    void readsOnALaggingFollowerSeeWhatTheirConsistencyPromises() throws Exception {
        createTable("lagging");
        TestNode follower = cluster.follower();
        String count = "SELECT /* shareddb: consistency=%s */ COUNT(*) FROM lagging.t";
        try (Connection engine = follower.connectEngine();
                Statement lock = engine.createStatement();
                Connection first = follower.connect("lagging");
                Statement writer = first.createStatement();
                Connection second = follower.connect("lagging");
                Statement reader = second.createStatement()) {
            lock.execute("LOCK TABLES lagging.t READ");

            cluster.leader().execute("INSERT INTO lagging.t (id) VALUES (1)");
            assertThat(Engines.column(reader, "SELECT COUNT(*) FROM t"))
                    .as("a write through another node, with the default level")
                    .containsExactly("1");

            writer.execute("INSERT INTO t (id) VALUES (2)");
            assertThat(Engines.column(writer, count.formatted("session")))
                    .as("the session's own write")
                    .containsExactly("2");
            assertThat(Engines.column(reader, count.formatted("node")))
                    .as("a write through the same node")
                    .containsExactly("2");

            assertThat(Engines.column(reader, count.formatted("eventual")))
                    .as("the follower's own engine")
                    .containsExactly("0");
        }
    }

    @Test
    void transactionsCommitAndRollBackWithPreparedStatements() throws Exception {
        createTable("bank");
        try (Connection connection = cluster.follower().connect("bank", "&useServerPrepStmts=true");
                PreparedStatement insert = connection.prepareStatement("INSERT INTO t (id) VALUES (?)")) {
            connection.setAutoCommit(false);
            insert.setInt(1, 1);
            insert.execute();
            connection.rollback();
            insert.setInt(1, 2);
            insert.execute();
            assertThat(query(cluster.leader(), "SELECT id FROM bank.t")).isEmpty();
            connection.commit();
        }
        assertThat(query(cluster.leader(), "SELECT id FROM bank.t")).containsExactly("2");
    }

    @Test
    void nondeterministicStatementsGiveEveryEngineTheSameRows() throws Exception {
        createTable("chance");
        cluster.follower().execute("INSERT INTO chance.t VALUES (1, UUID()), (2, RAND()), (3, SYSDATE(6))");
        String alter = "ALTER TABLE chance.t ADD u CHAR(36) DEFAULT (UUID())";
        if (EngineUnderTest.isMySql()) {
            assertThatThrownBy(() -> cluster.follower().execute(alter)).hasMessageContaining("unsafe");
        } else {
            cluster.follower().execute(alter);
            assertThat(query(cluster.leader(), "SELECT DISTINCT u FROM chance.t"))
                    .hasSize(3);
        }
        cluster.assertEnginesEqual();
    }

    @Test
    void anAccountLogsInWithTlsOnEveryNodeAndHasOnlyItsPrivileges() throws Exception {
        createTable("guarded");
        cluster.leader()
                .execute("CREATE USER app IDENTIFIED BY 'secret' REQUIRE SSL", "GRANT SELECT ON guarded.* TO app");
        cluster.awaitHealthy();
        for (TestNode node : cluster.nodes()) {
            String url =
                    "jdbc:mysql://127.0.0.1:" + node.clientPort() + "/guarded?allowPublicKeyRetrieval=true&sslMode=";
            try (Connection connection = DriverManager.getConnection(url + "REQUIRED", "app", "secret");
                    Statement statement = connection.createStatement()) {
                assertThat(Engines.column(statement, "SELECT COUNT(*) FROM t")).containsExactly("0");
                assertThatThrownBy(() -> statement.execute("DELETE FROM t")).hasMessageContaining("command denied");
            }
            assertThatThrownBy(() -> DriverManager.getConnection(url + "REQUIRED", "app", "wrong"))
                    .hasMessageContaining("Access denied");
            assertThatThrownBy(() -> DriverManager.getConnection(url + "DISABLED", "app", "secret"))
                    .hasMessageContaining("Access denied");
        }
    }

    @Test
    void theApiServesDataSecretsMetricsAndTheWebUi() throws Exception {
        createTable("web");
        ApiClient api = new ApiClient(cluster.follower().adminPort());
        assertThat(api.send("POST", "/v1/databases/web/tables/t/rows", "{'values': {'id': 7}}")
                        .status())
                .isEqualTo(201);
        assertThat(api.query("{'sql': 'SELECT id FROM web.t'}").json().path("rows"))
                .hasToString("[[7]]");

        assertThat(api.send("PUT", "/v1/secrets/key", "{'value': 'hidden'}").status())
                .isBetween(200, 201);
        String token = api.send("POST", "/v1/tokens", "{'name': 'app', 'scope': 'secrets'}")
                .json()
                .path("token")
                .asText();
        assertThat(api.getAs("Bearer " + token, "/v1/secrets/key").text()).contains("hidden");
        assertThat(api.getAs("Bearer " + token, "/v1/cluster").status()).isEqualTo(403);
        assertThat(api.getAs("Bearer wrong", "/v1/secrets/key").status()).isEqualTo(401);
        Poll.until(
                "the audit log has the change",
                TIMEOUT,
                () -> api.get("/v1/audit").text().contains("PUT /v1/secrets/key"));

        assertThat(cluster.leader().send("GET", "/metrics", "").body()).contains("shareddb_", "jvm_");
        assertThat(cluster.leader().send("GET", "/", "").body()).contains("<script");
        assertThat(cluster.leader().httpStatus("/vendor/uPlot.esm.js")).isEqualTo(200);
    }

    @Test
    @Tag(Tags.SLOW)
    void aBackupLoadsWithTheEnginesOwnClient() throws Exception {
        List<String> expected = createShop("saved");
        BackupClient backups = new BackupClient(cluster.follower().adminPort());
        byte[] file = backups.download(BackupClient.path(backups.run("/v1/backups", "")) + "/file", 0);
        Path sql = Files.write(
                directory.resolve("backup.sql"), new GZIPInputStream(new ByteArrayInputStream(file)).readAllBytes());
        cluster.leader().execute("DROP DATABASE saved");

        ClientProgram.Outcome loaded =
                ClientProgram.run(cluster, cluster.follower().index(), sql);

        assertThat(loaded.exitCode()).as(loaded.output()).isZero();
        assertThat(databaseState("saved")).containsExactlyElementsOf(expected);
    }

    @Test
    @Tag(Tags.SLOW)
    @Tag(Tags.BOTH_PRODUCTS)
    void aDroppedDatabaseIsRestoredToAPointAfterItsBackup() throws Exception {
        createShop("restored");
        BackupClient backups = new BackupClient(cluster.follower().adminPort());
        backups.run("/v1/backups", "");
        cluster.leader().execute("INSERT INTO restored.t VALUES (3, 'after the backup')");
        String seq = currentSeq();
        List<String> expected = databaseState("restored");
        cluster.leader().execute("DELETE FROM restored.t", "DROP DATABASE restored");

        backups.rollBack(seq, "restored");

        assertThat(databaseState("restored")).containsExactlyElementsOf(expected);
    }

    @Test
    void aCommitIsFoundInTheHistoryAndUndone() throws Exception {
        List<String> before = createShop("undone");
        try (Connection connection = cluster.follower().connect("undone");
                Statement statement = connection.createStatement()) {
            statement.execute("BEGIN");
            statement.execute("UPDATE t SET v = 'mistake'");
            statement.execute("COMMIT");
        }
        ApiClient api = new ApiClient(cluster.leader().adminPort());
        String seq = api.get("/v1/transactions?table=undone.t&kind=update&limit=1")
                .json()
                .at("/items/0/seq")
                .asText();
        assertThat(seq).isNotEmpty();

        ApiClient.Response undone = api.send("POST", "/v1/transactions/" + seq + "/undo", "{}");

        assertThat(undone.status()).as(undone.text()).isEqualTo(200);
        assertThat(databaseState("undone")).containsExactlyElementsOf(before);
    }

    @Test
    void changesReachTheChangeStreamAndABinlogReader() throws Exception {
        createTable("streamed");
        cluster.leader().execute("INSERT INTO streamed.t VALUES (4711, 'new')");
        cluster.awaitHealthy();

        assertThat(new ApiClient(cluster.follower().adminPort())
                        .get("/v1/changes?tables=streamed.t&from=" + currentSeq())
                        .text())
                .contains("\"after\":{\"id\":4711,\"v\":\"new\"}");
        assertThat(new BinlogReader(cluster.follower().clientPort(), "root")
                        .atPosition("", 4)
                        .read())
                .endsWith("streamed.t", "row 4711");
    }

    @Test
    @Tag(Tags.SLOW)
    void theSelfCheckFindsAndRepairsAPlantedRow() throws Exception {
        createTable("checked");
        TestNode follower = cluster.follower();
        SelfCheckScenario scenario = new SelfCheckScenario(cluster);
        scenario.tamper(follower.index(), "INSERT INTO t VALUES (1, 'planted')");

        assertThat(scenario.check(false).path("outcome").asText()).isEqualTo("different");
        scenario.assertAllNodesAnswer("SELECT COUNT(*) FROM checked.t", "0");
        JsonNode report = scenario.check("{}");

        assertThat(report.path("differences").toString()).contains("planted");
        assertThat(report.path("outcome").asText()).as("%s", report).isEqualTo("repaired");
        assertThat(report.path("repaired")).extracting(JsonNode::asText).containsExactly(follower.name());
    }

    @Test
    void aCommitIsNotAcknowledgedWithoutAQuorum() throws Exception {
        createTable("quorum");
        TestNode leader = cluster.leader();
        List<Long> followers = cluster.nodes().stream()
                .filter(node -> node != leader)
                .map(TestNode::operatorPid)
                .toList();
        try (Connection connection = leader.connect("quorum");
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO t (id) VALUES (1)");
            FutureTask<Integer> insert =
                    new FutureTask<>(() -> statement.executeUpdate("INSERT INTO t (id) VALUES (2)"));
            followers.forEach(Processes::suspend);
            try {
                new Thread(insert, "insert").start();
                assertThatThrownBy(() -> insert.get(2, TimeUnit.SECONDS), "the commit waits for a follower")
                        .isInstanceOf(TimeoutException.class);
            } finally {
                followers.forEach(Processes::resume);
            }
            assertThat(insert).succeedsWithin(TIMEOUT).isEqualTo(1);
        }
    }

    @Test
    @Tag(Tags.SLOW)
    @Tag(Tags.BOTH_PRODUCTS)
    void aSwitchoverRefusesNoWrite() throws Exception {
        try (RowWriters writers = RowWriters.start(cluster, "switchover", 3)) {
            writers.awaitAcknowledged(100, TIMEOUT);
            TestNode successor = cluster.follower();

            assertThat(runCli("cluster", "switchover", successor.name())).contains(successor.name() + " is the leader");

            writers.awaitAcknowledged(100, TIMEOUT);
            writers.stopAndVerify();
            assertThat(cluster.leader()).isSameAs(successor);
            assertThat(writers.failureCount()).as("%s", writers).isZero();
        }
    }

    @Test
    void aKilledLeaderLosesNoAcknowledgedWriteAndIsRestarted() throws Exception {
        TestNode leader = cluster.leader();
        try (RowWriters writers = RowWriters.start(cluster, "failover", 6)) {
            writers.awaitAcknowledged(200, TIMEOUT);
            long engine = leader.enginePid();

            Processes.kill(leader.operatorPid());
            Processes.kill(engine);

            writers.awaitWriteAfter(System.nanoTime(), TIMEOUT);
            writers.awaitAcknowledged(200, TIMEOUT);
            writers.stopAndVerify();
        }
        assertThat(up.output())
                .contains(leader + ": operator exited (killed by signal 9)", leader + ": operator restarted");
    }

    @Test
    @ExpectedLog("was removed from the cluster")
    @Tag(Tags.SLOW)
    void aNodeJoinsAndIsRemoved() throws Exception {
        createShop("joined");
        TestNode fourth = cluster.addNode().start();
        try {
            cluster.assertEnginesEqual();
            assertThat(query(fourth, "SELECT COUNT(*) FROM joined.t")).containsExactly("2");

            assertThat(runCli("node", "remove", "--yes", "node4")).contains("node4 is removed");
            fourth.await("is removed", status -> status.path("reason").asText().contains("was removed"));
        } finally {
            fourth.stop();
            Folders.delete(fourth.directory()); // Otherwise the next 'shareddb up' would start the node.
        }
    }

    @Test
    @Tag(Tags.SLOW)
    void nodesStopWhenUpIsKilledAndTheirDataSurvives() throws Exception {
        List<String> expected = createShop("kept");
        List<Long> processes = runningPids();

        Processes.kill(up.pid());
        Poll.until(
                "operators and engines have exited",
                TIMEOUT,
                () -> processes.stream().noneMatch(Processes::isAlive));
        up.close();
        up = new UpProcess(cluster);
        up.awaitReady();

        assertThat(databaseState("kept")).containsExactlyElementsOf(expected);
        cluster.follower().execute("INSERT INTO kept.t (id) VALUES (3)");
    }

    private static List<Long> runningPids() {
        List<Long> processes = cluster.nodes().stream()
                .flatMap(node -> Stream.of(node.operatorPid(), node.enginePid()))
                .toList();
        assertThat(processes).allMatch(Processes::isAlive);
        return processes;
    }

    /** Creates {@code database} with an empty table {@code t}, and waits until every node has it. */
    private static void createTable(String database) throws SQLException {
        cluster.leader()
                .execute(
                        "CREATE DATABASE " + database,
                        "CREATE TABLE " + database + ".t (id INT PRIMARY KEY, v VARCHAR(40))");
        cluster.awaitHealthy();
    }

    /** Creates {@code database} with rows and several kinds of objects, and returns its state. */
    private static List<String> createShop(String database) throws SQLException {
        createTable(database);
        cluster.leader()
                .execute(
                        "USE " + database,
                        "INSERT INTO t VALUES (1, 'Zoë'), (2, NULL)",
                        "CREATE TABLE without_key (b VARBINARY(4))",
                        "INSERT INTO without_key VALUES (X'00FF27'), (X'00FF27')",
                        "CREATE TABLE without_rows (id INT PRIMARY KEY)",
                        "CREATE VIEW names AS SELECT v FROM t",
                        "CREATE TRIGGER noted AFTER INSERT ON without_rows FOR EACH ROW DELETE FROM without_key",
                        "CREATE PROCEDURE total() SELECT COUNT(*) FROM t");
        cluster.awaitHealthy();
        return databaseState(database);
    }

    /** Reads the database from the leader's engine. */
    private static List<String> databaseState(String database) throws SQLException {
        try (Connection connection = cluster.leader().connectEngine()) {
            return DatabaseState.of(connection, database);
        }
    }

    private static String currentSeq() throws SQLException {
        return query(cluster.leader(), "SELECT @@shareddb_seq").get(0);
    }

    private static List<String> query(TestNode node, String sql) throws SQLException {
        try (Connection connection = node.connect("");
                Statement statement = connection.createStatement()) {
            return Engines.column(statement, sql);
        }
    }

    private static String runCli(String... arguments) throws IOException, InterruptedException {
        Launcher.Outcome outcome = Launcher.run(cluster.follower(), arguments);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }
}
