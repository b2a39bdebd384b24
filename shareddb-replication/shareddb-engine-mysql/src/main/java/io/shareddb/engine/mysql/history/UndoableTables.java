package io.shareddb.engine.mysql.history;

import io.shareddb.engine.sql.Undo.RefusedException;
import io.shareddb.protocol.binlog.row.ColumnTypeName;
import io.shareddb.protocol.binlog.row.RowColumn;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.packet.ColumnType;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Decides whether the current definition of a table allows an undo of its logged changes. Stateless. */
final class UndoableTables {
    /** Engines log the hidden columns of long unique keys and of indexes on expressions. */
    private static final Pattern HIDDEN_COLUMN = Pattern.compile("DB_ROW_HASH_\\d+|!hidden!.*");

    private static final Pattern ROUNDED_TYPE = Pattern.compile("decimal|time|datetime|float|double");

    private UndoableTables() {}

    static boolean isHidden(String column, CurrentTable current) {
        return HIDDEN_COLUMN.matcher(column).matches() && !current.columns().contains(column);
    }

    /** Throws the result of {@code cannotUndo} unless the table allows an undo. */
    static void require(
            TableMapEvent table,
            CurrentTable current,
            boolean writesEvents,
            Function<String, RefusedException> cannotUndo) {
        if (table.columns().stream().anyMatch(column -> column.name().isEmpty())) {
            throw cannotUndo.apply("the engine's binlog contains no column names (binlog_row_metadata)");
        }
        List<String> loggedColumns = table.columns().stream()
                .map(RowColumn::name)
                .filter(column -> !isHidden(column, current))
                .toList();
        boolean sameColumns = writesEvents
                ? loggedColumns.equals(current.columns())
                : Set.copyOf(loggedColumns).equals(Set.copyOf(current.columns()));
        if (current.table().isVersioned()) {
            throw cannotUndo.apply(table.name() + " is system-versioned; read its previous rows with FOR SYSTEM_TIME");
        }
        if (!sameColumns || current.table().isView()) {
            throw cannotUndo.apply(table.name() + " no longer exists, or its columns have changed");
        }
        if (current.generated().containsAll(loggedColumns)) {
            throw cannotUndo.apply(table.name() + " has only generated columns");
        }
        if (table.columns().stream()
                .anyMatch(column ->
                        column.type() == ColumnType.SET && column.members().contains(""))) {
            throw cannotUndo.apply(table.name() + " has a SET column with an empty label, whose values are ambiguous");
        }
        if (!current.transactional()) {
            requireSamePrecision(table, current, cannotUndo);
        }
    }

    /**
     * Rejects columns whose precision has changed. Engines round numbers and times without an error, and a
     * non-transactional table would keep the rounded value.
     */
    private static void requireSamePrecision(
            TableMapEvent table, CurrentTable current, Function<String, RefusedException> cannotUndo) {
        for (RowColumn column : table.columns()) {
            int position = current.columns().indexOf(column.name());
            String loggedType = ColumnTypeName.of(column).split(" ", 2)[0];
            String currentType =
                    position < 0 ? loggedType : current.types().get(position).split(" ", 2)[0];
            if (ROUNDED_TYPE.matcher(loggedType).lookingAt()
                    && !loggedType.equals(currentType)
                    && !(loggedType.matches("float|double") && currentType.startsWith(loggedType))) {
                throw cannotUndo.apply(table.name() + " is non-transactional, and its column " + column.name()
                        + " has changed from " + loggedType + " to " + currentType);
            }
        }
    }
}
