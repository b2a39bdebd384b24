package io.shareddb.api.admin.query;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Locale;

/**
 * {@code column:operator:value}: which rows to show. Immutable.
 *
 * @param column exists
 * @param operator known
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

        /** As addresses write it. */
        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Ends the request if {@code filter} names no column of {@code table}, or no operator. */
    public static RowFilter of(TableStructure table, String filter) {
        for (TableStructure.Field column : table.columns()) { // names may have colons
            for (Operator operator : Operator.values()) {
                String start = column.name() + ":" + operator.text();
                if (filter.startsWith(start + ":") || filter.equals(start)) {
                    return new RowFilter(
                            column, operator, filter.substring(Math.min(filter.length(), start.length() + 1)));
                }
            }
        }
        int colon = filter.indexOf(':');
        TableStructure.Field column = table.column(colon < 0 ? filter : filter.substring(0, colon));
        throw new ProblemException(Problem.badRequest("filter: " + filter + " (expected: " + column.name()
                + ":OPERATOR:VALUE with eq, ne, gt, ge, lt, le, contains, starts, null or notnull)"));
    }

    String condition() {
        boolean compares = operator.compareTo(Operator.LE) <= 0;
        return String.format(Locale.ROOT, operator.sql, compares ? RowKey.asShown(column) : Sql.name(column.name()));
    }

    /** Fills the condition's place, if it has one; returns the next one. */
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
