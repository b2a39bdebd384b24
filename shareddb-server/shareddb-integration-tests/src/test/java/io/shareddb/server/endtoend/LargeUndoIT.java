package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.testing.Tags;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests undos that span many batches. Each operator has a heap of only 96 MB. */
@OnFeatureCluster
class LargeUndoIT {
    private static final int ROWS = 2500;

    private final TestCluster cluster;
    private final DatabaseClient db;

    LargeUndoIT(TestCluster cluster, TestDatabase database) throws SQLException {
        this.cluster = cluster;
        db = new DatabaseClient(cluster, database);
    }

    @AfterEach
    void disconnect() throws SQLException {
        db.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tags.BOTH_PRODUCTS)
    void rowsOfCommonTypesAreUndoneWithFewStatements(boolean trigger) throws Exception {
        db.execute(
                "CREATE TABLE t (id INT, name VARCHAR(9) CHARSET latin1, price DECIMAL(9,2), ratio FLOAT, bits BIT(9),"
                        + " made DATETIME(3), seen TIMESTAMP NULL, size ENUM('s', 'é'), tags SET('a', 'b'), doc JSON,"
                        + " raw BINARY(4), note TEXT, code INT(6) ZEROFILL, half DOUBLE AS (id / 2) STORED,"
                        + " PRIMARY KEY (name, id))",
                "CREATE TABLE log (n INT AUTO_INCREMENT PRIMARY KEY, id INT)",
                "INSERT INTO t (id, name, price, ratio, bits, made, seen, size, tags, doc, raw, note, code)"
                        + " SELECT n, 'é''', n / 7, n / 3, n % 512, '2026-01-01' + INTERVAL n * 1001000 MICROSECOND,"
                        + " '2026-03-01', 1 + n % 2, n % 4, JSON_ARRAY(n, 'a'), X'01', IF(n % 2, '😀\\\\', NULL), n"
                        + " FROM " + numbers(ROWS));
        if (trigger) {
            db.execute("CREATE TRIGGER g AFTER UPDATE ON t FOR EACH ROW INSERT INTO log (id) VALUES (NEW.id)");
        }
        List<String> original = checksums();
        String mistake = commit(
                "UPDATE t SET price = 0, note = 'x'",
                "DELETE FROM t WHERE id % 2",
                "INSERT INTO t (id, name) SELECT n, 'new' FROM " + numbers(ROWS));
        long queries = queries();

        undo(mistake, "");

        assertThat(queries() - queries).isLessThan(ROWS / 2);
        assertThat(checksums()).isEqualTo(original);
        cluster.awaitApplied();
        cluster.assertEnginesEqual();
    }

    @Test
    void laterChangesWithinABatchAreFoundAndKept() throws Exception {
        createCounters(ROWS);
        String mistake = commit("UPDATE t SET a = 1", "UPDATE t SET b = 1 WHERE id % 10 = 0");
        db.execute(
                "UPDATE t SET a = 5 WHERE id IN (1, 1000)",
                "UPDATE t SET b = 5 WHERE id = 1001",
                "DELETE FROM t WHERE id = 2000");

        JsonNode refusal = db.undo(mistake, true).json();
        assertThat(refusal.path("allowed").asBoolean()).isFalse();
        assertThat(refusal.path("conflicts").findValuesAsText("key")).containsOnly("1", "1000", "1001", "2000");
        assertThat(db.undo(mistake, false).status()).isEqualTo(409);
        assertThat(db.column("SELECT COUNT(*) FROM t WHERE a = 0")).containsExactly("0");

        undo(mistake, "'columns': 'changed', 'onConflict': 'keep'");

        assertThat(db.column("SELECT CONCAT_WS(' ', id, a, b) FROM t WHERE a OR b ORDER BY id"))
                .containsExactly("1 5 0", "1000 5 1", "1001 0 5");
    }

    @Test
    void violatedKeyOrDependentRowSkipsOnlyItsOwnRow() throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, code INT UNIQUE)",
                "CREATE TABLE child (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES t (id) ON DELETE CASCADE)",
                "INSERT INTO t SELECT n, n FROM " + numbers(50));
        String mistake = commit("UPDATE t SET code = -code", "INSERT INTO t SELECT n + 50, NULL FROM " + numbers(50));
        db.execute("INSERT INTO t VALUES (200, 7)", "INSERT INTO child VALUES (70)");

        JsonNode result = undo(mistake, "'onConflict': 'keep'");

        assertThat(result.path("conflicts").findValuesAsText("key")).containsExactly("70", "7");
        assertThat(db.column("SELECT CONCAT_WS(' ', id, code) FROM t WHERE NOT code <=> id ORDER BY id"))
                .containsExactly("7 -7", "70", "200 7");
        assertThat(db.column("SELECT id FROM child")).containsExactly("70");
    }

    @Test
    void tableThatHasLostItsKeyGetsNoDuplicates() throws Exception {
        createCounters(20);
        String mistake = commit("UPDATE t SET a = 1");
        db.execute("ALTER TABLE t DROP PRIMARY KEY, ADD PRIMARY KEY (id, a)");

        undo(mistake, "");

        assertThat(db.column("SELECT CONCAT(COUNT(*), ' ', SUM(a)) FROM t")).containsExactly("20 0");
    }

    @Test
    @Tag(Tags.BOTH_PRODUCTS)
    void rowThatReferencesItselfConflictsOnlyWithOtherRows() throws Exception {
        db.execute("CREATE TABLE t (id INT PRIMARY KEY, root INT,"
                + " FOREIGN KEY (root) REFERENCES t (id) ON DELETE CASCADE)");
        String mistake = commit("INSERT INTO t VALUES (1, 1), (2, 2)");
        db.execute("INSERT INTO t VALUES (3, 2)");

        undo(mistake, "'onConflict': 'keep'");

        assertThat(db.column("SELECT id FROM t ORDER BY id")).containsExactly("2", "3");
    }

    @Test
    @Tag(Tags.NIGHTLY)
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void millionRowsAreUndoneInBoundedMemory() throws Exception {
        createCounters(1_000_000);
        String mistake = commit("UPDATE t SET a = 1");
        db.execute("UPDATE t SET b = 5 WHERE id = 1");

        // The usual client would not wait long enough on a busy machine.
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(cluster.leader().url() + "/v1/transactions/" + mistake + "/undo"))
                .header("Authorization", ApiClient.AUTHORIZATION)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"columns\": \"changed\"}"))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            assertThat(ApiContract.send(client, request).body()).contains("\"rows\":1000000");
        }

        assertThat(db.column("SELECT CONCAT(SUM(a), ' ', SUM(b)) FROM t")).containsExactly("0 5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"(id INT)", "(id INT PRIMARY KEY) ENGINE=MyISAM"})
    @Tag(Tags.NIGHTLY)
    void transactionBeyondTheLimitOfItsTableIsRefused(String definition) throws Exception {
        db.execute("CREATE TABLE t " + definition, "INSERT INTO t SELECT n FROM " + numbers(100_001));

        ApiClient.Response refusal = db.undo(latestSeq(), false);

        assertThat(refusal.json().path("detail").asText()).contains("at most 100000 rows");
    }

    private void createCounters(int rows) throws SQLException {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT)",
                "INSERT INTO t SELECT n, 0, 0 FROM " + numbers(rows));
    }

    /** Returns a derived table whose column {@code n} counts from 1. Recursion stops at 1,000 rows. */
    private static String numbers(int count) {
        return "(WITH RECURSIVE d (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM d WHERE i < 999)"
                + " SELECT 1000 * high.i + low.i + 1 AS n FROM d high, d low WHERE high.i <= " + count / 1000
                + " AND 1000 * high.i + low.i < " + count + ") numbers";
    }

    private List<String> checksums() throws SQLException {
        return db.column("SELECT CONCAT_WS('|', id, name, price, ratio + 0e0, bits + 0, made, seen, size, tags, doc,"
                + " HEX(raw), note, code, half, (SELECT COUNT(*) FROM log)) FROM t ORDER BY name, id");
    }

    /** Counts the queries of the leader's engine. An undo of a single row needs two. */
    private long queries() throws SQLException {
        try (var engine = cluster.leader().connectEngine();
                var statement = engine.createStatement();
                var row = statement.executeQuery("SHOW GLOBAL STATUS LIKE 'Com_select'")) {
            row.next();
            return row.getLong(2);
        }
    }

    private String commit(String... statements) throws Exception {
        db.execute("BEGIN");
        db.execute(statements);
        db.execute("COMMIT");
        return latestSeq();
    }

    private String latestSeq() throws Exception {
        return db.get("/v1/transactions?limit=1&table=" + db.name() + ".t")
                .json()
                .at("/items/0/seq")
                .asText();
    }

    private JsonNode undo(String seq, String options) throws Exception {
        ApiClient.Response response =
                db.backups().api().send("POST", "/v1/transactions/" + seq + "/undo", "{" + options + "}");
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json();
    }
}
