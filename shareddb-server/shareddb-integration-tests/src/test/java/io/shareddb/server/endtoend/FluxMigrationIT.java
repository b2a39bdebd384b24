package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migrates engines that Flux Shared DB has used: each holds the application's data and its own statement log. */
class FluxMigrationIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String BACKLOG_QUERY = "SELECT `query` FROM flux_backlog.backlog";

    @TempDir
    Path directory;

    private List<ExternalServer> engines = List.of();

    @AfterEach
    void stopEngines() {
        engines.forEach(ExternalServer::close);
    }

    @Test
    void migrationKeepsTheBacklogAndTheHealthCheckAccountLocal() throws Exception {
        Path data = ExternalServer.createTemplate(EngineUnderTest.binaries(), directory.resolve("template"));
        try (TestCluster cluster = TestCluster.builder().build()) {
            engines = ExternalServer.forEachNode(
                    cluster, data, ExternalServer.documentedOptions(EngineUnderTest.binaries()));
            for (int i = 0; i < engines.size(); i++) {
                engines.get(i).start();
                prepare(i);
            }
            cluster.startNodes();
            TestNode first = cluster.node(0);
            Poll.until(
                    () -> "the engines are compared: " + first.status(),
                    TIMEOUT,
                    () -> first.reason().matches("(?is).*(no difference|they differ).*"));
            assertThat(first.reason()).containsIgnoringCase("no difference").doesNotContain("flux_backlog");

            cluster.nodes().forEach(TestNode::stop);
            cluster.nodes().forEach(node -> node.set(Setting.ADOPT, "node2"));
            cluster.startNodes();
            cluster.awaitHealthy();
            first.execute("INSERT INTO test_db.orders VALUES (2)");
            cluster.assertEnginesEqual();

            for (int i = 0; i < engines.size(); i++) {
                assertThat(query(i, BACKLOG_QUERY)).containsExactly("statement of engine " + i);
                if (!EngineUnderTest.isMySql()) {
                    DriverManager.getConnection(engines.get(i).url(), "healthcheck", "password" + i)
                            .close();
                }
            }
            BackupClient client = new BackupClient(first.adminPort());
            assertThat(client.run("/v1/check", "{}").path("outcome").asText()).isEqualTo("equal");
            client.run("/v1/backups", "");
            byte[] backup = client.download(BackupClient.path(client.list().get(0)) + "/file", 0);
            try (InputStream sql = new GZIPInputStream(new ByteArrayInputStream(backup))) {
                assertThat(new String(sql.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("orders")
                        .doesNotContain("flux_backlog");
            }

            first.execute("DROP DATABASE IF EXISTS flux_backlog");
            cluster.awaitHealthy();
            for (int i = 0; i < engines.size(); i++) {
                assertThat(query(i, "SHOW DATABASES")).contains("test_db").doesNotContain("flux_backlog");
            }
        }
    }

    private void prepare(int index) throws SQLException {
        try (Connection connection = engines.get(index).connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE test_db");
            statement.execute("CREATE TABLE test_db.orders (id INT PRIMARY KEY)");
            statement.execute("INSERT INTO test_db.orders VALUES (1)");
            statement.execute("CREATE DATABASE flux_backlog");
            for (String table : List.of("backlog", "backlog_buffer")) {
                statement.execute("CREATE TABLE flux_backlog." + table
                        + " (seq BIGINT UNSIGNED PRIMARY KEY, `query` LONGTEXT, `timestamp` BIGINT)");
            }
            statement.execute("CREATE TABLE flux_backlog.options (k VARCHAR(64) PRIMARY KEY, `value` TEXT)");
            statement.execute("INSERT INTO flux_backlog.backlog VALUES (1, 'statement of engine " + index + "', 0)");
            if (!EngineUnderTest.isMySql()) {
                for (String host : List.of("127.0.0.1", "::1", "localhost")) {
                    statement.execute("CREATE USER healthcheck@'" + host + "' IDENTIFIED BY 'password" + index + "'");
                }
            }
        }
    }

    private List<String> query(int index, String sql) throws SQLException {
        try (Connection connection = engines.get(index).connect();
                Statement statement = connection.createStatement()) {
            return Engines.column(statement, sql);
        }
    }
}
