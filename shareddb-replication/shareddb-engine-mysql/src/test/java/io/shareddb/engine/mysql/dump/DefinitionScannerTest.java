package io.shareddb.engine.mysql.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.dump.SchemaObject.Kind;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DefinitionScannerTest {
    @ParameterizedTest
    @ValueSource(strings = {"'a\\'#'", "\"/*\"", "`a\\`", "a$b", "-- '", "# '\n1", "/* ' */", "/*+ BKA(`t`) */"})
    void quotesAndCommentsAreSafe(String sql) {
        assertThat(isSafe(Kind.PROCEDURE, "", sql)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\! ls", "#\nDelimiter x", "1--1", "$a$", "[a]", "/* /* */", "/*+ ' */", "'\\\n'", "'a"})
    void commandsAndAmbiguousTextsAreUnsafe(String sql) {
        assertThat(isSafe(Kind.PROCEDURE, "", sql)).isFalse();
    }

    @Test
    void onlyTheEngineMayWriteVersionedComments() {
        assertThat(isSafe(Kind.TABLE, "", "/*!50100 'a' */")).isTrue();
        assertThat(isSafe(Kind.TABLE, "", "/*!50100 'a' # */")).isFalse();
        assertThat(isSafe(Kind.PROCEDURE, "", "/*!50100 'a' */")).isFalse();
    }

    @Test
    void sqlModeDecidesWhatABackslashMeans() {
        assertThat(isSafe(Kind.PROCEDURE, "", "'a\\'")).isFalse();
        assertThat(isSafe(Kind.PROCEDURE, "NO_BACKSLASH_ESCAPES", "'a\\'")).isTrue();
        assertThat(isSafe(Kind.PROCEDURE, "", "\"a\\b\"")).isTrue();
        assertThat(isSafe(Kind.PROCEDURE, "ANSI_QUOTES", "\"a\\b\"")).isFalse();
    }

    private static boolean isSafe(Kind kind, String sqlMode, String sql) {
        SchemaObject object = new SchemaObject(kind, "shop", "a", "a", "SET sql_mode = '" + sqlMode + "'", sql);
        return DefinitionScanner.isSafeForClients(object, sql.getBytes(StandardCharsets.UTF_8));
    }
}
