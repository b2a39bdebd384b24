package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Upgrades the engines of a running cluster to a new series. {@code .ci/install-tools compat} installs them. */
@Tag(Tags.COMPAT)
@ExpectedLog(".") // The kill and the refused starts cause errors.
class EngineUpgradeIT {
    private static final Logger log = LoggerFactory.getLogger(EngineUpgradeIT.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @ParameterizedTest
    @CsvSource({"mariadbd-10.11, '', MariaDB 11.4", "mysqld-8.0, mysqld-8.4, MySQL 8.4"})
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void rollingUpgradeLosesNoWrite(String older, String newer, String series) throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .set(Setting.LEADER_TIMEOUT, "2s")
                .set(Setting.LEADER_RETURN_DELAY, "1s")
                .set(Setting.ENGINE_BINARY, path(older))
                .start()) {
            try (RowWriters writers = RowWriters.start(cluster, "upgraded", 3)) {
                cluster.leader()
                        .execute(
                                "CREATE TABLE load_test.visits (id SERIAL)",
                                "CREATE USER app IDENTIFIED BY 'secret'",
                                "GRANT SELECT, EXECUTE ON load_test.* TO app",
                                "CREATE FUNCTION load_test.answer() RETURNS INT DETERMINISTIC RETURN 42",
                                "CREATE EVENT load_test.daily ON SCHEDULE EVERY 1 DAY DO DO 0");
                writers.awaitAcknowledged(20, TIMEOUT);
                long startNanos = System.nanoTime();
                TestNode first = cluster.follower();
                upgrade(cluster, first.set(Setting.LEADER_PRIORITY, "10"), newer);
                Poll.until(
                        "the status names the next step",
                        TIMEOUT,
                        () -> first.send("GET", "/v1/cluster", "")
                                .body()
                                .contains("1 of 3 engines run " + series + ": upgrade"));
                assertEveryNodeWrites(cluster);
                Connection lasting = first.connect("load_test");
                assertWrites(lasting);

                TestNode killed = cluster.leader();
                killed.kill();
                killed.set(Setting.ENGINE_BINARY, path(newer)).start();
                awaitReason(killed, "did not shut down cleanly");
                upgrade(cluster, killed, older);
                upgrade(cluster, killed, newer);
                assertEveryNodeWrites(cluster);
                cluster.leader().execute("GRANT INSERT ON load_test.* TO app", "ANALYZE TABLE load_test.upgraded");
                TestNode last = cluster.nodes().stream()
                        .filter(node -> !node.equals(first) && !node.equals(killed))
                        .findAny()
                        .orElseThrow();
                last.stop();
                cluster.leader().execute("SET GLOBAL optimizer_switch = 'index_merge=off'");
                last.start();
                Poll.until("the older series leads again", TIMEOUT, last::isLeader);
                assertKeptFlag(last); // The value has flags that only the newer series knows.
                upgrade(cluster, last, newer);
                Poll.until("the priority counts again", TIMEOUT, first::isLeader);
                writers.awaitAcknowledged(20, TIMEOUT);
                assertEveryNodeWrites(cluster);
                assertWrites(lasting);
                lasting.close();
                log.info("longest write during the upgrade to {}: {}", series, writers.maxLatencySince(startNanos));

                TestNode follower = cluster.follower();
                follower.stop();
                follower.set(Setting.ENGINE_BINARY, path(older)).start();
                awaitReason(follower, "cannot be downgraded");
                follower.stop();
                Folders.delete(follower.directory().resolve("data"));
                follower.set(Setting.LEADER_PRIORITY, "11")
                        .set(Setting.ENGINE_BINARY, path(newer))
                        .start();
                Poll.until("the leadership returns to " + follower, TIMEOUT, follower::isLeader);
                cluster.awaitReady();
                cluster.leader().execute("GRANT UPDATE ON load_test.* TO app", "ALTER EVENT load_test.daily DISABLE");
                writers.stopAndVerify();
            }
            for (TestNode node : cluster.nodes()) {
                try (Connection app = DriverManager.getConnection(
                        "jdbc:mysql://" + node.host() + ":" + node.clientPort(), "app", "secret")) {
                    assertThat(Engines.column(app.createStatement(), "SELECT load_test.answer()"))
                            .containsExactly("42");
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"mariadbd-10.11, ''", "mysqld-8.0, mysqld-8.4", "mysqld-8.4, mysqld"})
    void upgradeKeepsPrivilegesAndVariables(String older, String newer) throws Exception {
        try (TestCluster cluster = startNode(path(older))) {
            TestNode node = cluster.leader();
            node.execute(
                    "CREATE USER owner IDENTIFIED BY 'secret', clerk, app",
                    "GRANT ALL ON shop.* TO owner WITH GRANT OPTION",
                    "GRANT ALL ON shop.* TO clerk",
                    "REVOKE TRIGGER ON shop.* FROM clerk",
                    "SET GLOBAL optimizer_switch = 'index_merge=off'");
            if (older.equals("mysqld-8.0")) {
                node.execute("SET PERSIST show_old_temporals = ON"); // MySQL 8.4 lacks this variable.
            }
            List<String> restricted = column(node, "SHOW GRANTS FOR clerk");

            upgrade(cluster, node, newer);

            try (Connection owner = DriverManager.getConnection(
                    "jdbc:mysql://" + node.host() + ":" + node.clientPort(), "owner", "secret")) {
                owner.createStatement().execute("GRANT ALL ON shop.* TO app");
            }
            node.execute("GRANT ALL ON *.* TO app");
            assertThat(column(node, "SHOW GRANTS FOR clerk")).isEqualTo(restricted);
            assertKeptFlag(node);
        }
    }

    /** Only {@code mariadb-upgrade} restores the schema {@code sys}, which shows whether that program has run. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void installedMariaDbUpgradesWithOrWithoutItsClients(boolean hasClients, @TempDir Path base) throws Exception {
        EngineBinaries installed = EngineBinaries.find("mariadbd-10.11");
        Path server = installed.server();
        if (!hasClients) { // The content of Debian's mariadb-server-core.
            for (String program : List.of("sbin/mariadbd", "bin/mariadb-upgrade")) {
                Files.createDirectories(base.resolve(program).getParent());
                Files.copy(installed.base().resolve(program), base.resolve(program));
            }
            Files.createSymbolicLink(base.resolve("share"), installed.share());
            server = base.resolve("sbin/mariadbd");
        }
        try (TestCluster cluster = startNode(server.toString())) {
            TestNode node = cluster.leader();
            try (Connection engine = node.connectEngine()) {
                engine.createStatement()
                        .execute("SET STATEMENT sql_log_bin=0 FOR DROP TABLE mysql.servers, sys.sys_config");
            }
            node.stop();
            Files.writeString(node.directory().resolve("data/mariadb_upgrade_info"), "10.6.1-MariaDB");
            node.start();
            cluster.awaitHealthy(TIMEOUT);
            node.execute("SELECT * FROM mysql.servers", "CREATE DATABASE shop");
            assertThat(column(node, "SHOW TABLES FROM sys LIKE 'sys_config'")).hasSize(hasClients ? 1 : 0);
        }
    }

    private static TestCluster startNode(String program) throws IOException {
        return TestCluster.builder()
                .nodes(1)
                .set(Setting.ENGINE_BINARY, program)
                .start();
    }

    private static void assertKeptFlag(TestNode node) throws SQLException {
        assertThat(column(node, "SELECT @@GLOBAL.optimizer_switch").get(0)).contains("index_merge=off");
    }

    private static List<String> column(TestNode node, String query) throws SQLException {
        try (Connection connection = node.connect("")) {
            return Engines.column(connection.createStatement(), query);
        }
    }

    private static void assertEveryNodeWrites(TestCluster cluster) throws SQLException {
        for (TestNode node : cluster.nodes()) {
            for (String driver : List.of("mysql", "mariadb")) {
                try (Connection connection = DriverManager.getConnection(
                        "jdbc:%s://%s:%d/load_test?allowPublicKeyRetrieval=true"
                                .formatted(driver, node.host(), node.clientPort()),
                        cluster.user(),
                        cluster.password())) {
                    assertWrites(connection);
                }
            }
        }
    }

    /** Also uses the variables whose names differ between the series. */
    private static void assertWrites(Connection connection) throws SQLException {
        Statement statement = connection.createStatement();
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        connection.setReadOnly(true);
        statement.execute("SELECT COUNT(*) FROM visits");
        connection.setReadOnly(false);
        connection.setAutoCommit(false);
        statement.execute("INSERT INTO visits VALUES ()");
        assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
        assertThat(connection.isReadOnly()).isFalse();
        connection.setAutoCommit(true);
    }

    private static String path(String program) {
        return program.isEmpty() ? "" : EngineBinaries.find(program).server().toString();
    }

    private static void upgrade(TestCluster cluster, TestNode node, String program) throws IOException {
        node.stop();
        node.set(Setting.ENGINE_BINARY, path(program)).start();
        cluster.awaitReady();
    }

    private static void awaitReason(TestNode node, String text) {
        Poll.until(
                () -> node + " reports: " + text + ", not: " + node.reason(),
                TIMEOUT,
                () -> node.reason().contains(text));
    }
}
