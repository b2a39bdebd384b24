package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Compares backups, uploads and undo with the engine's own {@code mariadb} and {@code mariadb-dump} programs. */
@SharedDbTest(mode = NodeMode.PROCESS, exclusive = true) // Changes global variables and replays the whole history.
@Tag(Tags.MARIADB)
@Tag(Tags.COPIES)
class ExactBackupIT {
    private static final int ROUNDS = Depth.rounds("shareddb.backup.rounds", 1, 30);

    /** Global settings that change what a new session reads or writes. */
    private static final Map<String, String> HOSTILE_SETTINGS = new TreeMap<>(Map.ofEntries(
            Map.entry("sql_select_limit", "1"),
            Map.entry("max_join_size", "2"),
            Map.entry("sql_mode", "'ANSI,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH,NO_ZERO_DATE'"),
            Map.entry("time_zone", "'+08:00'"),
            Map.entry("group_concat_max_len", "4"),
            Map.entry("sql_safe_updates", "1"),
            Map.entry("sql_auto_is_null", "1"),
            Map.entry("div_precision_increment", "0"),
            Map.entry("max_error_count", "0"),
            Map.entry("max_sort_length", "64"),
            Map.entry("auto_increment_increment", "7"),
            Map.entry("explicit_defaults_for_timestamp", "0")));

    private static final List<String> CHARSETS =
            List.of("latin1", "cp1250", "cp1251", "sjis", "gbk", "big5", "utf8mb3", "utf8mb4", "utf16", "binary");

    private final TestCluster cluster;
    private final DatabaseClient db;

    ExactBackupIT(TestCluster cluster, TestDatabase database) throws SQLException {
        this.cluster = cluster;
        db = new DatabaseClient(cluster, database);
    }

    @AfterEach
    void disconnect() throws SQLException {
        db.close();
    }

    @Test
    @Tag(Tags.RANDOM)
    void randomDatabasesSurviveRestoreUploadAndUndoUnderHostileGlobalSettings() throws Throwable {
        Random random = new Random(Seed.of(1));
        db.execute("CREATE USER varied");
        for (int round = 0; round < ROUNDS; round++) {
            List<String> settings = new ArrayList<>(HOSTILE_SETTINGS.keySet());
            if (round > 0) {
                settings.removeIf(name -> random.nextBoolean());
            }
            List<String> tables = createRandomDatabase(random);
            String original = db.dump();
            List<JsonNode> backup = new ArrayList<>();
            withGlobalSettings(settings, () -> {
                backup.add(db.backUp());
                recreateDatabase();
                db.restore(backup.get(0));
            });
            assertThat(db.dump()).as("restore under %s", settings).isEqualTo(original);

            withGlobalSettings(settings, () -> {
                JsonNode uploaded = db.upload(db.backups().download(BackupClient.path(backup.get(0)) + "/file", 0));
                recreateDatabase();
                db.restore(uploaded);
            });
            assertThat(db.dump()).as("upload under %s", settings).isEqualTo(original);

            withGlobalSettings(settings, () -> {
                for (String table : tables) {
                    db.execute("DELETE FROM " + table + " WHERE id > 0");
                    db.undoLast();
                }
            });
            assertThat(db.dump()).as("undo under %s", settings).isEqualTo(original);

            withGlobalSettings(settings, this::reseedAndCheck);
            cluster.assertEnginesEqual();
            recreateDatabase();
        }
    }

    /** Reseeds a follower, changes a row on it, and asserts that the self-check repairs the difference. */
    private void reseedAndCheck() throws Exception {
        TestNode follower = cluster.follower();
        db.backups().run("/v1/nodes/" + follower.name() + "/reseed", "");
        cluster.awaitHealthy();
        assertThat(runSelfCheck()).isEqualTo("equal");
        String change = "UPDATE " + db.name() + ".text_0 SET id = 1000 ORDER BY id DESC LIMIT 1";
        try (Connection engine = follower.connectEngine();
                Statement statement = engine.createStatement()) {
            statement.execute("SET sql_log_bin = 0, sql_big_selects = 1");
            assertThat(statement.executeUpdate(change)).isOne();
        }
        assertThat(runSelfCheck()).isEqualTo("repaired");
        cluster.awaitHealthy();
    }

    private String runSelfCheck() throws Exception {
        db.backups().awaitCompletion(db.backups().api().send("POST", "/v1/check", "{}"));
        return db.backups().api().get("/v1/check").json().path("outcome").asText();
    }

    /** Creates random tables and rows, and returns the tables in which a {@code DELETE} can be undone. */
    private List<String> createRandomDatabase(Random random) throws Exception {
        VariedTables varied = new VariedTables(random, false);
        db.execute(varied.schemaStatements().toArray(String[]::new));
        db.execute(Stream.generate(varied::randomDml).limit(40).toArray(String[]::new));
        // A dump has no defined order for rows without a key.
        db.execute("DROP TABLE keyless", "CREATE TABLE keyless (n INT)");
        List<String> tables = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            String engine = List.of("InnoDB", "MyISAM", "Aria", "InnoDB").get(i);
            String charset = CHARSETS.get(random.nextInt(CHARSETS.size()));
            String table = "text_" + i;
            db.execute("CREATE TABLE " + table + " (id INT AUTO_INCREMENT PRIMARY KEY, fixed CHAR(20), body TEXT,"
                    + " at TIMESTAMP NULL) ENGINE=" + engine + " CHARSET=" + charset);
            for (int row = 0; row < 6; row++) {
                byte[] bytes = new byte[2 * random.nextInt(10)];
                random.nextBytes(bytes);
                String text = "CONVERT(X'" + HexFormat.of().formatHex(bytes) + "' USING " + charset + ")";
                db.execute("INSERT IGNORE INTO " + table + " VALUES (NULL, " + text + ", " + text + ", FROM_UNIXTIME("
                        + random.nextInt(1, Integer.MAX_VALUE) + "))");
            }
            // Leaves the auto-increment counter ahead of the rows.
            db.execute("DELETE FROM " + table + " WHERE id > 4");
            if (engine.equals("InnoDB")) {
                tables.add(table);
            }
        }

        return tables;
    }

    private void withGlobalSettings(List<String> settings, Executable work) throws Throwable {
        try {
            for (String name : settings) {
                db.execute("SET GLOBAL " + name + " = " + HOSTILE_SETTINGS.get(name));
            }
            work.execute();
        } finally {
            for (String name : settings) {
                db.execute("SET GLOBAL " + name + " = DEFAULT");
            }
        }
    }

    private void recreateDatabase() throws SQLException {
        db.execute("DROP DATABASE " + db.name(), "CREATE DATABASE " + db.name(), "USE " + db.name());
    }

    @Test
    void restoreVerifiesTablesThatBypassTheScratchEngine() throws Exception {
        db.execute(
                "CREATE TABLE dropped (id INT PRIMARY KEY, body TEXT)",
                "INSERT INTO dropped SELECT seq, REPEAT(MD5(seq), 64) FROM seq_1_to_1000", // four statements
                "CREATE TRIGGER erase BEFORE INSERT ON dropped FOR EACH ROW SET NEW.body = ''",
                "CREATE TABLE `al``tered` (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_3",
                "CREATE TABLE patched (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_3");
        String original = db.dump();
        JsonNode backup = db.backups().run("/v1/backups", "{'node':'node1'}");
        db.execute("DROP TABLE dropped", "ALTER TABLE `al``tered` ADD n INT", "DELETE FROM patched WHERE id = 2");
        Path manifest =
                Layout.of(cluster.node(0)).dumps().resolve(backup.path("id").asText() + ".json");
        String intact = Files.readString(manifest);

        Files.writeString(manifest, intact.replace(backup.path("sha256").asText(), "0".repeat(64)));
        assertRestoreChangesNothing(backup, "does not match its manifest");

        Files.writeString(manifest, intact);
        db.restore(backup);
        assertThat(db.dump()).isEqualTo(original);

        db.execute("DROP TABLE dropped");
        Files.writeString(manifest, intact.replaceFirst("(?s)(\"dropped\".*?\"sum\" : \")", "$1-"));
        assertRestoreChangesNothing(backup, "dropped differ from the manifest");
        Files.writeString(manifest, intact); // Other tests may replay the history from this backup.
    }

    private void assertRestoreChangesNothing(JsonNode backup, String error) throws Exception {
        String before = db.dump();
        ApiClient.Response started = db.backups()
                .api()
                .send("POST", BackupClient.path(backup) + "/restore", "{'only':['" + db.name() + "']}");
        assertThat(db.backups().awaitFailure(started)).contains(error);
        Poll.until("clients write again", BackupClient.TIMEOUT, () -> {
            db.execute("DELETE FROM patched WHERE id = 0");
            return true;
        });
        assertThat(db.dump()).isEqualTo(before);
        assertThat(db.column("SHOW DATABASES LIKE 'shareddb_restore%'")).isEmpty();
    }

    @Test
    void uploadGivesTheSameResultAsTheClientProgram() throws Throwable {
        byte[] script = """
                /*!40101 SET NAMES sjis */;
                /*!50717 SET @bulk = 'SET @unused = 0' */;
                /*!50717 PREPARE s FROM @bulk */;
                /*!50717 EXECUTE s */;
                USE %s
                CREATE TABLE t (id INT PRIMARY KEY, word VARCHAR(9), at TIMESTAMP NULL) CHARSET sjis;
                INSERT INTO t VALUES (1, '予定表', '2024-05-01 20:00:00');
                INSERT INTO t VALUES (2, 'b', NULL);
                CREATE VIEW v AS SELECT id FROM elsewhere.users;
                ----------
                INSERT INTO t VALUES (3, 'a\r
                b', NULL); # a comment\r
                CREATE TABLE api_call (id INT PRIMARY KEY);
                ANALYZE TABLE api_call;
                SET @text = 'the end';
                DELIMITER '$$'
                INSERT INTO api_call VALUES (1)$$
                DELIMITER ;
                USE mysql;
                INSERT INTO %1$s.api_call VALUES (2);
                USE %1$s;
                BEGIN;
                DELETE FROM t
                """.formatted(db.name()).getBytes(Charset.forName("Shift_JIS"));
        db.execute("CREATE DATABASE elsewhere", "CREATE TABLE elsewhere.users (id INT PRIMARY KEY)");
        withGlobalSettings(List.of("time_zone"), () -> {
            db.load(script, "sjis");
            String expected = db.dump();
            recreateDatabase();
            db.restore(db.upload(script));
            assertThat(db.dump()).isEqualTo(expected);
        });
    }

    @Test
    void backupWithAViewDefinedByTheOperatorCanBeUploaded() throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, gone INT)",
                "INSERT INTO t VALUES (1, 1)",
                "CREATE VIEW named AS SELECT 'shareddb_operator' AS account",
                "CREATE TRIGGER broken BEFORE INSERT ON t FOR EACH ROW SET NEW.gone = 1",
                "ALTER TABLE t DROP gone");
        String sql = "CREATE VIEW " + db.name() + ".v AS SELECT id FROM " + db.name() + ".t";
        var created = cluster.leader().send("POST", "/v1/query", "{\"write\":true,\"sql\":\"" + sql + "\"}");
        assertThat(created.statusCode()).as(created.body()).isEqualTo(200);
        byte[] file = db.backups().download(BackupClient.path(db.backups().run("/v1/backups", "")) + "/file", 0);
        recreateDatabase();
        db.restore(db.upload(file));
        assertThat(db.column("SELECT id FROM v")).containsExactly("1");
    }

    @Test
    void rollbackRestoresAnEnabledEventAndTheCounterOfATruncatedTable() throws Exception {
        db.backups().run("/v1/backups", "");
        db.execute(
                "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY)",
                "INSERT INTO t VALUES (1), (2), (5)",
                "DELETE FROM t WHERE id = 5",
                "CREATE EVENT cleanup ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM t");
        String seq = db.awaitSeq();
        db.execute("DROP EVENT cleanup", "TRUNCATE t");
        db.backups().rollBack(seq, db.name());
        db.execute("INSERT INTO t VALUES (NULL)");
        assertThat(db.column("SELECT MAX(id) FROM t")).containsExactly("6");
        assertThat(db.column("SELECT status FROM information_schema.events WHERE event_schema = DATABASE()"))
                .containsExactly("ENABLED");
    }

    @Test
    void queryOfThePastUsesTheGlobalSettings() throws Throwable {
        db.execute("CREATE TABLE t (at TIMESTAMP NULL)", "INSERT INTO t VALUES ('2024-05-01 12:00:00')");
        db.backups().run("/v1/backups", "");
        withGlobalSettings(List.of("time_zone", "div_precision_increment"), () -> {
            String query = "{'sql':'SELECT at, 7 / 3 FROM " + db.name() + ".t','atSeq':'" + db.awaitSeq() + "'}";
            assertThat(db.backups().api().query(query).json().path("rows"))
                    .hasToString("[[\"2024-05-01 20:00:00\",\"2\"]]");
        });
    }

    @Test
    void replayComputesStoredColumnsInTheGlobalTimeZone() throws Throwable {
        db.execute("CREATE TABLE t (id INT PRIMARY KEY, at TIMESTAMP NULL, day DATE AS (DATE(at)) STORED)");
        withGlobalSettings(List.of("time_zone"), () -> {
            db.awaitSeq();
            db.backups().run("/v1/backups", "");
            db.execute("SET time_zone = DEFAULT", "INSERT INTO t (id, at) VALUES (1, '2024-05-02 03:00:00')");
            String query = "{'sql':'SELECT day FROM " + db.name() + ".t','atSeq':'" + db.awaitSeq() + "'}";
            db.execute("DROP TABLE t");
            assertThat(db.backups().api().query(query).json().path("rows")).hasToString("[[\"2024-05-02\"]]");
        });
    }

    @Test
    void uploadAddsRowsToExistingTablesAndNeverDiscardsANewerRow() throws Exception {
        db.execute(
                "CREATE TABLE country (code CHAR(2) PRIMARY KEY)",
                "CREATE TABLE city (id INT PRIMARY KEY, country CHAR(2),"
                        + " FOREIGN KEY (country) REFERENCES country (code))",
                "CREATE TABLE audit (id INT PRIMARY KEY)",
                "CREATE TRIGGER noted AFTER INSERT ON city FOR EACH ROW INSERT INTO audit VALUES (NEW.id)",
                "INSERT INTO country VALUES ('pl')",
                "INSERT INTO city VALUES (1, 'pl')");
        db.awaitSeq();
        JsonNode dump = db.upload("LOCK TABLES city WRITE; INSERT INTO city VALUES (2, 'pl'); UNLOCK TABLES;"
                .getBytes(StandardCharsets.US_ASCII));
        String restore = BackupClient.path(dump) + "/restore";
        db.backups().preview(restore, "{}");
        db.execute("INSERT INTO city VALUES (3, 'pl')");
        assertThat(db.backups().awaitFailure(db.backups().api().send("POST", restore, "{}")))
                .contains("has changed since the dump was loaded");
        db.restore(dump);
        db.execute("INSERT INTO city VALUES (4, 'pl')");
        for (String table : List.of("city", "audit")) {
            assertThat(db.column("SELECT id FROM " + table + " ORDER BY id")).containsExactly("1", "2", "3", "4");
        }
    }

    @Test
    void uploadCannotHideAPreparedTextInAnotherCharacterSet() throws Exception {
        String hidden = HexFormat.of().formatHex("DO 1".getBytes(StandardCharsets.US_ASCII));
        String script = "SET character_set_connection = binary; SET @s = _utf16 0x" + hidden + "; PREPARE p FROM @s;";
        BackupClient backups = db.backups();
        assertThat(backups.awaitFailure(backups.upload(script.getBytes(StandardCharsets.US_ASCII))))
                .contains("plain ASCII");
    }
}
