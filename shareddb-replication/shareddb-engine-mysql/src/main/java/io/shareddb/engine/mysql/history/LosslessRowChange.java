package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.row.JsonValue;
import io.shareddb.protocol.binlog.row.RowColumn;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.capability.CharacterSet;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.wire.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A row change that can be written back without loss. Character values are {@link Text} objects, never strings.
 *
 * @param table the table definition at the time of the change
 * @param foreignKeyChecks whether the session that made the change checked foreign keys
 */
public record LosslessRowChange(TableMapEvent table, RowsEvent.Change change, boolean foreignKeyChecks) {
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

    /** Returns the changes of a rows event, which stays the caller's. */
    static List<LosslessRowChange> read(ByteBuf event, TableMapEvent table) {
        boolean foreignKeyChecks = RowsEvent.checksForeignKeys(event, Checksum.CRC32);
        List<LosslessRowChange> changes = new ArrayList<>();
        RowsEvent.read(event, Checksum.CRC32, rawTable(table), raw -> {
            var change = new RowsEvent.Change(
                    raw.kind(), decodeValues(table, raw.before()), decodeValues(table, raw.after()));
            changes.add(new LosslessRowChange(table, change, foreignKeyChecks));
        });
        return changes;
    }

    /** Returns whether the text of a JSON value before a change of {@code event} lacks the types of its parts. */
    static boolean needsBinaryJson(ByteBuf event, TableMapEvent table) {
        if (table.columns().stream().noneMatch(column -> column.type() == ColumnType.JSON)) {
            return false;
        }
        List<RowsEvent.Change> changes = new ArrayList<>();
        RowsEvent.read(event, Checksum.CRC32, rawTable(table), changes::add);
        return changes.stream().anyMatch(raw -> hasTypedJson(table, raw.before()));
    }

    /** Estimates the memory that both rows use. */
    long heapBytes() {
        return heapBytes(change.before()) + heapBytes(change.after());
    }

    private static long heapBytes(@Nullable List<@Nullable Object> row) {
        long bytes = TransactionDecoder.heapBytes(row);
        if (row != null) {
            for (Object value : row) {
                bytes += value instanceof Text text ? text.bytes().length() : 0;
            }
        }
        return bytes;
    }

    private static TableMapEvent rawTable(TableMapEvent table) {
        List<RowColumn> columns =
                table.columns().stream().map(LosslessRowChange::rawColumn).toList();
        return new TableMapEvent(table.tableId(), table.database(), table.table(), columns, table.key());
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
