package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.ApiClient.Response;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the documented limits of the API, on operators with a heap of only 96 MB. */
@OnFeatureCluster
class ApiLimitsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final TestCluster cluster;
    private final BackupClient client;

    ApiLimitsIT(TestCluster cluster) {
        this.cluster = cluster;
        this.client = new BackupClient(cluster.follower().adminPort());
    }

    /** A request beyond a limit, whose refusal must name {@code limit}. */
    record Excess(String name, String method, String path, String body, int status, String limit) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Excess> excesses() {
        String query = "{'sql': 'SELECT 1', %s}";
        String tokens = query.formatted("'parameters': [" + "1,".repeat(20_000) + "1]");
        String levels = query.formatted("'parameters': " + "[".repeat(100_000) + "]".repeat(100_000));
        String value = "{'value': '" + "x".repeat(65_537) + "'}";
        return Stream.of(
                new Excess("JSON tokens", "POST", "/v1/query", tokens, 413, "20000"),
                new Excess("JSON levels", "POST", "/v1/query", levels, 413, "32"),
                new Excess("query time", "POST", "/v1/query", query.formatted("'timeoutSeconds': 3601"), 400, "3600"),
                new Excess("secret name", "PUT", "/v1/secrets/" + "n".repeat(201), "{'value': 'v'}", 400, "200"),
                new Excess("secret value", "PUT", "/v1/secrets/large", value, 400, "65536"),
                new Excess("token name", "POST", "/v1/tokens", "{'name': '" + "n".repeat(101) + "'}", 400, "100"),
                new Excess("token expiry", "POST", "/v1/tokens", "{'name': 'n', 'days': 3651}", 400, "3650"),
                new Excess("branch lifetime", "POST", "/v1/branches", "{'seconds': 2592001}", 400, "2592000"));
    }

    @ParameterizedTest
    @MethodSource("excesses")
    void refusalNamesTheLimit(Excess excess) throws Exception {
        Response response = client.api().send(excess.method(), excess.path(), excess.body());

        assertThat(response.status()).as(response.text()).isEqualTo(excess.status());
        assertThat(response.json().path("detail").asText().replace(",", "")).contains(excess.limit());
    }

    @Test
    void pageHasLimitsOfRowsAndBytes(TestDatabase database) throws Exception {
        try (DatabaseClient db = new DatabaseClient(cluster, database)) {
            db.execute("CREATE TABLE t (id INT PRIMARY KEY, text MEDIUMTEXT)");
            for (int id = 0; id < 12; id++) {
                db.execute("INSERT INTO t VALUES (" + id + ", REPEAT('x', 1 << 20))");
            }

            JsonNode page = db.rows("t", "limit=100");
            Response refusal = client.api().get("/v1/databases/" + db.name() + "/tables/t/rows?limit=10001");

            assertThat(page.path("rows").size()).isBetween(7, 9);
            assertThat(page.path("more").asBoolean()).isTrue();
            assertThat(refusal.status()).isEqualTo(400);
            assertThat(refusal.text()).contains("10000");
        }
    }

    @Test
    void headersHaveALimit() throws Exception {
        try (RawRequests requests = new RawRequests(client.api())) {
            assertThat(requests.status("GET /v1/cluster", "Cookie: a=" + "x".repeat(15_000)))
                    .isEqualTo(200);
            assertThat(requests.status("GET /v1/cluster", "Cookie: a=" + "x".repeat(17_000)))
                    .isEqualTo(400);
        }
    }

    @Test
    void withheldBodiesBlockOnlyOtherLargeBodies() throws Exception {
        String large = "{'sql': 'SELECT 1" + " ".repeat(5_000) + "'}";
        try (RawRequests requests = new RawRequests(client.api())) {
            for (int i = 0; i < 8; i++) {
                requests.send("POST /v1/query", "Content-Type: application/json", "Content-Length: " + (1 << 20));
            }

            Poll.until(
                    "a large body is refused",
                    TIMEOUT,
                    () -> client.api().query(large).status() == 503);
            assertThat(client.api().query("{'sql': 'SELECT 1'}").status()).isEqualTo(200);
        }
        Poll.until(
                "a large body is accepted",
                TIMEOUT,
                () -> client.api().query(large).status() == 200);
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void eventStreamHasALimitOfReaders() throws Exception {
        try (RawRequests requests = new RawRequests(ApiClient.withToken(cluster.leader(), "read"))) {
            int readers = 0;
            int status;
            while ((status = requests.status("GET /v1/events", "Accept: text/event-stream")) == 200) {
                readers++;
            }

            assertThat(status).isEqualTo(503);
            assertThat(readers).isBetween(490, 510); // Other clients count too, and the last ones subscribe late.
            assertThat(requests.status("GET /v1/cluster")).isEqualTo(200);
        }
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void eleventhQueryIsRefusedWhileTheStatusStillAnswers(TestDatabase database) throws Exception {
        ApiClient api = ApiClient.withToken(cluster.leader(), "admin");
        String query = "{'sql': 'SELECT * FROM t', 'database': '" + database.name() + "'}";
        List<Future<Response>> waiting = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            try (Connection locker = cluster.leader().connect(database.name());
                    Statement statement = locker.createStatement()) {
                statement.execute("CREATE TABLE t (id INT PRIMARY KEY)");
                statement.execute("LOCK TABLES t WRITE");
                for (int i = 0; i < 10; i++) {
                    waiting.add(threads.submit(() -> api.query(query)));
                }

                Poll.until(
                        "a further query is refused",
                        TIMEOUT,
                        () -> api.query("{'sql': 'SELECT 1'}").text().contains("maximum of 10"));
                assertThat(api.get("/v1/cluster").status()).isEqualTo(200);
                assertThat(ApiClient.withToken(cluster.leader(), "read")
                                .get("/v1/cluster")
                                .status())
                        .isEqualTo(200);
            }
            for (Future<Response> response : waiting) {
                assertThat(response.get().status()).isEqualTo(200);
            }
        }
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void dryRunOfAFourthBranchIsRefused() throws Exception {
        client.run("/v1/backups", "{}");
        try {
            for (int i = 0; i < 3; i++) {
                client.run("/v1/branches", "{}");
            }

            Response refusal = client.api().send("POST", "/v1/branches?dryRun=true", "{}");

            assertThat(refusal.status()).isEqualTo(409);
            assertThat(refusal.text()).contains("3 branches");
        } finally {
            for (JsonNode branch : client.api().get("/v1/branches").json().path("items")) {
                client.api().send("DELETE", "/v1/branches/" + branch.path("id").asText(), "");
            }
        }
    }
}
