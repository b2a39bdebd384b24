package io.shareddb.engine.mysql.changes;

import io.shareddb.protocol.binlog.row.RowValue;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.Bytes;
import org.jspecify.annotations.Nullable;

/** Converts decoded binlog rows to the form that the API shows. Stateless. */
public final class RowValues {
    private RowValues() {}

    /** Returns the name of a column, or a placeholder. The binlog of an external engine may lack column names. */
    public static String columnName(TableMapEvent table, int column) {
        String name = table.columns().get(column).name();
        return name.isEmpty() ? "column " + (column + 1) : name;
    }

    /** Converts a value to one of the types that {@link io.shareddb.engine.history.changes.RowChange} allows. */
    public static @Nullable Object convert(@Nullable Object value) {
        if (value instanceof Bytes bytes) {
            return bytes.toByteArray();
        }
        return RowValue.ABSENT.equals(value) ? null : value;
    }
}
