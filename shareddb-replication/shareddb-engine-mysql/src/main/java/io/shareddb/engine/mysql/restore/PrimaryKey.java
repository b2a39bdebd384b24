package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.mysql.admin.Columns;
import io.shareddb.engine.mysql.copy.TableCopy;
import io.shareddb.engine.mysql.dump.Row;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.dump.Spool;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * The key on which two versions of a table are merged. Both the engine and this class order numbers by value and all
 * other types by bytes. If the two orders differ, the merge deletes and inserts more rows than necessary, but its
 * result is still correct.
 *
 * @param positions the indexes of the key columns in {@code table}
 */
record PrimaryKey(TableCopy table, List<Integer> positions) {
    private static final Set<String> INEXACT_TYPES = Set.of("float", "double", Columns.GENERATED);
    private static final Set<String> ORDERED_BY_BYTES = Set.of("binary", "varbinary", "date", "datetime", "timestamp");
    private static final int MAX_BYTES = 4096;

    /**
     * Returns the table's key, or empty if individual rows cannot be identified exactly or cannot be changed in a
     * transaction.
     */
    static Optional<PrimaryKey> of(SchemaObject object, TableCopy table) {
        List<String> key = object.definition().primaryKey();
        if (key.isEmpty()
                || !table.table().isTransactional()
                || table.table().isVersioned()
                || object.sql().contains(" WITHOUT OVERLAPS")) {
            return Optional.empty();
        }
        List<Integer> positions = key.stream()
                .map(Quoting::identifier)
                .map(table.columns().names()::indexOf)
                .toList();
        boolean exact = positions.stream()
                .allMatch(position -> position >= 0
                        && !INEXACT_TYPES.contains(table.columns().types().get(position)));
        return exact ? Optional.of(new PrimaryKey(table, positions)) : Optional.empty();
    }

    /** Returns a view of the table that is read in the order of {@link #compare}. */
    TableCopy ordered() {
        String order = positions.stream()
                .map(position -> Row.isNumber(type(position)) || ORDERED_BY_BYTES.contains(type(position))
                        ? name(position)
                        : "CAST(" + name(position) + " AS BINARY)")
                .collect(Collectors.joining(", ", " ORDER BY ", ""));
        return new TableCopy(table.table(), table.size(), table.columns(), order);
    }

    int compare(Row one, Row other) throws IOException {
        for (int position : positions) {
            byte[] left = one.column(position, MAX_BYTES).orElseThrow();
            byte[] right = other.column(position, MAX_BYTES).orElseThrow();
            if (!Arrays.equals(left, right)) {
                return Row.isNumber(type(position))
                        ? parseNumber(left).compareTo(parseNumber(right))
                        : Arrays.compareUnsigned(left, right);
            }
        }
        return 0;
    }

    /** Writes the condition that selects {@code row}. */
    void writeCondition(Row row, Spool out) throws IOException {
        String separator = "";
        for (int position : positions) {
            out.write(separator + name(position) + "=");
            out.write(row.literal(position));
            separator = " AND ";
        }
    }

    /** Returns the query for the current version of {@code row}. */
    String selectSql(Row row) throws IOException {
        StringJoiner query = new StringJoiner(" AND ", table.query() + " WHERE ", " LIMIT 1");
        for (int position : positions) {
            byte[] value = row.column(position, MAX_BYTES).orElseThrow();
            query.add(name(position) + "="
                    + (Row.isNumber(type(position))
                            ? parseNumber(value).toPlainString()
                            : "_binary X'" + HexFormat.of().formatHex(value) + "'"));
        }
        return query.toString();
    }

    private static BigDecimal parseNumber(byte[] digits) {
        return new BigDecimal(new String(digits, StandardCharsets.US_ASCII));
    }

    private String name(int position) {
        return table.columns().names().get(position);
    }

    private String type(int position) {
        return table.columns().types().get(position);
    }
}
