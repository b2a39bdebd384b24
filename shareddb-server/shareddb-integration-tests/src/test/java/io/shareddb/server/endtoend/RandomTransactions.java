package io.shareddb.server.endtoend;

import io.shareddb.junit.internal.Engines;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates random transactions over tables with many column types, with and without keys, and with foreign keys,
 * generated columns and triggers. Each transaction changes only the rows of one owner, so transactions of different
 * owners are independent.
 */
final class RandomTransactions {
    /** Each entry is a column type, followed by sample values. */
    private static final List<List<String>> COLUMNS = List.of(
            List.of("YEAR", "1901", "2155"),
            List.of("TINYINT", "-128", "127"),
            List.of("MEDIUMINT UNSIGNED", "0", "16777215"),
            List.of("BIGINT", "-9223372036854775808", "7"),
            List.of("BIGINT UNSIGNED", "18446744073709551615", "1"),
            List.of("DECIMAL(30,10)", "-12345678901234567890.0123456789", "0.5"),
            List.of("FLOAT", "0.1", "-3.3e38"),
            List.of("DOUBLE", "0.1", "1.7e308", "1.2345678901234567e-5"),
            List.of("BIT(11)", "b'10000000001'", "0"),
            List.of("DATE", "'1000-01-01'", "'2024-02-29'"),
            List.of("TIME(3)", "'-838:59:58.5'", "'00:00:01'"),
            List.of("DATETIME(6)", "'9999-12-31 23:59:59.999999'", "'2000-01-01'"),
            List.of("TIMESTAMP(2) NULL", "'2038-01-01 03:14:07.25'", "'1999-01-01'"),
            List.of("GEOMETRY", "ST_GeomFromText('POINT(1 2)')", "ST_GeomFromText('LINESTRING(0 0,1 1)')"),
            List.of("CHAR(4)", "'a'", "'A'", "''"),
            List.of("VARCHAR(300)", "'a'", "'a '", "'😀''\\\\'"),
            List.of("VARCHAR(9) CHARACTER SET latin1", "'é€'", "'E'"),
            List.of("BINARY(3)", "X'00'", "X'FF275C'"),
            List.of("BLOB", "X''", "REPEAT(X'80', 700)"),
            List.of("TEXT", "'ß'", "'ss'"),
            List.of("ENUM('x','ü')", "'x'", "'ü'"),
            List.of("SET('p','q')", "''", "'p,q'"),
            List.of("JSON", "'{\"a\": [1, 2.5, null]}'", "'\"b\"'"));

    private static final List<String> WIDE_TABLES = List.of("keyed", "keyless", "keyed_triggers", "keyless_triggers");

    private final Random random;
    private int lastId;

    RandomTransactions(Random random) {
        this.random = random;
    }

    /** Creates the tables in the current database. */
    static void createTables(Statement statement) throws SQLException {
        statement.execute("CREATE TABLE trail (owner INT, id INT, what CHAR(6))");
        statement.execute("CREATE TABLE parent (id INT PRIMARY KEY, owner INT)");
        statement.execute("CREATE TABLE child (id INT PRIMARY KEY, owner INT,"
                + " FOREIGN KEY (id) REFERENCES parent (id) ON DELETE CASCADE)");
        for (String table : WIDE_TABLES) {
            statement.execute("CREATE TABLE " + table + " (id INT, owner INT, version INT DEFAULT 0, "
                    + joinColumns(i -> "c" + i + " " + COLUMNS.get(i).get(0))
                    + ", twice INT AS (c1 * 2) VIRTUAL, more INT AS (c1 + 1) STORED"
                    + (table.startsWith("keyed") ? ", PRIMARY KEY (owner, id))" : ")"));
            if (table.endsWith("triggers")) {
                createTriggers(statement, table);
            }
        }
    }

    private static void createTriggers(Statement statement, String table) throws SQLException {
        String trigger = "CREATE TRIGGER %1$s_%2$s_%3$s %2$s %3$s ON %1$s FOR EACH ROW %4$s";
        statement.execute(trigger.formatted(table, "BEFORE", "UPDATE", "SET NEW.version = OLD.version + 1"));
        statement.execute(
                trigger.formatted(table, "AFTER", "INSERT", "INSERT INTO trail VALUES (NEW.owner, NEW.id, 'insert')"));
        statement.execute(
                trigger.formatted(table, "BEFORE", "DELETE", "INSERT INTO trail VALUES (OLD.owner, OLD.id, 'delete')"));
    }

    private static String joinColumns(IntFunction<String> column) {
        return IntStream.range(0, COLUMNS.size()).mapToObj(column).collect(Collectors.joining(", "));
    }

    /** Returns the statements of a transaction that changes at least one row. */
    List<String> next(int owner) {
        List<String> statements = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            String table = WIDE_TABLES.get(random.nextInt(WIDE_TABLES.size()));
            String where = " WHERE owner = " + owner + " AND id % 3 <> " + random.nextInt(3);
            String row = ++lastId + ", " + owner;
            statements.addAll(
                    switch (i == 0 ? 0 : random.nextInt(9)) {
                        case 0, 1, 2 ->
                            List.of("INSERT INTO " + table + " (id, owner, " + joinColumns(column -> "c" + column)
                                    + ") VALUES (" + row + ", " + joinColumns(this::randomValue) + ")");
                        case 3, 4 ->
                            List.of("UPDATE " + table + " SET "
                                    + joinColumns(column -> "c" + column + " = " + randomValue(column)) + where);
                        case 5 -> List.of("UPDATE " + table + " SET id = -id" + where);
                        case 6 -> List.of("DELETE FROM " + table + where);
                        case 7 ->
                            List.of(
                                    "INSERT INTO parent VALUES (" + row + ")",
                                    "INSERT INTO child VALUES (" + row + ")");
                        default -> List.of("DELETE FROM child" + where, "DELETE FROM parent" + where);
                    });
        }
        return statements;
    }

    private String randomValue(int column) {
        int choice = random.nextInt(COLUMNS.get(column).size());
        return choice == 0 ? "NULL" : COLUMNS.get(column).get(choice);
    }

    /** Returns all rows of the current database, sorted, with the exact bytes of their values. */
    static List<String> state(Statement statement) throws SQLException {
        List<String> rows = new ArrayList<>();
        for (String table : Engines.column(statement, "SHOW TABLES")) {
            try (ResultSet result = statement.executeQuery("SELECT * FROM " + table)) {
                while (result.next()) {
                    StringBuilder row = new StringBuilder(table);
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        byte[] value = result.getBytes(i);
                        row.append('|').append(value == null ? "NULL" : new String(value, StandardCharsets.ISO_8859_1));
                    }
                    rows.add(row.toString());
                }
            }
        }
        Collections.sort(rows);
        return rows;
    }
}
