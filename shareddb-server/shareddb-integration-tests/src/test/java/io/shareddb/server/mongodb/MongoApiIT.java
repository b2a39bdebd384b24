package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Page;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.ApiClient;
import io.shareddb.server.endtoend.ApiClient.Response;
import io.shareddb.server.endtoend.Browser;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.server.endtoend.Layout;
import io.shareddb.testing.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the management API, the CLI and the web UI of a MongoDB cluster through a follower. */
@OnMongoCluster
class MongoApiIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final TestCluster cluster;
    private final TestNode follower;
    private final ApiClient api;

    MongoApiIT(TestCluster cluster) {
        this.cluster = cluster;
        this.follower = cluster.follower();
        this.api = new ApiClient(follower.adminPort(), ApiClient.basic(cluster.user(), cluster.password()));
    }

    private static JsonNode ok(Response response) {
        assertThat(response.status()).as(response.text()).isBetween(200, 299);
        return response.json();
    }

    private static MongoCollection<Document> notes(MongoClient client, TestDatabase database) {
        return client.getDatabase(database.name()).getCollection("notes");
    }

    @Test
    void featuresThatNeedSqlAreNotSupported() throws Exception {
        assertThat(ok(api.get("/v1/engine")).path("features"))
                .extracting(JsonNode::asText)
                .containsExactlyInAnyOrder("backups", "partial-restore");
        assertThat(List.of(
                        api.query("{'sql': 'SELECT 1'}"),
                        api.query("{'sql': 'SELECT 1', 'atSeq': '1'}"),
                        api.get("/v1/databases"),
                        api.get("/v1/databases/shop/tables/orders"),
                        api.get("/v1/databases/shop/tables/orders/rows"),
                        api.get("/v1/transactions"),
                        api.get("/v1/changes"),
                        api.send("POST", "/v1/check", "{}"),
                        api.send("POST", "/v1/transactions/1/undo", "{}")))
                .extracting(Response::status)
                .containsOnly(501);
        assertThat(Launcher.run(follower, "query", "SELECT 1").output())
                .containsIgnoringCase("not supported for this engine");
    }

    @Test
    void tokensSecretsAndTheAuditLogAreReplicated() throws Exception {
        JsonNode token = ok(api.send("POST", "/v1/tokens", "{'name': 'deploy', 'scope': 'admin'}"));
        ok(api.send("PUT", "/v1/secrets/mail", "{'value': 'one'}"));
        ApiClient leader = new ApiClient(
                cluster.leader().adminPort(), "Bearer " + token.path("token").asText());

        assertThat(ok(leader.get("/v1/secrets/mail")).path("value").asText()).isEqualTo("one");
        Poll.until(
                "the audit entry", TIMEOUT, () -> leader.get("/v1/audit").text().contains("mail"));
    }

    @Test
    void auditLogDoesNotReportABackgroundOperationAsDone() throws Exception {
        ReplicaSet.run(follower, "backup", "create", "--wait");

        JsonNode entry = Poll.value(
                () -> "the audit entry",
                TIMEOUT,
                () -> ok(api.get("/v1/audit"))
                        .path("items")
                        .valueStream()
                        .filter(item -> item.path("request").asText().equals("POST /v1/backups"))
                        .findFirst());
        assertThat(entry.path("result").asText()).isEqualTo("started");
    }

    @Test
    void auditLogNamesTheSelectionOfARestore() throws Exception {
        api.send("POST", "/v1/restore", "{'toTime': 'never', 'only': ['shop.audited']}");

        Poll.until("the audit entry", TIMEOUT, () -> api.get("/v1/audit").text().contains("shop.audited"));
    }

    @Test
    void leaderReportsTheLatencyOfWrites(TestDatabase database) throws Exception {
        try (MongoClient client = Mongo.connect(follower)) {
            Poll.until("the history has a latency", TIMEOUT, () -> {
                notes(client, database).insertOne(new Document());
                return ok(api.get("/v1/metrics?range=1m"))
                        .at("/series/p50")
                        .valueStream()
                        .anyMatch(millis -> millis.asDouble() > 0);
            });
        }
    }

    @Test
    void nodeReportsItsEngineAndSessions(TestDatabase database) throws Exception {
        try (MongoClient client = Mongo.connect(follower, "&appName=inventory")) {
            notes(client, database).insertOne(new Document());
            assertThat(ok(api.get("/v1/sessions")).findValuesAsText("program")).contains("inventory");
        }
        assertThat(api.get("/v1/nodes/node1").text()).contains("MongoDB", "cacheSizeBytes");
        assertThat(ok(api.get("/v1/events")).path("items")).isNotEmpty();
        for (String metric : List.of("uptime", "statements", "sent", "buffer_pool_requests", "fsyncs")) {
            Poll.until(
                    metric + " is positive",
                    TIMEOUT,
                    () -> follower.send("GET", "/metrics", "")
                            .body()
                            .lines()
                            .anyMatch(line -> line.matches("shareddb_engine_" + metric + "\\S* [1-9].*")));
        }
    }

    @Test
    void killingASessionAbortsItsTransaction(TestDatabase database) throws Exception {
        try (MongoClient client = Mongo.connect(follower, "&appName=blocker&maxPoolSize=1");
                ClientSession session = client.startSession()) {
            session.startTransaction();
            notes(client, database).insertOne(session, new Document());

            ok(api.send("DELETE", awaitSession("blocker", "idle in transaction"), ""));

            assertThatThrownBy(session::commitTransaction).hasMessageContaining("NoSuchTransaction");
            assertThat(notes(client, database).countDocuments()).isZero();
        }
    }

    @Test
    void internalAccountAndEmptyCredentialsCannotLogIn() throws Exception {
        for (String login :
                List.of(ApiClient.basic("__system", "x"), ApiClient.basic("", "x"), ApiClient.basic("blank", ""))) {
            assertThat(new ApiClient(api.port(), login).get("/v1/login").status())
                    .isEqualTo(401);
        }
    }

    @Test
    void laggingFollowerDoesNotHonorARevokedPrivilege() throws Exception {
        ApiClient watcher = new ApiClient(api.port(), ApiClient.basic("watcher", "p"));
        try (MongoClient client = Mongo.connect(follower, "&appName=watched");
                MongoClient engine = Mongo.connectEngine(follower)) {
            MongoDatabase admin = client.getDatabase("admin");
            admin.runCommand(Document.parse("{createUser: 'watcher', pwd: 'p', roles: ['clusterMonitor']}"));
            cluster.awaitApplied();
            assertThat(watcher.get("/v1/sessions").text()).contains("watched");

            engine.getDatabase("admin").runCommand(Document.parse("{fsync: 1, lock: true}"));
            try {
                admin.runCommand(Document.parse("{updateUser: 'watcher', roles: []}"));
                assertThat(ok(watcher.get("/v1/sessions")).toString()).doesNotContain("watched");
            } finally {
                engine.getDatabase("admin").runCommand(new Document("fsyncUnlock", 1));
                admin.runCommand(new Document("dropUser", "watcher"));
            }
        }
    }

    private String awaitSession(String program, String state) {
        return Poll.value(
                () -> program + " is " + state,
                TIMEOUT,
                () -> ok(api.get("/v1/sessions"))
                        .path("items")
                        .valueStream()
                        .filter(item -> item.path("program").asText().equals(program)
                                && item.path("state").asText().equals(state))
                        .map(item -> "/v1/sessions/" + item.path("id").asText())
                        .findFirst());
    }

    @Test
    void statementsShowNamesOutsideAscii(TestDatabase database) {
        try (MongoClient client = Mongo.connect(follower)) {
            client.getDatabase(database.name()).getCollection("bücher").insertOne(new Document());
        }
        Poll.until(
                "the statement", TIMEOUT, () -> api.get("/v1/statements").text().contains("insert bücher"));
    }

    @Test
    void supportBundleContainsNeitherTheKeyNorDocuments(TestDatabase database) throws Exception {
        TestNode leader = cluster.leader();
        try (MongoClient client = Mongo.connect(leader)) {
            notes(client, database).insertOne(new Document("text", "confidential"));
            // The engine logs a query that takes more than 100 ms.
            assertThat(notes(client, database)
                            .find(Filters.where("sleep(200) || this.text == 'confidential'"))
                            .first())
                    .isNotNull();
        }
        String key = Files.readString(leader.directory().resolve("engine.key")).split("'", -1)[1];

        assertThat(Layout.of(leader).engineLog()).content().contains("confidential");
        assertThat(api.get("/v1/nodes/" + leader.name() + "/diagnostics").text())
                .contains("Slow query")
                .doesNotContain("confidential", key);
    }

    @Test
    void passwordResetCreatesAnAdministratorAndChangesItsPassword(@TempDir Path directory) throws Exception {
        assertThat(resetPassword(directory, "rescuer", "first")).contains("Created the account");
        assertThat(resetPassword(directory, "rescuer", "second")).contains("Changed the password");

        ApiClient rescuer = new ApiClient(api.port(), ApiClient.basic("rescuer", "second"));
        assertThat(ok(rescuer.get("/v1/login")).path("scope").asText()).isEqualTo("admin");
    }

    @Test
    void passwordResetCreatesNoAdministratorForAnApplicationsUser(TestDatabase database, @TempDir Path directory)
            throws Exception {
        try (MongoClient client = Mongo.connect(follower)) {
            client.getDatabase(database.name()).runCommand(Document.parse("{createUser: 'till', pwd: 'x', roles: []}"));

            assertThat(resetPassword(directory, "till", "new")).contains("changeUserPassword");
            assertThat(resetPassword(directory, database.name() + ".till", "new"))
                    .contains("changeUserPassword");
        }
    }

    private String resetPassword(Path directory, String user, String password) throws Exception {
        Path file = Files.writeString(directory.resolve("password"), password);
        Path node = follower.directory();
        return Launcher.run(
                        directory,
                        "account",
                        "reset-password",
                        "--dir=" + node,
                        "--user=" + user,
                        "--password-file=" + file)
                .output();
    }

    @Test
    void extensionComparesDocumentsAndIndexesAndRefusesJdbc(TestDatabase database) throws Exception {
        String namespace = database.name() + ".notes";
        try (MongoClient client = MongoClients.create(database.connectionString())) {
            notes(client, database).createIndex(new Document("text", 1));
            String emptyHash = cluster.leader().engineContent().get("documents of " + namespace);
            notes(client, database).insertOne(new Document());
            cluster.awaitApplied();

            assertThat(follower.engineContent())
                    .containsKeys("documents of " + namespace, "index text_1 of " + namespace)
                    .doesNotContainEntry("documents of " + namespace, emptyHash);
        }
        assertThatThrownBy(database::connect).hasMessageContaining("MongoDB has no JDBC");
    }

    @Test
    @Tag(Tags.BROWSER)
    @Tag(Tags.NIGHTLY)
    void pagesHideTheFeaturesThatNeedSql() {
        String base = Browser.baseUrl(follower);
        try (Browser browser = Browser.start()) {
            Page page = browser.page();
            browser.logIn(base, cluster.user(), cluster.password());
            for (String view : List.of("overview", "nodes/node1", "sessions", "statements?view=slow", "backups")) {
                browser.open(base + view);
                assertThat(page.locator("body").innerText())
                        .as(view)
                        .doesNotContainPattern("(?i)sql|\\b(table|row)s?\\b");
                assertThat(page.locator("a[href^='#/data'], a[href^='#/query'], .dropzone, .message.error")
                                .count())
                        .as(view)
                        .isZero();
            }
            assertThat(browser.problems()).isEmpty();
        }
    }
}
