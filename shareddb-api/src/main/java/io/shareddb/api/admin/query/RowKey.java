package io.shareddb.api.admin.query;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One row of a table by the values of its key. Immutable.
 *
 * @param columns of the key
 * @param values their text, of binary ones base64
 */
public record RowKey(List<TableStructure.Field> columns, List<String> values) {
    /** The characters that several byte sequences can map to. In {@code sjis}, the backslash is one of them. */
    private static final Pattern AMBIGUOUS = Pattern.compile("[?\\\\~\\P{ASCII}]");

    private static final int MAX_DIGITS = 400;
    private static final String MINUTES = ":[0-5]\\d(:[0-5]\\d(\\.\\d{1,6})?)?";
    private static final Pattern DATE =
            Pattern.compile("\\d{4}-(0\\d|1[0-2])-([0-2]\\d|3[01])([ T]([01]\\d|2[0-3])" + MINUTES + ")?");
    private static final Pattern TIME = Pattern.compile("-?\\d{1,3}" + MINUTES);

    /**
     * From an address: the values, encoded each by itself, with commas between them.
     *
     * @throws ProblemException if the table has no key, or another number of columns in it
     */
    public static RowKey of(TableStructure table, String encoded, UnaryOperator<String> decoder) {
        String readOnly = table.readOnly();
        if (readOnly != null) {
            throw new ProblemException(
                    new Problem(409, "no-key", "The rows of this table cannot be edited individually", readOnly));
        }
        List<TableStructure.Field> columns =
                table.key().stream().map(table::column).toList();
        List<String> parts = columns.size() == 1 ? List.of(encoded) : Arrays.asList(encoded.split(",", -1));
        if (parts.size() != columns.size()) {
            throw new ProblemException(Problem.badRequest(
                    "row: " + encoded + " (expected: values of " + String.join(",", table.key()) + ")"));
        }
        return new RowKey(columns, parts.stream().map(decoder).toList());
    }

    /** A condition with a place for each value. */
    String condition() {
        return columns.stream().map(column -> asShown(column) + " = ?").collect(Collectors.joining(" AND "));
    }

    /** Refuses a key that the API also shows for a row with other bytes, because it would address the wrong row. */
    void requireExact(Connection connection, TableStructure table) throws SQLException {
        List<String> conditions = new ArrayList<>();
        List<String> exact = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            TableStructure.Field column = columns.get(i);
            if (column.mayLoseCharacters() && AMBIGUOUS.matcher(values.get(i)).find()) {
                conditions.add("CAST(CONVERT(" + Sql.name(column.name()) + " USING utf8mb4) AS BINARY) = ?");
                exact.add(column.survivesConversion());
            } else {
                conditions.add(asShown(column) + " = ?");
            }
        }
        if (exact.isEmpty()) {
            return;
        }
        conditions.add("NOT (" + String.join(" AND ", exact) + ")");
        try (PreparedStatement statement = connection.prepareStatement(
                "SELECT 1 FROM " + table.sqlName() + " WHERE " + String.join(" AND ", conditions) + " LIMIT 1")) {
            bind(statement, 1);
            try (ResultSet row = statement.executeQuery()) {
                if (row.next()) {
                    throw new ProblemException(Problem.conflict(String.join(",", values)
                            + ": a row with this key has bytes without an exact Unicode form; change it with SQL"));
                }
            }
        }
    }

    /** Returns a column for comparisons. A {@code FLOAT} is shown with six digits, and no other number equals it. */
    static String asShown(TableStructure.Field column) {
        String name = Sql.name(column.name());
        return column.type().startsWith("float") ? "CAST(CAST(" + name + " AS CHAR) AS DOUBLE)" : name;
    }

    /** Fills the condition's places from {@code index} on; returns the one behind them. */
    int bind(PreparedStatement statement, int index) throws SQLException {
        for (int i = 0; i < columns.size(); i++) {
            bind(statement, index + i, columns.get(i), values.get(i));
        }
        return index + columns.size();
    }

    /**
     * Gives a comparison the value that {@code text} stands for. Numbers must be some: engines would take other text
     * for 0.
     */
    static void bind(PreparedStatement statement, int index, TableStructure.Field column, String text)
            throws SQLException {
        switch (column.form()) {
            case INTEGER, DECIMAL, BIT -> statement.setBigDecimal(index, number(column, text));
            case FLOAT -> statement.setDouble(index, approximate(column, text));
            case BINARY -> statement.setBytes(index, Values.bytes(column.name(), text));
            case TEXT, JSON -> statement.setString(index, checked(column, text));
        }
    }

    /** Engines compare a malformed date or time as zero, and only warn of it. */
    private static String checked(TableStructure.Field column, String text) {
        boolean date = column.type().startsWith("date") || column.type().startsWith("timestamp");
        if (date
                ? !DATE.matcher(text).matches()
                : column.type().startsWith("time") && !TIME.matcher(text).matches()) {
            throw new ProblemException(Problem.badRequest(column.name() + ": " + text + " (expected: "
                    + (date ? "2026-12-31 or 2026-12-31 23:59:59, without a time zone)" : "23:59:59)")));
        }
        return text;
    }

    /** A decimal literal would not do, because engines cut it to 65 digits and then compare another number. */
    private static double approximate(TableStructure.Field column, String text) {
        double number = number(column, text).doubleValue();
        if (Double.isInfinite(number)) {
            throw new ProblemException(Problem.badRequest(column.name() + ": " + text + " is out of range"));
        }
        return number;
    }

    private static BigDecimal number(TableStructure.Field column, String text) {
        try {
            BigDecimal number = text.length() > MAX_DIGITS ? null : new BigDecimal(text);
            if (number != null && Math.abs((long) number.scale()) <= MAX_DIGITS) {
                return number;
            }
        } catch (NumberFormatException e) {
            // told below
        }
        throw new ProblemException(
                Problem.badRequest(column.name() + ": " + text + " (expected: a number, as " + column.type() + ")"));
    }
}
