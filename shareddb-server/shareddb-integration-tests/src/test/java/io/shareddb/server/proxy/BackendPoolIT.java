package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that successive clients reuse backend connections without sharing session state. */
@Tag(Tags.CI)
class BackendPoolIT {
    private static final int CLIENTS = 30;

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
                "SET sql_log_bin = 0", "CREATE TABLE test.t (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20))");
    }

    @AfterAll
    static void stopEngine() {
        engine.close();
    }

    /** Starts the proxies with one event loop, so that each client uses the same pool as the previous client. */
    @BeforeEach
    void start() throws Exception {
        ProxyConfig defaults =
                ProxyConfigs.withInactivityTimeouts(TestProxy.config(), Duration.ofSeconds(10), Duration.ofSeconds(5));
        ProxyConfig config = new ProxyConfig(
                defaults.host(),
                defaults.port(),
                defaults.clients(),
                defaults.ingress(),
                /* eventLoops= */ 1,
                defaults.consistency(),
                defaults.transactionReplay(),
                defaults.unsafeRowChanges(),
                defaults.limits(),
                defaults.timeouts(),
                defaults.tls());
        leader = TestProxy.startLeader(engine, config);
        follower = TestProxy.startFollower(leader, engine, config);
    }

    @AfterEach
    void stop() {
        follower.close();
        leader.close();
    }

    private static long reuseCount(TestProxy proxy) {
        return proxy.proxy.metrics().count(ProxyCounter.ENGINE_CONNECTIONS_REUSED);
    }

    /** Waits until all sessions are closed. The proxy releases a backend shortly after its client disconnects. */
    private static void awaitNoSessions(TestProxy proxy) {
        TestProxy.eventually(() -> proxy.proxy.sessionCount() == 0);
    }

    @Test
    void shortLivedClientsReuseBackendConnections() throws Exception {
        for (TestProxy proxy : List.of(leader, follower)) {
            long logins = Long.parseLong(totalConnections());
            for (int client = 0; client < CLIENTS; client++) {
                try (Connection connection = proxy.connect();
                        Statement statement = connection.createStatement()) {
                    statement.executeUpdate("INSERT INTO t (name) VALUES ('" + client + "')");
                    assertThat(ProxyEngine.queryValue(connection, "SELECT name FROM t ORDER BY id DESC LIMIT 1"))
                            .isEqualTo(String.valueOf(client));
                }
                awaitNoSessions(proxy);
            }
            assertThat(reuseCount(proxy)).isGreaterThanOrEqualTo(CLIENTS - 5);
            assertThat(Long.parseLong(totalConnections()) - logins)
                    .as("logins, with %s and %s at the leader", reuseCount(proxy), reuseCount(leader))
                    .isLessThan(CLIENTS / 2);
        }
    }

    /** Runs a session on the follower, and returns its number of exchanges with the leader. */
    private int runSession(String... statements) throws SQLException {
        int before = follower.cluster.exchanges();
        try (Connection connection = follower.connect("&useLocalSessionState=true");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
        awaitNoSessions(follower);
        return follower.cluster.exchanges() - before;
    }

    @Test
    void resetAndSettingsTravelWithTheFirstWrite() throws Exception {
        runSession("SET default_week_format = 3", "INSERT INTO t (name) VALUES ('first')");

        assertThat(runSession(
                        "SET NAMES latin2",
                        "INSERT INTO t (name) VALUES (CONCAT(@@character_set_client, @@default_week_format))"))
                .isEqualTo(1);
        assertThat(engine.queryValue("SELECT name FROM test.t ORDER BY id DESC LIMIT 1"))
                .isEqualTo("latin20");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1 / 3", "@pinned := 1 / 3"})
    void firstWriteRunsOnceWithTheDefaultsOfItsLogin(String value) throws Exception {
        runSession("DELETE FROM t");
        try (Connection connection = follower.connect("&useLocalSessionState=true");
                Statement statement = connection.createStatement()) {
            engine.execute("SET GLOBAL div_precision_increment = 1");
            int streams = follower.cluster.openedStreams();

            statement.execute("INSERT INTO t (name) VALUES (CONCAT(" + value + "))");

            assertThat(follower.cluster.openedStreams()).isEqualTo(streams + 1);
            assertThat(engine.queryValue("SELECT GROUP_CONCAT(name) FROM test.t"))
                    .matches("0[.]3333+");
        } finally {
            engine.execute("SET GLOBAL div_precision_increment = DEFAULT");
        }
    }

    private static String totalConnections() throws SQLException {
        try (Connection operator = engine.connectAsOperator();
                Statement statement = operator.createStatement();
                var row = statement.executeQuery("SHOW GLOBAL STATUS LIKE 'Connections'")) {
            assertThat(row.next()).isTrue();
            return row.getString(2);
        }
    }

    @Test
    void sessionStateDoesNotLeakToTheNextClient() throws Exception {
        String template =
                "SELECT CONCAT_WS(' ', @@time_zone, @@sql_mode, @@character_set_client, @@collation_connection,"
                        + " @@character_set_results, @@max_execution_time, @@group_concat_max_len, DATABASE(),"
                        + " LAST_INSERT_ID())";
        String sql = engine.isMariaDb() ? template.replace("max_execution_time", "max_statement_time") : template;
        for (TestProxy proxy : List.of(leader, follower)) {
            String before;
            try (Connection connection = proxy.connect()) {
                before = ProxyEngine.queryValue(connection, sql);
            }
            awaitNoSessions(proxy);
            long reusesBefore = reuseCount(proxy);
            try (Connection connection = proxy.connect();
                    Statement statement = connection.createStatement();
                    PreparedStatement prepared = connection.prepareStatement("SELECT ?")) {
                statement.execute("SET time_zone = '+03:00', sql_mode = 'ANSI_QUOTES', group_concat_max_len = 77");
                statement.execute("SET NAMES latin1");
                statement.execute("INSERT INTO t (name) VALUES (1)");
                prepared.setInt(1, 1);
                prepared.executeQuery().close();
            }
            awaitNoSessions(proxy);
            try (Connection connection = proxy.connect()) {
                assertThat(ProxyEngine.queryValue(connection, sql)).isEqualTo(before);
            }
            awaitNoSessions(proxy);
            assertThat(reuseCount(proxy))
                    .as("the backend connection was reused")
                    .isGreaterThan(reusesBefore);
        }
    }

    @Test
    void backendWithUnresettableStateIsClosed() throws Exception {
        for (String state : List.of(
                "SET @a = 1",
                "BEGIN",
                "SET autocommit = 0",
                "CREATE TEMPORARY TABLE tmp (a INT)",
                "DO GET_LOCK('a', 1)",
                "LOCK TABLES t WRITE",
                "SET ROLE NONE")) {
            try (Connection connection = leader.connect();
                    Statement statement = connection.createStatement()) {
                statement.execute(state);
            }
            awaitNoSessions(leader);
            long reusesBefore = reuseCount(leader);
            TestProxy.eventually(() -> engine.clientCount() == 0);
            try (Connection connection = leader.connect()) {
                ProxyEngine.queryValue(connection, "SELECT COUNT(*) FROM t");
            }
            awaitNoSessions(leader);
            assertThat(reuseCount(leader)).as(state).isEqualTo(reusesBefore);
            // A new epoch closes the pooled connections.
            leader.cluster.becomeLeader(leader.cluster.role().epoch() + 1);
            TestProxy.eventually(() -> engine.clientCount() == 0);
        }
    }

    @Test
    void reusedBackendSeesCurrentGlobalVariables() throws Exception {
        String name = "div_precision_increment";
        String before = engine.queryValue("SELECT @@global." + name);
        try (Connection connection = leader.connect()) {
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@" + name)).isEqualTo(before);
        }
        awaitNoSessions(leader);
        long reusesBefore = reuseCount(leader);
        engine.execute("SET GLOBAL " + name + " = 9");
        try (Connection connection = leader.connect()) {
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@" + name)).isEqualTo("9");
        } finally {
            engine.execute("SET GLOBAL " + name + " = " + before);
        }
        assertThat(reuseCount(leader)).isGreaterThan(reusesBefore);
    }

    @Test
    void loginToADroppedDatabaseFails() throws Exception {
        engine.execute("SET sql_log_bin = 0", "CREATE DATABASE gone");
        try (Connection connection = TestProxy.connectTo(leader.port(), "gone", ProxyEngine.CLIENT, "")) {
            assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()")).isEqualTo("gone");
        }
        awaitNoSessions(leader);
        engine.execute("SET sql_log_bin = 0", "DROP DATABASE gone");
        assertThatThrownBy(() -> TestProxy.connectTo(leader.port(), "gone", ProxyEngine.CLIENT, ""))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getErrorCode()).isEqualTo(1049));
    }

    @Test
    void clientsWithDifferentCapabilitiesDoNotShareBackends() throws Exception {
        try (Connection connection = leader.connect("&useAffectedRows=true")) {
            ProxyEngine.queryValue(connection, "SELECT 1");
        }
        awaitNoSessions(leader);
        long reusesBefore = reuseCount(leader);
        try (Connection connection = leader.connect("&useAffectedRows=false");
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO t (id, name) VALUES (900, 'same')");
            assertThat(statement.executeUpdate("UPDATE t SET name = 'same' WHERE id = 900"))
                    .as("rows that were found")
                    .isEqualTo(1);
            statement.execute("DELETE FROM t WHERE id = 900");
        }
        assertThat(reuseCount(leader)).isEqualTo(reusesBefore);
    }

    @Test
    void proxyReconnectsAfterAnEngineRestart() throws Exception {
        try (Connection connection = leader.connect()) {
            ProxyEngine.queryValue(connection, "SELECT 1");
        }
        awaitNoSessions(leader);
        engine.kill();
        engine.start();
        try (Connection connection = leader.connect()) {
            assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()")).isEqualTo("test");
        }
    }
}
