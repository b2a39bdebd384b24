package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.Tags;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that data written through any node is identical on every engine. */
@OnFeatureCluster
class ReplicationIT {
    @TempDir
    static Path directory;

    private static TestCluster cluster;

    @BeforeAll
    static void start(TestCluster shared) {
        cluster = shared;
    }

    /** The tests leave many kinds of values and objects behind. The self-check must find them equal. */
    @AfterAll
    static void assertSelfCheckPasses() throws Exception {
        JsonNode report = new SelfCheckScenario(cluster).check(false);
        assertThat(report.path("outcome").asText()).as("%s", report).isEqualTo("equal");
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void selfCheckFindsAndRepairsChangesThatBypassedTheLog() throws Exception {
        new SelfCheckScenario(cluster).run();
    }

    @Test
    void sessionStateFromRoutinesAndTriggersIsNotLostSilently() throws Exception {
        new ProgramStateScenario(cluster).run();
    }

    @Test
    void urlWithSeveralNodesSelectsStrongReads(TestDatabase database) throws Exception {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet level = statement.executeQuery("SELECT @@shareddb_consistency")) {
            assertThat(level.next()).isTrue();
            assertThat(level.getString(1)).isEqualTo("strong");
        }
    }

    @Test
    void rowWrittenThroughAnyNodeIsReadThroughEveryNode() throws Exception {
        try (Connection connection = cluster.follower().connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE anywhere");
            statement.execute("CREATE TABLE anywhere.t (node INT PRIMARY KEY)");
        }
        for (TestNode writer : cluster.nodes()) {
            try (Connection connection = writer.connect("anywhere");
                    Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO t VALUES (" + writer.index() + ")");
                assertThat(Engines.column(statement, "SELECT node FROM t WHERE node = " + writer.index()))
                        .as("node %d reads its own write", writer.index())
                        .containsExactly(String.valueOf(writer.index()));
            }
        }
        for (TestNode reader : cluster.nodes()) {
            Poll.until("node " + reader.index() + " reads all rows", Duration.ofSeconds(10), () -> {
                try (Connection connection = reader.connect("anywhere");
                        Statement statement = connection.createStatement()) {
                    return Engines.column(statement, "SELECT node FROM t ORDER BY node")
                            .equals(List.of("0", "1", "2"));
                }
            });
        }
    }

    @Test
    void newDatabaseIsVisibleToItsCreatorOnALaggingNode() throws Exception {
        TestNode follower = cluster.follower();
        try (Connection engine = follower.connectEngine();
                Statement lock = engine.createStatement();
                Connection connection = follower.connect("");
                Statement statement = connection.createStatement()) {
            // Opens the session's local backend.
            assertThat(Engines.column(statement, "SELECT 1")).containsExactly("1");
            lock.execute("FLUSH TABLES WITH READ LOCK"); // Blocks the applier.
            statement.execute("CREATE DATABASE fresh");
            statement.execute("USE fresh");
            statement.execute("CREATE TABLE t (id INT PRIMARY KEY)");
            statement.execute("INSERT INTO t VALUES (1)");
            assertThat(Engines.column(statement, "SELECT id FROM t")).containsExactly("1");
            try (Connection another = follower.connect("fresh");
                    Statement otherStatement = another.createStatement()) {
                assertThat(Engines.column(otherStatement, "SELECT id FROM t")).containsExactly("1");
                lock.execute("UNLOCK TABLES");
                assertThat(Engines.column(otherStatement, "SELECT id FROM t")).containsExactly("1");
            }
            assertThat(Engines.column(statement, "SELECT DATABASE()")).containsExactly("fresh");
            assertThatThrownBy(() -> statement.execute("USE missing")).hasMessageContaining("missing");
            assertThatThrownBy(() -> follower.connect("missing")).hasMessageContaining("missing");
            assertThat(Engines.column(statement, "SELECT id FROM t")).containsExactly("1");
        }
    }

    @Test
    void ddlOfANonStrictSessionIsAppliedByEveryEngine() throws Exception {
        try (Connection connection = cluster.follower().connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE lax");
            statement.execute("SET innodb_strict_mode = 0");
            statement.execute("CREATE TABLE lax.t (id INT PRIMARY KEY) ROW_FORMAT=FIXED");
            statement.execute("CREATE TABLE lax.c (id INT PRIMARY KEY) ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=7");
            statement.execute("INSERT INTO lax.t VALUES (1)");
        }
        cluster.assertEnginesEqual();
    }

    @Test
    void nondeterministicValuesAreTheSameOnEveryEngine() throws Exception {
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE chance");
            statement.execute("""
                    CREATE TABLE chance.t (
                      id BIGINT AUTO_INCREMENT PRIMARY KEY, u CHAR(36), r DOUBLE, n DATETIME(6), c INT, s VARCHAR(64),
                      d TIMESTAMP(6) DEFAULT CURRENT_TIMESTAMP(6))
                    """);
            statement.execute(
                    "CREATE TABLE chance.log (id BIGINT AUTO_INCREMENT PRIMARY KEY, m VARCHAR(80), r DOUBLE)");
            statement.execute("""
                    CREATE TRIGGER chance.after_t AFTER INSERT ON chance.t FOR EACH ROW
                    INSERT INTO chance.log (m, r) VALUES (CONCAT(NEW.id, ' ', UUID()), RAND())
                    """);
        }
        inParallel(9, client -> {
            try (Connection connection = cluster.node(client % cluster.nodes().size())
                            .connect("chance", "&allowLoadLocalInfile=true");
                    Statement statement = connection.createStatement()) {
                for (int i = 0; i < 20; i++) {
                    statement.execute("INSERT INTO t (u, r, n, c, s) VALUES (UUID(), RAND(), NOW(6), CONNECTION_ID(),"
                            + " SYSDATE(6))");
                    statement.execute("UPDATE t SET r = RAND(), s = UUID() ORDER BY RAND() LIMIT 2");
                }
                statement.execute("SET @x := RAND()");
                statement.execute("INSERT INTO t (r, s) SELECT @x, UUID() FROM t LIMIT 3");
                statement.execute("DELETE FROM t ORDER BY u LIMIT 5");
                loadData(statement, client);
            }
            return null;
        });
        cluster.assertEnginesEqual();
    }

    private static void loadData(Statement statement, int client) throws SQLException {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 50; i++) {
            lines.append(client).append('\t').append("line ").append(i).append('\n');
        }
        statement
                .unwrap(com.mysql.cj.jdbc.JdbcStatement.class)
                .setLocalInfileInputStream(
                        new ByteArrayInputStream(lines.toString().getBytes(StandardCharsets.UTF_8)));
        statement.execute("LOAD DATA LOCAL INFILE 'lines' INTO TABLE t (c, s) SET u = UUID(), r = RAND()");
    }

    /** Returns the sample script. On MySQL, which has no sequences, the script omits its sequence. */
    private Path sampleScript() throws Exception {
        Path script = Path.of(getClass().getResource("/sample/lending.sql").toURI());
        if (!EngineUnderTest.isMySql()) {
            return script;
        }
        String statements = Files.readString(script).replaceAll("(?m)^.*\\bshelf\\b.*$", "");
        return Files.writeString(directory.resolve("lending.sql"), statements);
    }

    @Test
    void realSchemaIsLoadedThroughAFollowerWhileAnotherClientWrites() throws Exception {
        TestNode follower = cluster.follower();
        RowWriters writers = RowWriters.start(cluster, "beside", 2);
        try (writers) {
            writers.awaitAcknowledged(20, Duration.ofSeconds(30));
            ClientProgram.Outcome outcome = ClientProgram.run(cluster, follower.index(), sampleScript());
            assertThat(outcome.exitCode()).as(outcome.output()).isZero();
            writers.awaitAcknowledged(20, Duration.ofSeconds(30));
            try (Connection connection = follower.connect("lending");
                    CallableStatement lend = connection.prepareCall("{CALL lend(?, ?, ?, ?)}")) {
                lend.setInt(1, 7);
                lend.setInt(2, 1);
                lend.setInt(3, 1);
                lend.registerOutParameter(4, Types.BIGINT);
                lend.execute();
                assertThat(lend.getLong(4)).isEqualTo(4);
            }
            writers.stop();
            cluster.assertEnginesEqual();
            for (TestNode node : cluster.nodes()) {
                try (Connection connection = node.connectEngine("lending");
                        Statement statement = connection.createStatement()) {
                    writers.assertOutcomesMatch(connection);
                    assertThat(Engines.column(statement, "SELECT COUNT(*) FROM lending.book"))
                            .containsExactly("200");
                    assertThat(Engines.column(statement, "SELECT COUNT(*) FROM lending.audit"))
                            .containsExactly("5");
                }
            }
        }
    }

    @Test
    void transactionsAndPreparedStatementsWorkOnEveryNode() throws Exception {
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE bank");
            statement.execute("CREATE TABLE bank.account (id INT PRIMARY KEY, amount INT NOT NULL)");
            statement.execute("INSERT INTO bank.account WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
                    + " WHERE i < 20) SELECT i, 100 FROM n");
        }
        inParallel(6, client -> {
            String options = client < 3 ? "&useServerPrepStmts=true" : "";
            try (Connection connection =
                    cluster.node(client % cluster.nodes().size()).connect("bank", options)) {
                connection.setAutoCommit(false);
                for (int i = 0; i < 20; i++) {
                    transfer(connection, client, i);
                }
            }
            return null;
        });
        cluster.assertEnginesEqual();
        for (TestNode node : cluster.nodes()) {
            try (Connection connection = node.connect("bank");
                    Statement statement = connection.createStatement()) {
                assertThat(Engines.column(statement, "SELECT SUM(amount) FROM account"))
                        .containsExactly("2000");
            }
        }
    }

    private static void transfer(Connection connection, int client, int i) throws SQLException {
        try (PreparedStatement update =
                connection.prepareStatement("UPDATE account SET amount = amount + ? WHERE id = ?")) {
            int from = 1 + (client * 7 + i) % 20;
            int to = 1 + (client * 3 + i * 5 + 1) % 20;
            update.setInt(1, -1);
            update.setInt(2, Math.min(from, to)); // All clients lock the rows in the same order, to avoid deadlocks.
            update.executeUpdate();
            update.setInt(1, 1);
            update.setInt(2, Math.max(from, to));
            update.executeUpdate();
            if (i % 5 == 4) {
                connection.rollback();
            } else {
                connection.commit();
            }
        }
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void thousandConnectionsLeakNoResources() throws Exception {
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE crowd");
            statement.execute("CREATE TABLE crowd.t (id BIGINT AUTO_INCREMENT PRIMARY KEY)");
        }
        List<Integer> before = resourceCounts();
        inParallel(10, client -> {
            for (int i = 0; i < 100; i++) {
                try (Connection connection = cluster.node(
                                        (client + i) % cluster.nodes().size())
                                .connect("crowd");
                        Statement statement = connection.createStatement()) {
                    Engines.column(statement, "SELECT 1");
                    if (i % 10 == 0) {
                        statement.execute("INSERT INTO t VALUES ()");
                    }
                }
            }
            return null;
        });
        Poll.until(
                () -> "connection and thread counts return to " + before + ", now " + resourceCounts(),
                Duration.ofSeconds(30),
                () -> {
                    List<Integer> now = resourceCounts();
                    for (int i = 0; i < now.size(); i++) {
                        if (now.get(i) > before.get(i) + 5) { // Pool sizes fluctuate.
                            return false;
                        }
                    }
                    return true;
                });
    }

    /** Returns the numbers of engine connections, operator threads and operator file descriptors of each node. */
    private static List<Integer> resourceCounts() {
        List<Integer> counts = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            try (Connection connection = node.connectEngine();
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT COUNT(*) FROM information_schema.processlist")) {
                rows.next();
                counts.add(rows.getInt(1));
                counts.add(countEntries(Path.of("/proc", String.valueOf(node.operatorPid()), "task")));
                counts.add(countEntries(Path.of("/proc", String.valueOf(node.operatorPid()), "fd")));
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
        return counts;
    }

    private static int countEntries(Path directory) {
        String[] names = directory.toFile().list();
        return names == null ? 0 : names.length; // The count is 0 on systems without /proc.
    }

    /** The work of one of several parallel clients. */
    private interface Client {
        /** Runs the client with the given number. The result is ignored. */
        @org.jspecify.annotations.Nullable
        Object run(int number) throws Exception;
    }

    private static void inParallel(int clients, Client client) throws Exception {
        ExecutorService executor = Executors.newFixedThreadPool(clients);
        try {
            List<Callable<String>> tasks = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                int number = i;
                tasks.add(() -> String.valueOf(client.run(number)));
            }
            for (Future<String> result : executor.invokeAll(tasks)) {
                result.get();
            }
        } finally {
            executor.shutdownNow();
        }
    }
}
