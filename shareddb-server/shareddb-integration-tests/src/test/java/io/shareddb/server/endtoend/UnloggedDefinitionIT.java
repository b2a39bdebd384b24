package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the only node of a cluster after its engine has executed DDL that is not in the log yet. Only a managed MySQL
 * can roll back DDL, and no other node can supply a snapshot.
 */
@Tag(Tags.FAULTS)
class UnloggedDefinitionIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @Test
    void unloggedDdlIsAddedToTheHistoryOrRolledBack() throws Exception {
        try (TestCluster cluster = oneNode().build()) {
            TestNode node = cluster.node(0).start();
            cluster.awaitHealthy();
            try (Connection connection = node.connect("");
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE DATABASE alone");
                statement.execute("CREATE TABLE alone.early (a INT PRIMARY KEY)");
                statement.execute("INSERT INTO alone.early VALUES (1)");
            }
            killDuringUnloggedDdl(node, node::connectEngine, () -> {});

            node.start();
            cluster.awaitHealthy();
            try (Connection connection = node.connect("alone");
                    Statement statement = connection.createStatement()) {
                if (EngineUnderTest.isMySql()) { // This statement fails unless the table has been rolled back.
                    statement.execute("CREATE TABLE late (a INT PRIMARY KEY)");
                }
                assertThat(statement.executeUpdate("INSERT INTO late VALUES (2)"))
                        .isEqualTo(1);
            }

            node.stop();
            Folders.delete(Layout.of(node).data()); // The node now restores its data from the log alone.
            node.start();
            cluster.awaitHealthy();
            try (Connection connection = node.connect("alone");
                    Statement statement = connection.createStatement()) {
                assertThat(Engines.column(statement, "SELECT a FROM early UNION ALL SELECT a FROM late"))
                        .containsExactly("1", "2");
            }
        }
    }

    /**
     * The operator cannot truncate the unlogged transactions of an external engine. On MySQL, this also applies to row
     * changes.
     */
    @Test
    void unloggedDdlOfAnExternalEngineIsAddedToTheHistory() throws Exception {

        int enginePort = FreePorts.allocate(1);
        Path data = ExternalServer.createTemplate(EngineUnderTest.binaries(), directory.resolve("template"));

        List<String> options = ExternalServer.documentedOptions(EngineUnderTest.binaries());
        try (ExternalServer engine = new ExternalServer(
                        EngineUnderTest.binaries(), data, directory.resolve("engine"), enginePort, options);
                TestCluster cluster = oneNode().build()) {
            engine.start();
            TestNode node = engine.assignTo(cluster.node(0)).start();
            cluster.awaitHealthy();
            try (Connection connection = node.connect("");
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE DATABASE alone");
                statement.execute("CREATE TABLE alone.early (a INT PRIMARY KEY)");
            }
            killDuringUnloggedDdl(node, engine::connect, engine::kill);
            engine.start();
            node.start();
            cluster.awaitHealthy();
            long seq = node.committedSeq();
            try (Connection connection = node.connect("alone");
                    Statement statement = connection.createStatement()) {
                assertThat(statement.executeUpdate("INSERT INTO late VALUES (2)"))
                        .isEqualTo(1);
            }
            assertThat(node.committedSeq()).isEqualTo(seq + 1);
            assertThat(seq)
                    .as("transactions for the database and its two tables")
                    .isGreaterThanOrEqualTo(3);
        }
    }

    private static TestCluster.Builder oneNode() {
        return TestCluster.builder()
                .nodes(1)
                .mode(NodeMode.PROCESS)
                .set(Setting.LEADER_TIMEOUT, "1s")
                .set(Setting.CLIENT_TLS, "off");
    }

    private interface EngineConnectionSource {
        Connection connect() throws SQLException, InterruptedException;
    }

    /** Suspends the operator while the engine creates a table, and then kills both. */
    private static void killDuringUnloggedDdl(
            TestNode node, EngineConnectionSource engineConnections, Runnable killEngine) throws Exception {
        try (Connection ddlConnection = engineConnections.connect();
                Connection monitorConnection = engineConnections.connect()) {
            long operator = node.operatorPid();
            Processes.suspend(operator);
            CompletableFuture<Void> ddlResult = CompletableFuture.runAsync(
                    () -> {
                        try (Statement statement = ddlConnection.createStatement()) {
                            statement.execute("CREATE TABLE alone.late (a INT PRIMARY KEY)");
                        } catch (SQLException e) {
                            throw new AssertionError(e);
                        }
                    },
                    Threads.PER_TASK);
            try (Statement statement = monitorConnection.createStatement()) {
                Poll.until("the engine waits for the log", TIMEOUT, () -> isWaitingForAcknowledgement(statement));
            }
            node.kill();
            killEngine.run();
            assertThat(ddlResult.handle((_, failure) -> failure != null).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("the DDL statement was not acknowledged to the client")
                    .isTrue();
        }
    }

    private static boolean isWaitingForAcknowledgement(Statement statement) throws SQLException {
        try (ResultSet sessions = statement.executeQuery("SHOW PROCESSLIST")) {
            boolean waiting = false;
            while (sessions.next()) {
                waiting |= String.valueOf(sessions.getString("State")).contains("semi-sync ACK")
                        && String.valueOf(sessions.getString("Info")).startsWith("CREATE TABLE");
            }
            return waiting;
        }
    }
}
