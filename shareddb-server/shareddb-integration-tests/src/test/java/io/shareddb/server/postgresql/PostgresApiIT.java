package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.ApiClient;
import io.shareddb.server.endtoend.ApiClient.Response;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the management API of a PostgreSQL cluster through a follower. */
@OnPostgresCluster
@SuppressWarnings("NullAway.Init") // Initialized by connect().
class PostgresApiIT {
    private TestCluster cluster;
    private String database;
    private ApiClient api;

    @BeforeEach
    void connect(TestCluster shared, TestDatabase created) {
        cluster = shared;
        database = created.name();
        cluster.awaitApplied();
        api = new ApiClient(cluster.follower().adminPort(), ApiClient.basic(cluster.user(), cluster.password()));
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = cluster.leader().connect(database)) {
            Jdbc.execute(connection, sql);
        }
        cluster.awaitApplied();
    }

    private String table(String rest) {
        return "/v1/databases/" + database + "/tables/" + rest;
    }

    /** Runs {@code sql}, with additional fields of the request. */
    private Response query(String sql, String... fields) throws Exception {
        return api.query(Stream.concat(
                        Stream.of(fields),
                        Stream.of("'database': '" + database + "'", "'sql': '" + sql.replace('\'', '"') + "'"))
                .collect(Collectors.joining(", ", "{", "}")));
    }

    private static JsonNode ok(Response response) {
        assertThat(response.status()).as(response.text()).isBetween(200, 299);
        return response.json();
    }

    private static String rows(Response response) {
        return ok(response).path("rows").toString().replace('"', '\'');
    }

    private static void assertProblem(Response response, String code) {
        assertThat(response.json().path("code").asText()).as(response.text()).isEqualTo(code);
    }

    @Test
    void familyNamesItsFeaturesAndRefusesTheOthers() throws Exception {
        assertThat(ok(api.get("/v1/engine")).path("features"))
                .extracting(JsonNode::asText)
                .containsExactly("sql", "backups", "commit-latency");
        assertProblem(api.get("/v1/transactions"), "not-supported");
        assertProblem(api.get("/v1/changes"), "not-supported");
        assertProblem(api.send("POST", "/v1/transactions/1/undo", "{}"), "not-supported");
        assertProblem(api.send("POST", "/v1/restore?dryRun=true", "{'toSeq': '2', 'only': ['shop']}"), "not-supported");
    }

    @Test
    void valuesAndParametersKeepTheirTypes() throws Exception {
        Poll.until("the follower serves the read", Duration.ofSeconds(30), () -> {
            Response values = query("SELECT true, 'NaN'::float8, 1.10, 'ab'::bytea, point(1, 2), B'101', ARRAY[1]");
            assertThat(rows(values)).isEqualTo("[[true,'NaN','1.10','YWI=','(1,2)','101','{1}']]");
            return values.json().path("role").asText().equals("follower");
        });
        assertThat(rows(query(
                        "SELECT repeat('x', :n), '{}'::jsonb ? :key, $$:n?$$, NOT :flag; -- end",
                        "'parameters': {'n': 2, 'key': 'a', 'flag': true}")))
                .isEqualTo("[['xx',false,':n?',false]]");
        assertThat(rows(query("EXPLAIN SELECT 1"))).contains("Result");
        assertProblem(query("SELEC 1"), "ERROR 42601");
    }

    @Test
    void queryReadsAnEarlierState() throws Exception {
        String seq = ok(query("CREATE TABLE t AS SELECT 1", "'write': true"))
                .path("seq")
                .asText();
        execute("DROP TABLE t");
        assertThat(rows(query("TABLE t", "'atSeq': '" + seq + "'"))).isEqualTo("[[1]]");
    }

    @Test
    void readOnlyQueryCannotWriteEvenOnTheLeader() throws Exception {
        execute("CREATE TABLE t (id serial)");
        api = new ApiClient(cluster.leader().adminPort(), api.authorization());
        for (String sql : List.of(
                "INSERT INTO t VALUES (1)",
                "SELECT nextval('t_id_seq')",
                "VACUUM t",
                "EXPLAIN ANALYZE INSERT INTO t VALUES (1)")) {
            assertProblem(query(sql), "read-only");
        }
        for (String sql : List.of(
                "COMMIT; INSERT INTO t VALUES (1)",
                "DO $$ BEGIN COMMIT; INSERT INTO t VALUES (1); END $$",
                "DO $$ BEGIN SET transaction_read_only = off; INSERT INTO t VALUES (1); END $$")) {
            assertThat(query(sql).status()).as(sql).isBetween(400, 403);
        }
        assertThat(rows(query("TABLE t"))).isEqualTo("[]");
    }

    @Test
    void rowLimitEndsAReadButNotAWrite() throws Exception {
        ok(query("CREATE TABLE t (id int)", "'write': true"));
        JsonNode written =
                ok(query("INSERT INTO t SELECT generate_series(1, 1000) RETURNING id", "'write': true", "'limit': 2"));
        assertThat(written.path("truncated").asBoolean()).isTrue();
        assertThat(written.path("seq").asLong()).isPositive();
        assertThat(ok(query("DELETE FROM t WHERE id = 1", "'write': true"))
                        .path("changedRows")
                        .asInt())
                .isOne();
        ok(query("VACUUM t", "'write': true"));
        assertThat(rows(query("SELECT count(*) FROM t"))).isEqualTo("[[999]]");
        assertThat(rows(query("SELECT generate_series(1, 100000000000)", "'limit': 2")))
                .isEqualTo("[[1],[2]]");
    }

    @Test
    void timeAndMemoryOfAQueryAreBounded() throws Exception {
        assertProblem(query("SELECT pg_sleep(600)", "'timeoutSeconds': 1"), "time-limit");
        assertThat(rows(query("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'")))
                .isEqualTo("[]");
        assertProblem(query("SELECT repeat('x', 20000000)"), "row-too-large");
        assertThat(ok(query("SELECT repeat('x', 1000000) FROM generate_series(1, 20)"))
                        .path("rows")
                        .size())
                .isEqualTo(20);
    }

    @Test
    void largeRowsMayFollowSmallOnes() throws Exception {
        execute("CREATE TABLE t AS SELECT id, repeat('x', CASE WHEN id > 3 THEN 100000 ELSE 1 END) AS v"
                + " FROM generate_series(1, 300) id; ALTER TABLE t ADD PRIMARY KEY (id)");
        List<Integer> ids = IntStream.rangeClosed(1, 300).boxed().toList();

        assertThat(ok(query("SELECT * FROM t ORDER BY id")).path("rows"))
                .extracting(row -> row.path(0).asInt())
                .isEqualTo(ids);
        JsonNode limited = ok(query("SELECT * FROM t ORDER BY id", "'limit': 20"));
        assertThat(limited.path("rows")).hasSize(20);
        assertThat(limited.path("truncated").asBoolean()).isTrue();
        assertThat(query("SELECT id, v, 1 / (id - 50) FROM t").text()).contains("division by zero");
        JsonNode page = ok(api.get(table("t/rows?limit=300&maxValueBytes=200000")));
        assertThat(page.path("rows").size()).isBetween(80, 90);
        assertThat(page.path("more").asBoolean()).isTrue();
        assertThat(api.get(table("t/export")).text().lines().count()).isEqualTo(301);
    }

    @Test
    void rowsAreEditedInTheirSchema() throws Exception {
        execute("""
                CREATE SCHEMA "Sales"; CREATE TABLE t (id serial PRIMARY KEY);
                CREATE TABLE "Sales".t (at timestamptz PRIMARY KEY, paid boolean, doc json,
                                        parent int REFERENCES t)""");
        assertThat(ok(api.get("/v1/databases")).findValuesAsText("schema")).contains("Sales", "public");
        assertThat(ok(api.get(table("t?schema=Sales")))
                        .at("/foreignKeys/0/references")
                        .asText())
                .isEqualTo("public.t (id)");
        assertThat(ok(api.send("POST", table("t/rows"), "{}")).path("id").asText())
                .isEqualTo("1");
        String rows = table("t/rows?schema=Sales");
        ok(api.send("POST", rows, "{'values': {'at': '2026-01-01 12:00+02', 'paid': false, 'doc': [1]}}"));
        String key = URLEncoder.encode(ok(api.get(rows)).at("/rows/0/0").asText(), StandardCharsets.UTF_8)
                .replace("+", "%20");
        String row = table("t/rows/" + key + "?schema=Sales");
        String change = "{'values': {'paid': 'true', 'parent': 1}, 'expected': {'paid': false, 'doc': '[1]'}}";

        ok(api.send("PATCH", row, change));
        assertProblem(api.send("PATCH", row, change), "row-changed");
        assertThat(rows(api.get(rows + "&filter=parent:starts:1&sort=doc"))).endsWith("true,'[1]',1]]");
        assertProblem(api.send("DELETE", table("t/rows/1"), ""), "ERROR 23503");
        ok(api.send("DELETE", row, ""));
        assertProblem(api.get(table("pg_roles?schema=pg_catalog")), "no-such-table");
    }

    @Test
    void partialIndexIsNoKeyAndALockDoesNotBlockTheListing() throws Exception {
        execute("CREATE TABLE t (id int NOT NULL); CREATE UNIQUE INDEX ON t (id) WHERE id > 0");
        assertThat(ok(api.get(table("t"))).path("key")).isEmpty();
        try (Connection connection = cluster.leader().connect(database)) {
            Jdbc.execute(connection, "BEGIN; LOCK t");
            ok(new ApiClient(cluster.leader().adminPort(), api.authorization()).get("/v1/databases"));
        }
    }

    @Test
    void pagesContainEveryRowOnceInAnyOrder() throws Exception {
        execute("""
                CREATE TABLE t (id uuid PRIMARY KEY, n numeric, note text);
                INSERT INTO t SELECT md5(i::text)::uuid, nullif(i % 3, 0), repeat('x', i % 4 * 200)
                FROM generate_series(1, 12) i""");
        for (String sort : List.of("id", "n", "-n", "note", "-note")) {
            String path = table("t/rows?maxValueBytes=300&sort=" + sort);
            List<JsonNode> paged = new ArrayList<>();
            String position = "";
            for (int i = 0; i < 3; i++) {
                JsonNode page = ok(api.get(path + "&limit=4" + position));
                page.path("rows").forEach(paged::add);
                position =
                        page.hasNonNull("next") ? "&after=" + page.path("next").asText() : "&offset=" + paged.size();
            }
            assertThat(paged)
                    .as(sort)
                    .containsExactlyElementsOf(ok(api.get(path)).path("rows"));
        }
    }

    @Test
    void scopeFollowsTheRoleAndInternalRolesCannotLogIn() throws Exception {
        execute("CREATE ROLE api_clerk LOGIN PASSWORD 'secret'; CREATE TABLE t (id int)");
        ApiClient clerk = new ApiClient(api.port(), ApiClient.basic("api_clerk", "secret"));
        assertThat(ok(api.get("/v1/login")).path("scope").asText()).isEqualTo("admin");
        assertThat(ok(clerk.get("/v1/login")).path("scope").asText()).isEqualTo("write");
        assertProblem(new ApiClient(api.port(), ApiClient.basic("api_clerk", "")).get("/v1/login"), "wrong-password");
        assertProblem(new ApiClient(api.port(), ApiClient.basic("", "secret")).get("/v1/login"), "wrong-password");
        assertProblem(clerk.get(table("t")), "no-such-table");
        execute("DROP ROLE api_clerk");
        Poll.until(
                "the login to fail",
                Duration.ofSeconds(30),
                () -> clerk.get("/v1/login").status() == 401);

        for (String user :
                List.of("shareddb_cluster", "shareddb_metadata", "shareddb_read", "x\0user\0shareddb_cluster")) {
            assertProblem(new ApiClient(api.port(), ApiClient.basic(user, "x")).get("/v1/login"), "wrong-password");
        }
        assertThat(api.get("/v1/databases/shareddb/tables/tokens/rows").status())
                .isEqualTo(403);
    }

    @Test
    void tokensSecretsAndTheAuditLogAreReplicated() throws Exception {
        JsonNode token = ok(api.send("POST", "/v1/tokens", "{'name': 'deploy', 'scope': 'admin'}"));
        ok(api.send("PUT", "/v1/secrets/mail", "{'value': 'one'}"));
        ok(api.send("PUT", "/v1/secrets/mail", "{'value': 'two'}"));
        api = new ApiClient(
                cluster.leader().adminPort(), "Bearer " + token.path("token").asText());

        assertThat(ok(api.get("/v1/secrets/mail")).path("value").asText()).isEqualTo("two");
        ok(query("CREATE TABLE t (id int)", "'write': true"));
        execute("DROP TABLE t"); // The table belongs to DB_USER.
        Poll.until(
                "the audit entry",
                Duration.ofSeconds(30),
                () -> api.get("/v1/audit").text().contains("mail"));
    }

    @Test
    void engineReportsItsSettingsAndSessions() throws Exception {
        assertThat(api.get("/v1/nodes/node1").text()).contains("shared_buffers");
        try (Connection connection = cluster.follower().connect(database)) {
            Jdbc.execute(connection, "BEGIN; SELECT 1");
            assertThat(ok(api.get("/v1/sessions")).findValuesAsText("state")).contains("idle in transaction");
        }
    }
}
