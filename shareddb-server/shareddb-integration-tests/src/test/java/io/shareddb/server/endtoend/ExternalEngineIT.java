package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.node.tls.CertificateFiles;
import io.shareddb.node.tls.ServerCertificate;
import io.shareddb.server.proxy.PausableTcpRelay;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Tags;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests nodes whose external engines start late, are misconfigured, are killed and restarted, or change their address.
 */
class ExternalEngineIT {

    /** The delay between the start of the last node and the start of its engine, in seconds. */
    private static final long START_DELAY_SECONDS = Depth.rounds("shareddb.test.late", 3, 60);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    static Path sharedDirectory;

    @SuppressWarnings("NullAway.Init") // Initialized in @BeforeAll.
    private static Path template;

    @TempDir
    Path directory;

    private final List<String> documentedOptions = ExternalServer.documentedOptions(EngineUnderTest.binaries());
    private List<ExternalServer> engines = List.of();

    @AfterEach
    void stopEngines() {
        engines.forEach(ExternalServer::close);
    }

    @BeforeAll
    static void createTemplate() throws InterruptedException, SQLException {
        template = ExternalServer.createTemplate(EngineUnderTest.binaries(), sharedDirectory.resolve("template"));
    }

    @Test
    @Tag(Tags.RANDOM)
    void noCommitIsLostWhenEnginesStartInAnyOrderAndAreKilled() throws Exception {
        try (TestCluster cluster = TestCluster.builder().directory(directory).build()) {
            engines = ExternalServer.forEachNode(cluster, template, documentedOptions);
            engines.get(0).start();
            cluster.node(2).set(Setting.RELAY_HOST, "localhost");
            cluster.startNodes();
            engines.get(1).start();
            Poll.until(
                    () -> "the node reports that it is waiting for its engine: "
                            + cluster.node(2).status(),
                    TIMEOUT,
                    () -> cluster.node(2)
                            .reason()
                            .contains("waiting for its engine: cannot log in to the engine at 127.0.0.1:"
                                    + engines.get(2).port()));
            Poll.until(
                    () -> "a peer reports the unexamined engine: "
                            + cluster.node(0).status(),
                    TIMEOUT,
                    () -> cluster.node(0).reason().contains("the engine has not been examined yet on node3"));
            boolean released = new CountDownLatch(1).await(START_DELAY_SECONDS, TimeUnit.SECONDS);
            assertThat(released).isFalse();
            engines.get(2).start();
            cluster.awaitReady();

            try (RowWriters writers = RowWriters.start(cluster, "killed", 1)) {
                for (boolean leader : new boolean[] {true, false}) {
                    writers.awaitAcknowledged(50, TIMEOUT);
                    int victim = (leader ? cluster.leader() : cluster.follower()).index();
                    engines.get(victim).kill();
                    writers.awaitAcknowledged(50, TIMEOUT); // The other nodes keep accepting writes.
                    engines.get(victim).start();
                    cluster.awaitReady();
                }
                writers.awaitAcknowledged(50, TIMEOUT);
                writers.stopAndVerify();
            }
            if (cluster.leader().index() != 2) {
                assertThat(replicationSourceHost(engines.get(2)))
                        .as("the engine's replication source host")
                        .isEqualTo("localhost");
            }

            try (TestCluster other = TestCluster.builder().nodes(1).build()) {
                TestNode foreignNode = engines.get(0).assignTo(other.node(0)).start();
                Poll.until(
                        () -> "refused: " + foreignNode.status(),
                        TIMEOUT,
                        () -> foreignNode.reason().contains("belongs to node"));
                assertThat(foreignNode.reason()).contains("which is running", "was not changed");
            }
        }
    }

    private String replicationSourceHost(ExternalServer engine) throws SQLException {
        try (Connection connection = engine.connect();
                Statement statement = connection.createStatement();
                var row = statement.executeQuery(
                        EngineUnderTest.isMySql() ? "SHOW REPLICA STATUS" : "SHOW SLAVE STATUS")) {
            assertThat(row.next()).isTrue();
            return row.getString(EngineUnderTest.isMySql() ? "Source_Host" : "Master_Host");
        }
    }

    @Test
    void nodeReportsTheOptionsThatAMisconfiguredEngineNeeds() throws Exception {
        int enginePort = FreePorts.allocate(1);
        List<String> wrongOptions =
                EngineUnderTest.isMySql() ? List.of("--skip-log-bin") : List.of("--log-slave-updates");
        try (ExternalServer engine = createEngine("engine", enginePort, wrongOptions);
                ExternalServer repaired = createEngine("repaired", enginePort, documentedOptions)) {
            engine.start();
            try (TestCluster cluster = TestCluster.builder().nodes(1).build()) {
                TestNode node = engine.assignTo(cluster.node(0)).start();
                Poll.until(
                        () -> "refused: " + node.status(),
                        TIMEOUT,
                        () -> node.reason().contains("cannot be used"));
                assertThat(node.reason())
                        .contains("log_bin is OFF", "under 'command:'): --log-bin=binlog", "[mysqld]: log-bin=binlog");
                try (Connection connection = engine.connect();
                        Statement statement = connection.createStatement()) {
                    for (String option :
                            Engines.column(statement, "SHOW VARIABLES LIKE 'innodb_native_foreign_keys'")) {
                        assertThat(node.reason()).contains("--" + option.replace('_', '-') + "=ON");
                    }
                    assertThat(Engines.column(statement, "SHOW TABLES FROM mysql LIKE 'shareddb_node'"))
                            .isEmpty();
                }
                engine.kill(); // After a restart with the suggested options, the node continues automatically.
                repaired.start();
                cluster.awaitHealthy();
            }
        }
    }

    /** A relay changes the node's address, as the published port of a container does. */
    @Test
    void clientGetsTheAccountOfADirectConnectionBehindAddressTranslation() throws Exception {
        List<String> options = new ArrayList<>(documentedOptions);
        options.add("--skip-name-resolve");
        try (ExternalServer engine = createEngine("engine", FreePorts.allocate(1), options);
                PausableTcpRelay relay = new PausableTcpRelay(engine.port(), InetAddress.getByName("127.0.0.2"));
                TestCluster cluster = TestCluster.builder().nodes(1).build()) {
            engine.start();
            TestNode node = engine.assignTo(cluster.node(0))
                    .set(Setting.ENGINE_PORT, String.valueOf(relay.port()))
                    .start();
            cluster.awaitHealthy();
            node.execute(
                    "CREATE USER app@localhost IDENTIFIED BY 'local'",
                    "CREATE USER app@'%' IDENTIFIED BY 'remote'",
                    "CREATE USER confined@localhost IDENTIFIED BY 'local'");

            assertThat(currentUser(relay.port(), "app", "remote")).containsExactly("app@%");
            assertThat(currentUser(node.clientPort(), "app", "remote")).containsExactly("app@%");
            assertThatThrownBy(() -> currentUser(node.clientPort(), "app", "local"))
                    .hasMessageContaining("Access denied for user 'app'");
            assertThatThrownBy(() -> currentUser(node.clientPort(), "confined", "local"))
                    .hasMessageContaining("confined@localhost cannot be used through Shared DB");
            try (Connection connection = engine.connect();
                    Statement statement = connection.createStatement()) {
                assertThat(Engines.column(
                                statement, "SHOW VARIABLES WHERE variable_name LIKE 'proxy_protocol%' AND value <> ''"))
                        .as("the engine trusts no address")
                        .isEmpty();
            }
        }
    }

    @Test
    void allTrafficUsesTlsIfTheEngineOffersIt() throws Exception {
        CertificateFiles files = new CertificateFiles(directory.resolve("cert.pem"), directory.resolve("key.pem"));
        ServerCertificate.ensureSelfSigned(files, "engine", List.of("127.0.0.1"));
        List<String> options = new ArrayList<>(documentedOptions);
        options.addAll(List.of("--loose-ssl", "--ssl-cert=" + files.certificate(), "--ssl-key=" + files.key()));
        options.add("--require-secure-transport"); // Any connection in clear text would fail.
        try (TestCluster cluster =
                TestCluster.builder().nodes(2).directory(directory).build()) {
            engines = ExternalServer.forEachNode(cluster, template, options);
            for (ExternalServer engine : engines) {
                engine.start();
            }
            cluster.startNodes();
            cluster.awaitReady();
            cluster.follower()
                    .execute(
                            "CREATE USER app IDENTIFIED BY 'app'",
                            "CREATE USER strict IDENTIFIED BY 'strict' REQUIRE SSL");

            for (TestNode node : cluster.nodes()) {
                assertThat(currentUser(node.clientPort(), "app", "app")).containsExactly("app@%");
                assertThat(currentUser(node.clientPort(), "strict", "strict", "/?sslMode=REQUIRED"))
                        .containsExactly("strict@%");
                assertThatThrownBy(() -> currentUser(node.clientPort(), "strict", "strict"))
                        .hasMessageContaining("Access denied");
            }
            String url = "jdbc:mysql://127.0.0.1:"
                    + engines.get(cluster.follower().index()).port();
            try (Connection engine = DriverManager.getConnection(url, cluster.user(), cluster.password());
                    Statement statement = engine.createStatement();
                    var status = statement.executeQuery("SHOW REPLICA STATUS")) {
                assertThat(status.next()).isTrue();
                assertThat(status.getString(EngineUnderTest.isMySql() ? "Source_SSL_Allowed" : "Master_SSL_Allowed"))
                        .isEqualTo("Yes");
                assertThat(Engines.column(statement, "SELECT user FROM mysql.user"))
                        .contains("strict");
            }
        }
    }

    private static List<String> currentUser(int port, String user, String password) throws SQLException {
        return currentUser(port, user, password, ExternalServer.URL_SUFFIX);
    }

    private static List<String> currentUser(int port, String user, String password, String urlSuffix)
            throws SQLException {
        String url = "jdbc:mysql://127.0.0.1:" + port + urlSuffix;
        try (Connection connection = DriverManager.getConnection(url, user, password);
                Statement statement = connection.createStatement()) {
            return Engines.column(statement, "SELECT CURRENT_USER()");
        }
    }

    private ExternalServer createEngine(String name, int port, List<String> options) throws Exception {
        return new ExternalServer(EngineUnderTest.binaries(), template, directory.resolve(name), port, options);
    }

    /** The host name stays the same but resolves to a new address, as happens when a container is recreated. */
    @Test
    void engineThatRestartsAtAnotherAddressIsFound() throws Exception {
        int port = FreePorts.allocate(1);
        Path hosts = directory.resolve("hosts");
        Files.writeString(hosts, "127.0.0.1 localhost engine.test\n");

        try (ExternalServer engine = createEngine("engine", port, documentedOptions);
                TestCluster cluster =
                        TestCluster.builder().nodes(1).mode(NodeMode.PROCESS).build()) {
            TestNode node = engine.assignTo(cluster.node(0))
                    .set(Setting.ENGINE_HOST, "engine.test")
                    .setEnvironment("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts + " -Dsun.net.inetaddr.ttl=1")
                    .start();
            engine.start();
            cluster.awaitHealthy();
            try (Connection connection = node.connect("");
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE DATABASE d");
                statement.execute("CREATE TABLE d.t (v INT PRIMARY KEY)");
                statement.execute("INSERT INTO d.t VALUES (1)");
            }

            engine.kill();
            engine.move("127.0.0.2", port);
            Files.writeString(hosts, "127.0.0.1 localhost\n127.0.0.2 engine.test\n");
            engine.start();
            Poll.until(() -> "the node accepts writes again: " + node.status(), TIMEOUT, () -> {
                try (Connection connection = node.connect("");
                        Statement statement = connection.createStatement()) {
                    statement.execute("REPLACE INTO d.t VALUES (2)");
                    return true;
                }
            });
            try (Connection connection = engine.connect();
                    Statement statement = connection.createStatement()) {
                assertThat(Engines.column(statement, "SELECT v FROM d.t ORDER BY v"))
                        .containsExactly("1", "2");
            }
        }
    }
}
