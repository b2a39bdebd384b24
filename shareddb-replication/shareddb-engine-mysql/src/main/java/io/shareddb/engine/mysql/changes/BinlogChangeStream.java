package io.shareddb.engine.mysql.changes;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.history.changes.ChangeStream;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.row.RowColumn;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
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
    private final Optional<MySqlProcess> engine;
    private final Map<Table, VisibleTable> schemas = new HashMap<>();
    private final Set<Table> announced = new HashSet<>();
    private int cachedColumns;

    /**
     * Creates a stream of the changes to {@code tables}.
     *
     * @param engine this node's engine; empty on a witness
     * @param largeEventPermit limits the concurrent decoding of large events. All readers of a node share it, because
     *     they reach a large row at the same moment.
     * @throws IllegalArgumentException if {@code tables} is not a valid list of tables
     */
    public BinlogChangeStream(String tables, Optional<MySqlProcess> engine, Semaphore largeEventPermit) {
        this.engine = engine;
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
                    decodeRows(event, describe(table, transaction), listener);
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
                    ClientDdl.report(statement, listener);
                }
            }
        }
    }

    private void decodeRows(EventCursor event, VisibleTable visible, Listener listener)
            throws IOException, InterruptedException {
        TableMapEvent table = visible.logged();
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
                    sendRow(name, visible, change, listener);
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

    private VisibleTable describe(TableMapEvent table, TransactionRecord transaction) throws IOException {
        Table name = new Table(table.database(), table.table());
        VisibleTable cached = schemas.get(name);
        if (cached != null
                && cached.logged().columns().equals(table.columns())
                && cached.logged().key().equals(table.key())) {
            return cached;
        }
        cachedColumns += table.columns().size();
        if (cachedColumns > MAX_CACHED_COLUMNS) {
            schemas.clear();
            announced.clear();
            cachedColumns = 0;
        }
        try {
            VisibleTable visible = VisibleTable.of(table, engine, transaction.transactionId());
            schemas.put(name, visible);
            announced.remove(name);
            return visible;
        } catch (EngineException e) {
            throw new IOException("cannot read the definition of " + table.name() + ": " + e.getMessage(), e);
        }
    }

    private void sendRow(Table name, VisibleTable table, RowsEvent.Change change, Listener listener)
            throws IOException {
        Map<String, @Nullable Object> before = table.image(change.before());
        Map<String, @Nullable Object> after = table.image(change.after());
        if ((before == null && after == null) || table.changesNothingVisible(change)) {
            return;
        }
        if (announced.add(name)) {
            listener.onSchema(name, List.copyOf(table.columns().values()), table.key());
        }
        listener.onRow(name, before, after);
    }

    /** Selects the tables whose changes a reader receives. Tables of system databases never match. Immutable. */
    private static final class TableFilter {
        private static final String ANY = "*";

        private record Name(String database, String table) {}

        private final List<Name> names;

        private TableFilter(List<Name> names) {
            this.names = names;
        }

        /**
         * Parses a list such as {@code shop.orders,crm.*}. Empty text selects all tables.
         *
         * @throws IllegalArgumentException if a name is malformed or belongs to a system database
         */
        static TableFilter parse(String text) {
            return new TableFilter(
                    text.isEmpty()
                            ? List.of()
                            : Arrays.stream(text.split(",", -1))
                                    .map(TableFilter::parseName)
                                    .toList());
        }

        private static Name parseName(String text) {
            String[] parts = text.strip().split("\\.", 2);
            if (parts.length < 2
                    || parts[0].isEmpty()
                    || parts[1].isEmpty()
                    || parts[0].contains(ANY)
                    || (parts[1].contains(ANY) && !parts[1].equals(ANY))) {
                throw new IllegalArgumentException("tables: " + text + " (expected: database.table or database.*)");
            }
            if (LoggedSql.isSystemDatabase(parts[0])) {
                throw new IllegalArgumentException("tables: " + text + " (expected: no system database)");
            }
            return new Name(parts[0], parts[1]);
        }

        boolean matches(TableMapEvent table) {
            return !LoggedSql.isSystemDatabase(table.database())
                    && !ClientDdl.STAGED_NAME.matcher(table.table()).matches()
                    && anyMatch(name -> name.database().equals(table.database())
                            && (name.table().equals(ANY) || name.table().equals(table.table())));
        }

        /**
         * Returns whether the statement may affect a selected table. A false positive does less harm than a missing
         * statement.
         */
        boolean matches(LoggedSql statement) {
            return anyMatch(
                    name -> (name.database().equals(statement.database()) || statement.mentions(name.database()))
                            && (name.table().equals(ANY)
                                    || statement.subject() == LoggedSql.Subject.DATABASE
                                    || statement.mentions(name.table())));
        }

        private boolean anyMatch(Predicate<Name> predicate) {
            return names.isEmpty() || names.stream().anyMatch(predicate);
        }
    }

    /**
     * The parts of a transaction that were rolled back. Immutable.
     *
     * <p>Engines usually remove these parts from the binlog. If the transaction has also created a temporary table or
     * changed a non-transactional table, engines log the parts, followed by the {@code ROLLBACK}. The rows of a
     * non-transactional table are logged as a separate transaction.
     */
    private static final class RolledBackEvents {
        /** Bounds the memory use of a reader. */
        static final int MAX_ROLLBACKS = 10_000;

        /** Maps the start of each range to its end, as byte offsets in the transaction. The ranges do not overlap. */
        private final NavigableMap<Long, Long> ranges;

        private RolledBackEvents(Map<Long, Long> ranges) {
            this.ranges = new TreeMap<>(ranges);
        }

        /**
         * Finds the rolled-back events of a transaction. Returns empty if there are too many rollbacks or a savepoint
         * is not found. Performs file I/O.
         */
        static Optional<RolledBackEvents> of(TransactionRecord transaction) {
            Set<String> targets = new HashSet<>();
            int rollbacks = 0;
            for (EventCursor event = new EventCursor(transaction); event.next(); ) {
                if (event.type() != EventType.QUERY) {
                    continue;
                }
                LoggedSql statement = event.statement();
                if (statement.text().equals("ROLLBACK")) {
                    return Optional.of(new RolledBackEvents(Map.of(0L, event.end())));
                }
                if (isRollback(statement) && ++rollbacks <= MAX_ROLLBACKS) {
                    targets.add(statement.savepoint());
                }
            }
            if (rollbacks > MAX_ROLLBACKS) {
                return Optional.empty();
            }
            return rollbacks == 0
                    ? Optional.of(new RolledBackEvents(Map.of()))
                    : resolveSavepoints(transaction, targets);
        }

        private static Optional<RolledBackEvents> resolveSavepoints(
                TransactionRecord transaction, Set<String> targets) {
            Map<String, Long> savepoints = new HashMap<>();
            NavigableMap<Long, Long> ranges = new TreeMap<>();
            for (EventCursor event = new EventCursor(transaction); event.next(); ) {
                if (event.type() != EventType.QUERY) {
                    continue;
                }
                LoggedSql statement = event.statement();
                if (isRollback(statement)) {
                    Long from = savepoints.get(statement.savepoint());
                    if (from == null) {
                        return Optional.empty();
                    }
                    ranges.tailMap(from).clear();
                    ranges.put(from, event.end());
                } else if (statement.text().startsWith("SAVEPOINT ") && targets.contains(statement.savepoint())) {
                    savepoints.put(statement.savepoint(), event.start());
                }
            }
            return Optional.of(new RolledBackEvents(ranges));
        }

        private static boolean isRollback(LoggedSql statement) {
            return statement.text().startsWith("ROLLBACK TO ");
        }

        /** Returns whether {@code event} was rolled back. */
        boolean contains(EventCursor event) {
            Map.Entry<Long, Long> range = ranges.floorEntry(event.start());
            return range != null && event.start() < range.getValue();
        }
    }
}
