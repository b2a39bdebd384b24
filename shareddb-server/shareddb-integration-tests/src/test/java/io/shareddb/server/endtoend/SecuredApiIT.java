package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.SharedDbNode;
import io.shareddb.node.config.Setting;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a node whose admin port is configured for remote access, across restarts and a rotation of the cluster secret.
 */
@Tag(Tags.MARIADB)
class SecuredApiIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String[] ROOT = {"Authorization", ApiClient.AUTHORIZATION};

    private final int port = FreePorts.allocate(4);

    @TempDir
    Path directory;

    private SharedDbNode start(String secret, String previousSecret) throws IOException {
        return SharedDbNode.builder()
                .dataDirectory(directory)
                .password(TestCluster.DEFAULT_PASSWORD)
                .ports(port, port + 1, port + 2)
                .set(Setting.CLUSTER_SIZE, "1")
                .set(Setting.METRICS_LOGIN, "true")
                .set(Setting.CLUSTER_SECRET, secret)
                .set(Setting.CLUSTER_SECRET_PREVIOUS, previousSecret)
                .start();
    }

    @Test
    void secretsAuditLogAndLogoutsSurviveRestartsAndSecretRotation() throws Exception {
        String[] cookie;
        try (SharedDbNode node = start("the first secret", "")) {
            node.awaitReady(TIMEOUT);
            assertThat(send("GET", "/metrics", "", "Accept", "*/*").statusCode())
                    .isEqualTo(401);
            assertThat(send("GET", "/metrics", "", ROOT).statusCode()).isEqualTo(200);
            send("PUT", "/v1/secrets/key", "{\"value\":\"kept\"}", ROOT);
            cookie = logIn();
            assertThat(send("GET", "/v1/login", "", cookie).statusCode()).isEqualTo(200);
            send("DELETE", "/v1/login", "", cookie);
            Poll.until(
                    "the logout is stored",
                    TIMEOUT,
                    () -> queryValue("SELECT COUNT(*) FROM shareddb.logouts").equals("1"));
            Poll.until(
                    "the login is audited",
                    TIMEOUT,
                    () -> send("GET", "/v1/audit", "", ROOT).body().contains("POST /v1/login"));
        }
        try (SharedDbNode node = start("the second secret", "the first secret")) {
            node.awaitReady(TIMEOUT);
            assertThat(send("GET", "/v1/login", "", cookie).statusCode()).isEqualTo(401);
            Poll.until(
                    "everything is encrypted again",
                    TIMEOUT,
                    () -> send("GET", "/v1/events", "", ROOT)
                            .body()
                            .contains("encrypted with the current CLUSTER_SECRET"));
        }
        try (SharedDbNode node = start("the second secret", "")) {
            node.awaitReady(TIMEOUT);
            assertThat(send("GET", "/v1/secrets/key", "", ROOT).body()).contains("kept");
            assertThat(send("POST", "/v1/audit/verify", "", ROOT).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void probesAndHealthReportThatNoAccountCanLogIn() throws Exception {
        try (SharedDbNode node = start("the first secret", "")) {
            node.awaitReady(TIMEOUT);
            String[] localToken = {
                "Authorization",
                "Bearer "
                        + Files.readString(new NodeLayout(directory).apiToken()).strip()
            };
            String accounts =
                    queryValue("SELECT GROUP_CONCAT('root@', QUOTE(Host)) FROM mysql.user WHERE User = 'root'");
            send("POST", "/v1/query", "{\"write\":true,\"sql\":\"DROP USER " + accounts + "\"}", localToken);

            Poll.until(
                    "the node is not ready",
                    TIMEOUT,
                    () -> send("GET", "/readyz", "", localToken).statusCode() == 503);
            assertThat(send("GET", "/livez", "", localToken).statusCode()).isEqualTo(200);
            assertThat(send("GET", "/v1/cluster", "", localToken).body())
                    .contains("\"level\":\"error\"", "reset-password");
        }
    }

    private String[] logIn() throws Exception {
        List<String> cookies = send(
                        "POST",
                        "/v1/login",
                        "{\"user\":\"root\",\"password\":\"" + TestCluster.DEFAULT_PASSWORD + "\"}",
                        "Accept",
                        "*/*")
                .headers()
                .allValues("Set-Cookie");
        assertThat(cookies).hasSize(2).allSatisfy(cookie -> assertThat(cookie).containsIgnoringCase("; Secure"));
        return new String[] {
            "Cookie",
            cookies.stream().map(cookie -> cookie.replaceFirst(";.*", "")).collect(Collectors.joining("; "))
        };
    }

    private String queryValue(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(
                        "jdbc:mysql://127.0.0.1:" + port + ExternalServer.URL_SUFFIX,
                        "root",
                        TestCluster.DEFAULT_PASSWORD);
                Statement statement = connection.createStatement()) {
            return Engines.column(statement, sql).get(0);
        }
    }

    private HttpResponse<String> send(String method, String path, String body, String... headers) throws Exception {
        return ApiContract.send(
                client(),
                HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + (port + 1) + path))
                        .timeout(TIMEOUT)
                        .header("Content-Type", "application/json")
                        .headers(headers)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build());
    }

    /** Returns a client that trusts only the node's own certificate. */
    private HttpClient client() throws Exception {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(new NodeLayout(directory).clientCertificate())) {
            store.setCertificateEntry(
                    "node", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(context).build();
    }
}
