package io.shareddb.protocol.binlog.row;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.capability.CharacterSet;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The {@link EventType#TABLE_MAP} event, which describes the table of the following row events.
 *
 * <pre>
 * int&lt;6&gt; table id | int&lt;2&gt; flags
 * int&lt;1&gt; length, database, 00 | int&lt;1&gt; length, table, 00
 * int&lt;lenenc&gt; column count | one type byte per column | string&lt;lenenc&gt; type metadata
 * bitmap of nullable columns
 * optional fields (names, signedness, character sets, …), each: int&lt;1&gt; kind, string&lt;lenenc&gt; data
 * </pre>
 *
 * @param tableId the id by which row events refer to the table, valid until the next table map with the same id
 * @param key the indexes in {@code columns} of the primary key; empty if the table has none or the binlog omits it
 * @see "MySQL source documentation: Table_map_event Class Reference"
 */
public record TableMapEvent(long tableId, String database, String table, List<RowColumn> columns, List<Integer> key) {
    private static final int SIGNEDNESS = 1;
    private static final int DEFAULT_CHARSET = 2;
    private static final int COLUMN_CHARSET = 3;
    private static final int COLUMN_NAME = 4;
    private static final int SET_MEMBERS = 5;
    private static final int ENUM_MEMBERS = 6;
    private static final int SIMPLE_PRIMARY_KEY = 8;
    private static final int PRIMARY_KEY_WITH_PREFIX = 9;
    private static final int ENUM_AND_SET_DEFAULT_CHARSET = 10;
    private static final int ENUM_AND_SET_COLUMN_CHARSET = 11;
    private static final int VISIBILITY = 12;

    public TableMapEvent {
        columns = List.copyOf(columns);
        key = List.copyOf(key);
    }

    /** Returns a variant whose text is decoded as bytes, and whose {@code ENUM} and {@code SET} values as numbers. */
    public TableMapEvent withRawValues() {
        List<RowColumn> raw = columns.stream()
                .map(column -> column.isEnumOrSet()
                        ? new RowColumn(column.name(), column.type(), column.meta(), false, 0, List.of())
                        : column.withRawText())
                .toList();
        return new TableMapEvent(tableId, database, table, raw, key);
    }

    /** Returns the qualified name, {@code database.table}. */
    public String name() {
        return database + "." + table;
    }

    /** Parses {@code event}. The buffer is not released and its reader index does not change. */
    public static TableMapEvent read(ByteBuf event, Checksum checksum) {
        ByteBuf body = EventHeader.body(event, checksum);
        long tableId = readInt6(body);
        Fields.skip(body, 2);
        String database = readName(body);
        String table = readName(body);
        int count = checkRange(Fields.readLengthEncodedInt(body), body.readableBytes());
        ByteBuf types = Fields.readSlice(body, count);
        ByteBuf meta = Fields.readLengthEncodedSlice(body);
        Builder builder = new Builder(count);
        for (int i = 0; i < count; i++) {
            builder.addColumn(types.readUnsignedByte(), meta);
        }
        Fields.skip(body, (count + 7) / 8);
        Map<Integer, ByteBuf> fields = new LinkedHashMap<>();
        while (body.isReadable()) {
            fields.put(Fields.readInt1(body), Fields.readLengthEncodedSlice(body));
        }
        // Only MariaDB gives geometry columns a character set. Unlike MySQL, it sends column names without visibility.
        boolean mariaDb = fields.containsKey(COLUMN_NAME) && !fields.containsKey(VISIBILITY);
        Predicate<RowColumn> hasCharset =
                column -> column.isText() || (mariaDb && column.type() == ColumnType.GEOMETRY);
        fields.forEach((kind, field) -> builder.readOptionalField(kind, field, hasCharset));
        return new TableMapEvent(tableId, database, table, builder.columns(), builder.key);
    }

    static long readInt6(ByteBuf body) {
        long low = Fields.readInt4(body);
        return low | (long) Fields.readInt2(body) << 32;
    }

    private static String readName(ByteBuf body) {
        String name = Fields.readSlice(body, Fields.readInt1(body)).toString(StandardCharsets.UTF_8);
        Fields.skip(body, 1);
        return name;
    }

    private static int checkRange(long count, int max) {
        if (count < 0 || count > max) {
            throw new MalformedPacketException("table map: count or index " + count + " (expected: 0 to " + max + ")");
        }
        return (int) count;
    }

    /** Collects the column attributes, which are spread over several parts of the event. */
    private static final class Builder {
        private final List<RowColumn> baseColumns;
        private final List<String> names = new ArrayList<>();
        private final List<Integer> key = new ArrayList<>();
        private final List<Boolean> unsigned;
        private final List<Integer> collations;
        private final List<List<Bytes>> members;

        Builder(int count) {
            baseColumns = new ArrayList<>(count);
            unsigned = new ArrayList<>(Collections.nCopies(count, false));
            collations = new ArrayList<>(Collections.nCopies(count, Collation.BINARY));
            members = new ArrayList<>(Collections.nCopies(count, List.of()));
        }

        void addColumn(int type, ByteBuf meta) {
            int realType = type;
            int value = switch (type) {
                case ColumnType.FLOAT,
                        ColumnType.DOUBLE,
                        ColumnType.BLOB,
                        ColumnType.GEOMETRY,
                        ColumnType.JSON,
                        ColumnType.VECTOR,
                        RowColumn.TIMESTAMP2,
                        RowColumn.DATETIME2,
                        RowColumn.TIME2,
                        RowColumn.BLOB_COMPRESSED -> Fields.readInt1(meta);
                case ColumnType.VARCHAR,
                        ColumnType.BIT,
                        ColumnType.NEWDECIMAL,
                        ColumnType.STRING,
                        ColumnType.ENUM,
                        ColumnType.SET,
                        ColumnType.VAR_STRING,
                        RowColumn.VARCHAR_COMPRESSED -> Fields.readInt2(meta);
                default -> 0;
            };
            boolean temporal = type == RowColumn.TIMESTAMP2 || type == RowColumn.DATETIME2 || type == RowColumn.TIME2;
            if (temporal && value > 6) {
                throw new MalformedPacketException("fraction of a second with " + value + " digits (expected: 0 to 6)");
            }
            if (type == ColumnType.STRING) {
                int first = value & 0xff;
                int length = value >> 8;
                if ((first & 0x30) == 0x30) {
                    realType = first;
                    value = length;
                } else { // The length needs ten bits, two of which are stored in the type byte.
                    realType = first | 0x30;
                    value = length | ((first & 0x30) ^ 0x30) << 4;
                }
            }
            baseColumns.add(new RowColumn("", realType, value, false, Collation.BINARY, List.of()));
        }

        void readOptionalField(int kind, ByteBuf field, Predicate<RowColumn> hasCharset) {
            switch (kind) {
                case SIGNEDNESS -> readSignedness(field);
                case DEFAULT_CHARSET -> readDefaultCollation(field, hasCharset);
                case COLUMN_CHARSET -> readColumnCollations(field, hasCharset);
                case ENUM_AND_SET_DEFAULT_CHARSET -> readDefaultCollation(field, RowColumn::isEnumOrSet);
                case ENUM_AND_SET_COLUMN_CHARSET -> readColumnCollations(field, RowColumn::isEnumOrSet);
                case COLUMN_NAME -> {
                    while (field.isReadable()) {
                        names.add(Fields.readLengthEncodedString(field));
                    }
                }
                case SET_MEMBERS -> readMembers(field, ColumnType.SET);
                case ENUM_MEMBERS -> readMembers(field, ColumnType.ENUM);
                case SIMPLE_PRIMARY_KEY -> {
                    while (field.isReadable()) {
                        key.add(readColumnIndex(field));
                    }
                }
                case PRIMARY_KEY_WITH_PREFIX -> {
                    while (field.isReadable()) {
                        key.add(readColumnIndex(field));
                        Fields.readLengthEncodedInt(field);
                    }
                }
                default -> {} // Ignore visibility, geometry types and fields added by newer servers.
            }
        }

        private int readColumnIndex(ByteBuf field) {
            return checkRange(Fields.readLengthEncodedInt(field), baseColumns.size() - 1);
        }

        /** Reads one signedness bit per numeric column, starting with the highest bit of each byte. */
        private void readSignedness(ByteBuf field) {
            int bit = 0;
            for (int column : columnIndexes(RowColumn::isNumeric)) {
                Fields.require(field, bit / 8 + 1);
                unsigned.set(column, (field.getByte(field.readerIndex() + bit / 8) & 0x80 >> bit % 8) != 0);
                bit++;
            }
        }

        private List<Integer> columnIndexes(Predicate<RowColumn> filter) {
            List<Integer> matches = new ArrayList<>();
            for (int i = 0; i < baseColumns.size(); i++) {
                if (filter.test(baseColumns.get(i))) {
                    matches.add(i);
                }
            }
            return matches;
        }

        private void readDefaultCollation(ByteBuf field, Predicate<RowColumn> filter) {
            List<Integer> indexes = columnIndexes(filter);
            int defaultCollation = (int) Fields.readLengthEncodedInt(field);
            indexes.forEach(column -> collations.set(column, defaultCollation));
            while (field.isReadable()) {
                int column = indexes.get(checkRange(Fields.readLengthEncodedInt(field), indexes.size() - 1));
                collations.set(column, (int) Fields.readLengthEncodedInt(field));
            }
        }

        private void readColumnCollations(ByteBuf field, Predicate<RowColumn> filter) {
            columnIndexes(filter).forEach(column -> collations.set(column, (int) Fields.readLengthEncodedInt(field)));
        }

        private void readMembers(ByteBuf field, int type) {
            for (int column : columnIndexes(candidate -> candidate.type() == type)) {
                int count = checkRange(Fields.readLengthEncodedInt(field), field.readableBytes());
                List<Bytes> result = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    result.add(Fields.readLengthEncodedBytes(field));
                }
                members.set(column, result);
            }
        }

        private List<String> memberNames(int column) {
            CharacterSet charset = CharacterSet.ofCollation(collations.get(column));
            return members.get(column).stream()
                    .map(name -> charset.decode(name.toByteArray()))
                    .toList();
        }

        List<RowColumn> columns() {
            List<RowColumn> result = new ArrayList<>(baseColumns.size());
            for (int i = 0; i < baseColumns.size(); i++) {
                RowColumn column = baseColumns.get(i);
                String name = i < names.size() ? names.get(i) : "";
                result.add(new RowColumn(
                        name, column.type(), column.meta(), unsigned.get(i), collations.get(i), memberNames(i)));
            }
            return result;
        }
    }
}
