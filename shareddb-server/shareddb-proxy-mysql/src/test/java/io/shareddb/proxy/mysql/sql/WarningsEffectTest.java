package io.shareddb.proxy.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WarningsEffectTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        SHOW WARNINGS;                              | KEEPS   | KEEPS
        GET DIAGNOSTICS @n = NUMBER                 | KEEPS   | KEEPS
        ROLLBACK                                    | KEEPS   | CLEARS
        SELECT EXTRACT(YEAR FROM NOW()) FROM DUAL   | KEEPS   | CLEARS
        SET @a = (SELECT MAX(id) FROM t)            | CLEARS  | CLEARS
        SELECT NEXTVAL(s)                           | CLEARS  | CLEARS
        SELECT NEXT VALUE FOR s                     | CLEARS  | CLEARS
        DROP TABLE t                                | CLEARS  | CLEARS
        SHOW WARNINGS; SELECT id FROM t             | CLEARS  | CLEARS
        TRUNCATE t                                  | CLEARS  | CLEARS
        SHOW GLOBAL VARIABLES                       | CLEARS  | CLEARS
        SHOW MASTER STATUS                          | UNKNOWN | CLEARS
        CALL p()                                    | UNKNOWN | CLEARS
        BEGIN; CALL p()                             | UNKNOWN | CLEARS
        SET STATEMENT sql_mode = DEFAULT FOR CALL p | UNKNOWN | CLEARS
        ''                                          | UNKNOWN | CLEARS
        """)
    void followsTheRulesOfEachEngine(String sql, WarningsEffect onMariaDb, WarningsEffect onMySql) {
        assertThat(WarningsEffect.of(sql, true, true)).isEqualTo(onMariaDb);
        assertThat(WarningsEffect.of(sql, true, false)).isEqualTo(onMySql);
    }
}
