package io.shareddb.proxy.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementDigestTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
                    SELECT a,b FROM t WHERE id=1 | SELECT a, b FROM t WHERE id = ?
                    SELECT * FROM t WHERE a>=1.5 AND b<>'x' LIMIT 10, 20 \
                    | SELECT * FROM t WHERE a >= ? AND b <> ? LIMIT ?, ?
                    SELECT COUNT(*), MAX( t.x ) FROM t | SELECT COUNT(*), MAX(t.x) FROM t
                    SELECT 1 /* trace=77 */ -- end | SELECT ?
                    SELECT a FROM t WHERE id IN (1, 2, 3) | SELECT a FROM t WHERE id IN (?, ...)
                    SELECT a FROM t WHERE id IN ('x') | SELECT a FROM t WHERE id IN (?, ...)
                    SELECT a FROM t WHERE id IN (SELECT 1) | SELECT a FROM t WHERE id IN (SELECT ?)
                    INSERT INTO t (a, b) VALUES (1, NOW()), (2, NOW()) | INSERT INTO t (a, b) VALUES (?, NOW()), ...
                    INSERT INTO t VALUES (1, 2) ON DUPLICATE KEY UPDATE a=VALUES(a) \
                    | INSERT INTO t VALUES (?, ?) ON DUPLICATE KEY UPDATE a = VALUES (a)
                    UPDATE t SET a = -5, b = b - 1 WHERE c = x'4D' | UPDATE t SET a = ?, b = b - ? WHERE c = ?
                    SELECT @x, @@global.read_only, `a b`.c FROM `a b` \
                    | SELECT @x, @@global.read_only, `a b`.c FROM `a b`
                    CREATE USER a@'%' IDENTIFIED BY 'geheim' | CREATE USER a @% IDENTIFIED BY ?
                    SELECT 'it''s', "a\\"b", _utf8mb4'x' | SELECT ?, ?, ?
                    COMMIT | COMMIT
                    """)
    void omitsValues(String sql, String digest) {
        assertThat(StatementDigest.of(sql, true)).isEqualTo(digest);
    }

    @Test
    void longStatementsGiveShortDigests() {
        String rows = "(1, 'a'), ".repeat(100_000);
        assertThat(StatementDigest.of("INSERT INTO t VALUES " + rows + "(1, 'a')", true))
                .isEqualTo("INSERT INTO t VALUES (?, ?), ...");
        assertThat(StatementDigest.of("SELECT " + "a, ".repeat(100_000) + "a", true))
                .hasSizeLessThanOrEqualTo(StatementDigest.MAX_LENGTH);
        assertThat(StatementDigest.of("SELECT '" + "secret ".repeat(100_000), true))
                .isEqualTo("SELECT ?");
    }
}
