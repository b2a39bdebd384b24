package io.shareddb.engine.mysql.history;

import io.shareddb.engine.history.changes.RowChange;
import io.shareddb.engine.mysql.changes.RowValues;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A changed row, with the definition of its table at the time of the change. */
public record BinlogChange(TableMapEvent table, RowsEvent.Change change) {
    /** Returns the approximate heap size of the row values, in bytes. */
    long heapBytes() {
        return TransactionDecoder.heapBytes(change.before()) + TransactionDecoder.heapBytes(change.after());
    }

    RowChange toRowChange() {
        List<@Nullable Object> before = change.before();
        List<@Nullable Object> after = change.after();
        return new RowChange(
                table.name(),
                RowKeys.format(table, Objects.requireNonNull(after == null ? before : after)),
                IntStream.range(0, table.columns().size())
                        .mapToObj(column -> RowValues.columnName(table, column))
                        .toList(),
                convert(before),
                convert(after),
                heapBytes());
    }

    private static @Nullable List<@Nullable Object> convert(@Nullable List<@Nullable Object> row) {
        if (row == null) {
            return null;
        }
        List<@Nullable Object> values = new ArrayList<>(row.size());
        row.forEach(value -> values.add(RowValues.convert(value)));
        return values;
    }
}
