package io.shareddb.api.admin.query;

import io.shareddb.engine.sql.TableStructure;

import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Locale;

/**
 * A row filter of the form {@code column:operator:value}. Immutable.
 *
 * @param column an existing column of the table
 * @param operator the comparison to apply
 */
public record RowFilter(TableStructure.Field column, Operator operator, String value) {
    enum Operator {
        EQ("%s = ?"),
        NE("%s <> ?"),
        GT("%s > ?"),
        GE("%s >= ?"),
        LT("%s < ?"),
        LE("%s <= ?"),
        CONTAINS("LOCATE(?, %s) > 0"),
        STARTS("%s LIKE CONCAT(?, '%%') ESCAPE '|'"),
        NULL("%s IS NULL"),
        NOTNULL("%s IS NOT NULL");

        private final String sql;

        Operator(String sql) {
            this.sql = sql;
        }

        /** Returns the operator's name in a URL. */
        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Parses a filter.
     *
     * @throws ProblemException if {@code filter} does not name a column of {@code table} and an operator
     */
    public static RowFilter of(TableStructure table, String filter) {
        for (TableStructure.Field column : table.columns()) { // Column names may contain colons.
            for (Operator operator : Operator.values()) {
                String prefix = column.name() + ":" + operator.text();
                if (filter.startsWith(prefix + ":") || filter.equals(prefix)) {
                    return new RowFilter(
                            column, operator, filter.substring(Math.min(filter.length(), prefix.length() + 1)));
                }
            }
        }
        int colon = filter.indexOf(':');
        TableStructure.Field column = table.column(colon < 0 ? filter : filter.substring(0, colon));
        throw new ProblemException(Problem.badRequest("filter: " + filter + " (expected: " + column.name()
                + ":OPERATOR:VALUE with eq, ne, gt, ge, lt, le, contains, starts, null or notnull)"));
    }

    String condition() {
        boolean isComparison = operator.compareTo(Operator.LE) <= 0;
        return String.format(
                Locale.ROOT,
                operator.sql,
                isComparison ? RowKey.displayedValue(column) : Sql.quoteIdentifier(column.name()));
    }

    /** Binds the condition's placeholder, if it has one, and returns the next parameter index. */
    int bind(PreparedStatement statement, int index) throws SQLException {
        switch (operator) {
            case NULL, NOTNULL -> {
                return index;
            }
            case CONTAINS -> statement.setString(index, value);
            case STARTS ->
                statement.setString(
                        index, value.replace("|", "||").replace("%", "|%").replace("_", "|_"));
            case EQ, NE, GT, GE, LT, LE -> RowKey.bind(statement, index, column, value);
        }
        return index + 1;
    }
}
