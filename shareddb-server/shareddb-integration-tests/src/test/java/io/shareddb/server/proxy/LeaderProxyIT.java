package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.junit.internal.FreePorts;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the proxy of the leader, which sends all statements to the local engine over one backend per session. */
@SuppressWarnings("NullAway.Init") // Initialized by JUnit lifecycle methods.
@Tag(Tags.CI)
class LeaderProxyIT {
    private static final String INSERT = "INSERT INTO t (a) VALUES ('x')";
    private static final String CREATE_EVENT = "CREATE EVENT e ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1";

    @TempDir
    static Path directory;

    private static ProxyEngine engine;
    private TestProxy proxy;

    @BeforeAll
    static void startEngine() throws Exception {
        engine = ProxyEngine.started(directory);
        engine.createSequenceTables(50_000);
    }

    @AfterAll
    static void stopEngine() {
        engine.close();
    }

    @BeforeEach
    void startProxy() throws Exception {
        proxy = TestProxy.startLeader(engine);
        engine.execute(
                "DROP TABLE IF EXISTS test.t", "CREATE TABLE test.t (id INT PRIMARY KEY AUTO_INCREMENT, a LONGTEXT)");
    }

    @AfterEach
    void stopProxy() throws Exception {
        proxy.close();
        TestProxy.eventually(() -> engine.clientCount() == 0);
    }

    @Test
    void executesStatementsAndTransactions() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()")).isEqualTo("test");
            assertThat(statement.executeUpdate("INSERT INTO t (a) VALUES ('x'), ('y')"))
                    .isEqualTo(2);
            connection.setAutoCommit(false);
            statement.executeUpdate("DELETE FROM t");
            assertThat(engine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("2");
            connection.rollback();
            statement.executeUpdate("UPDATE t SET a = 'z' WHERE a = 'y'");
            connection.commit();
            assertThat(engine.queryValue("SELECT GROUP_CONCAT(a) FROM test.t")).isEqualTo("x,z");
            assertThatThrownBy(() -> statement.execute("SELECT * FROM nothing"))
                    .hasMessageContaining("Table 'test.nothing' doesn't exist");
        }
    }

    @Test
    void backendsUseTheUnixSocketAndFallBackToTcp() throws Exception {
        Path socket = engine.localEngine().socket().orElseThrow();
        Path movedSocket = socket.resolveSibling("away.sock");
        assertSessionUsesClientAccount(1);
        Files.move(socket, movedSocket);
        try {
            assertSessionUsesClientAccount(0);
        } finally {
            Files.move(movedSocket, socket);
        }
    }

    @Test
    void sessionsNeverUseTheLocalhostAccount() throws Exception {
        String localhostAccount = "'" + ProxyEngine.CLIENT.user() + "'@localhost";
        engine.execute("CREATE USER " + localhostAccount + " IDENTIFIED BY 'another password'");
        try {
            assertSessionUsesClientAccount(0);
            assertSessionUsesClientAccount(0);
        } finally {
            engine.execute("DROP USER " + localhostAccount);
        }
    }

    private void assertSessionUsesClientAccount(int expectedSocketConnections) throws Exception {
        Path socket = engine.localEngine().socket().orElseThrow();
        long before = countSockets(socket);
        try (Connection connection = proxy.connect("&connectionAttributes=number:" + System.nanoTime())) {
            assertThat(ProxyEngine.queryValue(connection, "SELECT CURRENT_USER()"))
                    .isEqualTo("%s@%%", ProxyEngine.CLIENT.user());
            assertThat(countSockets(socket) - before).isEqualTo(expectedSocketConnections);
        }
    }

    /** Counts the Unix sockets with this path, which includes the listening socket and all accepted ones. */
    private static long countSockets(Path socket) throws Exception {
        try (Stream<String> lines = Files.lines(Path.of("/proc/net/unix"))) {
            return lines.filter(line -> line.endsWith(" " + socket)).count();
        }
    }

    @Test
    void nearlyFullDiskRejectsStatementsThatNeedSpace() throws Exception {
        try (Connection connection = proxy.connect("&useServerPrepStmts=true");
                Statement statement = connection.createStatement();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO t (a) VALUES (?)")) {
            insert.setString(1, "x");
            insert.executeUpdate();
            connection.setAutoCommit(false);
            statement.executeUpdate("INSERT INTO t (a) VALUES ('y')");
            proxy.cluster.refuseWrites(Optional.of("the disk of db1 is nearly full"));
            for (String sql : List.of("INSERT INTO t (a) VALUES ('z')", "CREATE TABLE u (a INT)", "CALL p()")) {
                assertThatThrownBy(() -> statement.execute(sql))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(e.getErrorCode()).isEqualTo(1021))
                        .hasMessageContaining("the disk of db1 is nearly full");
            }
            assertThatThrownBy(insert::executeUpdate)
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(e.getErrorCode()).isEqualTo(1021));
            assertThat(ProxyEngine.queryValue(connection, "SELECT COUNT(*) FROM t"))
                    .isEqualTo("2");
            connection.commit();
            statement.execute("TRUNCATE t");
            statement.execute("DROP TABLE t");

            proxy.cluster.refuseWrites(Optional.empty());
            statement.execute("CREATE TABLE t (id INT PRIMARY KEY AUTO_INCREMENT, a LONGTEXT)");
            assertThat(insert.executeUpdate()).isEqualTo(1);
            connection.commit();
        }
    }

    @Test
    void transientWriteRefusalLeavesTheSessionUsable() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            proxy.cluster.refuseWritesOnce("full for a moment");
            assertThatThrownBy(() -> statement.execute("INSERT INTO t () VALUES ()"))
                    .hasMessageContaining("full for a moment");
            assertThat(statement.executeUpdate("INSERT INTO t () VALUES ()")).isEqualTo(1);
        }
    }

    @Test
    void supportsServerPreparedStatementsAndCursors() throws Exception {
        try (Connection connection =
                proxy.connect("&useServerPrepStmts=true&useCursorFetch=true&cachePrepStmts=true")) {
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t (a) VALUES (?)")) {
                for (int i = 0; i < 500; i++) {
                    insert.setString(1, "row " + i);
                    assertThat(insert.executeUpdate()).isEqualTo(1);
                }
            }
            try (PreparedStatement select = connection.prepareStatement("SELECT id, a FROM t WHERE id > ?")) {
                select.setFetchSize(50);
                select.setInt(1, 0);
                int rows = 0;
                try (ResultSet result = select.executeQuery()) {
                    while (result.next()) {
                        assertThat(result.getString(2)).isEqualTo("row " + rows++);
                    }
                }
                assertThat(rows).isEqualTo(500);
            }
        }
    }

    @Test
    void supportsMultiStatements() throws Exception {
        try (Connection connection = proxy.connect("&allowMultiQueries=true");
                Statement statement = connection.createStatement()) {
            assertThat(statement.execute("INSERT INTO t (a) VALUES ('x'); SELECT a FROM t; SELECT 2"))
                    .isFalse();
            assertThat(statement.getUpdateCount()).isEqualTo(1);
            assertThat(statement.getMoreResults()).isTrue();
            assertThat(statement.getMoreResults()).isTrue();
            assertThat(statement.getMoreResults()).isFalse();
            assertThat(statement.getUpdateCount()).isEqualTo(-1);
        }
    }

    @Test
    void proceduresReturnMultipleResults() throws Exception {
        engine.execute(
                "DROP PROCEDURE IF EXISTS test.p",
                "CREATE PROCEDURE test.p() BEGIN INSERT INTO t (a) VALUES ('p'); SELECT 1;"
                        + " INSERT INTO t (a) VALUES ('q'); SELECT 2; END");
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            assertThat(statement.execute("CALL p()")).isTrue();
            assertThat(statement.getMoreResults()).isTrue();
            assertThat(statement.getMoreResults()).isFalse();
        }
        assertThat(engine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("2");
    }

    @Test
    void localFilesAreLoaded() throws Exception {
        Path file = directory.resolve("rows.txt");
        StringBuilder rows = new StringBuilder();
        for (int i = 0; i < 200_000; i++) {
            rows.append(i + 1).append("\trow ").append(i).append('\n');
        }
        Files.writeString(file, rows);
        try (Connection connection = proxy.connect("&allowLoadLocalInfile=true");
                Statement statement = connection.createStatement()) {
            assertThat(statement.executeUpdate("LOAD DATA LOCAL INFILE '" + file + "' INTO TABLE t"))
                    .isEqualTo(200_000);
            assertThat(ProxyEngine.queryValue(connection, "SELECT COUNT(*) FROM t"))
                    .isEqualTo("200000");
        }
    }

    @Test
    void twentyMegabytePacketsPassInBothDirections() throws Exception {
        byte[] large = new byte[20 << 20];
        Arrays.fill(large, (byte) 'x');
        String text = new String(large, StandardCharsets.US_ASCII);
        try (Connection connection = proxy.connect("&useServerPrepStmts=true")) {
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t (a) VALUES (?)")) {
                insert.setString(1, text);
                assertThat(insert.executeUpdate()).isEqualTo(1);
                insert.setBinaryStream(1, new ByteArrayInputStream(large));
                assertThat(insert.executeUpdate()).isEqualTo(1);
            }
            try (Statement statement = connection.createStatement()) {
                assertThat(statement.executeUpdate("INSERT INTO t (a) VALUES ('" + text + "')"))
                        .isEqualTo(1);
                try (ResultSet result = statement.executeQuery("SELECT a FROM t")) {
                    for (int i = 0; i < 3; i++) {
                        assertThat(result.next()).isTrue();
                        assertThat(result.getString(1).equals(text)).isTrue();
                    }
                    assertThat(result.next()).isFalse();
                }
            }
            // A payload of exactly this length must be followed by an empty packet.
            String boundaryText = text.substring(0, 0xffffff - 1 - "SELECT LENGTH('')".length());
            assertThat(ProxyEngine.queryValue(connection, "SELECT LENGTH('" + boundaryText + "')"))
                    .isEqualTo(String.valueOf(boundaryText.length()));
        }
    }

    @Test
    void streamingClientReceivesAllRows() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement =
                        connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_READ_ONLY)) {
            statement.setFetchSize(Integer.MIN_VALUE);
            long rows = 0;
            try (ResultSet result = statement.executeQuery("SELECT REPEAT('x', 1000) FROM seq_1_to_50000")) {
                while (result.next()) {
                    rows++;
                }
            }
            assertThat(rows).isEqualTo(50_000);
        }
    }

    @Test
    void wrongPasswordAndUnknownUserLookAlike() {
        for (String user : new String[] {"root", "nobody"}) {
            assertThatThrownBy(() -> DriverManager.getConnection(
                            "jdbc:mysql://127.0.0.1:" + proxy.port() + "/?sslMode=DISABLED", user, "wrong"))
                    .isInstanceOfSatisfying(SQLException.class, e -> {
                        assertThat(e.getErrorCode()).isEqualTo(1045);
                        assertThat(e.getSQLState()).isEqualTo("28000");
                        assertThat(e.getMessage())
                                .contains("Access denied for user '" + user + "'@'127.0.0.1' (using password: YES)");
                    });
        }
        assertThat(proxy.proxy.metrics().count(ProxyCounter.DENIED_LOGINS)).isEqualTo(2);
    }

    @Test
    void anUnknownDatabaseIsRefusedAtLogin() {
        assertThatThrownBy(() -> DriverManager.getConnection(
                        "jdbc:mysql://127.0.0.1:" + proxy.port() + "/nothing?sslMode=DISABLED",
                        ProxyEngine.CLIENT.user(),
                        ProxyEngine.CLIENT.password()))
                .hasMessageContaining("Unknown database 'nothing'");
    }

    @Test
    void dangerousStatementsAreRefused() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            List<String> refused = new ArrayList<>(List.of(
                    "SET sql_log_bin = 0",
                    "RESET MASTER",
                    "SHUTDOWN",
                    "CREATE PROCEDURE p() SET session_track_system_variables = ''",
                    "SELECT 1; KILL QUERY 17",
                    "/*!40000 KILL QUERY 17 */",
                    "PREPARE s FROM 'KILL 17'",
                    "KILL USER root"));
            if (engine.isMariaDb()) {
                refused.add("SET STATEMENT session_track_system_variables = '' FOR SELECT 1");
            } else {
                refused.add("SET session_track_system_variables = '', session_track_gtids = CONCAT('O', 'FF')");
            }
            for (String sql : refused) {
                assertThatThrownBy(() -> statement.execute(sql)).hasMessageContaining("Shared DB");
            }
            assertThat(ProxyEngine.queryValue(connection, "SELECT 1")).isEqualTo("1");
        }
    }

    @Test
    void commitWaitsForTheQuorumAfterItsTransactionHasChangedSessionTracking() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("BEGIN");
            statement.execute("SET session_track_system_variables = ''");
            statement.execute("INSERT INTO t (a) VALUES ('x')");
            proxy.cluster.closeGate();
            FutureTask<Boolean> commit = new FutureTask<>(() -> statement.execute("COMMIT"));
            new Thread(commit).start();
            TestProxy.eventually(() -> proxy.cluster.waitingCommits() == 1);
            assertThat(commit).isNotDone();
            proxy.cluster.completeCommits(true);
            assertThat(commit.get(5, TimeUnit.SECONDS)).isFalse();
        }
    }

    @Test
    void stringLiteralsMayMentionProtectedVariables() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("INSERT INTO t (a) VALUES ('SET session_track_gtids = OFF')");
            assertThat(ProxyEngine.queryValue(connection, "SELECT COUNT(*) FROM t"))
                    .isEqualTo("1");
        }
    }

    @Test
    void killInterruptsAnotherSessionByEitherId() throws Exception {
        for (boolean byEngineId : new boolean[] {true, false}) {
            try (Connection victim = proxy.connect();
                    Connection killer = proxy.connect()) {
                String id = byEngineId
                        ? ProxyEngine.queryValue(victim, "SELECT CONNECTION_ID()")
                        : String.valueOf(victim.unwrap(com.mysql.cj.jdbc.JdbcConnection.class)
                                .getSession()
                                .getThreadId());
                CompletableFuture<String> sleeping = CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return ProxyEngine.queryValue(victim, "SELECT SLEEP(60) + 0");
                            } catch (SQLException e) {
                                return e.getMessage();
                            }
                        },
                        Threads.PER_TASK);
                TestProxy.eventually(() -> ProxyEngine.queryValue(
                                killer,
                                "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'SELECT"
                                        + " SLEEP(60)%'")
                        .equals("1"));
                try (Statement statement = killer.createStatement()) {
                    // KILL must also work in this mode, in which the proxy cannot parse every statement.
                    statement.execute("SET sql_mode = 'NO_BACKSLASH_ESCAPES'");
                    statement.execute("KILL QUERY " + id);
                }
                assertThat(sleeping.get(10, TimeUnit.SECONDS)).matches("1|.*interrupted.*");
                assertThat(ProxyEngine.queryValue(victim, "SELECT 2")).isEqualTo("2");
                try (Statement statement = killer.createStatement()) {
                    statement.execute("KILL " + id);
                }
                assertThatThrownBy(() -> ProxyEngine.queryValue(victim, "SELECT 3"))
                        .isInstanceOf(SQLException.class);
            }
        }
    }

    @Test
    void changeUserAndResetClearSessionState() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET @a = 5");
            var jdbc = connection.unwrap(com.mysql.cj.jdbc.JdbcConnection.class);
            jdbc.changeUser(ProxyEngine.CLIENT.user(), ProxyEngine.CLIENT.password());
            assertThat(ProxyEngine.queryValue(connection, "SELECT @a")).isEqualTo("null");
            statement.execute("SET @a = 6");
            jdbc.resetServerState();
            assertThat(ProxyEngine.queryValue(connection, "SELECT @a")).isEqualTo("null");
            assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()")).isEqualTo("test");
            assertThatThrownBy(() -> jdbc.changeUser(ProxyEngine.CLIENT.user(), "wrong"))
                    .isInstanceOf(SQLException.class);
        }
    }

    @Test
    void theOkOfACommitWaitsForTheLog() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("INSERT INTO t (a) VALUES ('before')");
            proxy.cluster.closeGate();
            for (String sql : List.of(
                    "INSERT INTO t (a) VALUES ('x')",
                    "INSERT INTO t (a) VALUES ('y')" + (engine.isMariaDb() ? " RETURNING id" : ""))) {
                proxy.cluster.closeGate();
                CompletableFuture<Boolean> insert = CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return statement.execute(sql);
                            } catch (SQLException e) {
                                throw new IllegalStateException(e);
                            }
                        },
                        Threads.PER_TASK);
                TestProxy.eventually(() -> proxy.cluster.waitingCommits() == 1);
                assertThatThrownBy(() -> insert.get(100, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
                proxy.cluster.completeCommits(true);
                assertThat(insert.get(5, TimeUnit.SECONDS)).isEqualTo(sql.contains("RETURNING"));
            }
            assertThat(ProxyEngine.queryValue(connection, "SELECT COUNT(*) FROM t"))
                    .isEqualTo("3");
        }
        assertThat(proxy.proxy.metrics().gateWaitNanos().getTotalCount()).isGreaterThanOrEqualTo(3);
    }

    @Test
    void flowControlDelaysOnlyTheResponsesToCommits() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            proxy.cluster.delayCommits(Duration.ofMillis(50));
            long startNanos = System.nanoTime();
            assertThat(statement.executeUpdate("INSERT INTO t (a) VALUES ('x')"))
                    .isEqualTo(1);
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(50));

            proxy.cluster.delayCommits(Duration.ofHours(1));
            statement.execute("BEGIN");
            statement.executeUpdate("INSERT INTO t (a) VALUES ('y')");
            statement.execute("ROLLBACK");
            assertThat(ProxyEngine.queryValue(connection, "SELECT COUNT(*) FROM t"))
                    .isEqualTo("1");
        }
    }

    @Test
    void delayedCommitIsAcknowledgedAtOnceWhenTheLeadershipEnds() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            proxy.cluster.delayCommits(Duration.ofHours(1));
            CompletableFuture<Integer> insert = insertAsync(statement);
            TestProxy.eventually(() -> proxy.proxy.metrics().count(ProxyCounter.THROTTLED_COMMITS) == 1);
            assertThat(insert).isNotDone();
            assertThat(proxy.proxy.unfinishedWork().toCompletableFuture().get(5, TimeUnit.SECONDS))
                    .as("a switchover does not wait for the delayed OK")
                    .isEmpty();

            proxy.cluster.loseLeader(true);

            assertThat(insert.get(5, TimeUnit.SECONDS)).isEqualTo(1);
        }
    }

    private static CompletableFuture<Integer> insertAsync(Statement statement) {
        return updateAsync(statement, INSERT);
    }

    private static CompletableFuture<Integer> updateAsync(Statement statement, String sql) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return statement.executeUpdate(sql);
                    } catch (SQLException e) {
                        throw new IllegalStateException(e);
                    }
                },
                Threads.PER_TASK);
    }

    /** Starts an insert and ends the node's leadership while the proxy holds its OK packet. */
    private CompletableFuture<Integer> startHeldInsert(Statement statement) {
        proxy.cluster.closeGate();
        CompletableFuture<Integer> insert = insertAsync(statement);
        TestProxy.eventually(() -> proxy.cluster.waitingCommits() == 1);
        proxy.cluster.loseLeader(true);
        proxy.cluster.completeCommits(false);
        assertThatThrownBy(() -> insert.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        return insert;
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void heldCommitFoundInTheLogIsAcknowledged() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            CompletableFuture<Integer> insert = startHeldInsert(statement);
            proxy.cluster.confirmLostCommits();
            assertThat(insert.get(5, TimeUnit.SECONDS)).isEqualTo(1);
            proxy.cluster.becomeLeader(2);
            assertThat(ProxyEngine.queryValue(connection, "SELECT COUNT(*) FROM t"))
                    .isEqualTo("1");
        }
        assertThat(proxy.proxy.metrics().count(ProxyCounter.RESOLVED_COMMITS)).isEqualTo(1);
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void heldCommitMissingFromTheNextEpochIsReportedAsRolledBack() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            CompletableFuture<Integer> insert = startHeldInsert(statement);
            proxy.cluster.becomeLeader(2);
            assertThatThrownBy(() -> insert.get(5, TimeUnit.SECONDS))
                    .rootCause()
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("40001"));
            assertThat(ProxyEngine.queryValue(connection, "SELECT 1")).isEqualTo("1");
        }
        assertThat(proxy.proxy.metrics().count(ProxyCounter.UNKNOWN_OUTCOMES)).isZero();
    }

    @Test
    void procedureWhoseLastCommitIsLostHasAnUnknownOutcome() throws Exception {
        engine.execute(
                "DROP PROCEDURE IF EXISTS test.twice",
                "CREATE PROCEDURE test.twice() BEGIN " + INSERT + "; " + INSERT + "; END");
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            CompletableFuture<Integer> call = startHeld(statement, "CALL twice()");

            proxy.cluster.completeCommits(false); // The log has the first insert, which a retry would duplicate.
            proxy.cluster.becomeLeader(2);

            assertOutcomeUnknown(call);
        }
    }

    @Test
    void lostDdlDoesNotReportTheTransactionBeforeItAsRolledBack() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("BEGIN");
            statement.execute(INSERT);
            CompletableFuture<Integer> ddl = startHeld(statement, "ALTER TABLE t COMMENT 'commits the insert first'");

            proxy.cluster.completeCommits(false);
            proxy.cluster.becomeLeader(2);

            assertOutcomeUnknown(ddl);
        }
    }

    @Test
    void multiStatementContinuesAfterAHeldCommit() throws Exception {
        try (Connection connection = proxy.connect("&allowMultiQueries=true");
                Statement statement = connection.createStatement()) {
            CompletableFuture<Integer> inserts = startHeld(statement, INSERT + "; " + INSERT);

            proxy.cluster.completeCommits(true);

            assertThat(inserts.get(10, TimeUnit.SECONDS)).isOne();
            assertThat(ProxyEngine.queryValue(connection, "SELECT COUNT(*) FROM t"))
                    .isEqualTo("2");
        }
    }

    @Test
    void restOfAMultiStatementHasAnUnknownOutcomeAfterAResolvedCommit() throws Exception {
        try (Connection blocker = engine.connectAsOperator();
                Connection connection = proxy.connect("&allowMultiQueries=true");
                Statement statement = connection.createStatement()) {
            assertThat(ProxyEngine.queryValue(blocker, "SELECT GET_LOCK('rest', 10)"))
                    .isEqualTo("1");
            CompletableFuture<Integer> script = startHeld(statement, INSERT + "; DO GET_LOCK('rest', 60)");

            proxy.cluster.completeCommits(false);
            proxy.cluster.confirmLostCommits();

            assertOutcomeUnknown(script);
        }
    }

    @Test
    void leaderAcknowledgesAnEventWhoseStateItWillStoreLater() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            CompletableFuture<Void> stored = new CompletableFuture<>();
            proxy.cluster.storeVariablesWith(stored);
            CompletableFuture<Integer> create = startHeld(statement, CREATE_EVENT);
            proxy.cluster.completeCommits(true);
            TestProxy.eventually(() -> stored.getNumberOfDependents() > 0);
            assertThat(create).isNotDone();

            stored.completeExceptionally(new TimeoutException());

            assertThat(create.get(10, TimeUnit.SECONDS)).isZero();
        } finally {
            engine.execute("DROP EVENT IF EXISTS test.e");
        }
    }

    @Test
    void eventWhoseStateWasNotStoredInItsEpochHasAnUnknownOutcome() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            CompletableFuture<Integer> create = startHeld(statement, CREATE_EVENT);

            proxy.cluster.completeCommits(false);
            proxy.cluster.confirmLostCommits();

            assertOutcomeUnknown(create);
        } finally {
            engine.execute("DROP EVENT IF EXISTS test.e");
        }
    }

    /** Starts {@code sql}, and returns when the proxy holds its first OK packet. */
    private CompletableFuture<Integer> startHeld(Statement statement, String sql) {
        proxy.cluster.closeGate();
        CompletableFuture<Integer> result = updateAsync(statement, sql);
        TestProxy.eventually(() -> proxy.cluster.waitingCommits() == 1);
        return result;
    }

    private void assertOutcomeUnknown(CompletableFuture<Integer> result) {
        assertThatThrownBy(() -> result.get(10, TimeUnit.SECONDS))
                .cause()
                .cause()
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).startsWith("08"));
        assertThat(proxy.proxy.metrics().count(ProxyCounter.UNKNOWN_OUTCOMES)).isOne();
    }

    @Test
    void anIdleSessionSurvivesAChangeOfEpochWithItsSettings() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET time_zone = '+03:00'");
            statement.execute("USE mysql");
            String before = ProxyEngine.queryValue(connection, "SELECT CONNECTION_ID()");
            proxy.cluster.becomeLeader(2);
            assertThat(ProxyEngine.queryValue(connection, "SELECT CONNECTION_ID()"))
                    .isEqualTo(before);
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@time_zone")).isEqualTo("+03:00");
            assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()")).isEqualTo("mysql");
        }
    }

    @Test
    void anOpenTransactionIsRolledBackWithAnErrorThatIsSafeToRetry() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.executeUpdate("INSERT INTO t (a) VALUES ('x')");
            proxy.cluster.becomeLeader(2);
            assertThatThrownBy(connection::commit)
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("40001"));
            connection.rollback();
            statement.executeUpdate("INSERT INTO t (a) VALUES ('y')");
            connection.commit();
        }
        assertThat(engine.queryValue("SELECT GROUP_CONCAT(a) FROM test.t")).isEqualTo("y");
    }

    @Test
    void sessionWhoseStateCannotBeReplayedIsClosed() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TEMPORARY TABLE temporary (a INT)");
            proxy.cluster.becomeLeader(2);
            assertThatThrownBy(() -> statement.execute("SELECT * FROM temporary"))
                    .isInstanceOfSatisfying(SQLException.class, e -> {
                        assertThat(e.getSQLState()).isEqualTo("08S01");
                        assertThat(e.getMessage()).contains("connect again");
                    });
        }
    }

    @Test
    void errorNamesTheEngineIfTheLeaderCannotConnectToIt() throws Exception {
        LocalEngine real = engine.localEngine();
        proxy.cluster.engine(new LocalEngine(
                real.host(),
                FreePorts.allocate(1),
                Optional.empty(),
                real.path(),
                real.version(),
                real.operator(),
                real.flavor()));

        ProxyConfig patient = ProxyConfigs.withWaits(TestProxy.config(), Duration.ofMinutes(1), Duration.ofMillis(200));
        try (TestProxy follower = TestProxy.startFollower(proxy, engine, patient);
                Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            assertThatThrownBy(() -> statement.execute("INSERT INTO t (a) VALUES ('x')"))
                    .hasMessageContainingAll("cannot connect to the leader's engine", "Connection refused");
        }
    }

    @Test
    void sessionIsNotIdleWhileTheProxyHandlesACommand() throws Exception {
        try (ServerSocket silentPeer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            proxy.cluster.setPeerPort(silentPeer.getLocalPort());
            statement.execute("SET wait_timeout = 2");
            assertThat(statement.execute("SHOW PROCESSLIST")).isTrue(); // Waits three seconds for the peer.
        }
    }

    @Test
    void formerLeaderDoesNotAcknowledgeAnEventWhoseStateItFailedToStore() throws Exception {
        try (Connection connection = proxy.connect();
                Statement statement = connection.createStatement()) {
            CompletableFuture<Void> stored = new CompletableFuture<>();
            proxy.cluster.storeVariablesWith(stored);
            CompletableFuture<Integer> create = updateAsync(statement, CREATE_EVENT);
            TestProxy.eventually(() -> stored.getNumberOfDependents() > 0);

            proxy.cluster.stepDownSilently();
            stored.completeExceptionally(new TimeoutException());

            assertOutcomeUnknown(create);
        } finally {
            engine.execute("DROP EVENT IF EXISTS test.e");
        }
    }

    @ParameterizedTest
    @CsvSource({"DO 1, false, 0, 0", "BEGIN, false, 1, 0", "DO 1, true, 0, 1"})
    void noErrorIsWrittenIntoAnIncompleteRow(String first, boolean call, int rollbacks, int unknown) throws Exception {
        int length = 16_000_000; // One packet, which exceeds the sockets' buffers.
        String select = "SELECT REPEAT('x', " + length + ")";
        engine.execute("CREATE PROCEDURE test.long_row() " + select);
        try (RawClient client = new RawClient(proxy.port())) {
            client.socket.setReceiveBufferSize(1 << 18);
            client.sendLogin(ProxyEngine.CLIENT, Capability.MULTI_RESULTS);
            assertThat(client.expectPacket()[0]).isZero();
            client.send(0, ("\3" + first).getBytes(StandardCharsets.UTF_8));
            assertThat(client.expectPacket()[0]).isZero();
            client.send(0, ("\3" + (call ? "CALL test.long_row()" : select)).getBytes(StandardCharsets.UTF_8));
            client.in.skipNBytes(1000);

            engine.execute("KILL " + awaitEngineSession("info LIKE 'SELECT REPEAT%'"));

            String rest = new String(client.in.readAllBytes(), StandardCharsets.ISO_8859_1);
            assertThat(rest.length()).isLessThan(length - 1000);
            assertThat(rest.replace("x", "")).isEmpty();
            assertThat(proxy.proxy.metrics().count(ProxyCounter.ROLLBACKS)).isEqualTo(rollbacks);
            assertThat(proxy.proxy.metrics().count(ProxyCounter.UNKNOWN_OUTCOMES))
                    .isEqualTo(unknown);
        } finally {
            engine.execute("DROP PROCEDURE test.long_row");
        }
    }

    private static String awaitEngineSession(String condition) throws SQLException {
        String sql = "SELECT COALESCE(MAX(id), 0) FROM information_schema.processlist WHERE " + condition;
        TestProxy.eventually(() -> !engine.queryValue(sql).equals("0"));
        return engine.queryValue(sql);
    }
}
