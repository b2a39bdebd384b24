package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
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
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A row change in binlog format. It is used to build {@code BINLOG} statements, which change a row without firing
 * triggers.
 *
 * @param tableMap the complete table map event
 * @param columns the number of columns of the table
 * @param version2 whether the engine writes version 2 row events, as MySQL does
 * @param before the row before the change, or null for an insert
 * @param after the row after the change, or null for a delete
 */
public record LoggedRow(
        Bytes tableMap,
        int columns,
        boolean version2,
        @Nullable RowImage before,
        @Nullable RowImage after) {
    private static final int TABLE_ID_BYTES = 6;
    private static final int END_OF_STATEMENT_FLAG = 1;

    /** Returns the changes of a rows event, which stays the caller's. {@code tableMap} describes {@code table}. */
    static List<LoggedRow> read(ByteBuf event, Bytes tableMap, TableMapEvent table) {
        int type = EventHeader.type(event);
        RowsEvent.Kind kind = RowsEvent.kind(type);
        List<LoggedRow> rows = new ArrayList<>();
        Iterator<RowImage> images =
                RowsEvent.images(event, Checksum.CRC32, table).iterator();
        while (images.hasNext()) {
            rows.add(new LoggedRow(
                    tableMap,
                    table.columns().size(),
                    type >= EventType.WRITE_ROWS,
                    kind == RowsEvent.Kind.INSERT ? null : images.next(),
                    kind == RowsEvent.Kind.DELETE ? null : images.next()));
        }
        return rows;
    }

    /**
     * Returns the statements that a session must execute first, outside a transaction.
     *
     * @param format the format description event of the binlog
     */
    static List<String> setupStatements(ByteBuffer format, boolean version2) {
        String description = binlogStatement(Unpooled.wrappedBuffer(format));
        // After a format description event, MySQL expects gtid_next to be set.
        return version2 ? List.of(description, "SET gtid_next = 'AUTOMATIC'") : List.of(description);
    }

    /**
     * Returns a {@code BINLOG} statement that changes a row of this table.
     *
     * @param from the image that identifies the row, or null to insert a row
     * @param to the new image, or null to delete the row
     */
    public String statement(@Nullable RowImage from, @Nullable RowImage to, boolean foreignKeyChecks) {
        return statement(from, to, images(from, to).toList(), foreignKeyChecks);
    }

    /** Returns a {@code BINLOG} statement that reverses changes of one kind to one table, in the order of the list. */
    static String inverseOf(List<LoggedRow> rows, boolean foreignKeyChecks) {
        LoggedRow first = rows.getFirst();
        List<RowImage> images =
                rows.stream().flatMap(row -> images(row.after(), row.before())).toList();
        return first.statement(first.after(), first.before(), images, foreignKeyChecks);
    }

    private static Stream<RowImage> images(@Nullable RowImage from, @Nullable RowImage to) {
        return Stream.concat(Stream.ofNullable(from), Stream.ofNullable(to));
    }

    /** Returns a statement for {@code allImages}, which have the same columns as the first row's images. */
    private String statement(
            @Nullable RowImage from, @Nullable RowImage to, List<RowImage> allImages, boolean foreignKeyChecks) {
        ByteBuf map = tableMap.toByteBuf();
        ByteBuf body = Unpooled.buffer()
                .writeBytes(map, EventHeader.BYTES, TABLE_ID_BYTES)
                .writeShortLE(END_OF_STATEMENT_FLAG | (foreignKeyChecks ? 0 : RowsEvent.NO_FOREIGN_KEY_CHECKS));
        if (version2) {
            body.writeShortLE(Short.BYTES); // The length of the extra data, which counts only this field.
        }
        Fields.writeLengthEncodedInt(body, columns);
        images(from, to).forEach(image -> image.columns().write(body));
        allImages.forEach(image -> image.content().write(body));
        body.writeZero(Checksum.CRC32.bytes());
        // The write, update and delete events have consecutive type codes.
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
        Checksum.CRC32.recompute(event.writeBytes(body));
        return binlogStatement(Unpooled.copiedBuffer(map, event));
    }

    private static String binlogStatement(ByteBuf events) {
        return "BINLOG '" + Base64.getEncoder().encodeToString(ByteBufUtil.getBytes(events)) + "'";
    }
}
