package io.shareddb.proxy.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadOnlyRulesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 1",
                "  (SELECT 1) UNION (SELECT 2);",
                "WITH t AS (SELECT 1) SELECT * FROM t",
                "SELECT 'INTO', `into`, INSERT('a', 1, 1, 'b') FROM t -- INTO",
                "SHOW TABLES",
                "EXPLAIN DELETE FROM t",
                "SET NAMES utf8mb4",
                "SET SQL_SELECT_LIMIT=1001",
                "SET character_set_results = NULL",
                "SET SESSION shareddb_consistency = 'strong'",
                ""
            })
    void allowsReadsAndSessionSettings(String sql) {
        assertThat(ReadOnlyRules.isAllowed(sql, true)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t VALUES (1)",
                "CALL p()",
                "DO f()",
                "BEGIN",
                "COMMIT",
                "START TRANSACTION READ WRITE",
                "SELECT 1; DELETE FROM t",
                "SELECT * FROM t INTO OUTFILE '/tmp/x'",
                "SELECT id FROM t INTO @a",
                "SET SESSION TRANSACTION READ WRITE",
                "SET TRANSACTION READ WRITE",
                "SET tx_read_only = 0",
                "SET @@session.transaction_read_only = OFF",
                "SET autocommit = 1, `tx_read_only` = 0",
                "SET STATEMENT tx_read_only = 0 FOR SELECT f()",
                "SET GLOBAL max_connections = 10",
                "SET @a = f()",
                "SET sql_mode = f()",
                "SET PASSWORD = 'x'",
                "/*!99999 SELECT */ CALL p()",
                "/*M! SELECT */ CALL p()",
                "PREPARE s FROM 'DELETE FROM t'",
                "EXECUTE IMMEDIATE 'DELETE FROM t'",
                "KILL 1",
                "HANDLER t OPEN",
                "BEGIN NOT ATOMIC SELECT 1; END",
                "LOAD DATA INFILE 'x' INTO TABLE t",
                "FLUSH TABLES",
                "ANALYZE DELETE FROM t",
                "SELECT 'it\\'s'; DELETE FROM t -- '"
            })
    void rejectsStatementsThatMayWrite(String sql) {
        assertThat(ReadOnlyRules.isAllowed(sql, true)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.0", ".5", "1e0", "1.e-3", "\\N"})
    void detectsKeywordDirectlyAfterLiteral(String literal) {
        assertThat(ReadOnlyRules.isAllowed("SELECT " + literal + "INTO OUTFILE 'x'", true))
                .isFalse();
        assertThat(ReadOnlyRules.isAllowed("SELECT t.0into, " + literal + " FROM t", true))
                .isTrue();
    }
}
