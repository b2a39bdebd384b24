package io.shareddb.engine.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class SqlTokensTest {
    @Test
    void commentsAndMarkersAreTokensOnRequest() {
        String sql = "a /* b */ '/* c */' /*!50100 d */ -- e\n--f # g";

        assertThat(select(sql, tokens -> tokens.kind() == Kind.COMMENT))
                .containsExactly("/* b */", "/*!50100", "*/", "-- e", "# g");
    }

    @Test
    void markersDifferFromOrdinaryComments() {
        String sql = "/*! a */ /*M!100500 b */ /*M c */ /**/ #*!\n/*";

        assertThat(select(sql, SqlTokens::opensExecutableComment)).containsExactly("/*!", "/*M!100500");
        assertThat(select(sql, SqlTokens::closesExecutableComment)).containsExactly("*/", "*/");
    }

    @Test
    void skippedExecutableCommentHidesItsQuotesAndIsClosed() {
        List<String> all = select("/*!80000 it's */ 2*/* c */3", tokens -> {
            tokens.skipExecutableComment();
            return true;
        });

        assertThat(all).containsExactly("/*!80000 it's */", "2", "*", "/* c */", "3");
    }

    @Test
    void stringsNamesAndVariablesCanBeQuoted() {
        assertThat(select("a 'b' `c` @d @'e' @@f @", SqlTokens::isQuoted)).containsExactly("'b'", "`c`", "@'e'");
    }

    @Test
    void backslashInDoubleQuotesIsLiteralUnderAnsiQuotes() {
        SqlTokens tokens = new SqlTokens("\"a\\n\\\"\"b\" 'a\\n'", true, true);

        tokens.advance();
        assertThat(tokens.text()).isEqualTo("a\\n\\\"b");
        tokens.advance();
        assertThat(tokens.text()).isEqualTo("a\n");
    }

    private static List<String> select(String sql, Predicate<SqlTokens> filter) {
        List<String> selected = new ArrayList<>();
        SqlTokens tokens = new SqlTokens(sql, true);
        while (tokens.advanceWithComments() != Kind.END) {
            if (filter.test(tokens)) {
                selected.add(sql.substring(tokens.begin(), tokens.mark()));
            }
        }
        return selected;
    }
}
