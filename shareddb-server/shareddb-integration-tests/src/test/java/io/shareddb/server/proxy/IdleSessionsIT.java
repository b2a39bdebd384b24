package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.shareddb.junit.internal.Poll;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that idle sessions release their backends without losing state, and that the proxy enforces its limits on
 * clients.
 */
@Tag(Tags.CI)
class IdleSessionsIT {
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(200);

    @TempDir
    static Path directory;

    @SuppressWarnings("NullAway.Init") // Initialized by startEngine().
    private static ProxyEngine engine;

    private TestProxy leader;
    private TestProxy follower;

    @BeforeAll
    static void startEngine() throws Exception {
        engine = ProxyEngine.started(directory);
        engine.execute(
                "SET sql_log_bin = 0",
                "CREATE TABLE test.t (id INT AUTO_INCREMENT PRIMARY KEY, name TEXT)",
                "CREATE TABLE test.triggering (id INT)",
                "CREATE TRIGGER test.sets BEFORE INSERT ON test.triggering FOR EACH ROW SET @x = NEW.id");
    }

    @AfterAll
    static void stopEngine() {
        engine.close();
    }

    @BeforeEach
    void start() throws Exception {
        ProxyConfig config =
                ProxyConfigs.withInactivityTimeouts(TestProxy.config(), Duration.ofSeconds(1), SHORT_TIMEOUT);
        leader = TestProxy.startLeader(engine, config);
        follower = TestProxy.startFollower(leader, engine, config);
    }

    @AfterEach
    void stop() throws Exception {
        follower.close();
        leader.close();
        TestProxy.eventually(() -> engine.clientCount() == 0);
    }

    private static void awaitBackendsReleased() {
        TestProxy.eventually(() -> engine.clientCount() == 0);
    }

    @Test
    void byDefaultOnlyAShortageTakesTheBackendOfAnIdleSession() throws Exception {
        String limit = engine.queryValue("SELECT @@max_connections");
        List<Connection> crowd = new ArrayList<>();
        try (TestProxy quiet = TestProxy.startLeader(engine);
                TestProxy crowded = TestProxy.startLeader(engine);
                Connection idle = quiet.connect()) {
            idle.createStatement().execute("INSERT INTO t (name) VALUES ('a'), ('b')");
            engine.execute("SET GLOBAL max_connections = 20");
            while (crowd.size() < 11) {
                crowd.add(crowded.connect());
            }

            Poll.until("the crowd releases backends", Duration.ofMinutes(1), () -> engine.clientCount() < 12);
            assertThat(ProxyEngine.queryValue(idle, "SELECT ROW_COUNT()")).isEqualTo("2");
        } finally {
            engine.execute("SET GLOBAL max_connections = " + limit);
            for (Connection connection : crowd) {
                connection.close();
            }
        }
    }

    @Test
    void idleSessionsReleaseTheirBackendsAndKeepTheirState() throws Exception {
        for (TestProxy proxy : List.of(leader, follower)) {
            try (Connection connection = proxy.connect("&useServerPrepStmts=true");
                    Statement statement = connection.createStatement();
                    PreparedStatement prepared = connection.prepareStatement("SELECT name FROM t WHERE id = ?")) {
                statement.execute("SET time_zone = '+03:00', sql_mode = 'ANSI_QUOTES'");
                statement.executeUpdate("INSERT INTO t (name) VALUES ('x')");
                String id = ProxyEngine.queryValue(connection, "SELECT LAST_INSERT_ID()");
                prepared.setLong(1, Long.parseLong(id));
                prepared.executeQuery().close();
                for (int round = 0; round < 2; round++) {
                    awaitBackendsReleased();
                    assertThat(ProxyEngine.queryValue(connection, "SELECT LAST_INSERT_ID()"))
                            .isEqualTo(id);
                    awaitBackendsReleased();
                    assertThat(ProxyEngine.queryValue(connection, "SELECT CONCAT(@@time_zone, ' ', @@sql_mode)"))
                            .isEqualTo("+03:00 ANSI_QUOTES");
                    awaitBackendsReleased();
                    try (ResultSet row = prepared.executeQuery()) {
                        assertThat(row.next()).isTrue();
                        assertThat(row.getString(1)).isEqualTo("x");
                    }
                    awaitBackendsReleased();
                    assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()"))
                            .isEqualTo("test");
                }
            }
            assertThat(proxy.proxy.metrics().count(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK))
                    .isGreaterThan(5);
        }
    }

    @Test
    void stateThatCannotBeReplayedKeepsTheBackend() throws Exception {
        for (TestProxy proxy : List.of(leader, follower)) {
            for (String state : List.of(
                    "SET @a = 1",
                    "BEGIN",
                    "SET autocommit = 0",
                    "CREATE TEMPORARY TABLE tmp (a INT)",
                    "DO GET_LOCK('a', 1)",
                    "SELECT CONNECTION_ID()",
                    "LOCK TABLES t READ")) {
                try (Connection connection = proxy.connect();
                        Statement statement = connection.createStatement()) {
                    statement.execute(state);
                    long releasesBefore = proxy.proxy.metrics().count(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK);
                    // Once this session releases its backend, the first one has been idle long enough too.
                    try (Connection other = proxy.connect()) {
                        ProxyEngine.queryValue(other, "SELECT 1");
                        TestProxy.eventually(
                                () -> proxy.proxy.metrics().count(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK)
                                        > releasesBefore);
                    }
                    assertThat(engine.clientCount()).as(state).isPositive();
                }
                awaitBackendsReleased();
            }
        }
    }

    @Test
    void userVariableSetByATriggerKeepsTheBackend() throws Exception {
        for (TestProxy proxy : List.of(leader, follower)) {
            try (Connection connection = proxy.connect();
                    Statement statement = connection.createStatement()) {
                statement.executeUpdate("INSERT INTO triggering VALUES (7)");
                awaitIdleTimeout(proxy);
                assertThat(ProxyEngine.queryValue(connection, "SELECT @x")).isEqualTo("7");
            }
            awaitBackendsReleased();
        }
    }

    /** Waits long enough for idle sessions of {@code proxy} to release their backends. */
    private static void awaitIdleTimeout(TestProxy proxy) throws Exception {
        long releasesBefore = proxy.proxy.metrics().count(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK);
        try (Connection other = proxy.connect()) {
            ProxyEngine.queryValue(other, "SELECT 1");
            TestProxy.eventually(
                    () -> proxy.proxy.metrics().count(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK) > releasesBefore);
        }
    }

    @Test
    void untrackedVariablesOfAForwardedSessionAreKeptOnTheLeader() throws Exception {
        try (Connection connection = follower.connect("&allowMultiQueries=true");
                Statement statement = connection.createStatement()) {
            String length = ProxyEngine.queryValue(connection, "SELECT @@group_concat_max_len * 2");
            statement.execute("SET foreign_key_checks = 0; DELETE FROM t WHERE id < 0");
            statement.execute("BEGIN");
            statement.execute("SET group_concat_max_len = @@group_concat_max_len * 2");
            statement.execute("COMMIT");
            try (Connection other = leader.connect()) {
                long releasesBefore = leader.proxy.metrics().count(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK);
                ProxyEngine.queryValue(other, "SELECT 1");
                TestProxy.eventually(() -> {
                    // A local read keeps this session from becoming idle.
                    ProxyEngine.queryValue(connection, "SELECT 1");
                    return leader.proxy.metrics().count(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK) > releasesBefore;
                });
            }
            statement.execute("BEGIN");
            assertThat(ProxyEngine.queryValue(
                            connection, "SELECT CONCAT(@@foreign_key_checks + 0, @@group_concat_max_len)"))
                    .isEqualTo("0" + length);
            statement.execute("COMMIT");
        }
    }

    @Test
    void insertIdsMissingFromOkPacketsArePreserved() throws Exception {
        Path file = directory.resolve("names.txt");
        Files.writeString(file, "x\ny\n");
        List<String> inserts = new ArrayList<>(List.of("LOAD DATA LOCAL INFILE '" + file + "' INTO TABLE t (name)"));
        if (engine.isMariaDb()) {
            inserts.add("INSERT INTO t (name) VALUES ('x') RETURNING id");
        }
        for (TestProxy proxy : List.of(leader, follower)) {
            try (Connection connection = proxy.connect("&allowLoadLocalInfile=true");
                    Statement statement = connection.createStatement()) {
                for (String insert : inserts) {
                    long before = Long.parseLong(engine.queryValue("SELECT COALESCE(MAX(id), 0) FROM test.t"));
                    statement.execute(insert);
                    awaitBackendsReleased();
                    assertThat(ProxyEngine.queryValue(connection, "SELECT LAST_INSERT_ID()"))
                            .as(insert)
                            .isEqualTo(engine.queryValue("SELECT MIN(id) FROM test.t WHERE id > " + before));
                }
            }
        }
    }

    @Test
    void insertIdLostInALeaderChangeIsNotReplacedByAnotherValue() throws Exception {
        for (boolean backendReleased : new boolean[] {false, true}) {
            try (Connection connection = leader.connect();
                    Connection writer = leader.connect();
                    Statement statement = connection.createStatement();
                    Statement writerStatement = writer.createStatement()) {
                statement.executeUpdate("INSERT INTO t (name) VALUES ('saved')");
                if (backendReleased) {
                    awaitBackendsReleased();
                    statement.executeUpdate("INSERT INTO t (name) VALUES ('x')");
                }
                writerStatement.executeUpdate("INSERT INTO t (name) VALUES ('x')");
                leader.cluster.becomeLeader(leader.cluster.role().epoch() + 1);
                assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()"))
                        .isEqualTo("test");
                assertThatThrownBy(() -> statement.executeUpdate("INSERT INTO t (name) VALUES (LAST_INSERT_ID())"))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(e.getSQLState()).isEqualTo("08S01"));
                writerStatement.executeUpdate("INSERT INTO t (name) VALUES ('y')");
                assertThat(ProxyEngine.queryValue(writer, "SELECT LAST_INSERT_ID()"))
                        .isEqualTo(engine.queryValue("SELECT MAX(id) FROM test.t"));
            }
        }
        assertThat(engine.queryValue("SELECT COUNT(*) FROM test.t WHERE name = '0'"))
                .isEqualTo("0");
    }

    @Test
    void sessionCanSwitchAwayFromADroppedDatabase() throws Exception {
        for (TestProxy proxy : List.of(leader, follower)) {
            engine.execute("SET sql_log_bin = 0", "CREATE DATABASE gone");
            try (Connection connection = proxy.connect();
                    Statement statement = connection.createStatement()) {
                statement.execute("USE gone");
                awaitBackendsReleased();
                engine.execute("SET sql_log_bin = 0", "DROP DATABASE gone");
                statement.execute("USE test");
                assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()"))
                        .isEqualTo("test");
            }
        }
    }

    @Test
    void warningsSurviveAShortIdlePeriod() throws Exception {
        try (Connection connection = leader.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT 1/0, CAST('x' AS SIGNED)");
            long releasesBefore = leader.proxy.metrics().count(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK);
            try (Connection other = leader.connect()) {
                ProxyEngine.queryValue(other, "SELECT 1");
                TestProxy.eventually(() ->
                        leader.proxy.metrics().count(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK) > releasesBefore);
            }
            assertThat(ProxyEngine.queryValue(connection, "SHOW WARNINGS")).isEqualTo("Warning");
        }
    }

    @Test
    void loginOpensNoBackend() throws Exception {
        for (TestProxy proxy : List.of(leader, follower)) {
            try (RawClient client = RawClient.loggedIn(proxy.port())) {
                assertThat(client.socket.isConnected()).isTrue();
                assertThat(engine.clientCount()).isZero();
                assertThat(proxy.proxy.sessionCount()).isEqualTo(1);
            }
            TestProxy.eventually(() -> proxy.proxy.sessionCount() == 0);
        }
    }

    /** The proxy has the default timeouts, so only the shortage of connections can release them in time. */
    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1", "SELECT CAST('a warning' AS SIGNED)"})
    void clientsMayOutnumberTheEnginesMaxConnections(String sql) throws Exception {
        List<Connection> connections = new ArrayList<>();
        // Connects first, because an engine at its limit would refuse the connection that restores the limit.
        try (Connection operator = engine.connectAsOperator();
                Statement operatorStatement = operator.createStatement();
                TestProxy proxy = TestProxy.startLeader(engine, TestProxy.config())) {
            String before = ProxyEngine.queryValue(operator, "SELECT @@global.max_connections");
            operatorStatement.execute("SET GLOBAL max_connections = 15");
            try {
                for (int i = 0; i < 40; i++) {
                    Connection connection = proxy.connect();
                    connections.add(connection);
                    ProxyEngine.queryValue(connection, sql);
                }
                for (Connection connection : connections) {
                    assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()"))
                            .isEqualTo("test");
                }
            } finally {
                operatorStatement.execute("SET GLOBAL max_connections = " + before);
                for (Connection connection : connections) {
                    connection.close();
                }
            }
        }
    }

    @Test
    void sessionWaitTimeoutIsEnforced() throws Exception {
        try (Connection connection = leader.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET SESSION wait_timeout = 1");
            TestProxy.eventually(() -> leader.proxy.sessionCount() == 0);
            SQLException failure = catchThrowableOfType(SQLException.class, () -> statement.execute("SELECT 1"));
            assertThat(failure.getSQLState()).startsWith("08");
            assertThat(leader.proxy.metrics().count(ProxyCounter.IDLE_CUT)).isEqualTo(1);
        }
    }

    @Test
    void interactiveClientsHaveASeparateTimeout() throws Exception {
        ProxyConfig.Timeouts timeouts = TestProxy.config().timeouts();
        ProxyConfig config = TestProxy.config().toBuilder()
                .timeouts(new ProxyConfig.Timeouts(
                        timeouts.handshake(),
                        timeouts.idle(),
                        SHORT_TIMEOUT,
                        timeouts.slowReader(),
                        timeouts.engineIdle(),
                        timeouts.leaderWait(),
                        timeouts.ownWriteWait()))
                .build();
        try (TestProxy proxy = new TestProxy(config)) {
            proxy.cluster.engine(engine.localEngine());
            proxy.cluster.becomeLeader(1);
            try (Connection batchClient = proxy.connect();
                    Connection interactiveClient = proxy.connect("&interactiveClient=true")) {
                TestProxy.eventually(() -> proxy.proxy.sessionCount() == 1);
                assertThat(batchClient.isValid(1)).isTrue();
                assertThat(interactiveClient.isValid(1)).isFalse();
            }
        }
    }

    @Test
    void connectionsPerAddressAreLimited() throws Exception {
        try (TestProxy limitedProxy = new TestProxy(ProxyConfigs.withMaxPerAddress(TestProxy.config(), 2))) {
            limitedProxy.cluster.engine(engine.localEngine());
            limitedProxy.cluster.becomeLeader(1);
            try (Connection first = limitedProxy.connect()) {
                try (Connection second = limitedProxy.connect()) {
                    SQLException refused = catchThrowableOfType(SQLException.class, limitedProxy::connect);
                    assertThat(second.isValid(1)).isTrue();
                    assertThat(refused.getErrorCode()).isEqualTo(1226);
                    assertThat(refused.getMessage()).contains("max_connections_per_address");
                }
                TestProxy.eventually(() -> limitedProxy.proxy.sessionCount() == 1);
                limitedProxy.connect().close();
                assertThat(first.isValid(1)).isTrue();
            }
        }
    }

    @Test
    void unauthenticatedConnectionsAreLimited() throws Exception {
        try (TestProxy limitedProxy = new TestProxy(ProxyConfigs.withMaxUnauthenticated(TestProxy.config(), 2))) {
            limitedProxy.cluster.engine(engine.localEngine());
            limitedProxy.cluster.becomeLeader(1);
            try (Connection authenticated = limitedProxy.connect();
                    RawClient first = connectWithoutLogin(limitedProxy.port());
                    RawClient second = connectWithoutLogin(limitedProxy.port())) {
                assertThat(engine.clientCount()).isEqualTo(1);
                SQLException refused = catchThrowableOfType(SQLException.class, limitedProxy::connect);
                assertThat(refused.getErrorCode()).isEqualTo(1040);
                assertThat(authenticated.isValid(1)).isTrue();
                first.socket.shutdownOutput();
                TestProxy.eventually(() -> limitedProxy.proxy.sessionCount() == 2);
                limitedProxy.connect().close();
                assertThat(second.socket.isClosed()).isFalse();
            }
        }
    }

    /** Connects and reads the greeting, but does not log in. */
    private static RawClient connectWithoutLogin(int port) throws IOException {
        RawClient client = new RawClient(port);
        assertThat(client.expectPacket()[0]).isEqualTo((byte) 10);
        return client;
    }

    @Test
    void proxyStopsReadingFromAClientThatDoesNotRead() throws Exception {
        byte[] query = ("\003SELECT @@shareddb_seq AS " + "x".repeat(60_000)).getBytes(StandardCharsets.US_ASCII);
        try (RawClient client = RawClient.loggedIn(leader.port())) {
            CompletableFuture<Void> sent = CompletableFuture.runAsync(
                    () -> {
                        try {
                            for (int i = 0; i < 1000; i++) { // Sends more than the socket buffers can hold.
                                client.send(0, query);
                            }
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    },
                    Threads.PER_TASK);
            TestProxy.eventually(() -> leader.proxy.metrics().count(ProxyCounter.SLOW_READERS_CUT) == 1);
            assertThatThrownBy(() -> sent.get(10, TimeUnit.SECONDS)).hasCauseInstanceOf(UncheckedIOException.class);
        }
    }

    @Test
    void clientThatDoesNotReadIsDisconnected() throws Exception {
        try (RawClient client = RawClient.loggedIn(leader.port())) {
            client.send(0, "\003SELECT REPEAT('x', 100000000)".getBytes(StandardCharsets.US_ASCII));
            TestProxy.eventually(() -> leader.proxy.metrics().count(ProxyCounter.SLOW_READERS_CUT) == 1);
            TestProxy.eventually(() -> leader.proxy.sessionCount() == 0);
        }
    }
}
