package io.shareddb.proxy.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.managed.ManagedEngine;
import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClassificationCacheTest {
    private static final int ITERATIONS = 20_000;

    private static final List<String> PREFIXES = List.of(
            "SELECT ",
            "select c FROM sbtest1 WHERE id=",
            "INSERT INTO t2 VALUES (",
            "UPDATE t SET a=",
            "DELETE ",
            "REPLACE ",
            "SELECTED ");

    /** SQL fragments that cover everything that affects a classification. */
    private static final List<String> FRAGMENTS = List.of(
            "1",
            "42",
            "0x1F",
            "1e5",
            "7abc",
            "a1",
            "t2.3",
            ".5",
            "'x'",
            "'it''s'",
            "'RELEASE_LOCK'",
            "'session_track_gtids'",
            "'SHUTDOWN'",
            "''",
            "`t1`",
            "`t``2`",
            "`processlist`",
            "now(",
            "my_function(",
            "GET_LOCK('a',1)",
            "RELEASE_LOCK('b')",
            "LAST_INSERT_ID(",
            "INTO ",
            "FOR UPDATE",
            "LOCK IN SHARE MODE",
            "NEXT VALUE FOR ",
            " ",
            ",",
            "(",
            ")",
            "=",
            "-",
            "- ",
            "+",
            "*",
            "THEN ",
            "DO ",
            "SHUTDOWN",
            "KILL 5",
            "BINLOG 'x'",
            "EXECUTE IMMEDIATE 'x'",
            "mysql.user ",
            "ssl",
            "é",
            "N'a'",
            "FROM ",
            "SET ",
            "information_schema.processlist",
            "UPDATE ",
            "\t",
            "--1",
            ";",
            "@a",
            "@@last_gtid",
            "\"b\"",
            "#",
            "/*",
            "/* note */",
            "/* note */",
            "/*! FOR UPDATE */",
            "*/",
            "\\");

    /** A cache hit returns the classification of another statement, so it must not depend on strings or numbers. */
    @Test
    void sameNormalizedSqlHasSameClassification() {
        Random random = new Random(20_261_129);
        int comparedPairs = 0;
        for (int i = 0; i < ITERATIONS; i++) {
            String text = randomSql(random);
            String other = withOtherLiterals(text, random);
            Optional<String> normalizedSql = ClassificationCache.normalize(text);
            if (normalizedSql.isEmpty() || !ClassificationCache.normalize(other).equals(normalizedSql)) {
                continue;
            }
            comparedPairs++;
            assertThat(cached(normalizedSql.get(), other))
                    .as("%s, %s", text, other)
                    .isEqualTo(cached(normalizedSql.get(), text));
            for (MySqlFlavor flavor : ManagedEngine.flavors()) {
                assertThat(flavor.statements().findRefusal(other, true).isPresent())
                        .as("%s, %s", text, other)
                        .isEqualTo(flavor.statements().findRefusal(text, true).isPresent());
            }
        }
        assertThat(comparedPairs).isGreaterThan(ITERATIONS / 10);
    }

    private static String randomSql(Random random) {
        StringBuilder text = new StringBuilder(PREFIXES.get(random.nextInt(PREFIXES.size())));
        for (int i = random.nextInt(8); i >= 0; i--) {
            text.append(FRAGMENTS.get(random.nextInt(FRAGMENTS.size())));
        }
        return text.toString();
    }

    /** Returns the text with different numbers, strings and comments. */
    private static String withOtherLiterals(String text, Random random) {
        String number = String.valueOf(random.nextInt(100_000));
        String string =
                List.of("'x'", "'DO SHUTDOWN'", "'ssl_cipher'", "'KILL'").get(random.nextInt(4));
        return text.replaceAll("\\b\\d+\\b", number)
                .replaceAll("'[^'`]*'", string)
                .replace("/* note */", random.nextBoolean() ? " " : "/* '; INTO @a FOR UPDATE */");
    }

    private static Optional<Statement> cached(String normalizedSql, String text) {
        ClassificationCache cache = new ClassificationCache();
        cache.put(normalizedSql, StatementClassifier.classify(text));
        return cache.find(normalizedSql);
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '|', delimiter = ';', textBlock = """
            SELECT c FROM sbtest1 WHERE id=1234            ; SELECT c FROM sbtest1 WHERE id=0
            SELECT c FROM `t 12` WHERE n='O''Brien' AND b=1.5; SELECT c FROM `t 12` WHERE n='''' AND b=0.0
            DELETE FROM shop.2024 WHERE shop.2024.1 = 2.5  ; DELETE FROM shop.2024 WHERE shop.2024.1 = 0.0
            insert into t values (1, -2, 0x12, 1e5, 'a')   ; insert into t values (0, -0, 0x12, 1e5, '')
            """)
    void normalizesLiterals(String text, String normalizedSql) {
        assertThat(ClassificationCache.normalize(text)).contains(normalizedSql);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT @a",
                "SELECT 1; SELECT 2",
                "SELECT 1 /* shareddb: consistency=strong */",
                "SELECT 1 /* SharedDB: consistency=strong */",
                "SELECT 1 /*! FOR UPDATE */",
                "SELECT 1 /*M! FOR UPDATE */",
                "SELECT /*+ SET_VAR(sql_mode='') */ 1",
                "SELECT 1 /* /*! FOR UPDATE */",
                "SELECT 1 /* unterminated",
                "SELECT 1 -- x",
                "SELECT 'a\\'b'",
                "SELECT \"a\"",
                "SELECT 'a",
                "SHOW STATUS LIKE 'ssl_cipher'",
                "KILL 5",
                " SELECT 1",
                ""
            })
    void doesNotNormalizeUncacheableSql(String text) {
        assertThat(ClassificationCache.normalize(text)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"BEGIN", "start transaction", "Commit", "ROLLBACK"})
    void transactionBoundariesAreCachedByTheirText(String text) {
        assertThat(ClassificationCache.normalize(text)).contains(text);
        assertThat(cached(text, text)).contains(StatementClassifier.classify(text));
        assertThat(ClassificationCache.normalize(text + "; DO 1")).isEmpty();
    }

    @Test
    void plainCommentsAreRemoved() {
        assertThat(ClassificationCache.normalize("SELECT/* User::load, it's 7 */a FROM t WHERE id = 7/* */"))
                .contains("SELECT a FROM t WHERE id = 0 ");
    }

    @Test
    void longStringsAreRemovedUnlessTheyHaveABackslash() {
        String text = "x".repeat(100_000);
        assertThat(ClassificationCache.normalize(
                        "UPDATE `a\\b` SET a = '" + text + "', b = '" + text + "' WHERE id = 7"))
                .contains("UPDATE `a\\b` SET a = '', b = '' WHERE id = 0");
        assertThat(ClassificationCache.normalize("SELECT '" + text + "', '" + text + "\\'; COMMIT; DO ''"))
                .isEmpty();
        assertThat(ClassificationCache.normalize("SELECT '" + text + "'; COMMIT"))
                .isEmpty();
        assertThat(ClassificationCache.normalize("SELECT '" + text + "'" + ", ''".repeat(1_000)))
                .isEmpty();
    }

    @Test
    void statementsThatChangePinsAreNotCached() {
        assertThat(cached("s", "SELECT GET_LOCK('a', 1)")).isEmpty();
        assertThat(cached("s", "SELECT RELEASE_LOCK('a')")).isEmpty();
        assertThat(cached("s", "SELECT my_function(1)")).isEmpty();
        assertThat(cached("s", "SELECT 1")).contains(Statement.of(Kind.READ, Target.NO_TABLES));
    }

    @Test
    void cacheSizeIsBounded() {
        ClassificationCache cache = new ClassificationCache();
        Statement read = Statement.of(Kind.READ, Target.ANY);
        String prefix = "SELECT " + "a".repeat(1_000);
        for (int i = 0; i < 5_000; i++) {
            cache.put(prefix + i, read);
        }
        assertThat(cache.find(prefix + 4_999)).contains(read);
        assertThat(IntStream.range(0, 5_000).filter(i -> cache.find(prefix + i).isPresent()))
                .hasSizeLessThan(1_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(1,-2.5,1e-7,3E+4,0x1F,NULL,null)",
                "( 'it''s' , 'a\\'b', '\\\\', '\\\\\\'', '', ';@a /* \" ')",
                "(_binary 'a\\0',x'00',b'1')",
                "(_utf8mb4 X'c3a9',_latin1'a')"
            })
    void constantRowsOfLongStatementsAreRemoved(String row) {
        String rows = row + (",\n" + row).repeat(500);
        assertThat(ClassificationCache.normalize("INSERT INTO `t` VALUES\n" + rows))
                .contains("INSERT INTO `t` VALUES (...)");
        assertThat(ClassificationCache.normalize("insert t values" + rows + " ON DUPLICATE KEY UPDATE a = f(7)"))
                .contains("insert t values (...) ON DUPLICATE KEY UPDATE a = f(0)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(GET_LOCK('a', 1))",
                "(1f(2))",
                "(NULLIF(1, 2))",
                "((SELECT 1))",
                "(@a)",
                "(1--1)",
                "(1/*)*/)",
                "(\"a\")",
                "(1); COMMIT; DO (1)",
                "('a\\\\'); COMMIT; DO ('a')"
            })
    void otherRowsPreventTheNormalizationOfLongStatements(String row) {
        String rows = "(1,'a'),".repeat(500);
        assertThat(ClassificationCache.normalize("INSERT INTO t VALUES " + rows + row + "," + rows + "(1,'a')"))
                .isEmpty();
    }

    /** The lexer must agree that the skipped text ends between two tokens and contains nothing but constants. */
    @Test
    void skippedRowsContainOnlyConstants() {
        List<String> pieces = List.of(
                "(", ")", "),(", "),(", ",", ",", "'", "'", "'a'", "\\", "1", "1", "-", ".", "e", "x", "0x", "NULL",
                " ", "f", ";", "@", "/*", "#", "_binary");
        long seed = System.nanoTime();
        Random random = new Random(seed);
        int skipped = 0;
        for (int i = 0; i < 200_000; i++) {
            StringBuilder text = new StringBuilder("(");
            for (int count = random.nextInt(9); count >= 0; count--) {
                text.append(pieces.get(random.nextInt(pieces.size())));
            }
            String sql = text.append(")").toString();
            int end = LiteralRows.skip(sql, 0);
            StringBuilder shape = new StringBuilder();
            SqlTokens tokens = new SqlTokens(sql, true);
            while (tokens.mark() < end && tokens.advanceWithComments() != SqlTokens.Kind.END) {
                shape.append(
                        tokens.kind() == SqlTokens.Kind.STRING ? "S" : sql.substring(tokens.begin(), tokens.mark()));
            }
            if (end > 0) {
                skipped++;
                assertThat(tokens.mark()).as("seed %d: %s", seed, sql).isEqualTo(end);
                assertThat(shape.toString())
                        .as("seed %d: %s", seed, sql)
                        .matches("(,?\\((,?(NULL|(_[a-z\\d]*)?x?S|-?\\d[-.xef\\d]*))+\\))+");
            }
        }
        assertThat(skipped).isGreaterThan(1_000);
    }
}
