package io.shareddb.api.admin.query;

import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.sql.ColumnSql;
import io.shareddb.engine.sql.TableStructure;
import io.shareddb.engine.sql.TableStructure.Field;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Locale;

/**
 * A row filter of the form {@code column:operator:value}. Immutable.
 *
 * @param column an existing column of the table
 * @param operator the comparison to apply
 */
public record RowFilter(Field column, Operator operator, String value) {
    enum Operator {
        EQ,
        NE,
        GT,
        GE,
        LT,
        LE,
        CONTAINS,
        STARTS,
        NULL,
        NOTNULL;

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
        for (Field column : table.columns()) { // Column names may contain colons.
            for (Operator operator : Operator.values()) {
                String prefix = column.name() + ":" + operator.text();
                if (filter.startsWith(prefix + ":") || filter.equals(prefix)) {
                    return new RowFilter(
                            column, operator, filter.substring(Math.min(filter.length(), prefix.length() + 1)));
                }
            }
        }
        int colon = filter.indexOf(':');
        Field column = table.column(colon < 0 ? filter : filter.substring(0, colon));
        throw new ProblemException(Problem.badRequest("filter: " + filter + " (expected: " + column.name()
                + ":OPERATOR:VALUE with eq, ne, gt, ge, lt, le, contains, starts, null or notnull)"));
    }

    String condition() {
        ColumnSql sql = column.sql();
        return switch (operator) {
            case EQ -> sql.displayedValue() + " = ?";
            case NE -> sql.displayedValue() + " <> ?";
            case GT -> sql.displayedValue() + " > ?";
            case GE -> sql.displayedValue() + " >= ?";
            case LT -> sql.displayedValue() + " < ?";
            case LE -> sql.displayedValue() + " <= ?";
            case CONTAINS -> sql.contains();
            case STARTS -> sql.text() + " LIKE ? ESCAPE '|'";
            case NULL -> sql.quotedName() + " IS NULL";
            case NOTNULL -> sql.quotedName() + " IS NOT NULL";
        };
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
                        index, value.replace("|", "||").replace("%", "|%").replace("_", "|_") + "%");
            case EQ, NE, GT, GE, LT, LE -> RowKey.bind(statement, index, column, value);
        }
        return index + 1;
    }
}
