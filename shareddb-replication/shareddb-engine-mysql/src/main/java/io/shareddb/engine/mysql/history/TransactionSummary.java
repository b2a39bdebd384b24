package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.QueryEvent;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Describes a transaction for troubleshooting. The description names statement types and tables, but contains no data.
 * Stateless.
 */
public final class TransactionSummary {
    private static final int MAX_DESCRIPTIONS = 5;

    /** The size of the table ID and the flags, which precede the database name in a table map event. */
    private static final int TABLE_MAP_HEADER_BYTES = 8;

    private TransactionSummary() {}

    /**
     * Returns a description such as {@code seq=77 gtid=0-108-77 bytes=512: UPDATE shop.orders, INSERT shop.log}.
     * Performs blocking file I/O.
     */
    public static String of(TransactionRecord transaction) {
        String content = contentOf(transaction);
        return "seq=" + transaction.seq() + " gtid="
                + transaction.transactionId().text() + " bytes=" + transaction.eventBytes()
                + (content.isEmpty() ? "" : ": " + content);
    }

    /**
     * Returns a description of the changes only, such as {@code UPDATE shop.orders, INSERT shop.log}. Performs blocking
     * file I/O.
     */
    public static String contentOf(TransactionRecord transaction) {
        Set<String> descriptions = new LinkedHashSet<>();
        Iterator<ByteBuffer> chunks = transaction.events();
        if (chunks.hasNext()) {
            try {
                read(new EventCursor(chunks.next()), descriptions);
            } catch (MalformedPacketException | IndexOutOfBoundsException e) {
                descriptions.add("events of an unknown format");
            }
        }
        return String.join(", ", descriptions);
    }

    private static void read(EventCursor events, Set<String> descriptions) {
        Map<Long, String> tables = new HashMap<>();
        while (descriptions.size() < MAX_DESCRIPTIONS && events.next()) {
            ByteBuf event = events.view();
            switch (events.type()) {
                case EventType.TABLE_MAP -> tables.put(tableId(event), readTableName(event));
                case EventType.WRITE_ROWS, EventType.WRITE_ROWS_V1 ->
                    descriptions.add("INSERT " + tableOf(event, tables));
                case EventType.UPDATE_ROWS, EventType.UPDATE_ROWS_V1, EventType.PARTIAL_UPDATE_ROWS ->
                    descriptions.add("UPDATE " + tableOf(event, tables));
                case EventType.DELETE_ROWS, EventType.DELETE_ROWS_V1 ->
                    descriptions.add("DELETE " + tableOf(event, tables));
                case EventType.QUERY -> addStatement(QueryEvent.read(event, Checksum.CRC32), descriptions);
                default -> {}
            }
        }
    }

    private static String tableOf(ByteBuf rowsEvent, Map<Long, String> tables) {
        return tables.getOrDefault(tableId(rowsEvent), "");
    }

    /** Returns the six-byte table ID that begins the body of a table map event or a rows event. */
    private static long tableId(ByteBuf event) {
        return event.getUnsignedIntLE(EventHeader.BYTES)
                | ((long) event.getUnsignedShortLE(EventHeader.BYTES + 4) << 32);
    }

    private static String readTableName(ByteBuf event) {
        ByteBuf body = event.slice(EventHeader.BYTES, event.readableBytes() - EventHeader.BYTES);
        body.skipBytes(TABLE_MAP_HEADER_BYTES);
        String database = readName(body);
        return database + "." + readName(body);
    }

    /** Reads a name, which is encoded as a length byte, the characters and a zero byte. */
    private static String readName(ByteBuf body) {
        String name = body.readSlice(body.readUnsignedByte()).toString(StandardCharsets.UTF_8);
        body.skipBytes(1);
        return name;
    }

    private static void addStatement(QueryEvent query, Set<String> descriptions) {
        String kind = leadingKeywords(query.text().toString(StandardCharsets.UTF_8));
        if (!kind.equals("BEGIN") && !kind.equals("COMMIT") && !kind.startsWith("SAVEPOINT")) {
            descriptions.add(kind + (query.database().isEmpty() ? "" : " in " + query.database()));
        }
    }

    /** Returns the first two words of a statement, such as {@code ALTER TABLE}. */
    private static String leadingKeywords(String sql) {
        SqlTokens tokens = new SqlTokens(sql, true);
        if (tokens.advance() != SqlTokens.Kind.WORD) {
            return "a statement";
        }
        String first = tokens.text();
        return tokens.advance() == SqlTokens.Kind.WORD ? first + " " + tokens.text() : first;
    }
}
