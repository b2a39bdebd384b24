package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.history.changes.TransactionOverview.LoggedStatement;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decodes the binlog events of transactions. Stateless; performs blocking file I/O. */
public final class TransactionDecoder {
    private static final int MAX_STATEMENT_LENGTH = 10_000;

    private static final int OBJECT_OVERHEAD_BYTES = 32;
    private static final Set<String> TRANSACTION_BOUNDARIES = Set.of("BEGIN", "COMMIT");

    /**
     * Matches a keyword that introduces a password, and all text after it. MariaDB logs passwords as they were typed.
     */
    private static final Pattern CREDENTIALS =
            Pattern.compile("(?is)(IDENTIFIED\\b(?!`)|\\bSET\\s+PASSWORD\\b|(?:PASSWORD|CONNECTION)(?=\\s*[=('\"])).*");

    private TransactionDecoder() {}

    /**
     * Returns an overview of the transaction.
     *
     * @param maxBytes the approximate maximum number of event bytes to read
     */
    public static TransactionOverview overview(TransactionRecord transaction, long maxBytes) {
        return new TransactionScan(transaction).read(maxBytes, table -> false);
    }

    /**
     * Returns the row changes of the transaction in order.
     *
     * @param skip the number of changes to skip
     * @param limit the maximum number of changes to return
     * @param maxBytes the approximate heap limit for the result; fewer changes are returned if it is reached
     */
    public static List<BinlogChange> changes(TransactionRecord transaction, long skip, int limit, long maxBytes) {
        List<BinlogChange> changes = new ArrayList<>();

        read(transaction, Long.MAX_VALUE, new Listener() {
            private long seen;
            private long bytes;

            @Override
            public void onRow(TableMapEvent table, RowsEvent.Change change) {
                if (seen++ >= skip && !isDone()) {
                    bytes += heapBytes(change.before()) + heapBytes(change.after());
                    changes.add(new BinlogChange(table, change));
                }
            }

            @Override
            public boolean isDone() {
                return changes.size() >= limit || bytes > maxBytes;
            }
        });
        return changes;
    }

    static long heapBytes(@Nullable List<@Nullable Object> row) {
        if (row == null) {
            return 0;
        }
        long bytes = OBJECT_OVERHEAD_BYTES * (2L + row.size());
        for (Object value : row) {
            bytes += value instanceof Bytes binary ? binary.length() : value instanceof String text ? text.length() : 0;
        }
        return bytes;
    }

    /** Receives the row changes and statements of a transaction. */
    public interface Listener {
        void onRow(TableMapEvent table, RowsEvent.Change change);

        /** Returns the table definition with which the rows of {@code logged} are decoded. */
        default TableMapEvent decodeAs(TableMapEvent logged) {
            return logged;
        }

        /** Receives a statement that was logged as text. */
        default void onStatement(LoggedStatement statement) {}

        /** Returns whether decoding can stop. Called after each event. */
        default boolean isDone() {
            return false;
        }
    }

    /**
     * Decodes {@code transaction} until its end, until about {@code maxBytes} are read, or until {@code listener} is
     * done.
     *
     * @return whether the whole transaction was read; false if it contains a row of more than 4 MB
     * @throws MalformedPacketException if an event has a format that this version does not support
     */
    public static boolean read(TransactionRecord transaction, long maxBytes, Listener listener) {
        EventCursor events = new EventCursor(transaction);
        Map<Long, TableMapEvent> tables = new HashMap<>();
        while (events.next()) {
            if (events.isTooLargeToDecode()) {
                return false;
            }
            ByteBuf event = events.view();
            int type = events.type();
            if (type == EventType.TABLE_MAP) {
                TableMapEvent table = TableMapEvent.read(event, Checksum.CRC32);
                tables.put(table.tableId(), listener.decodeAs(table));
            } else if (type == EventType.QUERY) {
                decodeStatement(events.statement(), listener::onStatement);
            } else if (RowsEvent.kind(type) != null) {
                TableMapEvent table = tables.get(RowsEvent.tableId(event, Checksum.CRC32));
                if (table == null) {
                    throw new MalformedPacketException("rows without a table map event");
                }
                RowsEvent.read(event, Checksum.CRC32, table, change -> listener.onRow(table, change));
            }
            if (listener.isDone() || events.end() > maxBytes) {
                break;
            }
        }
        return events.isLast();
    }

    /** Returns {@code sql} truncated after the first keyword that introduces a password. */
    public static String withoutCredentials(String sql) {
        return CREDENTIALS.matcher(sql).replaceFirst("$1 …");
    }

    static void decodeStatement(LoggedSql query, Consumer<LoggedStatement> statements) {
        String text = withoutCredentials(query.text());
        if (!TRANSACTION_BOUNDARIES.contains(text) && !text.startsWith("SAVEPOINT ")) {
            statements.accept(new LoggedStatement(
                    query.database(),
                    text.length() > MAX_STATEMENT_LENGTH ? text.substring(0, MAX_STATEMENT_LENGTH) + " …" : text));
        }
    }
}
