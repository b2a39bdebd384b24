package io.shareddb.api.admin.history;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.metadata.MetadataStore;
import io.shareddb.api.admin.query.SqlSession;
import io.shareddb.engine.mysql.history.ExactChange;
import io.shareddb.engine.mysql.history.LoggedRow;
import io.shareddb.engine.mysql.history.TableCounts;
import io.shareddb.engine.mysql.history.TransactionDecoder;
import io.shareddb.engine.mysql.history.TransactionOverview;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.protocol.binlog.row.RowsEvent.Kind;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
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
public final class Reversal {
    private static final int MOST_ROWS = 100_000;
    private static final int MOST_BYTES = 16 << 20;
    private static final int MOST_ROWS_WITH_TRIGGERS = 20_000;
    private static final int MOST_BYTES_WITH_TRIGGERS = 4 << 20;
    private static final int MOST_CONFLICTS = 100;
    private static final Set<String> SYSTEM = Set.of("mysql", MetadataStore.DATABASE);

    private final SqlSession session;
    private final Connection catalog;
    private final ByteBuffer format;
    private final Set<String> cascaded = new TreeSet<>();
    private final TransactionRecord transaction;
    private final OnConflict onConflict;
    private final Map<Long, RevertedTable> tables = new HashMap<>();
    private final Map<String, TableCounts> counts = new LinkedHashMap<>();
    private final List<Conflict> conflicts = new ArrayList<>();
    private List<ExactChange> changes = List.of();
    private List<LoggedRow> logged = List.of();
    private long irreversibleRows; // Counts the rows written to non-transactional tables.

    /**
     * Prepares an undo without changing any data.
     *
     * @param session the caller's session, which may send {@code BINLOG} statements
     * @param catalog a connection whose account can see all table definitions
     * @param format the format description of the transaction's binlog
     */
    public Reversal(
            SqlSession session,
            Connection catalog,
            TransactionRecord transaction,
            ByteBuffer format,
            OnConflict onConflict) {
        this.catalog = catalog;
        this.format = format;
        this.session = session;
        this.transaction = transaction;
        this.onConflict = onConflict;
    }

    /**
     * A row that no longer has the state in which the transaction left it.
     *
     * @param key the row's primary key
     * @param column the column that differs; null if the row was deleted or inserted again
     * @param old the value that the transaction left
     * @param current the current value
     */
    record Conflict(
            String table,
            String key,
            @Nullable String column,
            @Nullable String old,
            @Nullable String current) {}

    /**
     * The result of an undo or of its preview.
     *
     * @param seq the sequence number up to which the transaction history contains the undo; null for a preview
     * @param allowed whether the undo can be executed
     * @param checks human-readable findings
     * @param rows the number of rows that the undo changes
     * @param tables the affected tables and their row counts
     * @param conflicts the first 100 conflicts
     * @param notes warnings about data that may not be restored; also included in the checks
     */
    public record Result(
            @Nullable String seq,
            boolean allowed,
            List<Check> checks,
            long rows,
            List<TableCounts> tables,
            List<Conflict> conflicts,
            List<String> notes) {}

    /**
     * One finding about an undo.
     *
     * @param level {@code ok}, {@code warn} or {@code error}
     */
    record Check(String level, String text) {}

    /** Finds the conflicts without writing any data. */
    public Result preview() throws SQLException {
        try {
            plan();
            return result(null);
        } finally {
            run("ROLLBACK");
        }
    }

    /**
     * Executes the undo.
     *
     * @throws ProblemException with status 409 if conflicts or other obstacles prevent the undo
     */
    public Result execute() throws SQLException {
        boolean done = false;
        try {
            plan();
            if (allowed()) {
                revertAll();
            }
            if (!allowed()) {

                throw new ProblemException(new Problem(
                        409,
                        "changed-since",
                        conflicts.size() + " rows have changed since transaction " + transaction.seq(),
                        "the changed rows include " + places()
                                + (irreversibleRows == 0 ? "; nothing was undone" : partial()),
                        "Use ?dryRun=true to list all conflicts. Set \"onConflict\" to \"keep\" to skip these"
                                + " rows, or to \"overwrite\" to undo them too."));
            }
            run("COMMIT");
            done = true;
            return result(session.origin().seq());
        } catch (SQLException e) {
            if (irreversibleRows > 0) {
                throw refused(String.valueOf(e.getMessage()));
            }
            throw e;
        } finally {
            if (!done) {
                run("ROLLBACK");
            }
        }
    }

    private boolean allowed() {
        return conflicts.isEmpty() || onConflict != OnConflict.REFUSE;
    }

    private Result result(@Nullable String seq) {
        List<TableCounts> changed = List.copyOf(counts.values());
        long rows = changed.stream().mapToLong(TableCounts::rows).sum();
        return new Result(seq, allowed(), checks(rows), rows, changed, conflicts, notes());
    }

    private List<Check> checks(long rows) {
        List<Check> checks = new ArrayList<>();
        String subject = rows == 1 ? "1 row will get its" : rows + " rows will get their";
        checks.add(new Check("ok", subject + " previous values."));
        if (!conflicts.isEmpty()) {
            checks.add(new Check(
                    allowed() ? "warn" : "error",
                    switch (onConflict) {
                        case REFUSE ->
                            "Later transactions changed these rows: " + places() + ". Keep or overwrite them.";
                        case KEEP -> "Rows that later transactions changed will be skipped: " + places() + ".";
                        case OVERWRITE -> "Later changes will be lost: " + places() + ".";
                    }));
        }
        notes().forEach(note -> checks.add(new Check("warn", note)));
        return checks;
    }

    private List<String> notes() {
        return cascaded.stream()
                .map(table -> "Rows of " + table
                        + " that a foreign key deleted or changed may not be restored. Use point-in-time"
                        + " recovery to restore them.")
                .toList();
    }

    private String places() {
        return conflicts.stream()
                .map(conflict -> conflict.table() + " " + conflict.key())
                .distinct()
                .limit(10)
                .collect(Collectors.joining(", "));
    }

    /** Decodes the transaction and compares its rows with the current rows. */
    private void plan() throws SQLException {
        changes = ExactChange.allOf(transaction, MOST_ROWS, MOST_BYTES);
        TransactionOverview whole = TransactionDecoder.overview(transaction, 2L * MOST_BYTES);
        if (!whole.complete() || whole.rows() != changes.size()) {
            throw refused("the transaction is too large (expected: at most " + MOST_ROWS + " rows, "
                    + (MOST_BYTES >> 20) + " MB in total and 4 MB per row)");
        }
        if (changes.isEmpty()) {
            throw refused("the transaction changed no rows, and schema changes cannot be undone");
        }

        if (whole.statements().stream().anyMatch(statement -> statement.text().startsWith("ROLLBACK"))) {
            throw refused("the transaction was fully or partly rolled back");
        }
        if (whole.tables().stream().map(TableCounts::name).anyMatch(Reversal::isOfSystem)) {
            throw refused("the transaction changed accounts, API tokens, secrets or the audit log");
        }
        logged = prepare();
        if (tables.values().stream().allMatch(table -> table.current().isSequence())) {
            throw refused("the transaction only advanced a sequence, which cannot be undone");
        }
        run("SET time_zone='+00:00', sql_mode='NO_AUTO_VALUE_ON_ZERO,STRICT_ALL_TABLES,ALLOW_INVALID_DATES',"
                + " sql_safe_updates=0, sql_auto_is_null=0, foreign_key_checks=1, unique_checks=1,"
                + " completion_type='NO_CHAIN'");
        run("START TRANSACTION");
        Set<String> changedTables =
                whole.tables().stream().map(TableCounts::name).collect(Collectors.toSet());
        for (int i = changes.size() - 1; i >= 0; i--) {
            ExactChange change = changes.get(i);
            RevertedTable table = table(change.table());
            if (!table.current().isSequence()) { // A sequence keeps its position, like an AUTO_INCREMENT counter.
                count(change, table.plan(change.change(), changedTables));
            }
        }
    }

    private void revertAll() throws SQLException {
        boolean planned = conflicts.isEmpty();
        boolean foreignKeyChecks = true;
        conflicts.clear();
        counts.clear();
        for (int i = changes.size() - 1; i >= 0 && allowed(); i--) {
            ExactChange change = changes.get(i);
            RevertedTable table = table(change.table());
            if (table.current().isSequence()) {
                continue;
            }
            if (change.foreignKeyChecks() != foreignKeyChecks) {
                foreignKeyChecks = change.foreignKeyChecks();
                run("SET foreign_key_checks=" + (foreignKeyChecks ? 1 : 0));
            }
            int position = i;
            boolean unchanged = planned && conflicts.isEmpty(); // After a conflict, the plan is no longer valid.
            List<Conflict> found =
                    table.revert(change, () -> logged.get(position), onConflict == OnConflict.OVERWRITE, unchanged);
            irreversibleRows += count(change, found) && !table.current().transactional() ? 1 : 0;
        }
    }

    /** Records the outcome of one change, and returns whether its row is written. */
    private boolean count(ExactChange change, List<Conflict> found) throws SQLException {
        List<@Nullable Object> before = change.change().before();
        if (before != null && change.foreignKeyChecks()) {
            table(change.table())
                    .cascades(before, change.change().after())
                    .forEach(key -> cascaded.add(key.database() + "." + key.table()));
        }
        found.stream().limit(Math.max(0, MOST_CONFLICTS - conflicts.size())).forEach(conflicts::add);
        boolean written = found.isEmpty() || onConflict == OnConflict.OVERWRITE;
        if (written) {
            String name = change.table().name();
            counts.merge(name, TableCounts.one(name, opposite(change.change().kind())), TableCounts::plus);
        }
        return written;
    }

    private String partial() {
        return "; the changes to " + irreversibleRows
                + " rows of non-transactional tables were already undone and remain undone";
    }

    /**
     * Reads the table definitions. Returns the rows in their binlog form if any table has triggers, or else an empty
     * list.
     */
    private List<LoggedRow> prepare() throws SQLException {
        catalog.setAutoCommit(false); // Inside a transaction, the queries run on the leader.
        boolean triggers = false;
        for (ExactChange change : changes) {
            triggers |= table(change.table()).current().hasTriggers();
        }
        if (!triggers) {
            return List.of();
        }
        if (changes.size() > MOST_ROWS_WITH_TRIGGERS || transaction.eventBytes() > MOST_BYTES_WITH_TRIGGERS) {
            throw refused("the transaction is too large for tables with triggers (expected: at most "
                    + MOST_ROWS_WITH_TRIGGERS + " rows and " + (MOST_BYTES_WITH_TRIGGERS >> 20) + " MB)");
        }
        List<LoggedRow> rows = LoggedRow.allOf(transaction);
        for (String sql : rows.get(0).setup(format)) {
            run(sql);
        }
        return rows;
    }

    /**
     * Returns whether {@code table} belongs to a database that holds permissions or audit records.
     *
     * @param table the table's name, qualified with its database
     */
    public static boolean isOfSystem(String table) {
        return SYSTEM.stream().anyMatch(database -> table.startsWith(database + "."));
    }

    private static Kind opposite(Kind kind) {
        return switch (kind) {
            case INSERT -> Kind.DELETE;
            case UPDATE -> Kind.UPDATE;
            case DELETE -> Kind.INSERT;
        };
    }

    private RevertedTable table(TableMapEvent map) throws SQLException {
        RevertedTable known = tables.get(map.tableId());
        if (known == null) {
            known = RevertedTable.open(session.connection(), map, CurrentTable.read(catalog, map), this::refused);
            tables.put(map.tableId(), known);
        }
        return known;
    }

    private ProblemException refused(String reason) {
        return new ProblemException(new Problem(
                409,
                "cannot-undo",
                "Transaction " + transaction.seq() + " cannot be undone",
                reason + (irreversibleRows == 0 ? "" : partial())));
    }

    private void run(String sql) throws SQLException {
        try (Statement statement = session.connection().createStatement()) {
            statement.execute(sql);
        }
    }
}
