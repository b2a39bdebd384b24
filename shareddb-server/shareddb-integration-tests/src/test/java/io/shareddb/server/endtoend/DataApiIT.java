package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.ApiClient.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests access to databases, tables, rows and queries over HTTP, on any node. */
@OnFeatureCluster
class DataApiIT {
    private static final String SHOP_TABLES = "/v1/databases/shop/tables/";

    private static TestCluster cluster;

    @SuppressWarnings("NullAway.Init") // Initialized in @BeforeAll.
    private static ApiClient leader;

    @SuppressWarnings("NullAway.Init") // Initialized in @BeforeAll.
    private static ApiClient follower;

    @BeforeAll
    static void start(TestCluster shared) throws Exception {
        cluster = shared;

        leader = new ApiClient(cluster.leader().adminPort());
        follower = new ApiClient(cluster.follower().adminPort());
        execute("CREATE DATABASE shop");
    }

    private static void execute(String... statements) throws SQLException {
        try (Connection connection = cluster.follower().connect("");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private static String urlEncode(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static JsonNode assertSuccess(Response response) {
        assertThat(response.status()).as(response.text()).isBetween(200, 299);
        return response.json();
    }

    private static void assertProblem(Response response, int status, String code) {
        assertThat(response.status()).as(response.text()).isEqualTo(status);
        assertThat(response.json().path("code").asText()).isEqualTo(code);
    }

    @Test
    void writtenRowIsReadOnTheSameNodeAtOnceAndOnOthersBySeq() throws Exception {
        execute("CREATE TABLE shop.customers (id INT UNSIGNED AUTO_INCREMENT PRIMARY KEY, name VARCHAR(50) NOT NULL,"
                + " city VARCHAR(50), balance DECIMAL(20,4) NOT NULL DEFAULT 0)");
        String rows = SHOP_TABLES + "customers/rows";
        for (int i = 0; i < 5; i++) {
            JsonNode inserted =
                    assertSuccess(follower.send("POST", rows, "{'values': {'name': 'Ada', 'balance': '0.1000'}}"));
            String id = inserted.path("id").asText();
            assertThat(assertSuccess(follower.get(rows + "?sort=-id&limit=1"))
                            .path("rows")
                            .path(0)
                            .toString())
                    .isEqualTo("[" + id + ",\"Ada\",null,\"0.1000\"]");
            JsonNode onLeader = assertSuccess(leader.get(rows + "?filter=id:eq:" + id));
            assertThat(onLeader.path("rows")).hasSize(1);
            assertThat(onLeader.path("seq").asLong())
                    .isGreaterThanOrEqualTo(inserted.path("seq").asLong());
        }
    }

    @Test
    void updateIsRefusedIfTheRowChangedConcurrently() throws Exception {
        execute(
                "CREATE TABLE shop.orders (id INT PRIMARY KEY, status VARCHAR(20), total DOUBLE)",
                "INSERT INTO shop.orders VALUES (7, 'new', 1.1)");
        String row = SHOP_TABLES + "orders/rows/7";
        assertSuccess(follower.send(
                "PATCH", row, "{'values': {'status': 'paid'}, 'expected': {'status': 'new', 'total': 1.1}}"));
        Response staleUpdate =
                leader.send("PATCH", row, "{'values': {'status': 'sent'}, 'expected': {'status': 'new'}}");
        assertProblem(staleUpdate, 409, "row-changed");
        assertThat(staleUpdate.json().path("current").path("status").asText()).isEqualTo("paid");
        for (String stale : List.of("{'status': null}", "{'total': 1.2}")) {
            assertProblem(
                    leader.send("PATCH", row, "{'values': {'total': 0}, 'expected': " + stale + "}"),
                    409,
                    "row-changed");
        }
        assertSuccess(follower.send("DELETE", row, ""));
        assertProblem(follower.send("DELETE", row, ""), 404, "no-such-row");
        assertProblem(leader.send("PATCH", row, "{'values': {'status': 'x'}}"), 404, "no-such-row");
    }

    @Test
    void rowsAreFoundByAnyKey() throws Exception {
        execute(
                "CREATE TABLE shop.`odd ``?,%/name` (`a,b` VARCHAR(50), `c?` VARBINARY(20), `d:e` INT,"
                        + " PRIMARY KEY (`a,b`, `c?`))",
                "INSERT INTO shop.`odd ``?,%/name` VALUES ('x,y/z%2C?', x'00ff2c', 1), ('x', 'y', 2)");
        String rows = SHOP_TABLES + urlEncode("odd `?,%/name") + "/rows";
        String key = urlEncode("x,y/z%2C?") + "," + urlEncode("AP8s");
        assertSuccess(follower.send("PATCH", rows + "/" + key, "{'values': {'d:e': 5}, 'expected': {'d:e': 1}}"));
        JsonNode found = assertSuccess(follower.get(rows + "?filter=" + urlEncode("d:e:eq:5")));
        assertThat(found.path("rows").toString()).isEqualTo("[[\"x,y/z%2C?\",\"AP8s\",5]]");
        assertProblem(follower.send("DELETE", rows + "/x", ""), 400, "bad-request");
        execute("CREATE TABLE shop.heap_of_rows (a INT)");
        assertProblem(follower.send("DELETE", SHOP_TABLES + "heap_of_rows/rows/1", ""), 409, "no-key");
        execute("INSERT INTO shop.heap_of_rows VALUES (0)", "ALTER TABLE shop.heap_of_rows ADD PRIMARY KEY (a)");
        assertProblem(
                follower.send("DELETE", SHOP_TABLES + "heap_of_rows/rows/" + urlEncode("x' OR '1"), ""),
                400,
                "bad-request");
    }

    @Test
    void cursorPaginationReturnsEachRowOnce() throws Exception {
        execute(
                "CREATE TABLE shop.places (a INT, b VARCHAR(10), n INT NULL, PRIMARY KEY (a, b), KEY (n))",
                "INSERT INTO shop.places WITH RECURSIVE s (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 100)"
                        + " SELECT i DIV 10, i MOD 10, IF(i % 3 = 0, NULL, i % 7) FROM s");
        for (String sort : List.of("", "-a", "n", "-n", "b")) {
            List<String> seen = new ArrayList<>();
            String after = "";
            do {
                JsonNode page = assertSuccess(
                        follower.get(SHOP_TABLES + "places/rows?limit=9&sort=" + sort + "&after=" + after));
                page.path("rows").forEach(row -> seen.add(row.toString()));
                after = page.path("next").asText("");
            } while (!after.equals("null") && !after.isEmpty());
            JsonNode all = assertSuccess(follower.get(SHOP_TABLES + "places/rows?limit=1000&sort=" + sort));
            List<String> expected = new ArrayList<>();
            all.path("rows").forEach(row -> expected.add(row.toString()));
            assertThat(seen).as("sort=" + sort).hasSize(100).isEqualTo(expected);
        }
    }

    @Test
    void valuesRoundTripExactly() throws Exception {
        execute(
                "SET sql_mode=''",
                "CREATE TABLE shop.exact_values (id INT PRIMARY KEY, u BIGINT UNSIGNED, d DECIMAL(40,10), f DOUBLE,"
                        + " t DATETIME(6), y YEAR, b BIT(64), x VARBINARY(10), j JSON, g GEOMETRY, s"
                        + " VARCHAR(20), e TIME)");
        String values =
                "{'values': {'id': 1, 'u': '18446744073709551615', 'd': '-123456789012345678901234567890.0123456789',"
                        + " 'f': 1.7976931348623157e308, 't': '2024-02-29 23:59:59.123456', 'y': 2155, 'b':"
                        + " '18446744073709551615',"
                        + " 'x': 'AP8=', 'j': {'a': [1, null]}, 's': 'Zoë 😀', 'e': '-838:59:59',"
                        + " 'g': 'AAAAAAEBAAAAAAAAAAAA8D8AAAAAAAAAQA=='}}";
        assertSuccess(follower.send("POST", SHOP_TABLES + "exact_values/rows", values));
        JsonNode row = assertSuccess(follower.get(SHOP_TABLES + "exact_values/rows"))
                .path("rows")
                .path(0);
        JsonNode queried = assertSuccess(follower.query("{'sql': 'SELECT * FROM shop.exact_values'}"))
                .path("rows")
                .path(0);
        for (JsonNode actual : List.of(row, queried)) {
            assertThat(actual.path(1).textValue()).isEqualTo("18446744073709551615");
            assertThat(actual.path(2).textValue()).isEqualTo("-123456789012345678901234567890.0123456789");
            assertThat(actual.path(3).doubleValue()).isEqualTo(Double.MAX_VALUE);
            assertThat(actual.path(4).textValue()).isEqualTo("2024-02-29 23:59:59.123456");
            assertThat(actual.path(5).intValue()).isEqualTo(2155);
            assertThat(actual.path(6).textValue()).isEqualTo("18446744073709551615");
            assertThat(actual.path(7).textValue()).isEqualTo("AP8=");
            assertThat(actual.path(8).textValue().replace(" ", "")).isEqualTo("{\"a\":[1,null]}");
            assertThat(actual.path(9).textValue()).isEqualTo("AAAAAAEBAAAAAAAAAAAA8D8AAAAAAAAAQA==");
            assertThat(actual.path(10).textValue()).isEqualTo("Zoë 😀");
            assertThat(actual.path(11).textValue()).isEqualTo("-838:59:59");
        }
        JsonNode edgeCases = assertSuccess(
                follower.query("{'sql': 'SELECT CAST(\"0000-00-00\" AS CHAR), NULL, \"\", 0.10, 1e100, -1'}"));
        assertThat(edgeCases.path("rows").toString()).isEqualTo("[[\"0000-00-00\",null,\"\",\"0.10\",1E+100,-1]]");
    }

    @Test
    void queryAcceptsParametersAndReportsTheExecutingNode() throws Exception {
        JsonNode read = assertSuccess(
                follower.query("{'sql': 'SELECT :a + 1, :b, ? IS NULL FROM DUAL'".replace(", ? IS NULL", "")
                        + ", 'parameters': {'a': 1, 'b': 'it\\\\\" OR 1=1 -- '}, 'consistency': 'strong'}"));
        assertThat(read.path("rows").path(0).path(1).textValue()).isEqualTo("it\\' OR 1=1 -- ");
        assertThat(read.path("role").asText()).isEqualTo("follower");
        JsonNode atLeader = assertSuccess(follower.query("{'sql': 'SELECT CONNECTION_ID(), @@read_only'}"));
        assertThat(atLeader.path("role").asText()).isEqualTo("leader");
        assertThat(atLeader.path("node").asText()).isEqualTo(cluster.leader().name());
        assertProblem(follower.query("{'sql': 'SELECT 1 FROM'}"), 400, "ERROR 1064 (42000)");
        assertProblem(follower.query("{'sql': 'SELECT * FROM shop.nothing'}"), 400, "ERROR 1146 (42S02)");
        JsonNode limited = assertSuccess(
                follower.query("{'sql': 'SELECT * FROM information_schema.COLLATIONS', 'limit': 5, 'parameters': []}"));
        assertThat(limited.path("rows")).hasSize(5);
        assertThat(limited.path("truncated").booleanValue()).isTrue();
        assertProblem(follower.query("{'sql': 'SELECT SLEEP(20)', 'timeoutSeconds': 1}"), 504, "time-limit");
    }

    @Test
    void readOnlyQueryCannotWrite() throws Exception {
        execute(
                "CREATE TABLE shop.safe (a INT)",
                "INSERT INTO shop.safe VALUES (1)",
                "CREATE FUNCTION shop.writing() RETURNS INT MODIFIES SQL DATA BEGIN SET SESSION TRANSACTION READ WRITE;"
                        + " DELETE FROM shop.safe; RETURN 1; END",
                "CREATE PROCEDURE shop.writes() BEGIN COMMIT; SET SESSION TRANSACTION READ WRITE; DELETE FROM"
                        + " shop.safe; END",
                "CREATE VIEW shop.writing_view AS SELECT shop.writing()");
        for (String sql : List.of(
                "DELETE FROM shop.safe",
                "SELECT 1; DELETE FROM shop.safe",
                "SET SESSION TRANSACTION READ WRITE",
                "CALL shop.writes()",
                "SELECT shop.writing()",
                "SELECT * FROM shop.writing_view",
                "SELECT 1 INTO OUTFILE \"/tmp/shareddb-data-api-it\"",
                "/*!50000 DELETE FROM shop.safe */",
                "CREATE TABLE shop.more (a INT)",
                "KILL 1")) {
            for (ApiClient node : List.of(leader, follower)) {
                Response response = node.query("{'sql': '" + sql.replace("\"", "\\\"") + "'}");
                assertThat(response.status()).as(sql + ": " + response.text()).isBetween(400, 499);
            }
        }
        assertThat(assertSuccess(leader.query("{'sql': 'SELECT COUNT(*) FROM shop.safe'}"))
                        .path("rows")
                        .toString())
                .isEqualTo("[[1]]");
    }

    @Test
    void statementIsKilledWhenItsClientDisconnects() throws Exception {
        String body = "{\"sql\": \"SELECT SLEEP(60) AS nobody_waits\"}";
        String running = "{'sql': 'SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE"
                + " \"%nobody_waits%\" AND INFO NOT LIKE \"%PROCESSLIST%\"'}";
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), leader.port())) {
            client.getOutputStream()
                    .write(("POST /v1/query HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n"
                                    + "Authorization: " + ApiClient.AUTHORIZATION + "\r\nContent-Length: "
                                    + body.length() + "\r\n\r\n" + body)
                            .getBytes(StandardCharsets.US_ASCII));
            Poll.until("the statement runs", Duration.ofSeconds(20), () -> count(running) > 0);
        }
        Poll.until("the statement is cancelled", Duration.ofSeconds(20), () -> count(running) == 0);
    }

    private static int count(String query) throws Exception {
        return assertSuccess(leader.query(query)).path("rows").path(0).path(0).intValue();
    }

    @Test
    void millionRowsFitSmallHeaps() throws Exception {
        String million = "{'sql': 'SELECT a.id, b.id, REPEAT(\"x\", 40) FROM information_schema.COLLATIONS a,"
                + " information_schema.COLLATIONS b, (SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4"
                + " UNION SELECT 5 UNION SELECT 6 UNION SELECT 7 UNION SELECT 8 UNION SELECT 9 UNION SELECT 10) c"
                + " LIMIT 1000000', 'timeoutSeconds': 100}";

        Response response = follower.query(million, "application/x-ndjson");
        assertThat(response.status()).isEqualTo(200);
        List<String> lines = response.text().lines().toList();
        assertThat(lines.get(lines.size() - 1)).contains("\"truncated\":false");
        assertThat(lines.size()).isGreaterThan(400_000);
    }

    @Test
    void syntaxErrorIsNotReportedAsAWrite() throws Exception {
        assertProblem(follower.query("{'sql': 'SELEC 1'}"), 400, "ERROR 1064 (42000)");
        assertProblem(follower.query("{'sql': '/* delete */ (selec 1)'}"), 400, "ERROR 1064 (42000)");
        assertProblem(follower.query("{'sql': '/* note */ delete FROM shop.t'}"), 403, "read-only");
        assertProblem(follower.query("{'sql': '/*! CALL */ p()'}"), 403, "read-only");
    }

    @Test
    void concurrentLargeValuesFitSmallHeaps() throws Exception {
        List<Callable<Integer>> requests = new ArrayList<>();
        for (String mediaType : List.of("application/json", "application/x-ndjson", "text/csv")) {
            for (String value : List.of("REPEAT(\"€x\", 2500000)", "REPEAT(0xff, 10000000)")) {
                requests.add(() -> follower.query("{'sql': 'SELECT " + value + "'}", mediaType)
                        .text()
                        .getBytes(StandardCharsets.UTF_8)
                        .length);
            }
        }
        ExecutorService clients = Executors.newCachedThreadPool();
        try {
            for (Future<Integer> bytes : clients.invokeAll(requests)) {
                assertThat(bytes.get()).isGreaterThan(10_000_000);
            }
        } finally {
            clients.shutdownNow();
        }
        assertProblem(follower.query("{'sql': 'SELECT REPEAT(0xff, 15000000)'}"), 422, "row-too-large");
        JsonNode afterwards = assertSuccess(follower.query("{'sql': 'SELECT REPEAT(\"€😀\", 100000)'}"));
        assertThat(afterwards.at("/rows/0/0").textValue()).isEqualTo("€😀".repeat(100_000));
    }

    @Test
    void pageTruncatesLongValuesOnRequest() throws Exception {
        execute(
                "CREATE TABLE shop.documents (id INT PRIMARY KEY, body TEXT, scan BLOB, tags JSON) CHARSET utf8mb4",
                "INSERT INTO shop.documents VALUES (1, REPEAT('ä', 501), REPEAT(0xff, 1001), NULL),"
                        + " (2, '', 0xff, '[1]')");
        JsonNode page = assertSuccess(follower.get(SHOP_TABLES + "documents/rows?maxValueBytes=1000&limit=2"));
        assertThat(page.at("/rows/0/1/beginning").textValue()).isEqualTo("ä".repeat(256));
        assertThat(page.at("/rows/0/2/bytes").intValue()).isEqualTo(1001);
        assertThat(page.at("/rows/1").toString()).isEqualTo("[2,\"\",\"/w==\",\"[1]\"]");
        assertThat(page.path("more").booleanValue()).isFalse();
        JsonNode untruncated = assertSuccess(follower.get(SHOP_TABLES + "documents/rows?limit=1"));
        assertThat(untruncated.at("/rows/0/1").textValue()).hasSize(501);
        assertThat(untruncated.path("more").booleanValue()).isTrue();
    }

    @Test
    void csvEscapesSpreadsheetFormulas() throws Exception {
        String query =
                "{'sql': 'SELECT \"=1+1\" AS a, -1 AS b, \"say \\\\\"hi\\\\\", you\" AS c, NULL AS d, \"\" AS e'}";
        Response csv = follower.query(query, "text/csv");
        assertThat(csv.status()).as(csv.text()).isEqualTo(200);
        assertThat(csv.text()).startsWith("a,b,c,d,e\r\n'=1+1,-1,");
        assertThat(csv.text()).endsWith(",,\"\"\r\n");
    }

    @Test
    void tableStructureMatchesTheCatalog() throws IOException, InterruptedException, SQLException {
        execute(
                "CREATE TABLE shop.parents (id INT PRIMARY KEY)",
                "CREATE TABLE shop.children (id INT PRIMARY KEY, parent INT NOT NULL DEFAULT 5, kind ENUM('a','b')"
                        + " NOT NULL DEFAULT 'a', KEY by_kind (kind, parent), CONSTRAINT up FOREIGN KEY (parent)"
                        + " REFERENCES shop.parents (id) ON DELETE CASCADE)");
        JsonNode table = assertSuccess(follower.get(SHOP_TABLES + "children"));
        assertThat(table.path("key").toString()).isEqualTo("[\"id\"]");
        assertThat(table.path("columns").path(2).path("default").asText()).isEqualTo("a");
        assertThat(table.path("foreignKeys").path(0).path("references").asText())
                .isEqualTo("shop.parents (id)");
        assertThat(table.path("indexes").toString()).contains("[\"kind\",\"parent\"]");
        assertThat(assertSuccess(follower.get("/v1/databases")).path("items").findValuesAsText("name"))
                .contains("shop", "children")
                .doesNotContain("mysql");
        assertProblem(follower.get(SHOP_TABLES + "Children"), 404, "no-such-table");
        assertProblem(follower.get(SHOP_TABLES + urlEncode("children` WHERE 1=1 -- ")), 404, "no-such-table");
        assertProblem(
                follower.get(SHOP_TABLES + "children/rows?sort=" + urlEncode("id`, SLEEP(9)")), 400, "no-such-column");
        assertProblem(
                follower.get(SHOP_TABLES + "children/rows?filter=" + urlEncode("id` = 1 OR 1:eq:1")),
                400,
                "no-such-column");
    }
}
