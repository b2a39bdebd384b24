package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connects with TLS through HAProxy, which must be installed. Only the address in the header may count. */
@Tag(Tags.COMPAT)
class ProxyProtocolIT {
    private static final String ALLOWED = "192.0.2.7";
    private static final String SECTION = """
            listen port%1$d
                bind 127.0.0.1:%1$d
                tcp-request connection set-src ipv4(%2$s)
                server node 127.0.0.1:%3$d source 127.0.0.2 %4$s
            """;

    @ParameterizedTest
    @ValueSource(strings = {"mysql", "postgresql", "mongodb"})
    void accessRulesSeeTheClientBehindTheBalancer(String family, @TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .mode(NodeMode.PROCESS)
                .set(Setting.ENGINE_FAMILY, family)
                .set(Setting.ALLOWED_CLIENTS, "127.0.0.0/8," + ALLOWED)
                .set(Setting.PROXY_PROTOCOL_FROM, "127.0.0.2")
                .start()) {
            int port = FreePorts.allocate(3);
            int node = cluster.leader().clientPort();
            Path config = Files.writeString(
                    directory.resolve("haproxy.cfg"),
                    "global\n maxconn 100\n"
                            + SECTION.formatted(port, ALLOWED, node, "send-proxy")
                            + SECTION.formatted(port + 1, ALLOWED, node, "send-proxy-v2")
                            + SECTION.formatted(port + 2, "192.0.2.8", node, "send-proxy-v2"));
            Process haproxy = new ProcessBuilder("/usr/sbin/haproxy", "-q", "-f", config.toString()).start();
            try {
                Poll.until("HAProxy listens", Duration.ofSeconds(30), () -> isOpen(port + 2));
                assertThat(addressSeen(cluster, family, port)).contains(ALLOWED);
                assertThat(addressSeen(cluster, family, port + 1)).contains(ALLOWED);
                assertThatThrownBy(() -> addressSeen(cluster, family, port + 2))
                        .hasStackTraceContaining("192.0.2.8")
                        .hasStackTraceContaining("ALLOWED_CLIENTS");
            } finally {
                haproxy.destroyForcibly().waitFor();
            }
        }
    }

    private static boolean isOpen(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private static String addressSeen(TestCluster cluster, String family, int port) throws Exception {
        if (family.equals("mongodb")) {
            String uri = "mongodb://" + cluster.user() + ":" + cluster.password() + "@127.0.0.1:" + port
                    + "/?serverSelectionTimeoutMS=10000";
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            try (MongoClient client = MongoClients.create(MongoClientSettings.builder()
                    .applyConnectionString(new ConnectionString(uri))
                    .applyToSslSettings(ssl ->
                            ssl.enabled(true).invalidHostNameAllowed(true).context(tls))
                    .build())) {
                client.getDatabase("admin").runCommand(new Document("listDatabases", 1));
                return cluster.leader().send("GET", "/v1/sessions", "").body();
            }
        }
        boolean mySql = family.equals("mysql");
        String url = mySql
                ? "jdbc:mariadb://127.0.0.1:" + port + "/?sslMode=trust"
                : "jdbc:postgresql://127.0.0.1:" + port + "/postgres?sslmode=require";
        try (Connection connection = DriverManager.getConnection(url, cluster.user(), cluster.password());
                Statement statement = connection.createStatement()) {
            assertThat(Engines.column(statement, mySql ? "SELECT @@port" : "SELECT inet_server_port()"))
                    .containsExactly(String.valueOf(port));
            String sql = mySql ? "SELECT host FROM information_schema.processlist" : "SELECT inet_client_addr()";
            return Engines.column(statement, sql).toString();
        }
    }
}
