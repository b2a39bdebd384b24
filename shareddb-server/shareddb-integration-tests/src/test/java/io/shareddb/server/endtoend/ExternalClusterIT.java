package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests faults and changes of external engines while clients write. */
class ExternalClusterIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int MAX_CONNECTIONS = 60;
    private static final int ERROR_TOO_MANY_CONNECTIONS = 1040;

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static List<ExternalServer> engines = List.of();

    @BeforeAll
    static void start() throws IOException, InterruptedException, SQLException {
        Path data = ExternalServer.createTemplate(EngineUnderTest.binaries(), directory.resolve("template"));
        List<String> options = new ArrayList<>(ExternalServer.documentedOptions(EngineUnderTest.binaries()));
        options.add("--max-connections=" + MAX_CONNECTIONS);
        cluster = TestCluster.builder().build();
        engines = ExternalServer.forEachNode(cluster, data, options);
        for (ExternalServer engine : engines) {
            engine.start();
        }
        cluster.startNodes();
        cluster.awaitHealthy();
        cluster.leader().execute("CREATE USER app@'%' IDENTIFIED BY 'app'");
    }

    @AfterAll
    static void stop() {
        cluster.close();
        engines.forEach(ExternalServer::close);
    }

    @AfterEach
    void assertEnginesEqual() {
        cluster.assertEnginesEqual();
    }

    @BeforeEach
    void awaitReady() {
        cluster.awaitReady();
    }

    @Test
    void pointInTimeRestoreAndSelfCheckWork() throws Exception {
        BackupClient backups = new BackupClient(cluster.follower().adminPort());
        VariedTables tables = new VariedTables(new Random(3), EngineUnderTest.isMySql());
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE varied CHARSET utf8mb4");
            statement.execute("USE varied");
            for (String sql : tables.schemaStatements()) {
                statement.execute(sql);
            }
            backups.run("/v1/backups", "");
            for (int i = 0; i < 30; i++) {
                statement.execute(tables.randomDml());
            }
            String seq = Engines.column(statement, "SELECT @@shareddb_seq").get(0);
            List<String> expected = DatabaseState.of(connection, "varied");

            for (String mistake : List.of("DELETE FROM types", "DROP TABLE types")) {
                statement.execute(mistake);
                backups.rollBack(seq, "varied");
                assertThat(DatabaseState.of(connection, "varied")).containsExactlyElementsOf(expected);
            }
            assertThat(backups.api()
                            .get("/v1/transactions?table=varied.types")
                            .json()
                            .path("items"))
                    .isNotEmpty();
            JsonNode check = backups.run("/v1/check", "{}");
            assertThat(check.path("outcome").asText()).as("%s", check).isEqualTo("equal");
            statement.execute("DROP DATABASE varied");
        }
    }

    @Test
    void engineThatMovesToAnotherPortRejoins() throws Exception {
        try (RowWriters writers = RowWriters.start(cluster, "moved", 1)) {
            writers.awaitAcknowledged(50, TIMEOUT);
            for (int moved :
                    new int[] {cluster.follower().index(), cluster.leader().index()}) {
                ExternalServer engine = engines.get(moved);
                engine.kill();
                engine.move("127.0.0.1", FreePorts.allocate(1));
                engine.start();
                cluster.node(moved).stop();
                engine.assignTo(cluster.node(moved)).start();
                cluster.awaitReady();
                writers.awaitAcknowledged(50, TIMEOUT);
            }
            writers.stopAndVerify();
        }
    }

    @Test
    void nodeWaitsForAnEngineWithoutFreeConnections() throws Exception {
        try (RowWriters writers = RowWriters.start(cluster, "crowded", 1)) {
            writers.awaitAcknowledged(50, TIMEOUT);
            int leader = cluster.leader().index();
            List<Connection> connections = exhaustConnections(engines.get(leader));
            writers.awaitAcknowledged(100, TIMEOUT); // Existing sessions keep working.
            assertThat(cluster.node(leader).state()).isEqualTo("LEADING");
            closeAll(connections);
            writers.awaitAcknowledged(50, TIMEOUT);

            int follower = cluster.follower().index();
            connections = exhaustConnections(engines.get(follower));
            cluster.node(follower).stop();
            cluster.node(follower).start();
            writers.awaitAcknowledged(50, TIMEOUT);
            closeAll(connections);
            cluster.awaitReady();
            writers.awaitAcknowledged(50, TIMEOUT);
            writers.stopAndVerify();
        }
    }

    private static List<Connection> exhaustConnections(ExternalServer engine) throws SQLException {
        List<Connection> connections = new ArrayList<>();
        Poll.until("the engine's connection limit is reached", TIMEOUT, () -> {
            try {
                connections.add(DriverManager.getConnection(engine.url(), "app", "app"));
                return false;
            } catch (SQLException e) {
                assertThat(e.getErrorCode()).as(e.getMessage()).isEqualTo(ERROR_TOO_MANY_CONNECTIONS);
                return true;
            }
        });
        return connections;
    }

    private static void closeAll(List<Connection> connections) throws SQLException {
        for (Connection connection : connections) {
            connection.close();
        }
    }

    @Test
    void engineWithAnErrantTransactionIsReseeded() throws Exception {
        cluster.leader()
                .execute(
                        "CREATE DATABASE IF NOT EXISTS errant",
                        "CREATE TABLE errant.t (id INT PRIMARY KEY, v VARCHAR(20))",
                        "INSERT INTO errant.t VALUES (1, 'ünï'), (2, NULL)",
                        "CREATE USER reader@'%' IDENTIFIED BY 'secret'",
                        "GRANT SELECT (id) ON errant.t TO reader@'%'");
        cluster.assertEnginesEqual();
        try (RowWriters writers = RowWriters.start(cluster, "errant", 1)) {
            writers.awaitAcknowledged(50, TIMEOUT);
            int follower = cluster.follower().index();
            try (Connection connection = engines.get(follower).connect();
                    Statement statement = connection.createStatement()) {
                statement.execute("SET GLOBAL "
                        + (EngineUnderTest.isMySql() ? "super_read_only" : "rpl_semi_sync_master_enabled") + " = 0");
                statement.execute("UPDATE errant.t SET v = 'errant' WHERE id = 2");
            }
            engines.get(follower).kill();
            writers.awaitAcknowledged(50, TIMEOUT);
            engines.get(follower).start();
            cluster.awaitReady();
            writers.awaitAcknowledged(50, TIMEOUT);
            writers.stopAndVerify();
            try (Connection connection = engines.get(follower).connect();
                    Statement statement = connection.createStatement()) {
                assertThat(Engines.column(statement, "SELECT v FROM errant.t WHERE id = 2"))
                        .containsExactly((String) null);
            }
        }
    }
}
