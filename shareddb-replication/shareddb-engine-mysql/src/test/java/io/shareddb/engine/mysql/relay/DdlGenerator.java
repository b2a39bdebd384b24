package io.shareddb.engine.mysql.relay;

import java.util.List;
import java.util.Random;

/**
 * Generates random tables with a column {@code n}, and random changes to them. Many changes are invalid for their
 * table, but failed changes must also leave all engines identical. Not thread-safe.
 */
final class DdlGenerator {
    private static final List<String> TABLES = List.of(
            "(id INT AUTO_INCREMENT PRIMARY KEY, n INT)",
            "(id INT AUTO_INCREMENT PRIMARY KEY, n INT) PARTITION BY HASH (id) PARTITIONS 2",
            "(n INT, w VARCHAR(9))",
            "(n INT, w TEXT, KEY (n))");

    private static final List<String> COLUMNS = List.of(
            "CHAR(36) DEFAULT (UUID())",
            "UUID NOT NULL DEFAULT UUID() UNIQUE",
            "BIGINT UNSIGNED DEFAULT (UUID_SHORT())",
            "DOUBLE DEFAULT (RAND())",
            "DATETIME(6) DEFAULT (SYSDATE(6))",
            "TIMESTAMP(3) DEFAULT NOW(3) ON UPDATE NOW(3)",
            "BIGINT DEFAULT (NEXT VALUE FOR s)",
            "VARCHAR(99) DEFAULT (USER())",
            "INT DEFAULT (@v)",
            "DECIMAL(20, 10) DEFAULT (n / 7)",
            "INT AUTO_INCREMENT UNIQUE",
            "SERIAL",
            "BIGINT AS (n * 2) STORED",
            "BIGINT AS (n + 1) VIRTUAL",
            "ENUM('a', 'b') NOT NULL",
            "JSON DEFAULT (JSON_ARRAY(n))",
            "TEXT CHARACTER SET utf8 DEFAULT 'x'");

    /** Clauses of {@code ALTER TABLE}, in which {@code ?} is a placeholder for a column name. */
    private static final List<String> CHANGES = List.of(
            "DROP ?",
            "MODIFY ? VARCHAR(200)",
            "MODIFY n BIGINT FIRST",
            "CHANGE ? changed TEXT",
            "RENAME COLUMN ? TO renamed",
            "ALTER ? SET DEFAULT (RAND())",
            "ADD INDEX (?)",
            "ADD UNIQUE (n)",
            "ADD CHECK (n >= 0)",
            "DROP id",
            "CONVERT TO CHARACTER SET latin1",
            "ROW_FORMAT = COMPACT",
            "FORCE, ALGORITHM = COPY",
            "ORDER BY n",
            "PARTITION BY KEY (n) PARTITIONS 2",
            "ADD PARTITION PARTITIONS 1",
            "COALESCE PARTITION 1",
            "REMOVE PARTITIONING");

    private final Random random;

    DdlGenerator(long seed) {
        random = new Random(seed);
    }

    String create(String table) {
        return "CREATE TABLE " + table + " " + pick(TABLES);
    }

    String alter(String table) {
        String change = random.nextBoolean() ? "ADD ? " + pick(COLUMNS) + pick(List.of("", " FIRST")) : pick(CHANGES);
        String ignore = change.startsWith("ADD UNIQUE") ? "IGNORE " : "";
        return "ALTER " + ignore + "TABLE " + table + " " + change.replace("?", "c" + random.nextInt(4));
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
