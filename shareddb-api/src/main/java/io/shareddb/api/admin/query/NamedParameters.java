package io.shareddb.api.admin.query;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.sql.ColumnFormat;
import io.shareddb.engine.sql.SqlDialect;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * A statement with a {@code ?} placeholder for each value. Immutable.
 *
 * @param sql the SQL for the JDBC driver
 * @param names the name of each value, for error messages
 * @param values the values in placeholder order
 */
record NamedParameters(String sql, List<String> names, List<JsonNode> values) {
    /**
     * Replaces each {@code :name} in {@code sql} with a {@code ?} placeholder. An array value gets one placeholder per
     * element, as {@code IN (:ids)} requires. Quoted text and comments are left unchanged.
     *
     * @param parameters an object with the values by name, or an array if the statement already uses {@code ?}
     *     placeholders
     */
    static NamedParameters of(String statement, JsonNode parameters, SqlDialect dialect) {
        List<String> names = new ArrayList<>();
        List<JsonNode> values = new ArrayList<>();
        if (parameters.isArray()) {
            for (JsonNode value : parameters) {
                names.add("parameter " + (names.size() + 1));
                values.add(value);
            }
            return new NamedParameters(statement, names, values);
        }
        String sql = dialect.escapeQuestionMarks(statement);
        StringBuilder text = new StringBuilder(sql.length());
        int copied = 0;
        for (int colon : dialect.findColons(sql)) {
            if (startsParameter(sql, colon)) {
                int end = colon + 1;
                while (end < sql.length() && isWordCharacter(sql.charAt(end))) {
                    end++;
                }
                text.append(sql, copied, colon)
                        .append(expandParameter(sql.substring(colon + 1, end), parameters, names, values));
                copied = end;
            }
        }
        return new NamedParameters(text.append(sql, copied, sql.length()).toString(), names, values);
    }

    private static String expandParameter(String name, JsonNode parameters, List<String> names, List<JsonNode> values) {
        JsonNode value = parameters.get(name);
        if (value == null) {
            throw new ProblemException(new Problem(
                    400,
                    "no-parameter",
                    "The parameter " + name + " has no value",
                    "the statement uses :" + name + ", but \"parameters\" does not define it"));
        }
        StringJoiner placeholders = new StringJoiner(", ");
        for (JsonNode element : value.isArray() ? value : List.of(value)) {
            names.add(name);
            values.add(element);
            placeholders.add("?");
        }
        if (placeholders.length() == 0) {
            throw new ProblemException(Problem.badRequest(name + ": [] (expected: at least one value)"));
        }
        return placeholders.toString();
    }

    private static boolean startsParameter(String sql, int index) {
        return index + 1 < sql.length()
                && isWordCharacter(sql.charAt(index + 1))
                && !Character.isDigit(sql.charAt(index + 1))
                && (index == 0 || (sql.charAt(index - 1) != ':' && !isWordCharacter(sql.charAt(index - 1))));
    }

    private static boolean isWordCharacter(char c) {
        return Character.isLetterOrDigit(c) || c == '_';
    }

    /** Binds the values to a statement that was prepared from {@link #sql}. */
    void bind(PreparedStatement statement) throws SQLException {
        for (int i = 0; i < values.size(); i++) {
            Values.bind(statement, i + 1, names.get(i), ColumnFormat.TEXT, values.get(i));
        }
    }
}
