package io.shareddb.server.endtoend;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Generates tables with many column types and features, and random changes to them. Not thread-safe. */
record VariedTables(Random random, boolean mySql) {
    private static final String TEXT = "ELT(1 + # % 6, '', 'it''s;', '\\\\', 'é\\n', 'NULL', 'A')";
    private static final String BYTES = "UNHEX(CONCAT('00275c0d1aff', LEFT(SHA2(#, 256), 8)))";

    /** The column types, each with a value expression in which every {@code #} is replaced by a random number. */
    private static final List<Map.Entry<String, String>> COLUMNS = List.of(
            Map.entry("BIGINT UNSIGNED", "18446744073709551615 - #"),
            Map.entry("DECIMAL(40,20)", "-# / 7"),
            Map.entry("INT(5) ZEROFILL", "#"),
            Map.entry("FLOAT", "# / 3e7"),
            Map.entry("DOUBLE", "# * 1e300 / 7"),
            Map.entry("BIT(64)", "~#"),
            Map.entry("YEAR", "IF(# < 9, 0, 1990 + #)"),
            Map.entry("TINYINT", "-#"),
            Map.entry("DATE", "FROM_DAYS(730000 + #)"),
            Map.entry("TIME(6)", "SEC_TO_TIME(-# / 7)"),
            Map.entry("DATETIME(3)", "FROM_UNIXTIME(# / 8)"),
            Map.entry("CHAR(9) CHARSET latin1", TEXT),
            Map.entry("VARCHAR(9) CHARSET utf16", TEXT),
            Map.entry("TEXT", "REPEAT('😀', #)"),
            Map.entry("BINARY(12)", BYTES),
            Map.entry("BLOB", BYTES),
            Map.entry("ENUM('2','1','')", "1 + # % 3"),
            Map.entry("SET('a','b')", "# % 4"),
            Map.entry("JSON", "JSON_OBJECT('é', JSON_ARRAY(#, " + TEXT + "))"),
            Map.entry("GEOMETRY", "POINT(#, #)"),
            Map.entry("CHAR(70) CHARSET utf32", TEXT),
            Map.entry("BINARY(3)", "#"));

    List<String> schemaStatements() {
        String columns = IntStream.range(0, COLUMNS.size())
                .mapToObj(i -> "c" + i + " " + COLUMNS.get(i).getKey())
                .collect(Collectors.joining(", "));
        List<String> statements = new ArrayList<>(List.of(
                "CREATE TABLE types (id INT AUTO_INCREMENT PRIMARY KEY, " + columns
                        + ", twice INT AS (c2 * 2) STORED, half INT AS (c2 DIV 2),"
                        + " changed TIMESTAMP(6) NULL ON UPDATE CURRENT_TIMESTAMP(6))",
                "CREATE TABLE parents (id INT PRIMARY KEY, code INT UNIQUE, CHECK (code >= 0))",
                "CREATE TABLE children (id INT PRIMARY KEY, parent INT, FOREIGN KEY (parent) REFERENCES parents"
                        + " (id) ON DELETE CASCADE)",
                "CREATE TABLE `odd ``né;` (a VARCHAR(9) COLLATE utf8mb4_general_ci, b VARBINARY(12), n INT,"
                        + " PRIMARY KEY (a, b))",
                "CREATE TABLE keyless (n INT)",
                "CREATE TABLE parts (id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 2",
                "CREATE TRIGGER second AFTER INSERT ON children FOR EACH ROW BEGIN INSERT INTO keyless VALUES (1); END",
                "CREATE TRIGGER first AFTER INSERT ON children FOR EACH ROW PRECEDES second INSERT INTO keyless"
                        + " VALUES (2)",
                "CREATE FUNCTION tag() RETURNS TEXT DETERMINISTIC RETURN 'é;;'",
                "CREATE VIEW inner_view AS SELECT id, tag() AS tag FROM parents",
                "CREATE VIEW above AS SELECT * FROM inner_view",
                "CREATE EVENT yearly ON SCHEDULE EVERY 1 YEAR STARTS '2037-01-01' DO DELETE FROM keyless"));
        if (!mySql) {
            statements.add("CREATE SEQUENCE numbers NOCACHE");
            statements.add("CREATE TABLE addresses (id UUID PRIMARY KEY, ip INET6, n INT DEFAULT NEXTVAL(numbers))");
            statements.add("CREATE TABLE versions (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING");
        }
        return statements;
    }

    String randomDml() {
        int column = random.nextInt(COLUMNS.size());
        String values = IntStream.range(0, COLUMNS.size())
                .mapToObj(i -> "c" + i + " = " + COLUMNS.get(i).getValue())
                .collect(Collectors.joining(", "));
        return expandRandomTemplate(
                "INSERT INTO types SET " + values,
                "UPDATE types SET c" + column + " = IF(# < 9, NULL, "
                        + COLUMNS.get(column).getValue() + ") WHERE id % 3 = # % 3",
                "DELETE FROM types WHERE id % 40 = #",
                "REPLACE INTO parents (id, code) VALUES (#, #), (#, #)",
                "INSERT IGNORE INTO children (id, parent) SELECT id + #, id FROM parents",
                "REPLACE INTO `odd ``né;` VALUES (IF(# % 2, 'a', " + TEXT + "), " + BYTES + ", #)",
                "DELETE FROM keyless LIMIT 2",
                "REPLACE INTO parts VALUES (# - 20)",
                mySql ? "DO 0" : "INSERT INTO addresses (id, ip) VALUES (UUID(), '::#')",
                mySql ? "DO 0" : "INSERT INTO versions VALUES (# % 3, 0) ON DUPLICATE KEY UPDATE n = #");
    }

    String randomDdl() {
        return expandRandomTemplate(
                "ALTER TABLE parents COMMENT '#'",
                "ALTER TABLE children COMMENT '#'",
                "TRUNCATE parts",
                "CREATE TABLE IF NOT EXISTS passing (id INT PRIMARY KEY, n INT DEFAULT #)",
                "DROP TABLE IF EXISTS passing",
                "CREATE OR REPLACE VIEW above AS SELECT id + # AS n FROM inner_view",
                "ALTER USER varied IDENTIFIED BY 'p#'",
                "GRANT SELECT ON parts TO varied",
                "ALTER EVENT yearly DO DELETE FROM keyless LIMIT #");
    }

    private String expandRandomTemplate(String... templates) {
        return Pattern.compile("#")
                .matcher(templates[random.nextInt(templates.length)])
                .replaceAll(placeholder -> String.valueOf(random.nextInt(40)));
    }
}
