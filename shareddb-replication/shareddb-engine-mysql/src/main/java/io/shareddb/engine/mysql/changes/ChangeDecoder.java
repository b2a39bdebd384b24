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
    private static final int PERMIT_TIMEOUT_SECONDS = 60;

    /** Limits the concurrent decoding of large events, because all readers reach a large row at the same moment. */
    private final Semaphore largeEventPermit = new Semaphore(1, true);

    /** Receives the changes of a transaction, in order. */
    public interface Listener {
        void onRow(TableMapEvent table, RowsEvent.Change change) throws IOException;

        void onStatement(LoggedSql statement) throws IOException;

        /** Called for changes that cannot be decoded. {@code table} is null if the table is unknown. */
        void onOmitted(@Nullable TableMapEvent table, String reason) throws IOException;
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
            listener.onOmitted(
                    null,
                    "rollbacks to savepoints that cannot be traced (limit: " + RolledBackEvents.MAX_ROLLBACKS + ")");
            return false;
        }
        EventCursor event = new EventCursor(transaction);
        Map<Long, TableMapEvent> tables = new HashMap<>();
        while (event.next()) {
            if (event.type() == EventType.TABLE_MAP) {
                tables.put(event.tableId(), TableMapEvent.read(event.readFully(), Checksum.CRC32));
            } else if (event.type() == EventType.QUERY) {
                decodeStatement(event, filter, listener);
            } else if (event.hasRows()) {
                TableMapEvent table = tables.get(event.tableId());
                if (table != null && filter.matches(table) && !rolledBack.contains(event)) {
                    decodeRows(event, table, listener);
                }
                if (event.endsStatement()) {
                    tables.clear();
                }
            } else if (!EventFilter.isMetadata(event.type())) {
                listener.onOmitted(null, "an event of unknown type " + event.type());
            }
        }
        return event.isPrepareOnly();
    }

    private static void decodeStatement(EventCursor event, TableFilter filter, Listener listener) throws IOException {
        LoggedSql statement = event.statement();
        switch (statement.subject()) {
            case BOUNDARY, SAVEPOINT, ACCOUNTS, SYSTEM -> {}
            case XA -> listener.onStatement(statement);
            case DATABASE, OTHER -> {
                if (event.length() > EventCursor.MAX_STATEMENT_BYTES) {
                    listener.onOmitted(null, "a statement of " + event.length() + " bytes (limit: 1 MB)");
                } else if (filter.matches(statement)) {
                    listener.onStatement(statement);
                }
            }
        }
    }

    private void decodeRows(EventCursor event, TableMapEvent table, Listener listener)
            throws IOException, InterruptedException {
        if (event.isTooLargeToDecode()) {
            listener.onOmitted(table, "rows of " + event.length() + " bytes (limit: 4 MB)");
            return;
        }
        boolean large =
                event.length() > LARGE_EVENT_BYTES || table.columns().stream().anyMatch(RowColumn::isCompressed);
        if (large && !largeEventPermit.tryAcquire(PERMIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("other readers held the memory for large rows for " + PERMIT_TIMEOUT_SECONDS + "s");
        }
        try {
            RowsEvent.read(event.readFully(), Checksum.CRC32, table, change -> {
                try {
                    listener.onRow(table, change);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (MalformedPacketException e) {
            listener.onOmitted(table, "rows that cannot be decoded: " + e.getMessage());
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            if (large) {
                largeEventPermit.release();
            }
        }
    }
}
