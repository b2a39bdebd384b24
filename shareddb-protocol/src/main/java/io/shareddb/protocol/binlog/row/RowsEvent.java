package io.shareddb.protocol.binlog.row;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the row events {@link EventType#WRITE_ROWS}, {@link EventType#UPDATE_ROWS} and {@link EventType#DELETE_ROWS},
 * and their MariaDB variants. Stateless.
 *
 * <pre>
 * int&lt;6&gt; table id | int&lt;2&gt; flags | MySQL only: int&lt;2&gt; length including itself, extra data
 * int&lt;lenenc&gt; column count | bitmap of present columns | updates only: bitmap for the after image
 * per row image: NULL bitmap of the present columns, values; in updates, before and after images alternate
 * </pre>
 */
public final class RowsEvent {
    /** The kind of row change. */
    public enum Kind {
        INSERT,
        UPDATE,
        DELETE
    }

    /**
     * The change of one row. Values that the binlog omits are {@link RowValue#ABSENT}.
     *
     * @param before the old values, or null for an insert
     * @param after the new values, or null for a delete
     */
    public record Change(
            Kind kind,
            @Nullable List<@Nullable Object> before,
            @Nullable List<@Nullable Object> after) {}

    /** The flag of an event whose session had {@code foreign_key_checks} off. */
    public static final int NO_FOREIGN_KEY_CHECKS = 2;

    private static final int STATEMENT_END = 1;
    private static final int TYPE_OFFSET = 4;
    private static final int LENGTH_OFFSET = 9;
    private static final int FLAGS_OFFSET = EventHeader.BYTES + 6;

    private RowsEvent() {}

    /**
     * Returns the kind of change in an event of {@code type}, or null if the event has no rows or its rows cannot be
     * decoded on their own.
     */
    public static @Nullable Kind kind(int type) {
        return switch (type) {
            case EventType.WRITE_ROWS, EventType.WRITE_ROWS_V1 -> Kind.INSERT;
            case EventType.UPDATE_ROWS, EventType.UPDATE_ROWS_V1 -> Kind.UPDATE;
            case EventType.DELETE_ROWS, EventType.DELETE_ROWS_V1 -> Kind.DELETE;
            default -> null;
        };
    }

    /**
     * Returns the id of the table to which the rows of {@code event} belong. The buffer is not released and its reader
     * index does not change.
     */
    public static long tableId(ByteBuf event, Checksum checksum) {
        return TableMapEvent.readInt6(EventHeader.body(event, checksum));
    }

    /** Returns whether the session that wrote {@code event} had {@code foreign_key_checks} on. */
    public static boolean checksForeignKeys(ByteBuf event, Checksum checksum) {
        ByteBuf body = EventHeader.body(event, checksum);
        Fields.skip(body, 6);
        return (Fields.readInt2(body) & NO_FOREIGN_KEY_CHECKS) == 0;
    }

    /**
     * Turns the event {@code deletion} into a whole statement that inserts or deletes its rows without foreign key
     * checks, with a stale checksum. The buffer stays the caller's, starts at index 0, and may end after the flags.
     */
    public static void makeUnchecked(ByteBuf deletion, Kind kind) {
        if (kind == Kind.INSERT) {
            boolean mariaDb = EventHeader.type(deletion) == EventType.DELETE_ROWS_V1;
            deletion.setByte(TYPE_OFFSET, mariaDb ? EventType.WRITE_ROWS_V1 : EventType.WRITE_ROWS);
        }
        deletion.setShortLE(FLAGS_OFFSET, STATEMENT_END | NO_FOREIGN_KEY_CHECKS);
    }

    /**
     * Returns an event that only ends the statement of MariaDB's {@code event}, because its table id is never mapped.
     * Its checksum is stale. The buffer stays the caller's, starts at index 0, and may end after the header.
     */
    public static ByteBuf statementEnd(ByteBuf event) {
        ByteBuf end = Unpooled.buffer().writeBytes(event, 0, EventHeader.BYTES);
        end.writeZero(6).writeShortLE(STATEMENT_END);
        end.writeByte(1).writeZero(3 + Checksum.CRC32.bytes()); // One column, and empty bitmaps.
        return end.setIntLE(LENGTH_OFFSET, end.readableBytes());
    }

    /**
     * Returns a copy of the event {@code deletion} that ends before the first row with NULL in one of the named
     * columns, or null if no row remains. The copy has a stale checksum, and {@code deletion} stays the caller's.
     */
    public static @Nullable ByteBuf beforeFirstNull(ByteBuf deletion, TableMapEvent table, List<String> names) {
        ParsedEvent parsed = readHeader(deletion, Checksum.CRC32, table);
        int rowBytes = parsed.body().readableBytes();
        int omitted = rowBytes;
        for (; omitted > 0; omitted = parsed.body().readableBytes()) {
            List<@Nullable Object> row = readRow(parsed.body(), table.columns(), parsed.presentColumns(), i -> false);
            if (IntStream.range(0, row.size())
                    .anyMatch(i -> row.get(i) == null
                            && names.stream().anyMatch(table.columns().get(i).name()::equalsIgnoreCase))) {
                break;
            }
        }
        int length = deletion.readableBytes() - omitted;
        return omitted == rowBytes
                ? null
                : Unpooled.copiedBuffer(deletion.slice(deletion.readerIndex(), length))
                        .setIntLE(LENGTH_OFFSET, length);
    }

    /**
     * Splits {@code event} before the rows whose numbers, from 0, are in {@code cuts}. No part ends its statement, and
     * all have stale checksums. The buffer stays the caller's.
     */
    public static List<ByteBuf> split(ByteBuf event, TableMapEvent table, BitSet cuts) {
        ParsedEvent parsed = readHeader(event, Checksum.CRC32, table);
        ByteBuf body = parsed.body();
        int headBytes = event.readableBytes() - Checksum.CRC32.bytes() - body.readableBytes();
        List<ByteBuf> parts = new ArrayList<>();
        int start = body.readerIndex();
        for (int row = 0; body.isReadable(); row++) {
            readRow(body, table.columns(), parsed.presentColumns(), column -> false);
            if (parsed.kind() == Kind.UPDATE) {
                readRow(body, table.columns(), parsed.presentColumnsAfter(), column -> false);
            }
            if (cuts.get(row + 1) || !body.isReadable()) {
                int length = headBytes + body.readerIndex() - start + Checksum.CRC32.bytes();
                ByteBuf part = Unpooled.buffer(length)
                        .writeBytes(event, event.readerIndex(), headBytes)
                        .writeBytes(body, start, body.readerIndex() - start)
                        .writeZero(Checksum.CRC32.bytes())
                        .setIntLE(LENGTH_OFFSET, length);
                parts.add(part.setByte(FLAGS_OFFSET, part.getByte(FLAGS_OFFSET) & ~STATEMENT_END));
                start = body.readerIndex();
            }
        }
        return parts;
    }

    /**
     * Decodes the rows of {@code event}. The buffer is not released and its reader index does not change.
     *
     * @param table the table to which the rows belong
     * @param consumer receives each row change
     * @return the number of rows
     */
    public static int read(ByteBuf event, Checksum checksum, TableMapEvent table, Consumer<Change> consumer) {
        return read(event, checksum, table, column -> true, consumer);
    }

    /**
     * Decodes only the columns whose index satisfies {@code columnFilter}, and returns the number of rows. All other
     * values are {@link RowValue#ABSENT}.
     */
    public static int read(
            ByteBuf event,
            Checksum checksum,
            TableMapEvent table,
            IntPredicate columnFilter,
            Consumer<Change> consumer) {
        ParsedEvent parsed = readHeader(event, checksum, table);
        int rowCount = 0;
        while (parsed.body().isReadable()) {
            List<@Nullable Object> first =
                    readRow(parsed.body(), table.columns(), parsed.presentColumns(), columnFilter);
            consumer.accept(
                    switch (parsed.kind()) {
                        case INSERT -> new Change(Kind.INSERT, null, first);
                        case UPDATE ->
                            new Change(
                                    Kind.UPDATE,
                                    first,
                                    readRow(
                                            parsed.body(),
                                            table.columns(),
                                            parsed.presentColumnsAfter(),
                                            columnFilter));
                        case DELETE -> new Change(Kind.DELETE, first, null);
                    });
            rowCount++;
        }
        return rowCount;
    }

    /** Returns the undecoded rows of {@code event}. For an update, before and after images alternate. */
    public static List<RowImage> images(ByteBuf event, Checksum checksum, TableMapEvent table) {
        ParsedEvent parsed = readHeader(event, checksum, table);
        List<RowImage> images = new ArrayList<>();
        ByteBuf body = parsed.body();
        Bytes first = Bytes.of(parsed.presentColumns().bytes());
        Bytes second = Bytes.of(parsed.presentColumnsAfter().bytes());
        while (body.isReadable()) {
            boolean usesFirstBitmap = images.size() % 2 == 0;
            int start = body.readerIndex();
            readRow(
                    body,
                    table.columns(),
                    usesFirstBitmap ? parsed.presentColumns() : parsed.presentColumnsAfter(),
                    column -> false);
            images.add(new RowImage(
                    usesFirstBitmap ? first : second, Bytes.of(body.slice(start, body.readerIndex() - start))));
        }
        return images;
    }

    private record ParsedEvent(Kind kind, ByteBuf body, Bitmap presentColumns, Bitmap presentColumnsAfter) {}

    private static ParsedEvent readHeader(ByteBuf event, Checksum checksum, TableMapEvent table) {
        Fields.require(event, EventHeader.BYTES);
        int type = EventHeader.type(event);
        Kind kind = kind(type);
        if (kind == null) {
            throw new MalformedPacketException("event of type " + type + " (expected: a row event)");
        }
        ByteBuf body = EventHeader.body(event, checksum);
        Fields.skip(body, 6 + 2);
        if (type >= EventType.WRITE_ROWS) {
            Fields.skip(body, Fields.readInt2(body) - 2L);
        }
        long count = Fields.readLengthEncodedInt(body);
        if (count != table.columns().size()) {
            throw new MalformedPacketException("rows of " + count + " columns (expected: "
                    + table.columns().size() + " of " + table.name() + ")");
        }
        Bitmap presentColumns = Bitmap.read(body, (int) count);
        Bitmap presentColumnsAfter = kind == Kind.UPDATE ? Bitmap.read(body, (int) count) : presentColumns;
        // Rows without columns would never consume the body.
        if (presentColumns.count() + presentColumnsAfter.count() == 0 && body.isReadable()) {
            throw new MalformedPacketException("rows of " + table.name() + " without any column");
        }
        return new ParsedEvent(kind, body, presentColumns, presentColumnsAfter);
    }

    private static List<@Nullable Object> readRow(
            ByteBuf body, List<RowColumn> columns, Bitmap presentColumns, IntPredicate columnFilter) {
        Bitmap nullBitmap = Bitmap.read(body, presentColumns.count());
        List<@Nullable Object> values = new ArrayList<>(columns.size());
        int presentIndex = 0;
        long inflatedBytes = 0;
        for (int i = 0; i < columns.size(); i++) {
            if (!presentColumns.get(i)) {
                values.add(RowValue.ABSENT);
            } else if (nullBitmap.get(presentIndex++)) {
                values.add(null);
            } else if (columnFilter.test(i)) {
                values.add(RowValue.read(body, columns.get(i)));
            } else {
                RowValue.skip(body, columns.get(i));
                values.add(RowValue.ABSENT);
            }
            if (columns.get(i).isCompressed()) {
                Object value = values.get(i);
                inflatedBytes += value instanceof Bytes bytes
                        ? bytes.length()
                        : String.valueOf(value).length();
                if (inflatedBytes > CompressedColumn.MAX_INFLATED_BYTES) {
                    throw new MalformedPacketException(
                            "compressed columns of " + inflatedBytes + " bytes in one row exceed the size limit");
                }
            }
        }
        return values;
    }

    /** A view of a bitmap, starting with the lowest bit of each byte. */
    private record Bitmap(ByteBuf bytes, int size) {
        static Bitmap read(ByteBuf body, int size) {
            return new Bitmap(Fields.readSlice(body, (size + 7) / 8), size);
        }

        boolean get(int position) {
            return (bytes.getByte(bytes.readerIndex() + position / 8) & 1 << position % 8) != 0;
        }

        int count() {
            int count = 0;
            for (int first = 0; first < size; first += 8) {
                int usedBits = (1 << Math.min(8, size - first)) - 1;
                count += Integer.bitCount(bytes.getByte(bytes.readerIndex() + first / 8) & usedBits);
            }
            return count;
        }
    }
}
