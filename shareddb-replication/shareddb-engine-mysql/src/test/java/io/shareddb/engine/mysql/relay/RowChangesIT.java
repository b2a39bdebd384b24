package io.shareddb.engine.mysql.relay;

import static io.shareddb.engine.mysql.relay.ReplicationFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.history.changes.TransactionOverview.TableCounts;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.history.BinlogChange;
import io.shareddb.engine.mysql.history.TransactionDecoder;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.row.RowColumn;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.testing.Tags;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that the history decodes rows to the same values that the engine returns. */
@Tag(Tags.CI)
class RowChangesIT {
    private static final List<String> COLUMNS = List.of(
            "t TINYINT, tu TINYINT UNSIGNED, s SMALLINT, su SMALLINT UNSIGNED, m MEDIUMINT, mu MEDIUMINT UNSIGNED",
            "i INT, iu INT UNSIGNED, b BIGINT, bu BIGINT UNSIGNED, f FLOAT, d DOUBLE",
            "n1 DECIMAL(1,0), n2 DECIMAL(10,2), n3 DECIMAL(65,30), n4 DECIMAL(18,9), n5 DECIMAL(5,5)",
            "y YEAR, da DATE, t0 TIME, t1 TIME(1), t3 TIME(3), t6 TIME(6), dt DATETIME, dt2 DATETIME(2), dt6"
                    + " DATETIME(6)",
            "ts TIMESTAMP NULL, ts4 TIMESTAMP(4) NULL",
            "c CHAR(5), cl CHAR(255) CHARACTER SET utf8mb4, v VARCHAR(20), vl VARCHAR(2000), l1 VARCHAR(9)"
                    + " CHARACTER SET latin1",
            "tt TINYTEXT, tx TEXT, ml MEDIUMTEXT, bi BINARY(4), vb VARBINARY(300), bb BLOB, lb LONGBLOB",
            "e ENUM('a', 'ö', 'it''s'), st SET('x', 'y', 'z'), b1 BIT(1), b20 BIT(20), b64 BIT(64)");

    private static final List<String> VALUES = List.of(
            "-128, 255, -32768, 65535, -8388608, 16777215, -2147483648, 4294967295, -9223372036854775808,"
                    + " 18446744073709551615,"
                    + " 1.5, -2.25e-300, 9, -12345678.90,"
                    + " 12345678901234567890123456789012345.000000000000000000000000000001,"
                    + " -0.000000001, 0.12345, 2155, '9999-12-31', '-838:59:59', '-00:00:00.1',"
                    + " '-01:00:00.001', '838:59:58.999999',"
                    + " '1000-01-01 00:00:00', '2024-02-29 23:59:59.99', '9999-12-31 23:59:59.999999',"
                    + " '1970-01-01 00:00:01',"
                    + " '2038-01-19 03:14:07.9999', 'a', REPEAT('ü', 255), '', REPEAT('€', 2000), 'é€', '',"
                    + " '\\0\\n\"', REPEAT('x', 70000),"
                    + " 'ab', X'00FF', X'', REPEAT(X'FF', 300), 'it''s', 'x,z', 1, 1048575, 18446744073709551615",
            "127, 0, 0, 1, 1, 0, 7, 8, -1, 9223372036854775808, -0.1, 3.141592653589793, -9, 0.01, -1,"
                    + " 123456789.987654321, -0.99999,"
                    + " 1901, '2026-12-21', '00:00:00', '-12:34:56.7', '00:00:00.999', '-00:00:00.000001',"
                    + " '2026-12-21 09:10:11',"
                    + " '2000-01-01 00:00:00.01', '2000-01-01 00:00:00.000001', '2026-06-21 12:00:00',"
                    + " '2001-09-09 01:46:40.0001', 'ab c',"
                    + " '', 'x', '', '', 'a', 'b', '', X'01020304', X'', X'00', '', 'a', '', 0, 0, 0");

    @TempDir
    Path directory;

    @Test
    void everyTypeDecodesToTheValueThatTheEngineReturns() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            run(leader, "CREATE DATABASE d");
            try (Connection session = leader.connectAsClient()) {
                run(session, "USE d", "SET NAMES utf8mb4", "SET time_zone='+00:00'", "SET sql_mode=''");
                run(session, "CREATE TABLE r (id INT PRIMARY KEY, " + String.join(", ", COLUMNS) + ")");
                run(session, "BEGIN");
                for (int i = 0; i < VALUES.size(); i++) {
                    run(session, "INSERT INTO r VALUES (" + i + ", " + VALUES.get(i) + ")");
                }
                run(session, "INSERT INTO r (id, da, dt, ts) VALUES (2, '0000-00-00', '0000-00-00 00:00:00', 0)");
                run(session, "COMMIT");
                List<List<@Nullable String>> expected = selectRows(session);

                List<BinlogChange> changes =
                        TransactionDecoder.changes(lastTransaction(fixture), 0, 100, Long.MAX_VALUE);
                assertThat(changes).hasSize(expected.size());
                for (int row = 0; row < expected.size(); row++) {
                    BinlogChange change = changes.get(row);
                    assertThat(change.table().name()).isEqualTo("d.r");
                    assertThat(change.table().key()).containsExactly(0);
                    assertThat(change.change().kind()).isEqualTo(RowsEvent.Kind.INSERT);
                    assertRowEquals(change, expected.get(row));
                }
                checkUpdatesDeletesAndDdl(fixture, session);
                checkFlavorSpecificTypes(fixture, session);
            }
        }
    }

    private static void checkUpdatesDeletesAndDdl(ReplicationFixture fixture, Connection session) throws Exception {
        run(session, "BEGIN", "UPDATE r SET v='new' WHERE id<2", "DELETE FROM r WHERE id=2", "COMMIT");
        TransactionOverview overview = TransactionDecoder.overview(lastTransaction(fixture), Long.MAX_VALUE);
        assertThat(overview.tables()).containsExactly(new TableCounts("d.r", 0, 2, 1));
        List<BinlogChange> second = TransactionDecoder.changes(lastTransaction(fixture), 1, 1, Long.MAX_VALUE);
        assertThat(second).hasSize(1);
        int v = second.get(0).table().columns().stream()
                .map(RowColumn::name)
                .toList()
                .indexOf("v");
        assertThat(Objects.requireNonNull(second.get(0).change().before()).get(v))
                .isEqualTo("x");
        assertThat(Objects.requireNonNull(second.get(0).change().after()).get(v))
                .isEqualTo("new");
        run(session, "ALTER TABLE r DROP COLUMN vl");
        assertThat(TransactionDecoder.overview(lastTransaction(fixture), Long.MAX_VALUE)
                        .statements())
                .extracting(TransactionOverview.LoggedStatement::text)
                .first()
                .asString()
                .contains("DROP COLUMN vl");
    }

    /** Checks the column types that exist in only one flavor. */
    private static void checkFlavorSpecificTypes(ReplicationFixture fixture, Connection session) throws Exception {
        if (EngineUnderTest.flavor().name().toLowerCase(Locale.ROOT).contains("maria")) {
            run(session, "CREATE TABLE z (id INT PRIMARY KEY, c TEXT COMPRESSED, v VARCHAR(3000) COMPRESSED)");
            run(session, "INSERT INTO z VALUES (1, REPEAT('long ', 1000), 'short')");
            assertThat(TransactionDecoder.changes(lastTransaction(fixture), 0, 1, Long.MAX_VALUE)
                            .get(0)
                            .change()
                            .after())
                    .containsExactly(1L, "long ".repeat(1000), "short");
            return;
        }
        run(session, "CREATE TABLE j (id INT PRIMARY KEY, j JSON)");
        run(
                session,
                "INSERT INTO j VALUES (1, JSON_OBJECT('a', 1, 'bc', -70000, 'd', JSON_ARRAY(true, false, null,"
                        + " 1.5, 'q\"\\\\'), 'n',"
                        + " 18446744073709551615, 'dec', 12.50, 'at', CAST('2026-12-21 09:10:11.5' AS"
                        + " DATETIME(6)), 'o', JSON_OBJECT()))",
                "INSERT INTO j SELECT 2, JSON_ARRAY(REPEAT('x', 70000), j, 1, 100000) FROM j");
        try (Statement statement = session.createStatement();
                ResultSet result = statement.executeQuery("SELECT j FROM j WHERE id=2")) {
            assertThat(result.next()).isTrue();
            assertThat(TransactionDecoder.changes(lastTransaction(fixture), 0, 1, Long.MAX_VALUE)
                            .get(0)
                            .change()
                            .after())
                    .containsExactly(2L, result.getString(1));
        }
    }

    private static TransactionRecord lastTransaction(ReplicationFixture fixture) throws Exception {
        try (TransactionCursor cursor =
                fixture.history.read(fixture.history.committed().seq())) {
            return Objects.requireNonNull(cursor.next(Duration.ofSeconds(10)));
        }
    }

    private static void assertRowEquals(BinlogChange change, List<@Nullable String> expected) {
        List<@Nullable Object> values = Objects.requireNonNull(change.change().after());
        List<RowColumn> columns = change.table().columns();
        for (int i = 0; i < columns.size(); i++) {
            Object value = values.get(i);
            String text = expected.get(i);
            String name = columns.get(i).name();
            if (value instanceof Float || value instanceof Double) {
                assertThat(Double.parseDouble(value.toString()))
                        .as(name)
                        .isEqualTo(Double.parseDouble(String.valueOf(text)));
            } else {
                assertThat(text(value)).as(name).isEqualTo(text);
            }
        }
    }

    private static @Nullable String text(@Nullable Object value) {
        if (value instanceof Bytes bytes) {
            return bytes.toHex().replace(" ", "").toUpperCase(Locale.ROOT);
        }
        return value instanceof BigDecimal number ? number.toPlainString() : value == null ? null : value.toString();
    }

    private static List<List<@Nullable String>> selectRows(Connection session) throws SQLException {
        List<String> names = new ArrayList<>();
        try (Statement statement = session.createStatement()) {
            try (ResultSet columns =
                    statement.executeQuery("SELECT column_name, data_type FROM information_schema.columns"
                            + " WHERE table_schema='d' AND table_name='r' ORDER BY ordinal_position")) {
                while (columns.next()) {
                    String name = columns.getString(1);
                    names.add(
                            switch (columns.getString(2)) {
                                case "binary", "varbinary", "blob", "longblob" -> "HEX(" + name + ")";
                                case "bit" -> "CONCAT(" + name + "+0)";
                                default -> "CONCAT(" + name + ")";
                            });
                }
            }
            List<List<@Nullable String>> rows = new ArrayList<>();
            try (ResultSet result = statement.executeQuery(
                    "SELECT " + names.stream().collect(Collectors.joining(", ")) + " FROM r ORDER BY id")) {
                while (result.next()) {
                    List<@Nullable String> row = new ArrayList<>();
                    for (int i = 1; i <= names.size(); i++) {
                        row.add(result.getString(i));
                    }
                    rows.add(row);
                }
            }
            return rows;
        }
    }
}
