package io.shareddb.api.admin.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.mysql.query.MySqlDialect;
import org.junit.jupiter.api.Test;

class NamedParametersTest {
    private static NamedParameters parse(String sql, String parameters) throws Exception {
        JsonNode json = new ObjectMapper().readTree(parameters);
        return NamedParameters.of(sql, json, new MySqlDialect());
    }

    @Test
    void namesBecomePlaceholdersInStatementOrder() throws Exception {
        NamedParameters statement = parse("SELECT :b, :a, :b WHERE x=:a", "{\"a\": 1, \"b\": \"two\"}");
        assertThat(statement.sql()).isEqualTo("SELECT ?, ?, ? WHERE x=?");
        assertThat(statement.names()).containsExactly("b", "a", "b", "a");
    }

    @Test
    void arraysBecomeLists() throws Exception {
        NamedParameters statement = parse("SELECT * FROM t WHERE id IN (:ids)", "{\"ids\": [1, 2, 3]}");
        assertThat(statement.sql()).isEqualTo("SELECT * FROM t WHERE id IN (?, ?, ?)");
        assertThat(statement.values()).hasSize(3);
    }

    @Test
    void quotedTextCommentsAndAssignmentsAreUnchanged() throws Exception {
        for (String sql : new String[] {
            "SELECT ':a', \":a\", `:a`, 'it\\'s :a', 'it''s :a'",
            "SELECT 1 -- :a\n, 2 # :a",
            "SELECT /* :a */ 1 /* :a",
            "SET @x := 1",
            "SELECT 10-- :a",
            "SELECT 6/2, '12:30:00', a:b"
        }) {
            assertThat(parse(sql, "{}").sql()).isEqualTo(sql);
        }
        assertThat(parse("SELECT 1--:a", "{\"a\": 1}").sql()).isEqualTo("SELECT 1--?");
        assertThat(parse("SELECT 6/:a", "{\"a\": 1}").sql()).isEqualTo("SELECT 6/?");
    }

    @Test
    void errorNamesTheMissingParameter() {
        assertThatThrownBy(() -> parse("SELECT :city", "{\"town\": 1}"))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining(":city");
    }
}
