package io.shareddb.engine.mysql.history;

import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.history.changes.TransactionOverview.TableCounts;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.ForeignKey;
import io.shareddb.engine.mysql.history.SpooledChanges.StepConsumer;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.engine.sql.Undo;
import io.shareddb.engine.sql.Undo.Columns;
import io.shareddb.engine.sql.Undo.OnConflict;
import io.shareddb.engine.sql.Undo.RefusedException;
import io.shareddb.engine.sql.Undo.Result;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Undoes one transaction by applying the inverse of its changes, in reverse order, as a new transaction. Rows that a
 * later transaction changed are conflicts. Not thread-safe.
 */
public final class TransactionUndo {
    private static final int MAX_ROWS = 5_000_000;

    /** Limits the rows that a plan keeps in memory, and those whose search scans their table. */
    private static final int MAX_SLOW_ROWS = 100_000;

    private static final int MAX_PLANNED_BYTES = 16 << 20;
    private static final Set<String> SYSTEM_DATABASES = Set.of("mysql", "shareddb");

    private final SqlSession session;
    private final Connection catalog;
    private final ByteBuffer formatDescription;
    private final TransactionRecord transaction;
    private final Undo.Options options;
    private final SpooledChanges changes;
    private final RowScopes scopes;
    private final Map<Long, TableUndo> tables = new HashMap<>();
    private Set<String> changedTables = Set.of();
    private boolean foreignKeyChecks = true;
    private long irreversibleRows; // Counts the rows written to non-transactional tables.

    private TransactionUndo(Undo.Request request, SpooledChanges changes) {
        this.session = request.session();
        this.catalog = request.catalog();
        this.formatDescription = request.format();
        this.transaction = request.transaction();
        this.options = request.options();
        this.changes = changes;
        this.scopes = new RowScopes(changes, this::table, this::cannotUndo);
    }

    /** Implements {@link Undo#run}. */
    public static Result run(Undo.Request request) throws SQLException {
        try (SpooledChanges changes = new SpooledChanges()) {
            TransactionUndo undo = new TransactionUndo(request, changes);
            undo.prepare();
            return request.dryRun() ? undo.preview() : undo.execute();
        } catch (IOException e) {
            throw new RefusedException("cannot copy the transaction to a temporary file: " + e.getMessage(), 0);
        }
    }

    /** Determines the effect without committing it. Only an actual write reveals a violated constraint. */
    private Result preview() throws SQLException {
        try {
            begin();
            return (canRollBack() ? undoAll() : plan()).toResult(null);
        } finally {
            executeSql("ROLLBACK");
        }
    }

    private Result execute() throws SQLException {
        boolean committed = false;
        try {
            begin();
            // The fingerprint comes from the same pass as in the preview.
            UndoReport report = canRollBack() ? undoAll() : plan();
            requireConfirmed(report);
            if (!canRollBack() && report.mayProceed()) {
                report = undoAll();
            }
            requireAllowed(report);
            executeSql("COMMIT");
            committed = true;
            return report.toResult(session.origin().seq());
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

    private boolean canRollBack() {
        return tables.values().stream()
                .map(TableUndo::current)
                .allMatch(table -> table.transactional() || table.table().isSequence());
    }

    private void requireConfirmed(UndoReport report) {
        if (options.fingerprint().isPresent() && !options.fingerprint().get().equals(report.fingerprint())) {
            throw new Undo.OutdatedPreviewException();
        }
    }

    private void requireAllowed(UndoReport report) {
        if (report.mayProceed()) {
            return;
        }
        if (report.conflictingRows() == 0) {
            throw cannotUndo(String.join(" ", report.notes()) + " " + UndoReport.PARTIAL_UNDO_ADVICE);
        }
        throw new RefusedException(
                "the changed rows include " + report.describeConflicts()
                        + (irreversibleRows == 0 ? "; nothing was undone" : describePartialUndo()),
                report.conflictingRows());
    }

    /** Reads the transaction and the definitions of its tables, and refuses one that cannot be undone. */
    private void prepare() throws SQLException, IOException {
        TransactionOverview overview = TransactionDecoder.overview(transaction, Long.MAX_VALUE);
        if (!overview.complete() || overview.rows() > MAX_ROWS) {
            throw cannotUndo(
                    "the transaction is too large (expected: at most " + MAX_ROWS + " rows, and 4 MB per row)");
        }
        if (overview.rows() == 0) {
            throw cannotUndo("the transaction changed no rows, and schema changes cannot be undone");
        }
        if (overview.statements().stream()
                .anyMatch(statement -> statement.text().startsWith("ROLLBACK"))) {
            throw cannotUndo("the transaction was fully or partly rolled back");
        }
        if (overview.tables().stream().map(TableCounts::name).anyMatch(TransactionUndo::isSystemTable)) {
            throw cannotUndo("the transaction changed accounts, API tokens, secrets or the audit log");
        }
        changedTables = overview.tables().stream().map(TableCounts::name).collect(Collectors.toSet());
        changes.load(transaction, overview.rows());
        catalog.setAutoCommit(false); // Inside a transaction, the queries run on the leader.
        for (TableMapEvent map : changes.tables(changedTables)) {
            CurrentTable current = CurrentTable.read(catalog, map);
            tables.put(
                    map.tableId(),
                    TableUndo.open(session.connection(), map, current, changes.needsBinaryJson(map), this::cannotUndo));
        }
        if (tables.values().stream().allMatch(table -> table.current().table().isSequence())) {
            throw cannotUndo("the transaction only advanced a sequence, which cannot be undone");
        }
        requireFewSlowRows(overview);
    }

    private void requireFewSlowRows(TransactionOverview overview) {
        if (!canRollBack() && (overview.rows() > MAX_SLOW_ROWS || transaction.eventBytes() > MAX_PLANNED_BYTES)) {
            throw cannotUndo("the transaction is too large for non-transactional tables (expected: at most "
                    + MAX_SLOW_ROWS + " rows and " + (MAX_PLANNED_BYTES >> 20) + " MB)");
        }
        Set<String> keyless = changes.tables(changedTables).stream()
                .filter(table -> table.key().isEmpty())
                .map(TableMapEvent::name)
                .collect(Collectors.toSet());
        long keylessRows = overview.tables().stream()
                .filter(table -> keyless.contains(table.name()))
                .mapToLong(TableCounts::rows)
                .sum();
        if (keylessRows > MAX_SLOW_ROWS) {
            throw cannotUndo("the transaction is too large for tables without a primary key (expected: at most "
                    + MAX_SLOW_ROWS + " rows)");
        }
    }

    private void begin() throws SQLException {
        if (tables.values().stream().anyMatch(TableUndo::writesEvents)) {
            for (String sql : LoggedRow.setupStatements(formatDescription, changes.isVersion2())) {
                executeSql(sql);
            }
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
    }

    /** Compares the rows with the current rows without writing, for tables that cannot roll back. */
    private UndoReport plan() throws SQLException {
        UndoReport report = new UndoReport(transaction.seq(), options.onConflict());
        forEachStep(step -> {
            RowOutcome outcome = table(step.tableId()).plan(step, () -> scopeOf(step), overwrites(), changedTables);
            recordOutcome(report, step, outcome);
        });
        return report;
    }

    /** Passes the changes in the order of the undo. A sequence keeps its position, like an AUTO_INCREMENT counter. */
    private void forEachStep(StepConsumer<SQLException> consumer) throws SQLException {
        changes.forEachReversed(id -> table(id).writesEvents(), step -> {
            if (!table(step.tableId()).current().table().isSequence()) {
                consumer.accept(step);
            }
        });
    }

    private RowScope scopeOf(UndoStep step) {
        return options.columns() == Columns.CHANGED ? scopes.of(step) : RowScope.ofWholeRow();
    }

    /** Keeps a table's owner from replacing it with a view that would use the privileges of the undo. */
    private void lock(String database, String table) throws SQLException {
        if (!Catalog.lockDefinition(session.connection(), database, table)
                || !Catalog.of(session.connection()).runsAsDefiner(database, table)) {
            throw cannotUndo(database + "." + table + " is no longer a table");
        }
    }

    private boolean overwrites() {
        return options.onConflict() == OnConflict.OVERWRITE;
    }

    /** Writes the rows. If the tables can roll back, it continues after a conflict in order to report all of them. */
    private UndoReport undoAll() throws SQLException {
        UndoReport report = new UndoReport(transaction.seq(), options.onConflict());
        boolean reversible = canRollBack();
        tables.values().forEach(TableUndo::forgetKeptRows);
        UndoBatches batches = new UndoBatches((table, steps) -> undoBatch(report, table, steps));
        try {
            forEachStep(step -> {
                if (reversible) {
                    batches.add(table(step.tableId()), step);
                } else if (report.mayProceed()) {
                    undoBatch(report, table(step.tableId()), List.of(step));
                }
            });
            batches.flush();
        } catch (SQLException | RefusedException e) {
            // A row that was skipped because of a conflict can make later writes fail.
            if (report.conflictingRows() == 0 || report.mayProceed()) {
                throw e;
            }
        }
        return report;
    }

    private void undoBatch(UndoReport report, TableUndo table, List<UndoStep> steps) throws SQLException {
        if (steps.getFirst().lossless().foreignKeyChecks() != foreignKeyChecks) {
            foreignKeyChecks = !foreignKeyChecks;
            executeSql("SET foreign_key_checks=" + (foreignKeyChecks ? 1 : 0));
        }
        new BatchUndo(table, step -> table.undo(step, () -> scopeOf(step), overwrites()), (step, outcome) -> {
                    recordOutcome(report, step, outcome);
                    if (outcome.write() != null && !table.current().transactional()) {
                        irreversibleRows++;
                    }
                })
                .undo(steps);
    }

    private void recordOutcome(UndoReport report, UndoStep step, RowOutcome outcome) {
        LosslessRowChange change = step.lossless();
        TableUndo table = table(step.tableId());
        List<@Nullable Object> before = change.change().before();
        if (before != null && change.foreignKeyChecks()) {
            table.cascades(before, change.change().after()).stream()
                    .filter(key -> change.change().after() != null || key.propagatesDelete())
                    .forEach(key -> report.addCascade(key.database() + "." + key.table()));
        }
        if (options.columns() == Columns.CHANGED && !outcome.conflicts().isEmpty()) {
            table.wholeRowsReason()
                    .ifPresent(reason -> report.addWarning("The undo compares and writes whole rows of "
                            + change.table().name() + ", because " + reason + "."));
        }
        if (options.onConflict() == OnConflict.KEEP && !outcome.conflicts().isEmpty()) {
            table.keep(change.change());
        }
        report.add(step.position(), outcome);
    }

    private String describePartialUndo() {
        return "; the changes to " + irreversibleRows
                + " rows of non-transactional tables were already undone and remain undone";
    }

    /**
     * Returns whether {@code table} belongs to a database that holds permissions or audit records.
     *
     * @param table the table's name, qualified with its database
     */
    static boolean isSystemTable(String table) {
        return SYSTEM_DATABASES.stream().anyMatch(database -> table.startsWith(database + "."));
    }

    private TableUndo table(long id) {
        return Objects.requireNonNull(tables.get(id));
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
