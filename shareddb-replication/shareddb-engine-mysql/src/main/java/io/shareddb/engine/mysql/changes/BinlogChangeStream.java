package io.shareddb.engine.mysql.changes;

import io.shareddb.engine.history.changes.ChangeStream;
import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.row.ColumnTypeName;
import io.shareddb.protocol.binlog.row.RowColumn;
import io.shareddb.protocol.binlog.row.RowValue;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decodes binlog events for one reader of the change stream. Not thread-safe. */
public final class BinlogChangeStream implements ChangeStream {

    private static final int LARGE_EVENT_BYTES = 256 << 10;
    private static final int PERMIT_TIMEOUT_SECONDS = 60;

    /**
     * The maximum total number of columns in the schema cache. Above it, the cache is cleared and schemas are sent
     * again.
     */
    private static final int MAX_CACHED_COLUMNS = 5_000;

    private final TableFilter filter;
    private final Semaphore largeEventPermit;
    private final Map<Table, TableMapEvent> schemas = new HashMap<>();
    private int cachedColumns;

    /**
     * Creates a stream of the changes to {@code tables}.
     *
     * @param largeEventPermit limits the concurrent decoding of large events. All readers of a node share it, because
     *     they reach a large row at the same moment.
     * @throws IllegalArgumentException if {@code tables} is not a valid list of tables
     */
    public BinlogChangeStream(String tables, Semaphore largeEventPermit) {
        this.filter = TableFilter.parse(tables);
        this.largeEventPermit = largeEventPermit;
    }

    @Override
    public boolean decode(TransactionRecord transaction, Listener listener) throws IOException, InterruptedException {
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
                decodeStatement(event, listener);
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

    private void decodeStatement(EventCursor event, Listener listener) throws IOException {
        LoggedSql statement = event.statement();
        switch (statement.subject()) {
            case BOUNDARY, SAVEPOINT, ACCOUNTS, SYSTEM -> {}
            case XA -> listener.onStatement(statement.database(), statement.withoutPasswords());
            case DATABASE, OTHER -> {
                if (event.length() > EventCursor.MAX_STATEMENT_BYTES) {
                    listener.onOmitted(null, "a statement of " + event.length() + " bytes (limit: 1 MB)");
                } else if (filter.matches(statement)) {
                    listener.onStatement(statement.database(), statement.withoutPasswords());
                }
            }
        }
    }

    private void decodeRows(EventCursor event, TableMapEvent table, Listener listener)
            throws IOException, InterruptedException {
        Table name = new Table(table.database(), table.table());
        if (event.isTooLargeToDecode()) {
            listener.onOmitted(name, "rows of " + event.length() + " bytes (limit: 4 MB)");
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
                    sendSchemaIfChanged(name, table, listener);
                    listener.onRow(name, image(table, change.before()), image(table, change.after()));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (MalformedPacketException e) {
            listener.onOmitted(name, "rows that cannot be decoded: " + e.getMessage());
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            if (large) {
                largeEventPermit.release();
            }
        }
    }

    private void sendSchemaIfChanged(Table name, TableMapEvent table, Listener listener) throws IOException {
        TableMapEvent cached = schemas.put(name, table);
        if (cached != null
                && cached.columns().equals(table.columns())
                && cached.key().equals(table.key())) {
            return;
        }
        List<Column> columns = new ArrayList<>();
        for (RowColumn column : table.columns()) {
            columns.add(new Column(RowValues.columnName(table, columns.size()), ColumnTypeName.of(column)));
        }
        listener.onSchema(
                name,
                columns,
                table.key().stream().map(column -> columns.get(column).name()).toList());
        cachedColumns += columns.size();
        if (cachedColumns > MAX_CACHED_COLUMNS) {
            schemas.clear();
            cachedColumns = 0;
        }
    }

    private static @Nullable Map<String, @Nullable Object> image(
            TableMapEvent table, @Nullable List<@Nullable Object> values) {
        if (values == null) {
            return null;
        }
        Map<String, @Nullable Object> image = new LinkedHashMap<>();
        for (int i = 0; i < values.size(); i++) {
            if (values.get(i) != RowValue.ABSENT) {
                image.put(RowValues.columnName(table, i), RowValues.convert(values.get(i)));
            }
        }
        return image;
    }
}
