package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.MySqlContent;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a cluster adopts an existing database that is in use. */
class AdoptionIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final List<String> SCHEMA = List.of(
            "CREATE DATABASE rental",
            "CREATE TABLE rental.actor (actor_id SMALLINT UNSIGNED AUTO_INCREMENT PRIMARY KEY, last_name"
                    + " VARCHAR(45) NOT NULL,"
                    + " last_update TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP)",
            "CREATE TABLE rental.film (film_id SMALLINT UNSIGNED AUTO_INCREMENT PRIMARY KEY, title VARCHAR(128)"
                    + " NOT NULL,"
                    + " rental_rate DECIMAL(4,2) NOT NULL DEFAULT 4.99, rating ENUM('G','PG','R') DEFAULT 'G',"
                    + " special_features SET('Trailers','Commentaries'), description TEXT, poster BLOB)",
            "CREATE TABLE rental.film_actor (actor_id SMALLINT UNSIGNED, film_id SMALLINT UNSIGNED, PRIMARY KEY"
                    + " (actor_id, film_id), FOREIGN KEY (actor_id) REFERENCES rental.actor (actor_id) ON"
                    + " UPDATE CASCADE,"
                    + " FOREIGN KEY (film_id) REFERENCES rental.film (film_id) ON UPDATE CASCADE)",
            "CREATE TABLE rental.without_key (note VARCHAR(20))",
            "CREATE TABLE rental.payment (writer INT, number INT, amount DECIMAL(5,2) DEFAULT 1.5, PRIMARY KEY"
                    + " (writer, number))",
            "CREATE TABLE rental.audit (id INT AUTO_INCREMENT PRIMARY KEY, writer INT)",
            "CREATE TRIGGER rental.paid AFTER INSERT ON rental.payment FOR EACH ROW"
                    + " INSERT INTO rental.audit (writer) VALUES (NEW.writer)",
            "CREATE VIEW rental.cast_list AS SELECT f.title, a.last_name FROM rental.film f"
                    + " JOIN rental.film_actor USING (film_id) JOIN rental.actor a USING (actor_id)",
            "CREATE PROCEDURE rental.films() SELECT COUNT(*) FROM rental.film",
            "INSERT INTO rental.actor (last_name) VALUES ('GUINESS'), ('WAHLBERG'), ('JÖRGENSEN')",
            "INSERT INTO rental.film (title, special_features, poster) VALUES ('ACADEMY DINOSAUR', 'Trailers',"
                    + " x'00ff27')," + " ('ACE GOLDFINGER', NULL, NULL)",
            "INSERT INTO rental.film_actor VALUES (1, 1), (2, 1), (3, 2)",
            "INSERT INTO rental.without_key VALUES ('one'), ('one'), (NULL)",
            "CREATE USER 'app'@'%' IDENTIFIED BY 'app'",
            "GRANT SELECT, INSERT, UPDATE, DELETE ON rental.* TO 'app'@'%'");

    @TempDir
    Path directory;

    private final List<ExternalServer> engines = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // Initialized in @BeforeEach.
    private TestCluster cluster;

    @BeforeEach
    void createCluster() throws IOException {
        cluster = TestCluster.builder().build();
    }

    @AfterEach
    void stop() {
        cluster.close();
        engines.forEach(ExternalServer::close);
    }

    @Test
    void liveDatabaseIsAdoptedAndSurvivesTheLossOfItsOriginalServer() throws Exception {
        EngineBinaries binaries = EngineUnderTest.binaries();
        ExternalServer original = createEngine(
                binaries,
                ExternalServer.createTemplate(binaries, directory.resolve("template")),
                "original",
                FreePorts.allocate(1));
        original.start();
        execute(original, SCHEMA);
        List<String> proxies = cluster.nodes().stream()
                .map(node -> "jdbc:mysql://127.0.0.1:" + node.clientPort() + ExternalServer.URL_SUFFIX)
                .toList();
        try (PaymentWriters payments = PaymentWriters.start(original, proxies)) {
            payments.awaitAcknowledged(200);
            original.assignTo(cluster.node(0));
            cluster.startNodes();
            cluster.awaitReady();
            payments.awaitAcknowledged(100); // The clients now write through the nodes.

            cluster.node(0).stop();
            original.kill();
            payments.awaitAcknowledged(100);

            original.start();
            cluster.node(0).start();
            cluster.awaitReady();
            payments.awaitAcknowledged(50);
            payments.stop();
            for (TestNode node : cluster.nodes()) {
                Poll.until(
                        () -> "no payment is missing in " + node.status(),
                        TIMEOUT,
                        () -> payments.missingRows(node).isEmpty());
            }
            assertThat(payments.proxiedWrites()).isPositive();
        }
        cluster.assertEnginesEqual();
        try (Connection connection = cluster.node(1).connect("");
                Statement statement = connection.createStatement()) {
            assertThat(Engines.column(statement, "SELECT last_name FROM rental.cast_list ORDER BY 1"))
                    .containsExactly("GUINESS", "JÖRGENSEN", "WAHLBERG");
            assertThat(Engines.column(statement, "SHOW GRANTS FOR 'app'@'%'")).hasSize(2);
        }
        assertFirstRestoreSavesTheAdoptedData();
    }

    /** The log does not contain adopted rows, so only a backup lets an administrator undo the restore. */
    private void assertFirstRestoreSavesTheAdoptedData() throws Exception {
        BackupClient backups = new BackupClient(cluster.leader().adminPort());
        byte[] sql = "CREATE DATABASE other; USE other; CREATE TABLE t (id INT PRIMARY KEY);"
                .getBytes(StandardCharsets.UTF_8);
        JsonNode dump = backups.awaitSuccess(backups.upload(sql));
        long before = cluster.leader().committedSeq();

        backups.run(BackupClient.path(dump) + "/restore", "");

        assertThat(backups.list())
                .filteredOn(backup -> backup.path("name").asText().equals("before-restore"))
                .singleElement()
                .satisfies(backup -> assertThat(backup.path("seq").asLong()).isGreaterThanOrEqualTo(before));
    }

    @Test
    void twoEnginesWithDataFormNoClusterUntilOneIsChosen() throws Exception {
        EngineBinaries binaries = EngineUnderTest.binaries();
        Path template = ExternalServer.createTemplate(binaries, directory.resolve("template"));
        int enginePort = FreePorts.allocate(2);
        ExternalServer first = createEngine(binaries, template, "first", enginePort);
        ExternalServer second = createEngine(binaries, template, "second", enginePort + 1);
        first.start();
        second.start();
        execute(first, SCHEMA);
        execute(
                second,
                List.of(
                        "CREATE DATABASE rental",
                        "CREATE TABLE rental.film (film_id INT)",
                        "INSERT INTO rental.film VALUES (1)",
                        "CREATE DATABASE office",
                        "CREATE TABLE office.desk (id INT PRIMARY KEY)"));
        first.assignTo(cluster.node(0));
        second.assignTo(cluster.node(1));
        cluster.startNodes();
        for (TestNode node : cluster.nodes()) {
            Poll.until(
                    () -> "refused: " + node.status(),
                    TIMEOUT,
                    () -> node.reason().contains("The engines differ"));
            assertThat(node.reason())
                    .startsWith("2 engines hold data: ")
                    .contains("database office is on node2 only", "table rental.payment is on node1 only")
                    .contains("table rental.film is defined differently")
                    .contains("rows of table rental.film: 2 on node1, 1 on node2")
                    .contains("account 'app'@'%' is on node1 only")
                    .contains("Set ADOPT=")
                    .contains("DELETED");
        }
        assertThat(MySqlContent.read(second.connect())).containsKey("table `office`.`desk`");
        cluster.nodes().forEach(TestNode::stop);
        cluster.nodes().forEach(node -> node.set(Setting.ADOPT, "node1"));
        cluster.startNodes();
        cluster.assertEnginesEqual();
        assertThat(MySqlContent.read(second.connect()))
                .containsKey("table `rental`.`payment`")
                .doesNotContainKey("table `office`.`desk`");
    }

    @Test
    void newNodeWithAForeignEngineDirectoryIsRefused() throws Exception {
        Path data = Files.createDirectories(Layout.of(cluster.node(0)).data());
        Files.writeString(data.resolve("ibdata1"), "precious");
        cluster.node(0).start();
        assertThatThrownBy(cluster::awaitReady)
                .hasMessageContaining(data + " holds an engine's files, but this node is not in a cluster yet");
        assertThat(data.resolve("ibdata1")).hasContent("precious");
    }

    private static void execute(ExternalServer engine, List<String> statements) throws SQLException {
        try (Connection connection = engine.connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private ExternalServer createEngine(EngineBinaries binaries, Path data, String name, int port) throws IOException {
        List<String> options = binaries.product() == EngineBinaries.Product.MARIADB
                ? ExternalServer.MARIADB_OPTIONS.subList(0, 1) // Only log_bin is required.
                : ExternalServer.MYSQL_OPTIONS;
        ExternalServer engine = new ExternalServer(binaries, data, directory.resolve(name), port, options);
        engines.add(engine);
        return engine;
    }
}
