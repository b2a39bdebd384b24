package io.shareddb.protocol.binlog.row;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Events with rows: {@link EventType#WRITE_ROWS}, {@link EventType#UPDATE_ROWS}, {@link EventType#DELETE_ROWS} and
 * MariaDB's forms of them. Stateless.
 *
 * <pre>
 * int&lt;6&gt; table id | int&lt;2&gt; flags | MySQL's forms: int&lt;2&gt; length with itself, more data
 * int&lt;lenenc&gt; number of columns | which are there: one bit each | for updates: which are there after it
 * rows: which are NULL of those that are there, values; for updates before and after, in turn
 * </pre>
 */
public final class RowsEvent {
    /** What happened to a row. */
    public enum Kind {
        INSERT,
        UPDATE,
        DELETE
    }

    /**
     * One row.
     *
     * @param before null for an insert; values that the binlog does not have are {@link RowValue#ABSENT}
     * @param after null for a delete
     */
    public record Change(
            Kind kind,
            @Nullable List<@Nullable Object> before,
            @Nullable List<@Nullable Object> after) {}

    /** The flag of an event whose session had {@code foreign_key_checks} off. */
    public static final int NO_FOREIGN_KEY_CHECKS = 2;

    private RowsEvent() {}

    /** What an event of {@code type} does; null if it has no rows, or not in a form that can be read alone. */
    public static @Nullable Kind kind(int type) {
        return switch (type) {
            case EventType.WRITE_ROWS, EventType.WRITE_ROWS_V1 -> Kind.INSERT;
            case EventType.UPDATE_ROWS, EventType.UPDATE_ROWS_V1 -> Kind.UPDATE;
            case EventType.DELETE_ROWS, EventType.DELETE_ROWS_V1 -> Kind.DELETE;
            default -> null;
        };
    }

    /** The number of the table that the rows of {@code event} are of; it stays the caller's and unread. */
    public static long tableId(ByteBuf event, Checksum checksum) {
        return TableMapEvent.readInt6(EventHeader.body(event, checksum));
    }

    /** Tells whether the session that wrote {@code event} had {@code foreign_key_checks} on. */
    public static boolean checksForeignKeys(ByteBuf event, Checksum checksum) {
        ByteBuf body = EventHeader.body(event, checksum);
        Fields.skip(body, 6);
        return (Fields.readInt2(body) & NO_FOREIGN_KEY_CHECKS) == 0;
    }

    /** Reads the rows of {@code event}, which stays the caller's and unread.
     *
     * @param table that they are of
     * @param rows hears each
     * @return how many there are
     */
    public static int read(ByteBuf event, Checksum checksum, TableMapEvent table, Consumer<Change> rows) {
        return read(event, checksum, table, column -> true, rows);
    }

    /** The same for the columns at the {@code wanted} positions. The others are {@link RowValue#ABSENT}. */
    public static int read(
            ByteBuf event, Checksum checksum, TableMapEvent table, IntPredicate wanted, Consumer<Change> rows) {
        Rows all = open(event, checksum, table);
        int number = 0;
        while (all.body().isReadable()) {
            List<@Nullable Object> first = row(all.body(), table.columns(), all.there(), wanted);
            rows.accept(
                    switch (all.kind()) {
                        case INSERT -> new Change(Kind.INSERT, null, first);
                        case UPDATE ->
                            new Change(Kind.UPDATE, first, row(all.body(), table.columns(), all.thereAfter(), wanted));
                        case DELETE -> new Change(Kind.DELETE, first, null);
                    });
            number++;
        }
        return number;
    }

    /** The rows of {@code event} without decoding them. Those of an update come before and after, in turn. */
    public static List<RowImage> images(ByteBuf event, Checksum checksum, TableMapEvent table) {
        Rows all = open(event, checksum, table);
        List<RowImage> images = new ArrayList<>();
        ByteBuf body = all.body();
        Bytes first = Bytes.of(all.there().bytes());
        Bytes second = Bytes.of(all.thereAfter().bytes());
        while (body.isReadable()) {
            boolean even = images.size() % 2 == 0;
            int start = body.readerIndex();
            row(body, table.columns(), even ? all.there() : all.thereAfter(), column -> false);
            images.add(new RowImage(even ? first : second, Bytes.of(body.slice(start, body.readerIndex() - start))));
        }
        return images;
    }

    private record Rows(Kind kind, ByteBuf body, Bits there, Bits thereAfter) {}

    private static Rows open(ByteBuf event, Checksum checksum, TableMapEvent table) {
        Fields.require(event, EventHeader.BYTES);
        int type = EventHeader.type(event);
        Kind kind = kind(type);
        if (kind == null) {
            throw new MalformedPacketException("event of type " + type + " (expected: one with rows)");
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
        Bits there = Bits.read(body, (int) count);
        Bits thereAfter = kind == Kind.UPDATE ? Bits.read(body, (int) count) : there;
        if (there.count() + thereAfter.count() == 0 && body.isReadable()) { // such rows would never consume the body
            throw new MalformedPacketException("rows of " + table.name() + " without any column");
        }
        return new Rows(kind, body, there, thereAfter);
    }

    private static List<@Nullable Object> row(ByteBuf body, List<RowColumn> columns, Bits there, IntPredicate wanted) {
        Bits isNull = Bits.read(body, there.count());
        List<@Nullable Object> values = new ArrayList<>(columns.size());
        int present = 0;
        long inflated = 0;
        for (int i = 0; i < columns.size(); i++) {
            if (!there.get(i)) {
                values.add(RowValue.ABSENT);
            } else if (isNull.get(present++)) {
                values.add(null);
            } else if (wanted.test(i)) {
                values.add(RowValue.read(body, columns.get(i)));
            } else {
                RowValue.skip(body, columns.get(i));
                values.add(RowValue.ABSENT);
            }
            if (columns.get(i).isCompressed()) {
                Object value = values.get(i);
                inflated += value instanceof Bytes bytes
                        ? bytes.length()
                        : String.valueOf(value).length();
                if (inflated > CompressedColumn.LONGEST) {
                    throw new MalformedPacketException("compressed columns of " + inflated + " bytes in one row");
                }
            }
        }
        return values;
    }

    /** One bit each, the lowest of a byte first; a view. */
    private record Bits(ByteBuf bytes, int size) {
        static Bits read(ByteBuf body, int size) {
            return new Bits(Fields.readSlice(body, (size + 7) / 8), size);
        }

        boolean get(int position) {
            return (bytes.getByte(bytes.readerIndex() + position / 8) & 1 << position % 8) != 0;
        }

        int count() {
            int count = 0;
            for (int i = 0; i < size; i++) {
                count += get(i) ? 1 : 0;
            }
            return count;
        }
    }
}
