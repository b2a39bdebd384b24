package io.shareddb.api.v1.history;

import io.shareddb.engine.history.changes.RowChange;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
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
        return new ChangeView(
                change.table(),
                kindOf(change.before(), change.after()),
                change.key(),
                change.columns(),
                toJsonValues(change.before()),
                toJsonValues(change.after()));
    }

    /** Returns the kind of the change that has these row images. */
    static String kindOf(@Nullable Object before, @Nullable Object after) {
        if (before == null) {
            return "insert";
        }
        return after == null ? "delete" : "update";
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
        if (value instanceof byte[] bytes) {
            return Map.of("base64", Base64.getEncoder().encodeToString(bytes));
        }
        return value;
    }
}
