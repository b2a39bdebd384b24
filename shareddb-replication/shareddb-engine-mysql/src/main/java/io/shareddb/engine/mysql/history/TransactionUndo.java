package io.shareddb.engine.mysql.history;

import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.history.changes.TransactionOverview.TableCounts;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.ForeignKey;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.engine.sql.Undo;
import io.shareddb.engine.sql.Undo.Check;
import io.shareddb.engine.sql.Undo.Conflict;
import io.shareddb.engine.sql.Undo.OnConflict;
import io.shareddb.engine.sql.Undo.RefusedException;
import io.shareddb.engine.sql.Undo.Result;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.row.RowsEvent.Kind;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Undoes one transaction by applying the inverse of its changes, in reverse order, as a new transaction. Rows that a
 * later transaction changed are conflicts. Not thread-safe.
 */
public final class TransactionUndo {
    private static final int MAX_ROWS = 100_000;
    private static final int MAX_BYTES = 16 << 20;
    private static final int MAX_ROWS_AS_EVENTS = 20_000;
    private static final int MAX_BYTES_AS_EVENTS = 4 << 20;
    private static final int MAX_CONFLICTS = 100;
    private static final Set<String> SYSTEM_DATABASES = Set.of("mysql", "shareddb");
    private static final String PARTIAL_UNDO_ADVICE = "To undo only the logged rows, set the conflict action to keep.";

    private final SqlSession session;
    private final Connection catalog;
    private final ByteBuffer formatDescription;
    private final Set<String> cascadedTables = new TreeSet<>();
    private final TransactionRecord transaction;
    private final OnConflict onConflict;
    private final Map<Long, TableUndo> tables = new HashMap<>();
    private final Set<Long> tablesWithBinaryJson = new HashSet<>();
    private final Map<String, TableCounts> counts = new LinkedHashMap<>();
    private final List<Conflict> conflicts = new ArrayList<>();
    private List<LosslessRowChange> changes = List.of();
    private List<LoggedRow> loggedRows = List.of();
    private long irreversibleRows; // Counts the rows written to non-transactional tables.

    private TransactionUndo(Undo.Request request) {
        this.session = request.session();
        this.catalog = request.catalog();
        this.formatDescription = request.format();
        this.transaction = request.transaction();
        this.onConflict = request.onConflict();
    }

    /** Implements {@link Undo#run}. */
    public static Result run(Undo.Request request) throws SQLException {
        TransactionUndo undo = new TransactionUndo(request);
        return request.dryRun() ? undo.preview() : undo.execute();
    }

    /** Finds the conflicts without writing any data. */
    private Result preview() throws SQLException {
        try {
            plan();
            return result(null);
        } finally {
            executeSql("ROLLBACK");
        }
    }

    private Result execute() throws SQLException {
        boolean committed = false;
        try {
            plan();
            if (mayProceed()) {
                undoAll();
            }
            if (!mayProceed() && conflicts.isEmpty()) {
                throw cannotUndo(String.join(" ", notes()) + " " + PARTIAL_UNDO_ADVICE);
            }
            if (!mayProceed()) {
                throw new RefusedException(
                        "the changed rows include " + describeConflicts()
                                + (irreversibleRows == 0 ? "; nothing was undone" : describePartialUndo()),
                        conflicts.size());
            }
            executeSql("COMMIT");
            committed = true;
            return result(session.origin().seq());
        } catch (SQLException e) {
            if (irreversibleRows > 0) {
                throw cannotUndo(String.valueOf(e.getMessage()));
            }
            throw e;
        } finally {
            if (!committed) {
                executeSql("ROLLBACK");
            }
        }
    }

    private boolean mayProceed() {
        return (conflicts.isEmpty() && cascadedTables.isEmpty()) || onConflict != OnConflict.REFUSE;
    }

    private Result result(@Nullable String seq) {
        List<TableCounts> changed = List.copyOf(counts.values());
        long rows = changed.stream().mapToLong(TableCounts::rows).sum();
        return new Result(seq, mayProceed(), checks(rows), rows, changed, conflicts, notes());
    }

    private List<Check> checks(long rows) {
        List<Check> checks = new ArrayList<>();
        String subject = rows == 1 ? "1 row will get its" : rows + " rows will get their";
        checks.add(new Check("ok", subject + " previous values."));
        if (!conflicts.isEmpty()) {
            checks.add(new Check(
                    mayProceed() ? "warn" : "error",
                    switch (onConflict) {
                        case REFUSE ->
                            "Later transactions changed these rows: " + describeConflicts()
                                    + ". Keep or overwrite them.";
                        case KEEP ->
                            "Rows that later transactions changed will be skipped: " + describeConflicts() + ".";
                        case OVERWRITE -> "Later changes will be lost: " + describeConflicts() + ".";
                    }));
        }
        notes().forEach(note -> checks.add(
                mayProceed() ? new Check("warn", note) : new Check("error", note + " " + PARTIAL_UNDO_ADVICE)));
        return checks;
    }

    private List<String> notes() {
        return cascadedTables.stream()
                .map(table -> "Rows of " + table
                        + " that a foreign key deleted or changed may not be restored. Use point-in-time"
                        + " recovery to restore them.")
                .toList();
    }

    private String describeConflicts() {
        return conflicts.stream()
                .map(conflict -> conflict.table() + " " + conflict.key())
                .distinct()
                .limit(10)
                .collect(Collectors.joining(", "));
    }

    /** Decodes the transaction and compares its rows with the current rows. */
    private void plan() throws SQLException {
        changes = LosslessRowChange.readAll(transaction, MAX_ROWS, MAX_BYTES);
        TransactionOverview overview = TransactionDecoder.overview(transaction, 2L * MAX_BYTES);
        if (!overview.complete() || overview.rows() != changes.size()) {
            throw cannotUndo("the transaction is too large (expected: at most " + MAX_ROWS + " rows, "
                    + (MAX_BYTES >> 20) + " MB in total and 4 MB per row)");
        }
        if (changes.isEmpty()) {
            throw cannotUndo("the transaction changed no rows, and schema changes cannot be undone");
        }

        if (overview.statements().stream()
                .anyMatch(statement -> statement.text().startsWith("ROLLBACK"))) {
            throw cannotUndo("the transaction was fully or partly rolled back");
        }
        if (overview.tables().stream().map(TableCounts::name).anyMatch(TransactionUndo::isSystemTable)) {
            throw cannotUndo("the transaction changed accounts, API tokens, secrets or the audit log");
        }
        loggedRows = prepare();
        if (tables.values().stream().allMatch(table -> table.current().table().isSequence())) {
            throw cannotUndo("the transaction only advanced a sequence, which cannot be undone");
        }
        executeSql("SET time_zone='+00:00', sql_mode='NO_AUTO_VALUE_ON_ZERO,STRICT_ALL_TABLES,ALLOW_INVALID_DATES',"
                + " sql_safe_updates=0, sql_auto_is_null=0, foreign_key_checks=1, unique_checks=1,"
                + " completion_type='NO_CHAIN'");
        executeSql("START TRANSACTION");
        for (TableUndo table : tables.values()) {
            lock(table.current().table().database(), table.current().table().name());
            for (ForeignKey key : table.current().cascades()) {
                lock(key.database(), key.table());
            }
        }
        Set<String> changedTables =
                overview.tables().stream().map(TableCounts::name).collect(Collectors.toSet());
        for (int i = changes.size() - 1; i >= 0; i--) {
            LosslessRowChange change = changes.get(i);
            TableUndo table = table(change.table());
            // A sequence keeps its position, like an AUTO_INCREMENT counter.
            if (!table.current().table().isSequence()) {
                recordOutcome(change, table.plan(change.change(), changedTables));
            }
        }
    }

    /** Keeps a table's owner from replacing it with a view that would use the privileges of the undo. */
    private void lock(String database, String table) throws SQLException {
        if (!Catalog.lockDefinition(session.connection(), database, table)
                || !Catalog.of(session.connection()).runsAsDefiner(database, table)) {
            throw cannotUndo(database + "." + table + " is no longer a table");
        }
    }

    private void undoAll() throws SQLException {
        boolean planHadNoConflicts = conflicts.isEmpty();
        boolean foreignKeyChecks = true;
        conflicts.clear();
        counts.clear();
        for (int i = changes.size() - 1; i >= 0 && mayProceed(); i--) {
            LosslessRowChange change = changes.get(i);
            TableUndo table = table(change.table());
            if (table.current().table().isSequence()) {
                continue;
            }
            if (change.foreignKeyChecks() != foreignKeyChecks) {
                foreignKeyChecks = change.foreignKeyChecks();
                executeSql("SET foreign_key_checks=" + (foreignKeyChecks ? 1 : 0));
            }
            int position = i;
            // After a conflict, the plan is no longer valid.
            boolean conflictFree = planHadNoConflicts && conflicts.isEmpty();
            List<Conflict> found = table.undo(
                    change, () -> loggedRows.get(position), onConflict == OnConflict.OVERWRITE, conflictFree);
            irreversibleRows += recordOutcome(change, found) && !table.current().transactional() ? 1 : 0;
        }
    }

    /** Records the outcome of one change, and returns whether its row is written. */
    private boolean recordOutcome(LosslessRowChange change, List<Conflict> found) throws SQLException {
        List<@Nullable Object> before = change.change().before();
        if (before != null && change.foreignKeyChecks()) {
            table(change.table()).cascades(before, change.change().after()).stream()
                    .filter(key -> change.change().after() != null || key.propagatesDelete())
                    .forEach(key -> cascadedTables.add(key.database() + "." + key.table()));
        }
        found.stream().limit(Math.max(0, MAX_CONFLICTS - conflicts.size())).forEach(conflicts::add);
        boolean written = found.isEmpty() || onConflict == OnConflict.OVERWRITE;
        if (written) {
            String name = change.table().name();
            counts.merge(
                    name, TransactionScan.countsOf(name, inverse(change.change().kind()), 1), TableCounts::plus);
        }
        return written;
    }

    private String describePartialUndo() {
        return "; the changes to " + irreversibleRows
                + " rows of non-transactional tables were already undone and remain undone";
    }

    /**
     * Reads the table definitions. Returns the rows in their binlog form if any table is written in that form, or
     * else an empty list.
     */
    private List<LoggedRow> prepare() throws SQLException {
        catalog.setAutoCommit(false); // Inside a transaction, the queries run on the leader.
        changes.stream()
                .filter(LosslessRowChange::needsBinaryJson)
                .forEach(change -> tablesWithBinaryJson.add(change.table().tableId()));
        boolean writesEvents = false;
        for (LosslessRowChange change : changes) {
            writesEvents |= table(change.table()).writesEvents();
        }
        if (!writesEvents) {
            return List.of();
        }
        if (changes.size() > MAX_ROWS_AS_EVENTS || transaction.eventBytes() > MAX_BYTES_AS_EVENTS) {
            throw cannotUndo("the transaction is too large for tables with triggers or typed JSON (expected: at most "
                    + MAX_ROWS_AS_EVENTS + " rows and " + (MAX_BYTES_AS_EVENTS >> 20) + " MB)");
        }
        List<LoggedRow> rows = LoggedRow.readAll(transaction);
        for (String sql : rows.get(0).setupStatements(formatDescription)) {
            executeSql(sql);
        }
        return rows;
    }

    /**
     * Returns whether {@code table} belongs to a database that holds permissions or audit records.
     *
     * @param table the table's name, qualified with its database
     */
    static boolean isSystemTable(String table) {
        return SYSTEM_DATABASES.stream().anyMatch(database -> table.startsWith(database + "."));
    }

    private static Kind inverse(Kind kind) {
        return switch (kind) {
            case INSERT -> Kind.DELETE;
            case UPDATE -> Kind.UPDATE;
            case DELETE -> Kind.INSERT;
        };
    }

    private TableUndo table(TableMapEvent map) throws SQLException {
        TableUndo cached = tables.get(map.tableId());
        if (cached == null) {
            cached = TableUndo.open(
                    session.connection(),
                    map,
                    CurrentTable.read(catalog, map),
                    tablesWithBinaryJson.contains(map.tableId()),
                    this::cannotUndo);
            tables.put(map.tableId(), cached);
        }
        return cached;
    }

    private RefusedException cannotUndo(String reason) {
        return new RefusedException(reason + (irreversibleRows == 0 ? "" : describePartialUndo()), 0);
    }

    private void executeSql(String sql) throws SQLException {
        try (Statement statement = session.connection().createStatement()) {
            statement.execute(sql);
        }
    }
}
