package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.backup.RestoreEngine.NotInvertibleException;
import io.shareddb.engine.backup.TableChange;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.mysql.catalog.ForeignKey;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.dump.Row;
import io.shareddb.engine.mysql.dump.Schema;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.dump.Spool;
import io.shareddb.engine.mysql.history.TransactionDecoder;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.log.io.Sha256;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the inverse of a range of transactions by collecting the first image of each changed row. If that is a
 * before image, it holds the row's original value. If it is an after image, the row did not exist. Throws {@link
 * NotInvertibleException} whenever the inverse is uncertain. Not thread-safe.
 */
final class LogInverse implements TransactionDecoder.Listener, AutoCloseable {
    /** Statements that do not affect anything that a restore changes. */
    private static final Pattern IGNORED_STATEMENTS = Pattern.compile(
            "(?i)(?:(?:CREATE|ALTER|DROP|RENAME) (?:USER|ROLE)|GRANT|REVOKE|SET PASSWORD|FLUSH|ANALYZE|OPTIMIZE)\\s"
                    + "|CREATE (?:DATABASE IF NOT EXISTS shareddb$|TABLE IF NOT EXISTS shareddb\\.)");

    private final RestoreDiff diff;
    private final TaskContext taskContext;
    private final CascadeDetector cascades;
    private final Spool images; // the first image of each row: i32 slot | i32 length | values
    private final ChangedKeys keys = new ChangedKeys();
    private final Map<List<String>, LoggedTable> loggedTables = new LinkedHashMap<>();
    private final MessageDigest digest;

    /** A table that occurs in the log. {@code restored} is empty if the table is outside the restore scope. */
    private record LoggedTable(Predicate<RowsEvent.Change> cascades, Optional<RestoredTable> restored) {}

    private record RestoredTable(
            SchemaObject table, int number, PrimaryKey key, LoggedColumns columns, LongStream.Builder offsets) {}

    LogInverse(RestoreDiff diff, TaskContext taskContext) {
        this.diff = diff;
        this.taskContext = taskContext;
        this.cascades = new CascadeDetector(diff.live());
        this.images = new Spool(taskContext.directory());
        this.digest = Sha256.newDigest();
    }

    @Override
    public TableMapEvent decodeAs(TableMapEvent logged) {
        return LoggedColumns.raw(logged);
    }

    @Override
    public void onStatement(TransactionOverview.LoggedStatement statement) {
        if (!IGNORED_STATEMENTS.matcher(statement.text()).lookingAt()) {
            throw new NotInvertibleException("the schema has changed, or logged rows were rolled back");
        }
    }

    @Override
    public void onRow(TableMapEvent table, RowsEvent.Change change) {
        LoggedTable loggedTable =
                loggedTables.computeIfAbsent(List.of(table.database(), table.table()), name -> loggedTable(table));
        if (loggedTable.cascades().test(change)) {
            throw new NotInvertibleException("a change of " + table.name() + " may have cascaded");
        }
        loggedTable.restored().ifPresent(restored -> {
            add(restored, change.before(), true);
            add(restored, change.after(), false);
        });
    }

    private LoggedTable loggedTable(TableMapEvent logged) {
        return new LoggedTable(
                cascades.forTable(logged),
                diff.affectedTables().stream()
                        .filter(table -> table.database().equals(logged.database())
                                && table.name().equals(logged.table()))
                        .findFirst()
                        .map(table -> {
                            PrimaryKey key = PrimaryKey.of(table, diff.live().tableCopy(table))
                                    .orElseThrow(() ->
                                            new NotInvertibleException("the " + table.label() + " cannot be patched"));
                            return new RestoredTable(
                                    table,
                                    loggedTables.size(),
                                    key,
                                    LoggedColumns.of(table, key.table().columns(), logged),
                                    LongStream.builder());
                        }));
    }

    private void add(RestoredTable table, @Nullable List<@Nullable Object> image, boolean before) {
        if (image == null) {
            return;
        }
        LoggedColumns columns = table.columns();
        byte[] values =
                columns.encode(image, IntStream.range(0, columns.positions().size()));
        long rowHash = ByteBuffer.wrap(digest.digest(values)).getLong();
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, table.number()));
        byte[] keyHash = digest.digest(
                columns.encode(image, table.key().positions().stream().mapToInt(position -> position)));
        int slot = keys.add(ByteBuffer.wrap(keyHash), rowHash, before);
        if (slot >= 0) {
            table.offsets().add(images.size());
            try {
                images.write(ByteBuffer.allocate(Long.BYTES)
                        .putInt(slot)
                        .putInt(values.length)
                        .array());
                images.write(values);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private List<RestoredTable> restoredTables() {
        return loggedTables.values().stream()
                .flatMap(loggedTable -> loggedTable.restored().stream())
                .toList();
    }

    /** Returns the triggers of the tables that have changed so far. */
    List<SchemaObject> triggers() {
        return restoredTables().stream()
                .flatMap(table -> diff.live().triggers(table.table()).stream())
                .toList();
    }

    /**
     * Adds the inverse to {@code patch}. Must be called only once. The current values of example rows are read from
     * {@code live}.
     */
    List<TableChange> addTo(RowPatch patch, BulkConnection live) throws IOException {
        List<TableChange> changes = new ArrayList<>();
        for (RestoredTable table : restoredTables()) {
            taskContext.report("undoing the changes to the " + table.table().label());
            try (RowPatch.TablePatch rows = patch.add(table.key());
                    Row first = newRow(table);
                    Row current = newRow(table)) {
                for (long offset : table.offsets().build().toArray()) {
                    InputStream in = images.read(offset);
                    ByteBuffer header = ByteBuffer.wrap(in.readNBytes(Long.BYTES));
                    int slot = header.getInt();
                    if (keys.differs(slot)) {
                        LoggedColumns.decode(in.readNBytes(header.getInt()), first);
                        boolean found = rows.needsExample() && lookUp(live, table.key(), first, current);
                        rows.addDifference(keys.direction(slot), found ? current : first, first);
                    }
                }
                changes.add(rows.finish());
            }
        }
        return changes.stream().filter(change -> change.rows() > 0).toList();
    }

    private Row newRow(RestoredTable table) {
        return new Row(table.key().table().columns(), new Spool(taskContext.directory()));
    }

    private static boolean lookUp(BulkConnection live, PrimaryKey key, Row keyRow, Row into) throws IOException {
        BulkConnection.Cursor rows = live.query(key.selectSql(keyRow));
        return rows.next(into) && !rows.next(into);
    }

    @Override
    public void close() throws IOException {
        images.close();
    }

    /**
     * Tracks the net change of each row in a range of the log. It is an open-addressing hash table of 13 MB, which
     * identifies a row by a 128-bit hash of its key. Not thread-safe.
     */
    private static final class ChangedKeys {
        static final int MAX_KEYS = 400_000;

        private static final int SLOTS = 1 << 19;

        private final long[] high = new long[SLOTS];
        private final long[] low = new long[SLOTS];
        // sum of after-image hashes minus sum of before-image hashes
        private final long[] hashBalance = new long[SLOTS];
        private final BitSet used = new BitSet();
        private final BitSet existedAtStart = new BitSet();
        private final BitSet existsNow = new BitSet();
        private int count;

        /**
         * Adds the next image of a row.
         *
         * @return the row's slot if this is its first image, otherwise -1
         */
        int add(ByteBuffer keyHash, long rowHash, boolean before) {
            long keyHigh = keyHash.getLong();
            long keyLow = keyHash.getLong();
            int slot = (int) keyLow & (SLOTS - 1);
            while (used.get(slot) && (high[slot] != keyHigh || low[slot] != keyLow)) {
                slot = (slot + 1) & (SLOTS - 1);
            }
            boolean first = !used.get(slot);
            if (first) {
                if (++count > MAX_KEYS) {
                    throw new NotInvertibleException("more than " + MAX_KEYS + " rows have changed");
                }
                used.set(slot);
                high[slot] = keyHigh;
                low[slot] = keyLow;
                existedAtStart.set(slot, before);
            } else if (existsNow.get(slot) != before) {
                throw new NotInvertibleException("a row change is missing from the transaction history");
            }
            existsNow.set(slot, !before);
            hashBalance[slot] += before ? -rowHash : rowHash;
            return first ? slot : -1;
        }

        /** Returns whether the row's current value differs from its original value. */
        boolean differs(int slot) {
            return hashBalance[slot] != 0;
        }

        /**
         * Returns a positive value if the row must be inserted, a negative value if it must be deleted, and 0 if it
         * must be updated.
         */
        int direction(int slot) {
            return Boolean.compare(existedAtStart.get(slot), existsNow.get(slot));
        }
    }

    /**
     * Detects row changes that may have cascaded to other rows through a foreign key. The log does not contain cascaded
     * changes. Immutable.
     */
    private static final class CascadeDetector {
        private final Set<String> onDelete = new HashSet<>();
        private final Map<String, Set<String>> onUpdate = new HashMap<>(); // the referenced columns, by parent table

        CascadeDetector(Schema schema) {
            for (SchemaObject child : schema.objects(SchemaObject.Kind.TABLE)) {
                for (ForeignKey key : child.definition().foreignKeys()) {
                    String parent = lower(Quoting.qualified(key.parentDatabase(), key.parentTable()));
                    if (key.propagatesDelete()) {
                        onDelete.add(parent);
                    }
                    if (key.propagatesUpdate()) {
                        Set<String> columns = onUpdate.computeIfAbsent(parent, _ -> new HashSet<>());
                        key.parentColumns().forEach(column -> columns.add(lower(Quoting.identifier(column))));
                    }
                }
            }
        }

        /** Returns a predicate that tests whether a change of {@code table} may have cascaded. */
        Predicate<RowsEvent.Change> forTable(TableMapEvent table) {
            String name = lower(Quoting.qualified(table.database(), table.table()));
            List<String> columns = LoggedColumns.quotedNames(table);
            List<Integer> referenced = IntStream.range(0, columns.size())
                    .filter(index -> onUpdate.getOrDefault(name, Set.of()).contains(lower(columns.get(index))))
                    .boxed()
                    .toList();
            return change -> {
                List<@Nullable Object> before = change.before();
                List<@Nullable Object> after = change.after();
                if (before == null || after == null) {
                    return after == null && onDelete.contains(name);
                }
                return referenced.stream()
                        .anyMatch(position -> !Objects.equals(before.get(position), after.get(position)));
            };
        }

        private static String lower(String name) {
            return name.toLowerCase(Locale.ROOT);
        }
    }
}
