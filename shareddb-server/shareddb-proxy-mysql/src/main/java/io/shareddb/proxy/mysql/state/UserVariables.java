package io.shareddb.proxy.mysql.state;

import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletionStage;

/** Reads user variables from an engine, as assignments that restore each value with its type and collation. */
final class UserVariables {
    private static final int MAX_BYTES = 4_096;
    private static final int UNSIGNED_FLAG = 32;

    /** The first column has the variable's type. The second one has its value as a string literal. */
    @SuppressWarnings("InlineFormatString") // The template is too long for the method that fills it.
    private static final String COLUMNS = "@%1$s, CAST(CONCAT(IF(@%1$s IS NULL, CONCAT('CONVERT(NULL USING ',"
            + " CHARSET(@%1$s), ')'), CONCAT('_', CHARSET(@%1$s), ' X''', HEX(CAST(@%1$s AS BINARY)), '''')),"
            + " ' COLLATE `', COLLATION(@%1$s), '`') AS BINARY)";

    private UserVariables() {}

    /** Returns the assignments, separated by commas. The result has no value if the variables are too large. */
    static CompletionStage<InternalQuery.Result> read(Backend backend, List<String> names) {
        StringJoiner columns = new StringJoiner(", ", "SELECT ", " FROM DUAL");
        StringJoiner limit = new StringJoiner(" + ", " WHERE ", " <= " + MAX_BYTES + " LIMIT 1");
        for (String name : names) {
            columns.add(COLUMNS.formatted(name));
            limit.add("IFNULL(OCTET_LENGTH(@" + name + "), 0)");
        }
        return InternalQuery.run(backend, columns + limit.toString(), result -> assignments(names, result));
    }

    private static String assignments(List<String> names, TextResult result) {
        TextRow row = result.rows().get(0);
        StringJoiner assignments = new StringJoiner(", ");
        for (int i = 0; i < names.size(); i++) {
            ColumnDefinition column = result.columns().get(2 * i);
            String number = row.text(2 * i);
            String text = row.text(2 * i + 1);
            String integer = (column.flags() & UNSIGNED_FLAG) == 0 ? "SIGNED" : "UNSIGNED";
            String literal = switch (column.type()) {
                case ColumnType.LONG, ColumnType.LONGLONG -> "CAST(" + text + " AS " + integer + ")";
                // MySQL rounds a double that it casts to a string.
                case ColumnType.DOUBLE -> "CAST(" + (number == null ? text : "'" + number + "'") + " AS DOUBLE)";
                case ColumnType.NEWDECIMAL -> number + " * 1."; // Also for NULL and whole numbers.
                default -> text;
            };
            assignments.add("@" + names.get(i) + " = " + literal);
        }
        return assignments.toString();
    }
}
