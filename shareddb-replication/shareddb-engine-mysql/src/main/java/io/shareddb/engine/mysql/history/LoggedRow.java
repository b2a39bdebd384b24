package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.row.RowImage;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A changed row as the binlog has it. From it come {@code BINLOG} statements, which change a row without running
 * triggers.
 *
 * @param tableMap the whole event that describes its table
 * @param columns how many the table has
 * @param version2 the engine writes MySQL's form of row events
 * @param before null for an insert
 * @param after null for a delete
 */
public record LoggedRow(
        Bytes tableMap,
        int columns,
        boolean version2,
        @Nullable RowImage before,
        @Nullable RowImage after) {
    private static final int TABLE_ID_BYTES = 6;
    private static final int END_OF_STATEMENT = 1;

    /** All rows of {@code transaction}, which must fit into memory, in order. Reads files. */
    public static List<LoggedRow> allOf(TransactionRecord transaction) {
        record Table(Bytes event, TableMapEvent map) {}
        Map<Long, Table> tables = new HashMap<>();
        List<LoggedRow> rows = new ArrayList<>();
        EventCursor events = new EventCursor(transaction);
        while (events.next() && !events.isTooLargeToDecode()) {
            ByteBuf event = events.view();
            int type = events.type();
            RowsEvent.Kind kind = RowsEvent.kind(type);
            if (type == EventType.TABLE_MAP) {
                TableMapEvent map = TableMapEvent.read(event, Checksum.CRC32);
                tables.put(map.tableId(), new Table(Bytes.of(event), map));
            } else if (kind != null) {
                Table table = Objects.requireNonNull(tables.get(RowsEvent.tableId(event, Checksum.CRC32)));
                Iterator<RowImage> images =
                        RowsEvent.images(event, Checksum.CRC32, table.map()).iterator();
                while (images.hasNext()) {
                    rows.add(new LoggedRow(
                            table.event(),
                            table.map().columns().size(),
                            type >= EventType.WRITE_ROWS,
                            kind == RowsEvent.Kind.INSERT ? null : images.next(),
                            kind == RowsEvent.Kind.DELETE ? null : images.next()));
                }
            }
        }
        return rows;
    }

    /** What a session executes first, outside a transaction; {@code format} is the binlog's format description. */
    public List<String> setup(ByteBuffer format) {
        String description = binlog(Unpooled.wrappedBuffer(format));
        // After a format description, MySQL expects to be given the next GTID.
        return version2 ? List.of(description, "SET gtid_next = 'AUTOMATIC'") : List.of(description);
    }

    /**
     * The statement that changes a row of its table.
     *
     * @param from finds the row; null to insert one
     * @param to what it becomes; null to delete it
     */
    public String statement(@Nullable RowImage from, @Nullable RowImage to, boolean foreignKeyChecks) {
        ByteBuf map = tableMap.toByteBuf();
        ByteBuf body = Unpooled.buffer()
                .writeBytes(map, EventHeader.BYTES, TABLE_ID_BYTES)
                .writeShortLE(END_OF_STATEMENT | (foreignKeyChecks ? 0 : RowsEvent.NO_FOREIGN_KEY_CHECKS));
        if (version2) {
            body.writeShortLE(Short.BYTES); // no more data than this length
        }
        Fields.writeLengthEncodedInt(body, columns);
        List<RowImage> images =
                Stream.concat(Stream.ofNullable(from), Stream.ofNullable(to)).toList();
        images.forEach(image -> image.columns().write(body));
        images.forEach(image -> image.content().write(body));
        body.writeZero(Checksum.CRC32.bytes());
        // Write, update and delete have consecutive numbers.
        int type =
                (version2 ? EventType.WRITE_ROWS : EventType.WRITE_ROWS_V1) + (from == null ? 0 : to == null ? 2 : 1);
        ByteBuf event = Unpooled.buffer();
        new EventHeader(
                        EventHeader.timestamp(map),
                        type,
                        EventHeader.serverId(map),
                        EventHeader.BYTES + (long) body.readableBytes(),
                        0,
                        0)
                .write(event);
        Checksum.CRC32.fix(event.writeBytes(body));
        return binlog(Unpooled.copiedBuffer(map, event));
    }

    private static String binlog(ByteBuf events) {
        return "BINLOG '" + Base64.getEncoder().encodeToString(ByteBufUtil.getBytes(events)) + "'";
    }
}
