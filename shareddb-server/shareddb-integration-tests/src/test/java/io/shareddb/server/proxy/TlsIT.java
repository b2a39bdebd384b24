package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.tls.PemFiles;
import io.shareddb.node.tls.CertificateFiles;
import io.shareddb.node.tls.ServerCertificate;
import io.shareddb.proxy.config.ClientTls;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.testing.Tags;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS clients through the leader and through a follower. */
@SuppressWarnings("NullAway.Init") // Initialized by start().
@Tag(Tags.CI)
class TlsIT {
    private static final String STORE_PASSWORD = "changeit";
    private static final NodeTls NODE_TLS = NodeTls.ofSecret("a", secret("the cluster's"), Optional.empty());

    @TempDir
    static Path directory;

    private static TwoNodes nodes;
    private static ServerCertificate certificate;

    @BeforeAll
    static void start() throws Exception {
        certificate = createSelfSigned("own");
        createSelfSigned("other"); // Some clients trust only this one.
        nodes = TwoNodes.start(
                directory,
                TestProxy.config().toBuilder()
                        .tls(new ClientTls(certificate.context(), false))
                        .build());
        nodes.executeOnBothEngines("CREATE TABLE test.t (id INT PRIMARY KEY AUTO_INCREMENT, a LONGTEXT)");
        for (ProxyEngine engine : List.of(nodes.leaderEngine, nodes.followerEngine)) {
            engine.createSequenceTables(300_000);
        }
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static byte[] secret(String text) {
        return text.repeat(4).getBytes(StandardCharsets.UTF_8);
    }

    private static Path pemFile(String name) {
        return directory.resolve(name + ".crt");
    }

    private static ServerCertificate createSelfSigned(String name) throws Exception {
        ServerCertificate created = ServerCertificate.selfSigned(
                new CertificateFiles(pemFile(name), directory.resolve(name + ".key")),
                name,
                List.of("localhost", "127.0.0.1"));
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("ca", PemFiles.readCertificates(pemFile(name)).get(0));
        try (OutputStream out = Files.newOutputStream(trustStore(name))) {
            store.store(out, STORE_PASSWORD.toCharArray());
        }
        return created;
    }

    private static Path trustStore(String name) {
        return directory.resolve(name + ".p12");
    }

    private static Connection connect(TestProxy proxy, String options) throws SQLException {
        Properties account = new Properties();
        account.setProperty("user", ProxyEngine.CLIENT.user());
        account.setProperty("password", ProxyEngine.CLIENT.password());
        return DriverManager.getConnection("jdbc:mysql://127.0.0.1:" + proxy.port() + "/test" + options, account);
    }

    private static String trustStoreOptions(String name) {
        return "&trustCertificateKeyStoreType=PKCS12&trustCertificateKeyStorePassword=" + STORE_PASSWORD
                + "&trustCertificateKeyStoreUrl=" + trustStore(name).toUri();
    }

    @Test
    void mariaDbConnectorVerifiesASelfSignedCertificateByThePassword() throws Exception {
        for (TestProxy proxy : nodes.proxies()) {
            for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
                String url = "jdbc:mariadb://127.0.0.1:" + proxy.port()
                        + "/test?sslMode=verify-full&enabledSslProtocolSuites=" + protocol;
                try (Connection connection =
                        DriverManager.getConnection(url, ProxyEngine.CLIENT.user(), ProxyEngine.CLIENT.password())) {
                    assertThat(ProxyEngine.queryValue(connection, "SELECT 1")).isEqualTo("1");
                }
            }
        }
    }

    @Test
    void connectorJConnectsInEveryTlsMode() throws Exception {
        for (TestProxy proxy : nodes.proxies()) {
            for (String mode : List.of("REQUIRED", "VERIFY_CA", "VERIFY_IDENTITY")) {
                try (Connection connection = connect(
                                proxy, "?sslMode=" + mode + (mode.equals("REQUIRED") ? "" : trustStoreOptions("own")));
                        Statement statement = connection.createStatement()) {
                    assertThat(statement.executeUpdate("INSERT INTO t (a) VALUES ('x')"))
                            .isEqualTo(1);
                    // The modes differ only in the handshake.
                    int length = mode.equals("REQUIRED") ? 20_000_000 : 100_000;
                    assertThat(ProxyEngine.queryValue(connection, "SELECT REPEAT('y', " + length + ")"))
                            .hasSize(length);
                    statement.execute("SHOW SESSION STATUS LIKE 'Ssl_cipher'");
                    statement.getResultSet().next();
                    assertThat(statement.getResultSet().getString(1)).isEqualTo("Ssl_cipher");
                    assertThat(statement.getResultSet().getString(2)).startsWith("TLS_AES_");
                }
            }
            assertThatThrownBy(() -> connect(proxy, "?sslMode=VERIFY_CA" + trustStoreOptions("other")))
                    .isInstanceOf(SQLException.class);
            try (Connection connection = connect(proxy, "?sslMode=REQUIRED&tlsVersions=TLSv1.2");
                    Statement statement = connection.createStatement()) {
                statement.execute("SHOW STATUS LIKE 'ssl\\_cipher'");
                statement.getResultSet().next();
                assertThat(statement.getResultSet().getString(2)).startsWith("ECDHE-ECDSA-AES");
            }
        }
    }

    @Test
    void plaintextClientsAreAcceptedUnlessTlsIsRequired() throws Exception {
        try (Connection connection = nodes.leader.connect()) {
            assertThat(ProxyEngine.queryValue(connection, "SELECT 1")).isEqualTo("1");
        }
        try (TestProxy tlsRequired = new TestProxy(TestProxy.config().toBuilder()
                .tls(new ClientTls(certificate.context(), true))
                .build())) {
            tlsRequired.cluster.engine(nodes.leaderEngine.localEngine());
            tlsRequired.cluster.becomeLeader(1);
            assertThatThrownBy(tlsRequired::connect)
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(e.getErrorCode()).isEqualTo(3159));
            try (Connection connection = connect(tlsRequired, "?sslMode=REQUIRED")) {
                assertThat(ProxyEngine.queryValue(connection, "SELECT 1")).isEqualTo("1");
            }
        }
        try (TestProxy tlsDisabled = new TestProxy()) {
            tlsDisabled.cluster.engine(nodes.leaderEngine.localEngine());
            tlsDisabled.cluster.becomeLeader(1);
            assertThatThrownBy(() -> connect(tlsDisabled, "?sslMode=REQUIRED")).isInstanceOf(SQLException.class);
        }
    }

    private static TestProxy startNode(ProxyEngine engine, Optional<NodeTls> tls) throws Exception {
        TestProxy node = new TestProxy(TestProxy.config(), Accounts.single(ProxyEngine.CLIENT), tls);
        node.cluster.engine(engine.localEngine());
        return node;
    }

    private static int insertThroughFollower(NodeTls followerTls, Optional<NodeTls> leaderTls) throws Exception {
        try (TestProxy leader = startNode(nodes.leaderEngine, leaderTls);
                TestProxy follower = startNode(nodes.followerEngine, Optional.of(followerTls))) {
            leader.cluster.becomeLeader(1);
            follower.cluster.becomeFollower(1, FakeCluster.B, leader);
            try (Connection connection = follower.connect();
                    Statement statement = connection.createStatement()) {
                return statement.executeUpdate("INSERT INTO t (a) VALUES ('x')");
            }
        }
    }

    @Test
    void peersUseTlsAndTrustOnlyTheirOwnCluster() throws Exception {
        NodeTls otherNode = NodeTls.ofSecret("b", secret("the cluster's"), Optional.empty());
        NodeTls foreignNode = NodeTls.ofSecret("b", secret("another cluster's"), Optional.empty());
        assertThat(insertThroughFollower(otherNode, Optional.of(NODE_TLS))).isEqualTo(1);
        assertThatThrownBy(() -> insertThroughFollower(foreignNode, Optional.of(NODE_TLS)))
                .hasMessageContaining("no leader");
        assertThatThrownBy(() -> insertThroughFollower(otherNode, Optional.empty()))
                .hasMessageContaining("no leader");
    }

    @Test
    void largeResultsAndStatementsPassOverTls() throws Exception {
        String large = "x".repeat(3 << 20);
        for (TestProxy proxy : nodes.proxies()) {
            try (Connection connection = connect(proxy, "?sslMode=REQUIRED&useServerPrepStmts=true");
                    var insert = connection.prepareStatement("INSERT INTO t (a) VALUES (?)")) {
                insert.setString(1, large);
                insert.executeUpdate();
                assertThat(ProxyEngine.queryValue(connection, "SELECT a FROM t WHERE id = LAST_INSERT_ID()"))
                        .isEqualTo(large);
                int rows = 0;
                try (var result = connection.createStatement().executeQuery("SELECT seq FROM seq_1_to_300000")) {
                    while (result.next()) {
                        rows++;
                    }
                }
                assertThat(rows).isEqualTo(300_000);
            }
        }
    }

    private static String runClient(TestProxy proxy, String program, String input, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                program,
                "--no-defaults",
                "--protocol=tcp",
                "-h127.0.0.1",
                "-P" + proxy.port(),
                "-u" + ProxyEngine.CLIENT.user(),
                "-p" + ProxyEngine.CLIENT.password(),
                "-N"));
        command.addAll(List.of(options));
        return Programs.execute(directory, input, command).output();
    }

    @Test
    void mariadbClientConnectsWithTls() throws Exception {
        Programs.require("mariadb", "--version");
        for (TestProxy proxy : nodes.proxies()) {
            assertThat(runClient(proxy, "mariadb", "\\s\nINSERT INTO t (a) VALUES ('m'); SELECT 17;", "--ssl", "test"))
                    .contains("Cipher in use is TLS_AES_")
                    .endsWith("17\n");
            assertThat(runClient(
                            proxy,
                            "mariadb",
                            "SELECT 18;",
                            "--ssl-verify-server-cert",
                            "--ssl-ca=" + pemFile("own"),
                            "test"))
                    .isEqualTo("18\n");
            assertThat(runClient(
                            proxy,
                            "mariadb",
                            "SELECT 18;",
                            "--ssl-verify-server-cert",
                            "--ssl-ca=" + pemFile("other"),
                            "test"))
                    .contains("ERROR 2026");
        }
    }

    @Test
    @Tag(Tags.COMPAT)
    void mysqlClientConnectsWithTls() throws Exception {
        String program = System.getProperty("shareddb.mysql.client", "mysql");
        Programs.require(program, "--version");
        for (TestProxy proxy : nodes.proxies()) {
            assertThat(runClient(
                            proxy,
                            program,
                            "\\s\nSELECT 17;",
                            "--commands",
                            "--ssl-mode=VERIFY_CA",
                            "--ssl-ca=" + pemFile("own")))
                    .contains("Cipher in use is TLS_AES_")
                    .endsWith("17\n");
        }
    }

    @Test
    @Tag(Tags.COMPAT)
    void pyMySqlConnectsWithTls() throws Exception {
        Programs.require("/usr/bin/python3", "-c", "import pymysql");
        for (TestProxy proxy : nodes.proxies()) {
            String script = """
                    import pymysql
                    c = pymysql.connect(host='127.0.0.1', port=%d, user='%s', password=%s.encode(), database='test',
                        ssl_ca='%s', ssl_verify_cert=True, ssl_verify_identity=True)
                    with c.cursor() as cursor:
                        cursor.execute("INSERT INTO t (a) VALUES ('p')")
                        cursor.execute("SHOW STATUS LIKE 'Ssl_version'")
                        print(cursor.fetchall())
                    """.formatted(proxy.port(), ProxyEngine.CLIENT.user(), quotedPassword(), pemFile("own"));
            assertThat(Programs.execute(directory, script, List.of("/usr/bin/python3", "-"))
                            .output())
                    .isEqualTo("(('Ssl_version', 'TLSv1.3'),)\n");
        }
    }

    private static String quotedPassword() {
        return "'" + ProxyEngine.CLIENT.password().replace("\\", "\\\\").replace("'", "\\'") + "'";
    }

    @Test
    @Tag(Tags.COMPAT)
    void phpMysqliConnectsWithTls() throws Exception {
        Programs.require("php", "-r", "exit(class_exists('mysqli') ? 0 : 1);");
        for (TestProxy proxy : nodes.proxies()) {
            String script = """
                    <?php
                    $c = mysqli_init();
                    $c->ssl_set(null, null, '%s', null, null);
                    $c->real_connect('127.0.0.1', '%s', %s, 'test', %d, null, MYSQLI_CLIENT_SSL);
                    $c->query("INSERT INTO t (a) VALUES ('h')");
                    echo $c->query("SHOW STATUS LIKE 'Ssl_version'")->fetch_row()[1];
                    """.formatted(pemFile("own"), ProxyEngine.CLIENT.user(), quotedPassword(), proxy.port());
            assertThat(Programs.execute(directory, script, List.of("php")).output())
                    .isEqualTo("TLSv1.3");
        }
    }

    @Test
    @Tag(Tags.COMPAT)
    void perlDbiConnectsWithTls() throws Exception {
        Programs.require("perl", "-MDBD::MariaDB", "-e", "1");
        for (TestProxy proxy : nodes.proxies()) {
            String script = """
                    use utf8;
                    use DBI;
                    my $c = DBI->connect("DBI:MariaDB:host=127.0.0.1;port=%d;database=test;mariadb_ssl=1;\
                    mariadb_ssl_ca_file=%s", '%s', %s, {RaiseError => 1});
                    $c->do("INSERT INTO t (a) VALUES ('d')");
                    print $c->selectrow_array("SHOW STATUS LIKE 'Ssl_version'"), "";
                    """.formatted(proxy.port(), pemFile("own"), ProxyEngine.CLIENT.user(), quotedPassword());
            assertThat(Programs.execute(directory, script, List.of("perl")).output())
                    .endsWith("TLSv1.3");
        }
    }
}
