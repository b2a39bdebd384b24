package io.shareddb.engine.mysql.history;

import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.row.JsonValue;
import io.shareddb.protocol.binlog.row.RowColumn;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.capability.CharacterSet;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.wire.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A row change that can be written back without loss. Character values are {@link Text} objects, never strings.
 *
 * @param table the table definition at the time of the change
 * @param foreignKeyChecks whether the session that made the change checked foreign keys
 * @param needsBinaryJson whether the text of a JSON value before the change lacks the types of its parts
 */
public record LosslessRowChange(
        TableMapEvent table, RowsEvent.Change change, boolean foreignKeyChecks, boolean needsBinaryJson) {
    /** The value that an {@code ENUM} stores for invalid input. Engines display it like an empty label. */
    public static final Long ENUM_ERROR = 0L;

    /** The raw bytes of a character value, with the collation ID of its column. */
    public record Text(Bytes bytes, int collation) {
        /** Decodes the text for display. Bytes without a Unicode form are lost. */
        @Override
        public String toString() {
            return CharacterSet.ofCollation(collation).decode(bytes.toByteArray());
        }
    }

    /**
     * Returns the first row changes of {@code transaction}. The result has at most {@code limit} changes and uses at
     * most about {@code maxBytes} of heap.
     */
    public static List<LosslessRowChange> readAll(TransactionRecord transaction, int limit, long maxBytes) {
        List<LosslessRowChange> changes = new ArrayList<>();
        Map<Long, TableMapEvent> tables = new HashMap<>();
        TransactionDecoder.read(transaction, Long.MAX_VALUE, new TransactionDecoder.Listener() {
            private boolean foreignKeyChecks = true;
            private long bytes;

            @Override
            public TableMapEvent decodeAs(TableMapEvent logged) {
                tables.put(logged.tableId(), logged);
                List<RowColumn> columns = logged.columns().stream()
                        .map(LosslessRowChange::rawColumn)
                        .toList();
                return new TableMapEvent(logged.tableId(), logged.database(), logged.table(), columns, logged.key());
            }

            @Override
            public void onForeignKeyChecks(boolean enabled) {
                foreignKeyChecks = enabled;
            }

            @Override
            public void onRow(TableMapEvent rawTable, RowsEvent.Change raw) {
                if (!isDone()) {
                    TableMapEvent table = tables.getOrDefault(rawTable.tableId(), rawTable);
                    bytes += TransactionDecoder.heapBytes(raw.before()) + TransactionDecoder.heapBytes(raw.after());
                    changes.add(new LosslessRowChange(
                            table,
                            new RowsEvent.Change(
                                    raw.kind(), decodeValues(table, raw.before()), decodeValues(table, raw.after())),
                            foreignKeyChecks,
                            hasTypedJson(table, raw.before())));
                }
            }

            @Override
            public boolean isDone() {
                return changes.size() >= limit || bytes > maxBytes;
            }
        });
        return changes;
    }

    private static boolean hasTypedJson(TableMapEvent table, @Nullable List<@Nullable Object> row) {
        return row != null
                && IntStream.range(0, row.size())
                        .anyMatch(i -> table.columns().get(i).type() == ColumnType.JSON
                                && row.get(i) instanceof Bytes bytes
                                && JsonValue.read(bytes.toByteBuf()).hasSqlTypes());
    }

    private static @Nullable List<@Nullable Object> decodeValues(
            TableMapEvent table, @Nullable List<@Nullable Object> row) {
        if (row == null) {
            return null;
        }
        List<@Nullable Object> values = new ArrayList<>(row);
        for (int i = 0; i < values.size(); i++) {
            RowColumn column = table.columns().get(i);
            if (column.type() == ColumnType.JSON && values.get(i) instanceof Bytes bytes) {
                values.set(i, JsonValue.read(bytes.toByteBuf()).text());
            } else if (column.hasCharacters() && values.get(i) instanceof Bytes bytes) {
                values.set(i, new Text(bytes, column.collation()));
            } else if (column.type() == ColumnType.ENUM) {
                values.set(i, labelOf(column, values.get(i)));
            }
        }
        return values;
    }

    /**
     * Returns a copy of the column whose strings and JSON values are decoded as bytes, and whose {@code ENUM}
     * labels are decoded as numbers.
     */
    private static RowColumn rawColumn(RowColumn column) {
        if (column.type() == ColumnType.JSON) {
            return new RowColumn(column.name(), ColumnType.BLOB, column.meta(), false, Collation.BINARY, List.of());
        }
        return column.type() == ColumnType.ENUM
                ? new RowColumn(
                        column.name(), column.type(), column.meta(), column.unsigned(), column.collation(), List.of())
                : column.withRawText();
    }

    private static @Nullable Object labelOf(RowColumn column, @Nullable Object value) {
        if (value instanceof Long number && number <= column.members().size()) {
            return column.members().get(number.intValue() - 1);
        }
        return "".equals(value) ? ENUM_ERROR : value;
    }
}
