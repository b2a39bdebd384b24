package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.proxy.mysql.MySqlProxy;
import io.shareddb.proxy.mysql.listener.ClientStatement;
import io.shareddb.proxy.mysql.listener.Decision;
import io.shareddb.proxy.mysql.listener.StatementListener;
import io.shareddb.proxy.mysql.listener.StatementResult;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the embedded proxy and its listener in front of a server that has none of a cluster's options. */
@Tag(Tags.SMOKE)
@SuppressWarnings("NullAway.Init")
@Tag(Tags.CI)
class EmbeddedProxyIT {
    private static final String PASSWORD = TestCluster.DEFAULT_PASSWORD;
    private static final String LONG_COMMENT = " /*" + "x".repeat(3 << 19) + "*/";

    private static ExternalServer server;

    @BeforeAll
    static void startServer(@TempDir Path directory) throws Exception {
        Path data = ExternalServer.createTemplate(EngineUnderTest.binaries(), directory.resolve("template"));
        server = new ExternalServer(
                EngineUnderTest.binaries(), data, directory.resolve("server"), FreePorts.allocate(1), List.of());
        server.start();
        try (Connection direct = server.connect()) {
            execute(direct, "CREATE DATABASE shop");
        }
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Test
    void proxyFindsTheVersionAndPassesStatementsOn() throws Exception {
        try (MySqlProxy proxy = builder().start();
                Connection client = connect(proxy, "");
                Connection direct = server.connect()) {
            execute(client, "CREATE TABLE items (name TEXT)");
            execute(client, "INSERT INTO items VALUES ('lamp')");

            assertThat(column(direct, "SELECT name FROM shop.items")).containsExactly("lamp");
            assertThat(client.getMetaData().getDatabaseProductVersion())
                    .isEqualTo(direct.getMetaData().getDatabaseProductVersion());
            assertThatThrownBy(() -> DriverManager.getConnection(url(proxy, ""), "shareddb-peer", ""))
                    .hasMessageContaining("Access denied");
        }
    }

    @Test
    void startNamesWhatIsWrong() {
        assertThatThrownBy(() -> builder().account("root", "wrong").start())
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("127.0.0.1:" + server.port(), "Access denied");
        assertThatThrownBy(() -> MySqlProxy.builder().start()).hasMessageContaining("server(host, port)");
    }

    @Test
    void refusalAppliesToEveryFormOfAStatementAndKeepsTheTransaction() throws Exception {
        StatementListener listener = statement ->
                statement.sql().contains("DELETE") ? new Decision.Refuse(1142, "42000", "kept") : Decision.allow();
        try (MySqlProxy proxy = builder().listener(listener).start();
                Connection client = connect(proxy, "&useServerPrepStmts=true&emulateUnsupportedPstmts=false")) {
            execute(client, "CREATE TABLE kept (id INT PRIMARY KEY)");
            client.setAutoCommit(false);
            execute(client, "INSERT INTO kept VALUES (1)" + LONG_COMMENT);
            for (String sql : List.of("DELETE FROM kept", LONG_COMMENT + "DELETE FROM kept")) {
                assertThatThrownBy(() -> execute(client, sql))
                        .hasMessage("kept")
                        .hasFieldOrPropertyWithValue("errorCode", 1142);
                assertThatThrownBy(() -> client.prepareStatement(sql).close()).hasMessage("kept");
            }
            client.commit();

            assertThat(column(client, "SELECT id FROM kept")).containsExactly("1");
        }
    }

    /** MariaDB's driver sends the execution without waiting for the response to the preparation. */
    @Test
    void refusalKeepsTheSessionIfALargeExecutionIsAlreadyOnItsWay() throws Exception {
        StatementListener listener =
                statement -> statement.sql().contains("LENGTH") ? Decision.refuse("kept") : Decision.allow();
        try (MySqlProxy proxy = builder().listener(listener).start();
                Connection client = DriverManager.getConnection(
                        url(proxy, "&useServerPrepStmts=true&sslMode=disable").replace(":mysql:", ":mariadb:"),
                        "root",
                        PASSWORD);
                PreparedStatement refused = client.prepareStatement("SELECT LENGTH(?)")) {
            refused.setString(1, LONG_COMMENT);
            assertThatThrownBy(refused::execute).hasMessageEndingWith("kept");

            assertThat(column(client, "SELECT 1")).containsExactly("1");
        }
    }

    @Test
    void rewriteKeepsTheOtherCharactersOrIsRefused() throws Exception {
        StatementListener listener = statement ->
                Decision.rewrite(statement.sql().replace("grün", "weiß").replace("@bytes", "_binary'\udcff\udc80'"));
        try (MySqlProxy proxy = builder().listener(listener).start();
                Connection utf8 = connect(proxy, "");
                Connection latin1 = connect(proxy, "&characterEncoding=ISO-8859-1")) {
            assertThat(column(utf8, "SELECT 'grün 🌳'")).containsExactly("weiß 🌳");
            assertThat(column(utf8, "SELECT HEX(@bytes)")).containsExactly("FF80");
            assertThat(column(latin1, "SELECT HEX('grün')")).containsExactly("776569DF");
            assertThatThrownBy(() -> column(latin1, "SELECT @bytes")).hasMessageContaining("latin1 cannot express");
            assertThatThrownBy(() -> column(utf8, "SELECT 'grün'" + LONG_COMMENT))
                    .hasMessageContaining("more than 1 MB");
        }
    }

    @Test
    @ExpectedLog("the statement listener failed")
    void listenerObservesEachExecutionAndItsFailureRefusesTheStatement() throws Exception {
        List<ClientStatement> executions = new CopyOnWriteArrayList<>();
        StatementListener listener = new StatementListener() {
            @Override
            public Decision onStatement(ClientStatement statement) {
                if (statement.sql().equals("SELECT 13")) {
                    throw new IllegalStateException("unlucky");
                }
                if (statement.sql().startsWith("SELECT 17")) {
                    throw new AssertionError("very unlucky");
                }
                return statement.prepared() ? Decision.rewrite(statement.sql() + " + 1") : Decision.allow();
            }

            @Override
            public void onExecute(ClientStatement statement) {
                executions.add(statement);
                throw new AssertionError("only an observer");
            }
        };
        try (MySqlProxy proxy = builder().listener(listener).start();
                Connection client = connect(proxy, "&useServerPrepStmts=true");
                PreparedStatement next = client.prepareStatement("SELECT ?")) {
            for (String sql : List.of("SELECT 13", "SELECT 17", "SELECT 17" + LONG_COMMENT)) {
                assertThatThrownBy(() -> column(client, sql)).hasMessageContaining("listener failed");
            }
            for (int value : List.of(1, 2)) {
                next.setInt(1, value);
                try (ResultSet row = next.executeQuery()) {
                    assertThat(row.next()).isTrue();
                    assertThat(row.getInt(1)).isEqualTo(value + 1);
                }
            }

            assertThat(executions)
                    .map(statement -> statement.database() + ": " + statement.sql())
                    .containsExactly("shop: SELECT ? + 1", "shop: SELECT ? + 1");
        }
    }

    @Test
    void listenerGetsTheOutcomeAndTheDurationOfEachStatement() throws Exception {
        List<String> outcomes = new CopyOnWriteArrayList<>();
        List<Duration> durations = new CopyOnWriteArrayList<>();
        StatementListener listener = new StatementListener() {
            @Override
            public Decision onStatement(ClientStatement statement) {
                return statement.sql().contains("refused") ? Decision.refuse("no") : Decision.allow();
            }

            @Override
            public void onResult(ClientStatement statement, StatementResult result) {
                if (statement.sql().startsWith("DO ")) {
                    durations.add(result.duration());
                    outcomes.add(
                            switch (result.outcome()) {
                                case StatementResult.Succeeded _ -> "ok";
                                case StatementResult.Failed failed -> String.valueOf(failed.code());
                                case StatementResult.Unknown _ -> "unknown";
                            });
                }
            }
        };
        try (MySqlProxy proxy = builder().listener(listener).start();
                Connection client = connect(proxy, "&useServerPrepStmts=true&emulateUnsupportedPstmts=false")) {
            execute(client, "DO SLEEP(0.05)");
            assertThatThrownBy(() -> execute(client, "DO no_column")).isInstanceOf(SQLException.class);
            assertThatThrownBy(() -> execute(client, "DO refused")).isInstanceOf(SQLException.class);
            execute(client, "DO 1" + LONG_COMMENT);
            assertThatThrownBy(() -> execute(client, "DO refused" + LONG_COMMENT))
                    .isInstanceOf(SQLException.class);
            assertThatThrownBy(() -> client.prepareStatement("DO (").close()).isInstanceOf(SQLException.class);
            try (PreparedStatement prepared = client.prepareStatement("DO 2")) {
                prepared.execute();
            }
            client.setNetworkTimeout(Runnable::run, 100);
            assertThatThrownBy(() -> execute(client, "DO SLEEP(5)")).isInstanceOf(SQLException.class);

            Poll.until("the listener has all results", Duration.ofSeconds(30), () -> outcomes.size() >= 8);
            assertThat(outcomes).containsExactly("ok", "1054", "1235", "ok", "1235", "1064", "ok", "unknown");
            assertThat(durations.getFirst()).isGreaterThan(Duration.ofMillis(40));
        }
    }

    private static MySqlProxy.Builder builder() {
        return MySqlProxy.builder().server("127.0.0.1", server.port()).account("root", PASSWORD);
    }

    private static String url(MySqlProxy proxy, String options) {
        return "jdbc:mysql://127.0.0.1:" + proxy.port() + "/shop?allowPublicKeyRetrieval=true" + options;
    }

    private static Connection connect(MySqlProxy proxy, String options) throws SQLException {
        return DriverManager.getConnection(url(proxy, options), "root", PASSWORD);
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static List<String> column(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return Engines.column(statement, sql);
        }
    }
}
