package io.shareddb.engine.mysql.changes;

import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.row.RowColumn;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decodes transactions of any size for the readers of a node, within a bounded share of the heap. Thread-safe. */
public final class ChangeDecoder {

    private static final int LARGE_EVENT_BYTES = 256 << 10;
    private static final int WAIT_SECONDS = 60;

    /** Limits the concurrent decoding of large events, because all readers reach a large row at the same moment. */
    private final Semaphore largeEvents = new Semaphore(1, true);

    /** Receives the changes of a transaction, in order. */
    public interface Listener {
        void row(TableMapEvent table, RowsEvent.Change change) throws IOException;

        void statement(LoggedSql statement) throws IOException;

        /** Called for changes that cannot be decoded. {@code table} is null if the table is unknown. */
        void omitted(@Nullable TableMapEvent table, String reason) throws IOException;
    }

    /**
     * Passes the changes that match {@code filter} to {@code listener}. Performs file I/O.
     *
     * @return whether the transaction only prepares its changes for a later {@code XA COMMIT}
     */
    public boolean decode(TransactionRecord transaction, TableFilter filter, Listener listener)
            throws IOException, InterruptedException {
        RolledBackEvents rolledBack = RolledBackEvents.of(transaction).orElse(null);
        if (rolledBack == null) {
            listener.omitted(
                    null,
                    "rollbacks to savepoints that cannot be traced (limit: " + RolledBackEvents.MAX_ROLLBACKS + ")");
            return false;
        }
        EventCursor event = new EventCursor(transaction);
        Map<Long, TableMapEvent> tables = new HashMap<>();
        while (event.next()) {
            if (event.type() == EventType.TABLE_MAP) {
                tables.put(event.tableId(), TableMapEvent.read(event.whole(), Checksum.CRC32));
            } else if (event.type() == EventType.QUERY) {
                statement(event, filter, listener);
            } else if (event.hasRows()) {
                TableMapEvent table = tables.get(event.tableId());
                if (table != null && filter.matches(table) && !rolledBack.contains(event)) {
                    rows(event, table, listener);
                }
                if (event.endsStatement()) {
                    tables.clear();
                }
            } else if (!EventFilter.isKnown(event.type())) {
                listener.omitted(null, "an event of unknown type " + event.type());
            }
        }
        return event.onlyPrepares();
    }

    private static void statement(EventCursor event, TableFilter filter, Listener listener) throws IOException {
        LoggedSql statement = event.statement();
        switch (statement.subject()) {
            case BOUNDARY, SAVEPOINT, ACCOUNTS, SYSTEM -> {}
            case XA -> listener.statement(statement);
            case DATABASE, OTHER -> {
                if (event.length() > EventCursor.MAX_STATEMENT_BYTES) {
                    listener.omitted(null, "a statement of " + event.length() + " bytes (limit: 1 MB)");
                } else if (filter.matches(statement)) {
                    listener.statement(statement);
                }
            }
        }
    }

    private void rows(EventCursor event, TableMapEvent table, Listener listener)
            throws IOException, InterruptedException {
        if (event.isTooLargeToDecode()) {
            listener.omitted(table, "rows of " + event.length() + " bytes (limit: 4 MB)");
            return;
        }
        boolean large =
                event.length() > LARGE_EVENT_BYTES || table.columns().stream().anyMatch(RowColumn::isCompressed);
        if (large && !largeEvents.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("other readers held the memory for large rows for " + WAIT_SECONDS + "s");
        }
        try {
            RowsEvent.read(event.whole(), Checksum.CRC32, table, change -> {
                try {
                    listener.row(table, change);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (MalformedPacketException e) {
            listener.omitted(table, "rows that cannot be decoded: " + e.getMessage());
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            if (large) {
                largeEvents.release();
            }
        }
    }
}
