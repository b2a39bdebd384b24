package io.shareddb.api.v1.history;

import io.shareddb.engine.mysql.history.RowChange;
import io.shareddb.engine.mysql.history.RowKeys;
import io.shareddb.protocol.binlog.row.RowColumn;
import io.shareddb.protocol.binlog.row.RowValue;
import io.shareddb.protocol.wire.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A row that a transaction changed, in {@code GET /v1/transactions/SEQ}.
 *
 * @param table {@code database.table}
 * @param kind {@code insert}, {@code update} or {@code delete}
 * @param key the values of the primary key, joined by commas; empty if there is no primary key
 * @param columns the column names at the time of the transaction
 * @param before the old values in column order; null for an insert
 * @param after the new values in column order; null for a delete
 */
record ChangeView(
        String table,
        String kind,
        String key,
        List<String> columns,
        @Nullable List<@Nullable Object> before,
        @Nullable List<@Nullable Object> after) {
    private static final long MAX_EXACT_INTEGER = 1L << 53;

    static ChangeView of(RowChange change) {
        List<@Nullable Object> before = change.change().before();
        List<@Nullable Object> after = change.change().after();
        List<@Nullable Object> row = Objects.requireNonNull(after == null ? before : after);
        return new ChangeView(
                change.table().name(),
                change.change().kind().name().toLowerCase(Locale.ROOT),
                RowKeys.format(change.table(), row),
                columnNames(change.table().columns()),
                toJsonValues(before),
                toJsonValues(after));
    }

    /**
     * Returns the column names, with placeholders for missing ones. The binlog of an external engine may lack column
     * names.
     */
    private static List<String> columnNames(List<RowColumn> columns) {
        List<String> names = new ArrayList<>();
        for (RowColumn column : columns) {
            names.add(column.name().isEmpty() ? "column " + (names.size() + 1) : column.name());
        }
        return names;
    }

    private static @Nullable List<@Nullable Object> toJsonValues(@Nullable List<@Nullable Object> row) {
        if (row == null) {
            return null;
        }
        List<@Nullable Object> values = new ArrayList<>(row.size());
        row.forEach(value -> values.add(toJsonValue(value)));
        return values;
    }

    /** Converts a value to the JSON form that table rows use. Numbers that JavaScript would round become strings. */
    static @Nullable Object toJsonValue(@Nullable Object value) {
        if (value instanceof Long number) {
            return number >= -MAX_EXACT_INTEGER && number <= MAX_EXACT_INTEGER ? (Object) number : number.toString();
        }
        if (value instanceof BigInteger number) {
            return number.toString();
        }
        if (value instanceof BigDecimal number) {
            return number.toPlainString();
        }
        if (value instanceof Bytes bytes) {
            return Map.of("base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
        }
        return value == RowValue.ABSENT ? null : value;
    }
}
