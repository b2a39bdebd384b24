package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.ApiClient.Response;
import io.shareddb.testing.Tags;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an undo does what its preview says, also if it restores only the changed columns. */
@OnFeatureCluster
class UndoPreviewIT {
    private static final String CHANGED_COLUMNS = "'columns': 'changed'";
    private static final String OVERWRITE = "'onConflict': 'overwrite'";
    private static final String KEEP = "'onConflict': 'keep'";

    /** Shorter than the engine's wait for a lock, after which any preview ends. */
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

    private static final String TRIGGER = "CREATE TRIGGER keep_id BEFORE UPDATE ON t FOR EACH ROW SET NEW.id = OLD.id";

    private final TestCluster cluster;
    private final DatabaseClient db;

    UndoPreviewIT(TestCluster cluster, TestDatabase database) throws SQLException {
        this.cluster = cluster;
        db = new DatabaseClient(cluster, database);
    }

    @AfterEach
    void disconnect() throws SQLException {
        db.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laterChangesToOtherColumnsSurvive(boolean trigger) throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, note TEXT, price DECIMAL(9,2), raw VARBINARY(4), doc JSON,"
                        + " edited TIMESTAMP(6) NULL ON UPDATE CURRENT_TIMESTAMP(6), bits BIT(9), size ENUM('s', 'l'),"
                        + " ratio FLOAT, place POINT)",
                "INSERT INTO t (id, price, raw, size) VALUES (1, 1.5, X'00FF', 's'), (2, 2.5, NULL, 'l')");
        if (trigger) {
            db.execute(TRIGGER);
        }
        String mistake = commit("UPDATE t SET price = 0, raw = X'01', size = NULL");
        db.execute(
                "UPDATE t SET note = 'later', doc = '[1]', bits = 257, ratio = 0.1, place = POINT(1, 2) WHERE id = 1");
        String later = "SELECT CONCAT_WS('|', note, doc, edited, bits + 0, ratio, HEX(place)) FROM t WHERE id = 1";
        List<String> laterValues = db.column(later);

        assertThat(undo(mistake, "").json().path("code").asText()).isEqualTo("changed-since");
        JsonNode preview = preview(mistake, CHANGED_COLUMNS);
        assertThat(preview.at("/writes/1/values").toString())
                .isEqualTo("[{\"column\":\"price\",\"current\":\"0.00\",\"restored\":\"1.50\"},"
                        + "{\"column\":\"raw\",\"current\":\"0x01\",\"restored\":\"0x00ff\"},"
                        + "{\"column\":\"size\",\"current\":null,\"restored\":\"s\"}]");
        assertThat(db.column("SELECT price FROM t")).containsOnly("0.00");
        confirm(mistake, CHANGED_COLUMNS, preview);

        assertThat(db.column("SELECT CONCAT_WS('|', price, HEX(raw), size, edited IS NULL) FROM t ORDER BY id"))
                .containsExactly("1.50|00FF|s|0", "2.50|l|1");
        assertThat(db.column(later)).isEqualTo(laterValues);
        cluster.awaitApplied();
        cluster.assertEnginesEqual();
    }

    @ParameterizedTest
    @ValueSource(strings = {"InnoDB", "MyISAM"})
    void undoIsRefusedIfItWouldDiscardOtherDataThanItsPreview(String engine) throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, text TEXT, visits INT) ENGINE=" + engine,
                "INSERT INTO t VALUES (1, 'a', 0), (2, 'b', 0)");
        String mistake = commit("UPDATE t SET text = ''");
        db.execute("UPDATE t SET text = REPEAT('x', 2000) WHERE id = 1");
        String options = CHANGED_COLUMNS + ", " + OVERWRITE;
        JsonNode outdated = preview(mistake, options);
        db.execute("UPDATE t SET text = CONCAT(text, 'y') WHERE id = 1");

        Response refusal = undo(mistake, options + ", " + fingerprintOf(outdated));

        assertThat(refusal.json().path("code").asText()).isEqualTo("preview-outdated");
        assertThat(db.column("SELECT LENGTH(text) FROM t ORDER BY id")).containsExactly("2001", "0");
        JsonNode preview = preview(mistake, options);
        db.execute("UPDATE t SET visits = 7");
        confirm(mistake, options, preview);
        assertThat(db.column("SELECT CONCAT(text, visits) FROM t ORDER BY id")).containsExactly("a7", "b7");
    }

    @Test
    void roundedGeneratedColumnDoesNotPreventAnUndo() throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, net DECIMAL(9,2), tax DECIMAL(9,2) AS (net * 0.19) STORED)",
                "INSERT INTO t (id, net) VALUES (1, 9.99)");
        String mistake = commit("DELETE FROM t");

        confirm(mistake, KEEP, preview(mistake, KEEP));

        assertThat(db.column("SELECT tax FROM t")).containsExactly("1.90");
    }

    @Test
    void abandonedPreviewReleasesItsRows() throws Exception {
        db.execute("CREATE TABLE t (id INT PRIMARY KEY, a INT)", "INSERT INTO t VALUES (1, 0), (2, 0)");
        String mistake = commit("UPDATE t SET a = 1");
        String firstRow = "SELECT id FROM t WHERE id = 1 FOR UPDATE SKIP LOCKED";
        try (Connection blocker = cluster.leader().connect(db.name());
                Statement lock = blocker.createStatement()) {
            lock.execute("BEGIN");
            lock.execute("UPDATE t SET a = 2 WHERE id = 2"); // The preview reaches this row last, and waits for it.
            try (Socket client = new Socket(
                    InetAddress.getLoopbackAddress(),
                    URI.create(cluster.leader().url()).getPort())) {
                String request =
                        "POST /v1/transactions/" + mistake + "/undo?dryRun=true HTTP/1.1\r\nHost: localhost\r\n"
                                + "Authorization: " + ApiClient.basic(cluster.user(), cluster.password())
                                + "\r\nContent-Length: 0\r\n\r\n";
                client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                Poll.until(
                        "the preview locks a row",
                        LOCK_TIMEOUT,
                        () -> db.column(firstRow).isEmpty());
            }

            Poll.until(
                    "the row is released",
                    LOCK_TIMEOUT,
                    () -> !db.column(firstRow).isEmpty());
        }
        assertThat(db.column("SELECT a FROM t")).containsExactly("1", "1");
    }

    @Test
    void rowThatChangedTwiceIsUndoneCompletelyOrNotAtAll() throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT, c INT)",
                "INSERT INTO t VALUES (1, 0, 0, 0), (2, 0, 0, 0)");
        String mistake = commit("INSERT INTO t VALUES (3, 0, 0, 0)", "UPDATE t SET a = 1", "UPDATE t SET b = 1");
        db.execute("UPDATE t SET a = 5 WHERE id = 1", "UPDATE t SET c = 5 WHERE id > 1");
        String options = CHANGED_COLUMNS + ", " + KEEP;

        confirm(mistake, options, preview(mistake, options));

        assertThat(db.column("SELECT CONCAT(a, b, c) FROM t ORDER BY id")).containsExactly("510", "005", "115");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'columns': 'all'", CHANGED_COLUMNS})
    void keptRowSurvivesAlthoughItEqualsAnEarlierStateOfTheTransaction(String columns) throws Exception {
        db.execute("CREATE TABLE t (id INT PRIMARY KEY, v INT)", "INSERT INTO t VALUES (1, 1)");
        String mistake = commit(
                "DELETE FROM t",
                "INSERT INTO t VALUES (1, 0), (2, 0), (3, 0), (4, 0)",
                "UPDATE t SET v = 7",
                "DELETE FROM t WHERE id = 3");
        db.execute("DELETE FROM t WHERE id = 1", "UPDATE t SET v = 0 WHERE id = 2", "INSERT INTO t VALUES (3, 7)");
        String options = columns + ", " + KEEP;

        confirm(mistake, options, preview(mistake, options));

        assertThat(db.column("SELECT CONCAT(id, v) FROM t ORDER BY id")).containsExactly("20", "37");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"INSERT INTO t VALUES (9, 2) | later change", "ALTER TABLE t MODIFY u BIGINT | column types"})
    void obstacleInATableWithTriggersIsNamed(String later, String cause) throws Exception {
        db.execute("CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE)", "INSERT INTO t VALUES (1, 1), (2, 2)", TRIGGER);
        String mistake = commit("DELETE FROM t");
        db.execute(later);

        Response refusal = undo(mistake, KEEP);

        assertThat(refusal.json().path("detail").asText()).contains(cause);
        assertThat(db.column("SELECT id FROM t WHERE id < 9")).isEmpty();
    }

    @Test
    void previewCountsOnlyTheRowsThatChange() throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, name CHAR(1) UNIQUE)", "INSERT INTO t VALUES (1, 'a'), (2, 'b')");
        String mistake = commit("DELETE FROM t", "INSERT INTO t VALUES (3, 'c')");
        db.execute("DELETE FROM t", "INSERT INTO t VALUES (4, 'a')");

        JsonNode preview = preview(mistake, KEEP);

        assertThat(preview.path("writes").findValuesAsText("key")).containsExactly("2");
        assertThat(preview.path("conflicts").findValuesAsText("key")).containsExactly("3", "1");
        confirm(mistake, KEEP, preview);
        db.execute("UPDATE t SET id = 1 WHERE id = 4");
        assertThat(preview(mistake, OVERWRITE).path("rows").asInt(-1)).isZero();
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void generatedColumnsFollowTheRestoredAndTheLaterValues() throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT, total INT AS (a + b) STORED)",
                "INSERT INTO t (id, a, b) VALUES (1, 1, 10)");
        String mistake = commit("UPDATE t SET a = 2");
        db.execute("UPDATE t SET b = 20", TRIGGER);
        assertThat(preview(mistake, CHANGED_COLUMNS).path("checks").toString()).contains("whole rows");
        db.execute("DROP TRIGGER keep_id");

        confirm(mistake, CHANGED_COLUMNS, preview(mistake, CHANGED_COLUMNS));

        assertThat(db.column("SELECT total FROM t")).containsExactly("21");
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void historyMarksARestoreButNoClientThatUsesItsName() throws Exception {
        db.execute("CREATE TABLE t (id INT PRIMARY KEY)", "INSERT INTO t VALUES (1)");
        JsonNode backup = db.backUp();
        try (Connection client =
                        cluster.leader().connect(db.name(), "&connectionAttributes=program_name:shareddb-restore");
                Statement statement = client.createStatement()) {
            statement.execute("DELETE FROM t");
        }
        assertThat(latest().path("purpose").isNull()).isTrue();

        db.restore(backup);

        assertThat(latest().at("/purpose/kind").asText()).isEqualTo("restore");
    }

    private String commit(String... statements) throws Exception {
        db.execute("BEGIN");
        db.execute(statements);
        db.execute("COMMIT");
        return latest().path("seq").asText();
    }

    private JsonNode latest() throws Exception {
        return db.get("/v1/transactions?limit=1&table=" + db.name() + ".t")
                .json()
                .at("/items/0");
    }

    private Response undo(String seq, String options) throws Exception {
        return db.backups().api().send("POST", "/v1/transactions/" + seq + "/undo", "{" + options + "}");
    }

    private JsonNode preview(String seq, String options) throws Exception {
        Response response =
                db.backups().api().send("POST", "/v1/transactions/" + seq + "/undo?dryRun=true", "{" + options + "}");
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json();
    }

    private void confirm(String seq, String options, JsonNode preview) throws Exception {
        Response response = undo(seq, options + ", " + fingerprintOf(preview));
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        assertThat(response.json().path("writes")).isEqualTo(preview.path("writes"));
        assertThat(latest().at("/purpose/undoes").asText()).isEqualTo(seq);
    }

    private static String fingerprintOf(JsonNode preview) {
        return "'fingerprint': '" + preview.path("fingerprint").asText() + "'";
    }
}
