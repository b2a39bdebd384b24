package io.shareddb.engine.mysql.history;

import io.shareddb.engine.history.changes.TransactionOverview.TableCounts;
import io.shareddb.engine.sql.Undo.Check;
import io.shareddb.engine.sql.Undo.Conflict;
import io.shareddb.engine.sql.Undo.OnConflict;
import io.shareddb.engine.sql.Undo.Result;
import io.shareddb.engine.sql.Undo.RowWrite;
import io.shareddb.engine.sql.Undo.ValueWrite;
import io.shareddb.log.io.Sha256;
import io.shareddb.protocol.binlog.row.RowsEvent.Kind;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Collects the outcomes of one pass over the changes of a transaction, and describes them. Not thread-safe. */
final class UndoReport {
    static final String PARTIAL_UNDO_ADVICE = "To undo only the logged rows, set the conflict action to keep.";

    private static final int MAX_CONFLICTS = 100;
    private static final int MAX_NAMED_ROWS = 10;
    private static final int MAX_WRITES = 200;
    private static final int MAX_WRITE_CHARACTERS = 1 << 20;
    private static final int FINGERPRINT_LENGTH = 32;

    private final OnConflict onConflict;
    private final Map<String, TableCounts> counts = new LinkedHashMap<>();
    private final Map<String, Set<String>> updatedColumns = new LinkedHashMap<>();
    private final List<RowWrite> writes = new ArrayList<>();
    private final List<Conflict> conflicts = new ArrayList<>();
    private final Set<String> cascadedTables = new TreeSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final RowNames conflictingRows = new RowNames();
    private final RowNames skippedRows = new RowNames();
    private final RowNames overwrittenRows = new RowNames();
    private final MessageDigest digest = Sha256.newDigest();
    private @Nullable String fingerprint;
    private long writeCharacters;
    private int rowsWithPreservedColumns;

    UndoReport(long seq, OnConflict onConflict) {
        this.onConflict = onConflict;
        addToDigest(Long.toString(seq));
    }

    /** Adds the outcome of the change that has the given position in the transaction. */
    void add(long position, RowOutcome outcome) {
        if (!outcome.conflicts().isEmpty()) {
            conflictingRows.add(outcome.conflicts().getFirst());
            (outcome.write() == null ? skippedRows : overwrittenRows)
                    .add(outcome.conflicts().getFirst());
            outcome.conflicts().stream().limit(MAX_CONFLICTS - conflicts.size()).forEach(conflicts::add);
        }
        RowWrite write = outcome.write();
        if (write == null) {
            return;
        }
        Kind kind = Kind.valueOf(write.kind().toUpperCase(Locale.ROOT));
        counts.merge(write.table(), TransactionScan.countsOf(write.table(), kind, 1), TableCounts::plus);
        List<String> columns = write.values().stream().map(ValueWrite::column).toList();
        if (kind == Kind.UPDATE) {
            updatedColumns
                    .computeIfAbsent(write.table(), _ -> new LinkedHashSet<>())
                    .addAll(columns);
        }
        if (!outcome.preservedColumns().isEmpty()) {
            rowsWithPreservedColumns++;
        }
        if (writes.size() < MAX_WRITES && writeCharacters < MAX_WRITE_CHARACTERS) {
            writes.add(write);
            writeCharacters += write.toString().length();
        }
        // The position determines the row and its logged values.
        addToDigest(position + " " + write.kind() + " " + columns + " " + outcome.lostData());
    }

    private void addToDigest(String line) {
        digest.update(line.getBytes(StandardCharsets.UTF_8));
        digest.update((byte) 0);
    }

    /** Records that a foreign key may have changed rows of {@code table}, which the log lacks. */
    void addCascade(String table) {
        cascadedTables.add(table);
    }

    void addWarning(String text) {
        warnings.add(text);
    }

    boolean mayProceed() {
        return (conflictingRows.count == 0 && cascadedTables.isEmpty()) || onConflict != OnConflict.REFUSE;
    }

    int conflictingRows() {
        return conflictingRows.count;
    }

    /**
     * Returns a text that differs between two passes unless they write the same columns and discard the same data. The
     * pass must have ended.
     */
    String fingerprint() {
        if (fingerprint == null) {
            fingerprint = HexFormat.of().formatHex(digest.digest()).substring(0, FINGERPRINT_LENGTH);
        }
        return fingerprint;
    }

    Result toResult(@Nullable String seq) {
        List<TableCounts> tables = List.copyOf(counts.values());
        long rows = tables.stream().mapToLong(TableCounts::rows).sum();
        return new Result(
                seq,
                mayProceed(),
                checks(rows),
                rows,
                tables,
                updatedColumns,
                writes,
                conflictingRows.count,
                conflicts,
                notes(),
                fingerprint());
    }

    private List<Check> checks(long rows) {
        List<Check> checks = new ArrayList<>();
        if (mayProceed() && rows == 0) {
            checks.add(new Check("warn", "No row will change."));
        } else if (mayProceed()) {
            checks.add(new Check("ok", rows(rows) + " will change."));
            if (rowsWithPreservedColumns > 0) {
                checks.add(new Check(
                        "ok", "Later changes to other columns of " + rows(rowsWithPreservedColumns) + " are kept."));
            }
        }
        if (overwrittenRows.count > 0) {
            checks.add(new Check("warn", "Later changes will be lost: " + overwrittenRows + "."));
        }
        if (skippedRows.count > 0) {
            checks.add(new Check(
                    mayProceed() ? "warn" : "error",
                    switch (onConflict) {
                        case REFUSE ->
                            "Later transactions changed these rows: " + skippedRows + ". Keep or overwrite them.";
                        case KEEP -> "Rows that later transactions changed will be skipped: " + skippedRows + ".";
                        case OVERWRITE ->
                            "Rows that are already undone or cannot be found will be skipped: " + skippedRows + ".";
                    }));
        }
        warnings.forEach(warning -> checks.add(new Check("warn", warning)));
        notes().forEach(note -> checks.add(
                mayProceed() ? new Check("warn", note) : new Check("error", note + " " + PARTIAL_UNDO_ADVICE)));
        return checks;
    }

    private static String rows(long count) {
        return count == 1 ? "1 row" : count + " rows";
    }

    List<String> notes() {
        return cascadedTables.stream()
                .map(table -> "Rows of " + table
                        + " that a foreign key deleted or changed may not be restored. Use point-in-time"
                        + " recovery to restore them.")
                .toList();
    }

    String describeConflicts() {
        return conflictingRows.toString();
    }

    /** Counts rows, and names the first ones. */
    private static final class RowNames {
        private final Set<String> names = new LinkedHashSet<>();
        private int count;

        void add(Conflict conflict) {
            count++;
            if (count <= MAX_NAMED_ROWS) {
                names.add((conflict.table() + " " + conflict.key()).stripTrailing());
            }
        }

        @Override
        public String toString() {
            return String.join(", ", names)
                    + (count > MAX_NAMED_ROWS ? " and " + (count - MAX_NAMED_ROWS) + " more" : "");
        }
    }
}
