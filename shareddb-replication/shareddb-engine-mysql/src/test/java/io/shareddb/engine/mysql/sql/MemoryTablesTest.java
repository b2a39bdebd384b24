package io.shareddb.engine.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryTablesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            CREATE TABLE t (a INT) ENGINE=%s                                              | MEMORY
            create or replace table t (a int) engine %s max_rows=9                        | heap
            CREATE TABLE t (engine CHAR(9) CHECK (engine = 'MEMORY')) ENGINE%s            | 'Memory'
            CREATE TABLE t ENGINE = %s SELECT * FROM s WHERE engine = 'MEMORY'            | `MEMORY`
            CREATE TABLE t (a INT) /*!50100 PARTITION BY HASH (a) (PARTITION p ENGINE = %s) */ | MEMORY
            DO 1; ALTER TABLE t ADD b INT, ENGINE=%s; SELECT 'ENGINE=MEMORY'              | MEMORY
            CREATE PROCEDURE p() BEGIN DROP TABLE t; CREATE TABLE t (a INT) ENGINE=%s; END | MEMORY
            """)
    void permanentTablesUseInnoDb(String template, String engine) {
        String expected = template.formatted(Character.isLetter(engine.charAt(0)) ? "InnoDB" : "`InnoDB`");
        assertThat(rewritten(template.formatted(engine))).isEqualTo(expected);

        StringBuilder text = new StringBuilder(template.formatted(engine));
        boolean fits = MemoryTables.rewriteInPlace(text, true, (value, index) -> text.setCharAt(index, value));
        assertThat(fits).isNotEqualTo(engine.equals("heap"));
        assertThat(text).hasToString(fits ? expected : template.formatted(engine));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE t (a INT, UNIQUE (a) USING HASH) ENGINE=MEMORY ROW_FORMAT=FIXED",
                "CREATE TABLE t (a INT) ROW_FORMAT FIXED, ENGINE=MEMORY"
            })
    void rowFormatAndKeysSuitInnoDb(String sql) {
        assertThat(rewritten(sql))
                .hasSameSizeAs(sql)
                .isEqualTo(sql.replace("MEMORY", "InnoDB")
                        .replaceAll("ROW_FORMAT(.)FIXED", "ENGINE   $1InnoDB")
                        .replace("USING HASH", " ".repeat(10)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TEMPORARY TABLE t (a INT) ENGINE=MEMORY",
                "CREATE TEMPORARY TABLE own (a INT); ALTER TABLE own ENGINE=MEMORY",
                "CREATE TABLE memory (a INT) ENGINE=MyISAM ROW_FORMAT=FIXED COMMENT 'ENGINE=MEMORY'",
                "ALTER TABLE t CHANGE engine memory INT, CHANGE COLUMN IF EXISTS engine heap INT",
                "CREATE TABLE t AS (SELECT engine memory FROM s)",
                "CREATE VIEW v AS TABLE s ORDER BY engine = 'MEMORY'",
                "CREATE TABLE t (engine memory"
            })
    void otherStatementsAreUnchanged(String sql) {
        assertThat(rewritten(sql)).isEqualTo(sql);
    }

    private static String rewritten(String sql) {
        return MemoryTables.withInnoDb(sql, true);
    }
}
