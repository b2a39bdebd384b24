package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.protocol.capability.CharacterSet;
import io.shareddb.testing.Tags;
import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that undo, the transaction history and the data API neither change nor lose a value. */
@OnFeatureCluster
class ExactValuesIT {
    private final DatabaseClient db;

    ExactValuesIT(TestCluster cluster, TestDatabase database) throws SQLException {
        db = new DatabaseClient(cluster, database);
    }

    @AfterEach
    void disconnect() throws SQLException {
        db.close();
    }

    @Test
    void dryRunOfUndoWritesNothingToANonTransactionalTable() throws Exception {
        db.execute("CREATE TABLE t (id INT PRIMARY KEY) ENGINE=MyISAM", "INSERT INTO t VALUES (1), (2)");
        String seq = db.awaitSeq();
        db.undo(seq, true);
        assertThat(db.column("SELECT id FROM t ORDER BY id")).containsExactly("1", "2");
        assertThat(db.awaitSeq()).isEqualTo(seq);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DELETE FROM t", "UPDATE t SET doc = '{}'"})
    void undoKeepsTheTypesInsideAJsonValue(String mistake) throws Exception {
        String query = "SELECT CONCAT_WS(' ', doc, JSON_TYPE(JSON_EXTRACT(doc, '$.total')),"
                + " JSON_TYPE(JSON_EXTRACT(doc, '$.at'))) FROM t";
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, doc JSON)",
                "INSERT INTO t VALUES (1, JSON_OBJECT('total', 12345678901234567.89, 'at',"
                        + " TIMESTAMP'2026-01-02 03:04:05'))");
        List<String> before = db.column(query);
        assertThat(before).singleElement().asString().contains("12345678901234567.89");

        db.execute(mistake);
        db.undoLast();

        assertThat(db.column(query)).isEqualTo(before);
    }

    @ParameterizedTest
    @Tag(Tags.MYSQL)
    @Tag(Tags.NIGHTLY)
    @CsvSource(delimiter = '|', textBlock = """
            history | UPDATE t SET doc = CAST(doc AS CHAR) WHERE id > 1
            backup  | UPDATE t SET doc = CAST(doc AS CHAR) WHERE id > 1
            backup  | DROP TABLE t
            upload  | DELETE FROM t
            replay  | TRUNCATE t
            """)
    void restoreKeepsTheTypesInsideJsonValues(String source, String mistake) throws Exception {
        db.execute(
                "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, doc JSON, note VARCHAR(9) DEFAULT 'after')",
                "CREATE TABLE s (b BLOB, m MEDIUMBLOB, l LONGBLOB, f BINARY(2), bits BIT(9), at TIMESTAMP(3), y YEAR)",
                "INSERT INTO s VALUES (REPEAT(X'ff', 60000), X'fe', '', 'c', 5, '2024-01-02 03:04:05.678', 2020)");
        for (String document : List.of(
                "NULL",
                "'null'",
                "'{\"plain\": [1, 2.5, null, true, \"base64:type249:AA==\", 5000000000, 1e300]}'",
                "CAST(12345.5 AS JSON)", // Only its type differs from that of a double.
                "JSON_ARRAY(JSON_ARRAY(JSON_ARRAY(), NULL, 1.50), JSON_OBJECT(), 'a]\", ',"
                        + " FALSE, -12345678901234567.89)",
                "JSON_OBJECT('', CAST(5 AS DECIMAL), 'é\"*/;''\\\\', CAST(7 AS UNSIGNED),"
                        + " 'a b', 5000000000, 'n', NULL)",
                "JSON_ARRAY(DATE'2024-05-01', TIME'-31:00:00.5', TIMESTAMP'2026-01-02 03:04:05', X'00ff', PI() / 7)",
                "JSON_ARRAY(b, m, l, f, bits, at, y, CAST(b AS BINARY(60000)))")) {
            db.execute("INSERT INTO t (doc) SELECT " + document + " FROM s");
        }
        db.execute("INSERT INTO t (doc) WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 500)"
                + " SELECT JSON_OBJECT('at', at, 'price', n / 4) FROM r, s");
        String query = "SELECT CONCAT_WS(' ', id, CRC32(doc), note, (SELECT GROUP_CONCAT(JSON_TYPE(v)) FROM JSON_TABLE("
                + "JSON_EXTRACT(JSON_ARRAY(doc), '$**[*]', '$**.*'), '$[*]' COLUMNS (v JSON PATH '$')) AS j))"
                + " FROM t ORDER BY id";
        List<String> original = db.column(query);
        assertThat(original.toString()).contains("DECIMAL", "TIMESTAMP", "BIT", "UNSIGNED INTEGER");
        String seq = db.awaitSeq();
        JsonNode backup = source.equals("history") ? MissingNode.getInstance() : db.backUp();
        assertThat(backup.at("/source/differences").toString()).doesNotContain(db.name());

        db.execute(mistake);
        switch (source) {
            case "backup" -> db.restore(backup);
            case "upload" -> db.restore(db.upload(db.backups().download(BackupClient.path(backup) + "/file", 0)));
            default -> db.backups().rollBack(seq, db.name());
        }

        assertThat(db.column(query)).isEqualTo(original);
    }

    @ParameterizedTest
    @Tag(Tags.MYSQL)
    @Tag(Tags.NIGHTLY)
    @CsvSource(delimiter = '|', textBlock = """
            JSON                      | JSON_ARRAY(tiny)                | copy as text
            JSON                      | JSON_ARRAY(SEC_TO_TIME(360000)) | copy as text
            DATE AS (DATE(at)) STORED | DEFAULT                         | recompute in copies
            """)
    void restoreRefusesAValueThatItCannotWriteUnlessTheLiveColumnAllowsIt(String type, String value, String consent)
            throws Exception {
        db.backUp();
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, at TIMESTAMP, tiny TINYBLOB, v " + type + ")",
                "SET time_zone = '+09:00'",
                "INSERT INTO t VALUES (1, '2024-05-02 03:00', 'a', " + value + ")");
        String seq = db.awaitSeq();
        db.execute("DELETE FROM t");

        String request = BackupClient.rollbackRequest(seq, db.name());
        assertThat(db.backups().awaitFailure(db.backups().api().send("POST", "/v1/restore", request)))
                .contains("`t`.`v` exactly", consent);
        assertThat(db.column("SELECT id FROM t")).isEmpty();

        db.execute("ALTER TABLE t MODIFY v " + type + " COMMENT '" + consent + "'");
        db.backups().rollBack(seq, db.name());
        assertThat(db.column("SELECT id FROM t")).containsExactly("1");
    }

    @ParameterizedTest
    @Tag(Tags.NIGHTLY)
    @ValueSource(strings = {"sql", "snapshot"})
    void queryOfThePastComputesStoredColumnsWithTheGlobalVariablesOfThatTime(String format) throws Exception {
        String columns = " (id INT PRIMARY KEY, at TIMESTAMP NULL, hour INT AS (HOUR(at)) STORED,"
                + " third DECIMAL(20, 10) AS (id / 3.0) STORED)";
        String insert = " (id, at) VALUES (1, '2024-05-02 03:00:00')";
        String query = Stream.of("first", "second", "third")
                .map(table -> "SELECT CONCAT_WS(SPACE(1), hour, third) FROM " + db.name() + "." + table)
                .collect(Collectors.joining(" UNION ALL "));
        try {
            db.awaitSeq();
            db.backups().run("/v1/backups", "{'format':'" + format + "'}");
            db.execute("CREATE TABLE first" + columns, "INSERT INTO first" + insert);
            db.execute("CREATE TABLE second" + columns, "CREATE TABLE third" + columns);
            setGlobal("time_zone", "'+08:00'");
            db.execute("INSERT INTO second" + insert);
            setGlobal("div_precision_increment", "12");
            db.execute("DROP TABLE third", "CREATE TABLE third" + columns, "INSERT INTO third" + insert);
            List<String> original = db.column(query);
            String seq = db.awaitSeq();
            setGlobal("time_zone", "'-05:00'");
            setGlobal("div_precision_increment", "1");
            db.execute("DROP TABLE first, second, third");
            db.awaitSeq();

            ApiClient.Response past = db.backups().api().query("{'sql':'" + query + "','atSeq':'" + seq + "'}");
            assertThat(past.json()
                            .path("rows")
                            .valueStream()
                            .map(row -> row.get(0).asText()))
                    .as(past.text())
                    .containsExactlyElementsOf(original);

            db.execute("CREATE TABLE fourth" + columns, "INSERT INTO fourth" + insert);
            List<String> hours = db.column("SELECT hour FROM fourth");
            db.awaitSeq();
            JsonNode backup = db.backups().run("/v1/backups", "{'format':'" + format + "'}");
            db.execute("DELETE FROM fourth");
            String request = "{'sql':'SELECT hour FROM " + db.name() + ".fourth','atSeq':'"
                    + backup.path("seq").asText() + "'}";
            ApiClient.Response outsideUtc = db.backups().api().query(request);
            if (backup.at("/source/differences").isEmpty()) {
                assertThat(outsideUtc.json().at("/rows/0/0").asText()).isEqualTo(hours.getFirst());
            } else {
                assertThat(outsideUtc.text()).contains("`fourth`.`hour` exactly", "create a branch");
            }
            db.execute("DROP TABLE fourth");
            db.awaitSeq();
            db.backUp(); // Later tests of this cluster need an exact backup.
        } finally {
            for (String name : List.of("time_zone", "div_precision_increment")) {
                setGlobal(name, "DEFAULT");
            }
        }
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void storedColumnHasTheGlobalPrecisionAfterTheOperatorHasOpenedItsTable() throws Exception {
        try {
            setGlobal("div_precision_increment", "12");
            db.execute("CREATE TABLE t (id INT PRIMARY KEY, third DECIMAL(20, 12) AS (id / 3) STORED)", "FLUSH TABLES");
            db.awaitSeq();
            db.backups().run("/v1/check", "{}");

            db.execute("INSERT INTO t (id) VALUES (1)");

            assertThat(db.column("SELECT third FROM t")).containsExactly("0.333333333333");
            db.execute("DROP TABLE t");
            db.awaitSeq();
        } finally {
            setGlobal("div_precision_increment", "DEFAULT");
        }
    }

    private void setGlobal(String name, String value) throws SQLException {
        db.execute("SET GLOBAL " + name + " = " + value, "SET " + name + " = DEFAULT");
    }

    @Test
    void undoRestoresBytesThatAreUndefinedInTheirCharacterSet() throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, body TEXT) CHARSET latin1",
                "INSERT INTO t VALUES (1, _latin1 X'C3818D8F909D')",
                "DELETE FROM t");
        db.undoLast();
        assertThat(db.column("SELECT HEX(body) FROM t")).containsExactly("C3818D8F909D");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            VARCHAR(99)  | 12345678901 | VARCHAR(10)
            INT          | 70000       | SMALLINT
            DECIMAL(6,3) | 1.234       | DECIMAL(6,1)
            DATETIME(3)  | 20200101100000.5 | DATETIME
            """)
    void undoIsRefusedIfTheColumnNoLongerHoldsTheValue(String before, String value, String after) throws Exception {
        for (String engine : List.of("InnoDB", "MyISAM")) {
            db.execute(
                    "CREATE TABLE t (id INT PRIMARY KEY, v " + before + ") ENGINE=" + engine,
                    "INSERT INTO t VALUES (1, " + value + ")",
                    "DELETE FROM t WHERE id = 1");
            String seq = db.awaitSeq();
            db.execute("ALTER TABLE t MODIFY v " + after);
            db.awaitSeq();
            assertThat(db.undo(seq, false).status()).as(engine).isEqualTo(409);
            assertThat(db.column("SELECT id FROM t")).as(engine).isEmpty();
            db.execute("DROP TABLE t");
        }
    }

    @ParameterizedTest
    @CsvSource({"InnoDB, STORED", "InnoDB, VIRTUAL", "MyISAM, STORED"})
    void undoIsRefusedIfTheColumnHasBecomeGenerated(String engine, String kind) throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, v INT) ENGINE=" + engine,
                "INSERT INTO t VALUES (1, 7)",
                "DELETE FROM t WHERE id = 1");
        String seq = db.awaitSeq();
        db.execute("ALTER TABLE t DROP v", "ALTER TABLE t ADD v INT AS (id + 1) " + kind);
        db.awaitSeq();
        assertThat(db.undo(seq, false).status()).isEqualTo(409);
        assertThat(db.column("SELECT id FROM t")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void undoRestoresRowsWhoseGeneratedColumnsAreUnchanged(boolean trigger) throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, n INT, s FLOAT AS (n / 3) STORED,"
                        + " v TEXT AS (CONCAT('n', n)) VIRTUAL)",
                "INSERT INTO t (id, n) VALUES (1, 7), (2, NULL)");
        if (trigger) {
            db.execute("CREATE TRIGGER noted AFTER DELETE ON t FOR EACH ROW SET @deleted = OLD.id");
        }
        for (String change : List.of("UPDATE t SET n = 8", "DELETE FROM t", "REPLACE INTO t (id, n) VALUES (1, 9)")) {
            db.execute(change);
            db.undoLast();
            assertThat(db.column("SELECT IFNULL(v, '-') FROM t ORDER BY id"))
                    .as(change)
                    .containsExactly("n7", "-");
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    void undoDistinguishesTheEnumErrorValueFromAnEmptyLabel() throws Exception {
        db.execute("CREATE TABLE t (v ENUM('', 'a'))", "INSERT IGNORE INTO t VALUES (0)", "INSERT INTO t VALUES (1)");
        db.undoLast();
        assertThat(db.column("SELECT v + 0 FROM t")).containsExactly("0");
        db.execute("INSERT INTO t VALUES (1), (2)", "DELETE FROM t WHERE v > 0");
        db.undoLast();
        db.execute("DELETE FROM t WHERE v = 0");
        assertThat(db.undo(db.awaitSeq(), false).text()).contains("ENUM error value");
        assertThat(db.column("SELECT v + 0 FROM t ORDER BY 1")).containsExactly("1", "2");
    }

    @ParameterizedTest
    @CsvSource({"cp1250, 81", "sjis, 8540"})
    void keyWithoutAUnicodeFormYieldsNoCursorAndMatchesNoOtherRow(String charset, String hex) throws Exception {
        db.execute(
                "CREATE TABLE t (k VARCHAR(9) PRIMARY KEY) COLLATE " + charset + "_bin",
                "INSERT INTO t VALUES ('?'), ('a?'), (X'" + hex + "'), (X'" + hex + "61')");
        JsonNode page = db.rows(
                "t", "limit=1&after=" + db.rows("t", "limit=2").path("next").asText());
        assertThat(page.path("more").asBoolean()).isTrue();
        assertThat(page.hasNonNull("next")).as("%s", page).isFalse();
        String rows = "/v1/databases/" + db.name() + "/tables/t/rows/";
        assertThat(db.backups().api().send("DELETE", rows + "%3F", "").status()).isEqualTo(409);
        assertThat(db.backups().api().send("DELETE", rows + "a%3F", "").status())
                .isEqualTo(200);
        assertThat(db.column("SELECT HEX(k) FROM t ORDER BY k")).containsExactly("3F", hex, hex + "61");
    }

    @Test
    void dataApiFindsVeryLargeAndVerySmallDoubles() throws Exception {
        db.execute("CREATE TABLE t (v DOUBLE PRIMARY KEY, n INT)");
        db.execute("INSERT INTO t VALUES (0, 1), (1e-100, 2), (1e300, 3)");
        assertThat(db.rows("t", "filter=v:eq:1e-100").at("/rows/0/1").asInt()).isEqualTo(2);
        assertThat(db.rows("t", "filter=v:eq:1e300").at("/rows/0/1").asInt()).isEqualTo(3);
    }

    @Test
    @Tag(Tags.MARIADB)
    void undoIsRefusedForASystemVersionedTableWithNamedPeriodColumns() throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, s TIMESTAMP(6) AS ROW START, e TIMESTAMP(6) AS ROW END,"
                        + " PERIOD FOR SYSTEM_TIME (s, e)) WITH SYSTEM VERSIONING",
                "INSERT INTO t (id) VALUES (1)",
                "DELETE FROM t");
        assertThat(db.undo(db.awaitSeq(), false).text()).contains("is system-versioned");
    }

    @Test
    @Tag(Tags.MARIADB)
    void undoDeletesRowsWhoseKeysCameFromASequence() throws Exception {
        db.execute(
                "CREATE SEQUENCE ids NOCACHE",
                "CREATE TABLE t (id INT PRIMARY KEY DEFAULT NEXTVAL(ids))",
                "INSERT INTO t VALUES (), ()");
        db.undoLast();
        db.execute("INSERT INTO t VALUES ()");
        assertThat(db.column("SELECT id FROM t")).containsExactly("3");
    }

    @Test
    void undoIgnoresTheHiddenColumnOfALongUniqueKey() throws Exception {
        String key = EngineUnderTest.isMySql() ? "((LEFT(url, 100)))" : "(url)";
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, url VARCHAR(2048), UNIQUE " + key + ")",
                "INSERT INTO t VALUES (1, 'a'), (2, 'b')",
                "DELETE FROM t");
        db.undoLast();
        assertThat(db.column("SELECT url FROM t ORDER BY id")).containsExactly("a", "b");
    }

    @Test
    void undoSkipsForeignKeyChecksIfTheTransactionDid() throws Exception {
        db.execute(
                "CREATE TABLE parents (id INT PRIMARY KEY)",
                "CREATE TABLE children (id INT PRIMARY KEY, parent INT, FOREIGN KEY (parent) REFERENCES parents (id))",
                "INSERT INTO parents VALUES (1)",
                "INSERT INTO children VALUES (2, 1)");
        db.execute("SET foreign_key_checks = 0", "BEGIN", "DELETE FROM parents", "DELETE FROM children", "COMMIT");
        db.undoLast();
        assertThat(db.column("SELECT c.id FROM children c JOIN parents p ON c.parent = p.id"))
                .containsExactly("2");
    }

    @Test
    void historyFindsARowByAKeyOfAnyType() throws Exception {
        Map<String, String> keys = new LinkedHashMap<>(Map.of(
                "BIGINT UNSIGNED", "18446744073709551615",
                "VARCHAR(9) CHARSET latin1", "é,x",
                "DECIMAL(6,2)", "1.50",
                "DATETIME(3)", "2020-01-01 10:00:00.500"));
        if (!EngineUnderTest.isMySql()) {
            keys.put("UUID", "f47ac10b-58cc-4372-a567-0e02b2c30000");
            keys.put("INET6", "2001:db8::1");
            keys.put("INET4", "10.1.2.3");
        }
        for (Map.Entry<String, String> key : keys.entrySet()) {
            String table = "t_" + key.getKey().replaceAll("\\W", "").toLowerCase(Locale.ROOT);
            db.execute(
                    "CREATE TABLE " + table + " (k " + key.getKey() + " PRIMARY KEY)",
                    "INSERT INTO " + table + " VALUES ('" + key.getValue() + "')");
            String path = "/v1/transactions?table=" + db.name() + "." + table + "&key="
                    + URLEncoder.encode(key.getValue(), StandardCharsets.UTF_8);
            assertThat(db.get(path).json().path("items")).as(key.getKey()).hasSize(1);
        }
    }

    @Test
    void changeStreamDoesNotMaskACheckOnAColumnNamedPassword() throws Exception {
        String sql = "CREATE TABLE t (id INT PRIMARY KEY, password VARCHAR(99) CHECK (password <> ''))";
        db.execute(sql);
        assertThat(db.get("/v1/changes?from=" + db.awaitSeq() + "&tables=" + db.name() + ".*")
                        .text())
                .contains(sql);
    }

    @Test
    void everyCharacterOfEveryCharacterSetIsDecodedAsTheEngineDoes() throws Exception {
        db.execute(
                "SET sql_mode = ''",
                "CREATE TABLE n (i INT PRIMARY KEY)",
                "INSERT INTO n WITH RECURSIVE r (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM r WHERE i < 255)"
                        + " SELECT i FROM r");
        String collations = EngineUnderTest.isMySql() ? "collations" : "collation_character_set_applicability";
        for (String collation : db.column("SELECT CONCAT(id, ' ', character_set_name) FROM information_schema."
                + collations + " WHERE character_set_name NOT IN ('binary', 'utf8mb3', 'utf8mb4')")) {
            String[] parts = collation.split(" ", -1);
            assertThat(CharacterSet.ofCollation(Integer.parseInt(parts[0])))
                    .as(collation)
                    .isSameAs(CharacterSet.named(parts[1]))
                    .isNotSameAs(CharacterSet.UTF8);
        }
        List<String> differences = new ArrayList<>();
        for (String charset : db.column("SELECT character_set_name FROM information_schema.character_sets"
                + " WHERE character_set_name NOT REGEXP 'binary|utf|ucs2'")) {
            String codes = "SELECT CHAR(i) AS b FROM n";
            if (charset.matches("big5|cp932|euc.*|gb.*|.jis")) {
                codes += " UNION ALL SELECT CHAR(x.i, y.i) FROM n x, n y WHERE x.i > 127 AND y.i > 63"
                        + " UNION ALL SELECT CHAR(143, x.i, y.i) FROM n x, n y WHERE x.i > 160 AND y.i > 160"
                        + " UNION ALL SELECT CHAR(x.i, 48 + y.i % 10, 129 + y.i DIV 10, 48 + z.i)"
                        + " FROM n x, n y, n z WHERE x.i BETWEEN 129 AND 131 AND z.i < 10";
            }
            String text = "CONVERT(b USING " + charset + ")";
            for (String pair : db.column("SELECT CONCAT(HEX(b), ' ', HEX(CONVERT(" + text + " USING utf8mb4))) FROM ("
                    + codes + ") codes WHERE CHAR_LENGTH(" + text + ") = 1 AND HEX(" + text + ") = HEX(b)")) {
                String[] hex = pair.split(" ", -1);
                if (hex[1].isEmpty()) {
                    continue; // MySQL converts bytes that are no character to nothing.
                }
                String decoded =
                        CharacterSet.named(charset).decode(HexFormat.of().parseHex(hex[0]));
                if (!HexFormat.of()
                        .formatHex(decoded.getBytes(StandardCharsets.UTF_8))
                        .equalsIgnoreCase(hex[1])) {
                    differences.add(charset + " " + pair + " was decoded as " + decoded);
                }
            }
        }
        assertThat(differences).isEmpty();
    }

    @Test
    void changeStreamShowsTheColumnsAndValuesOfASelect() throws Exception {
        Map<String, String> values = new LinkedHashMap<>(Map.of(
                "TEXT CHARSET latin1",
                "_latin1 X'C3816CE2809D'",
                "CHAR(9) CHARSET macroman",
                "'Genève'",
                "ENUM('Ö') CHARSET hp8",
                "1"));
        if (!EngineUnderTest.isMySql()) {
            values.putAll(Map.of("UUID", "'f47ac10b-58cc-1372-a567-0e02b2c30000'", "INET4", "'10.1.2.0'"));
            List<String> addresses = List.of(
                    "::",
                    "::1",
                    "1::",
                    "1:0:2:3:4:5:6:7",
                    "1:0:0:2:0:0:0:3",
                    "10:0:0:20:0:0:30:40",
                    "::ffff:1.2.3.4",
                    "::1.2.3.4",
                    "::ffff:0:0",
                    "::ffff:1",
                    "::1:2:3");
            addresses.forEach(address -> values.put("INET6 COMMENT '" + address + "'", "'" + address + "'"));
        }
        List<String> types = List.copyOf(values.keySet());
        List<String> names =
                IntStream.range(0, types.size()).mapToObj(i -> "c" + i).toList();
        db.execute(
                IntStream.range(0, types.size())
                        .mapToObj(i -> names.get(i) + " " + types.get(i))
                        .collect(Collectors.joining(
                                ", ",
                                "CREATE TABLE t (",
                                EngineUnderTest.isMySql() ? ", n INT, KEY ((n + 1)))" : ", n TEXT UNIQUE)")),
                "INSERT INTO t VALUES (" + String.join(", ", values.values()) + ", NULL)");
        JsonNode row = changesFrom(db.awaitSeq()).get(0).path("after");
        assertThat(row.size()).as("%s", row).isEqualTo(names.size() + 1);
        for (String name : names) {
            assertThat(db.column("SELECT CONVERT(" + name + " USING utf8mb4) FROM t"))
                    .containsExactly(row.path(name).asText());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", ", s TIMESTAMP(6) AS ROW START, e TIMESTAMP(6) AS ROW END, PERIOD FOR SYSTEM_TIME (s, e)"})
    @Tag(Tags.MARIADB)
    void changeStreamOmitsTheHistoryOfASystemVersionedTable(String period) throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, n INT" + period + ") WITH SYSTEM VERSIONING",
                "INSERT INTO t (id, n) VALUES (1, 1)");
        String from = db.awaitSeq();
        db.execute("UPDATE t SET n = 2", "DELETE FROM t", "DELETE HISTORY FROM t");
        List<JsonNode> changes = changesFrom(from);
        assertThat(changes)
                .extracting(change -> change.path("type").asText())
                .containsExactly("insert", "update", "delete");
        assertThat(changes.get(0).path("after")).hasSize(period.isEmpty() ? 2 : 4);
    }

    @Test
    @Tag(Tags.MARIADB)
    void changeStreamShowsTheStatementsOfTheClient() throws Exception {
        db.execute("CREATE TABLE t (id INT PRIMARY KEY, password TEXT)", "INSERT INTO t VALUES (1, '')");
        String from = db.awaitSeq();
        List<String> statements = List.of(
                "CREATE TABLE łódź (a INT, b INT AS (a / 2)) COMMENT 'żółć'",
                "ALTER TABLE t ADD COLUMN u CHAR(36) DEFAULT (UUID())");
        String view = "SELECT id FROM t WHERE password = 'none' AND u <> 'x'";
        db.load(
                ("SET div_precision_increment = 1; " + String.join("; ", statements) + "; CREATE VIEW v AS " + view)
                        .getBytes(Charset.forName("windows-1250")),
                "cp1250");
        List<JsonNode> changes = changesFrom(from);
        assertThat(changes)
                .extracting(change -> change.path("type").asText())
                .containsExactly("insert", "statement", "statement", "omitted", "statement");
        assertThat(changes.subList(1, 3))
                .extracting(change -> change.path("sql").asText())
                .isEqualTo(statements);
        assertThat(changes.get(4).path("sql").asText()).endsWith(view);
    }

    @Test
    void changeStreamShowsTheNumberingOfRowsWithoutAKey() throws Exception {
        db.execute("CREATE TABLE t (n INT)", "INSERT INTO t VALUES (1), (2)");
        String from = db.awaitSeq();
        String numbering = "ALTER TABLE t ADD COLUMN id INT AUTO_INCREMENT PRIMARY KEY";
        db.execute(numbering);

        assertThat(changesFrom(from))
                .extracting(change -> change.path("sql").asText().strip())
                .containsOnlyOnce(numbering);
    }

    @Test
    void createTableAsSelectHasTheSameDefinitionOnEveryEngine(TestCluster cluster) throws Exception {
        db.execute(
                "CREATE TABLE t (`größe` VARCHAR(9) DEFAULT 'a\\\\ü')",
                "INSERT INTO t VALUES ()",
                "SET NAMES latin1, sql_mode = 'NO_BACKSLASH_ESCAPES'",
                "CREATE TABLE u AS SELECT * FROM t");
        assertThat(changesFrom(db.awaitSeq()).get(0).path("sql").asText()).contains("größe");
        cluster.assertEnginesEqual();
    }

    /** Returns the row changes and statements of the test's database. */
    private List<JsonNode> changesFrom(String seq) throws Exception {
        List<JsonNode> changes = new ArrayList<>();
        for (String line : db.get("/v1/changes?from=" + seq + "&tables=" + db.name() + ".*")
                .text()
                .lines()
                .toList()) {
            JsonNode change = new ObjectMapper().readTree(line);
            if (!change.path("type").asText().matches("position|begin|schema|commit|end")) {
                changes.add(change);
            }
        }
        return changes;
    }

    @Test
    void rowsAreValidJsonAndMatchAFilterOnTheirOwnValue() throws Exception {
        db.execute(
                "CREATE TABLE t (id INT(5) ZEROFILL PRIMARY KEY, name VARCHAR(20) CHARSET latin1,"
                        + " price DOUBLE(8,2) ZEROFILL, discount FLOAT)",
                "INSERT INTO t VALUES (1, 'Müller', 12.5, 19.99)");
        JsonNode row = db.rows("t", "filter=discount:eq:19.99").at("/rows/0");
        assertThat(row.toString()).isEqualTo("[1,\"Müller\",12.5,19.99]");
    }

    @Test
    void pagesByTimestampCoverTheHourThatOccursTwice() throws Exception {
        db.execute("CREATE TABLE t (id INT PRIMARY KEY, at TIMESTAMP NOT NULL, KEY (at))", "SET time_zone = '+00:00'");
        for (int id = 1; id <= 8; id++) {
            db.execute("INSERT INTO t VALUES (" + id + ", '2024-10-26 23:30:00' + INTERVAL " + 20 * id + " MINUTE)");
        }
        db.execute("SET GLOBAL time_zone = 'Europe/Berlin'");
        try {
            List<Integer> ids = new ArrayList<>();
            String after = "";
            do {
                JsonNode page = db.rows("t", "sort=at&limit=2" + after);
                page.path("rows").forEach(row -> ids.add(row.get(0).asInt()));
                after = page.hasNonNull("next") ? "&after=" + page.get("next").asText() : "";
            } while (!after.isEmpty() && ids.size() <= 8);
            assertThat(ids).containsExactly(1, 2, 3, 4, 5, 6, 7, 8);
        } finally {
            db.execute("SET GLOBAL time_zone = DEFAULT");
        }
    }

    @Test
    void readOnlyQueryIsRefusedIfEscapingExceedsTheProxyParseLimit() throws Exception {
        String backslashes = "\\\\".repeat(450_000); // Escaping doubles each backslash.
        ApiClient.Response response = db.backups()
                .api()
                .query("{'sql':'SELECT LENGTH(:a), LENGTH(:a)','parameters':{'a':'" + backslashes + "'}}");
        // The proxy closes the connection when it refuses the query, possibly before the whole text has been sent.
        assertThat(response.status()).as(response.text()).isEqualTo(403);
    }

    @Test
    void undoThatKeepsConflictsDoesNotDeleteANewerRowWithAFormerKey() throws Exception {
        db.execute("CREATE TABLE t (id INT PRIMARY KEY, v TEXT)");
        db.execute("BEGIN", "INSERT INTO t VALUES (1, 'old')", "UPDATE t SET id = 2", "COMMIT");
        String seq = db.awaitSeq();
        db.execute("INSERT INTO t VALUES (1, 'new')");
        db.backups().api().send("POST", "/v1/transactions/" + seq + "/undo", "{'onConflict':'keep'}");
        assertThat(db.column("SELECT v FROM t ORDER BY id")).containsExactly("new", "old");
    }

    @Test
    void undoOfAKeyChangeDoesNotNullANewerReference() throws Exception {
        db.execute(
                "CREATE TABLE parents (id INT PRIMARY KEY)",
                "CREATE TABLE children (id INT PRIMARY KEY, p INT,"
                        + " FOREIGN KEY (p) REFERENCES parents (id) ON UPDATE SET NULL)",
                "INSERT INTO parents VALUES (1)",
                "UPDATE parents SET id = 2");
        String seq = db.awaitSeq();
        db.execute("INSERT INTO children VALUES (9, 2)");
        assertThat(db.undo(seq, false).status()).isEqualTo(409);
        assertThat(db.column("SELECT p FROM children")).containsExactly("2");
    }

    @Test
    void pagesSkipNoRowWhoseValuesDifferOnlyAtTheirEnd() throws Exception {
        db.execute(
                "CREATE TABLE t (id INT PRIMARY KEY, u VARCHAR(999))",
                "INSERT INTO t VALUES (1, CONCAT(REPEAT('a', 990), 'z')), (2, CONCAT(REPEAT('a', 990), 'b'))");
        JsonNode first = db.rows("t", "sort=u&limit=1");
        assertThat(first.at("/rows/0/0").asInt()).isEqualTo(2);
        assertThat(db.rows("t", "sort=u&after=" + first.path("next").asText())
                        .at("/rows/0/0")
                        .asInt())
                .isEqualTo(1);
    }

    @Test
    void rowIsFoundByTheFloatKeyThatTheApiShows() throws Exception {
        db.execute("CREATE TABLE t (k FLOAT PRIMARY KEY)", "INSERT INTO t VALUES (19.99)");
        db.awaitSeq();
        ApiClient.Response response =
                db.backups().api().send("DELETE", "/v1/databases/" + db.name() + "/tables/t/rows/19.99", "");
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        assertThat(db.column("SELECT k FROM t")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"at:gt:yesterday", "at:gt:2026-12-26T10:00:00%2B02:00", "id:gt:3&filter=id:lt:6"})
    void filterThatWouldBeMisreadIsRefused(String filter) throws Exception {
        db.execute("CREATE TABLE t (id INT PRIMARY KEY, at DATETIME)", "INSERT INTO t VALUES (1, '2026-12-26 09:00')");
        assertThat(db.rows("t", "filter=at:gt:2026-12-26").path("rows")).hasSize(1);
        String path = "/v1/databases/" + db.name() + "/tables/t/rows?filter=" + filter;
        assertThat(db.backups().api().get(path).status()).isEqualTo(400);
    }
}
