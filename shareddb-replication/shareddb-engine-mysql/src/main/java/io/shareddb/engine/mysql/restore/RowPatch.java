package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.admin.TableName;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.copy.TableCopy;
import io.shareddb.engine.mysql.dump.Row;
import io.shareddb.engine.mysql.dump.RowScan;
import io.shareddb.engine.mysql.dump.Spool;
import io.shareddb.engine.mysql.dump.SqlScript;
import io.shareddb.engine.mysql.dump.StatementBatch;
import io.shareddb.engine.mysql.dump.TableChecksum;
import io.shareddb.engine.mysql.dump.Workspace;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The statements that make the live rows equal to the rows of the source. Not thread-safe.
 *
 * <p>All deletes run first. The {@code REPLACE} statements can then run in any order: if one displaces a row through a
 * unique key, that row also differs from the source and has its own statement.
 */
final class RowPatch implements AutoCloseable {
    private static final int EXAMPLES_PER_TABLE = 5;
    private static final int MAX_EXAMPLE_VALUES = 2000;
    private static final int EXAMPLE_BYTES = 100;

    private final Workspace workspace;
    private final boolean recorded;
    private final Spool deletes;
    private final Spool replacements;
    private final Map<TableCopy, TableChecksum> expected = new LinkedHashMap<>();
    private int exampleValues;

    /**
     * Creates an empty patch.
     *
     * @param recorded whether to record the statements; false for a preview, which only counts the changes
     */
    RowPatch(Workspace workspace, boolean recorded) {
        this.workspace = workspace;
        this.recorded = recorded;
        this.deletes = workspace.spool();
        this.replacements = workspace.spool();
    }

    /** Compares one table with its source and adds the differences to this patch. */
    TableChange add(PrimaryKey key, BulkConnection live, BulkConnection source) throws IOException {
        try (RowScan before = new RowScan(live, key.ordered(), workspace);
                RowScan after = new RowScan(source, key.ordered(), workspace);
                Table table = new Table(key)) {
            table.merge(before, after);
            TableChange change = table.finish();
            if (change.rows() > 0) {
                expected.put(key.table(), after.checksum());
            }
            return change;
        }
    }

    /** Adds a table whose differences the caller already knows, so that no comparison is needed. */
    Table add(PrimaryKey key) {
        return new Table(key);
    }

    private StatementBatch.Target into(Spool script) {
        return StatementBatch.Target.script(recorded ? script : OutputStream.nullOutputStream());
    }

    /**
     * Executes the patch in the open transaction and verifies that each compared table now equals its source.
     *
     * @return the number of warnings that the engine reported
     */
    long apply(BulkConnection live) throws IOException {
        long warnings = 0;
        live.execute(Row.SETTINGS);
        try (Spool statement = workspace.spool()) {
            for (Spool part : List.of(deletes, replacements)) {
                SqlScript script = new SqlScript(part.read(0));
                while (script.next(statement)) {
                    workspace.report("changing rows");
                    warnings += live.execute(statement.read(0), statement.size(), "a change of rows")
                            .orElseThrow()
                            .warnings();
                }
            }
        }
        for (Map.Entry<TableCopy, TableChecksum> table : expected.entrySet()) {
            verify(live, table.getKey(), table.getValue(), workspace);
        }
        return warnings;
    }

    static void verify(BulkConnection live, TableCopy table, TableChecksum wanted, Workspace workspace)
            throws IOException {
        TableChecksum found = RowScan.checksum(live, table, workspace);
        if (!found.matches(wanted)) {
            throw new EngineException("the restored rows are not exact: " + found + " (expected: " + wanted + ")");
        }
    }

    @Override
    public void close() throws IOException {
        try (deletes) {
            replacements.close();
        }
    }

    /** Collects the differences of one table. */
    final class Table implements AutoCloseable {
        private final PrimaryKey key;
        private final StatementBatch deleting;
        private final StatementBatch replacing;
        private final List<String> columns;
        private final List<TableChange.Example> examples = new ArrayList<>();
        private long inserted;
        private long updated;
        private long deleted;

        private Table(PrimaryKey key) {
            TableName table = key.table().table();
            this.key = key;
            this.deleting = StatementBatch.ofDeletes(table, workspace, into(deletes));
            this.replacing = StatementBatch.ofRows(
                    "REPLACE INTO " + table.quoted(), key.table().columns(), workspace, into(replacements));
            this.columns = key.table().columns().names().stream()
                    .map(name -> name.substring(1, name.length() - 1).replace("``", "`"))
                    .toList();
        }

        private void merge(RowScan before, RowScan after) throws IOException {
            boolean hasBefore = before.next();
            boolean hasAfter = after.next();
            while (hasBefore || hasAfter) {
                int order = Boolean.compare(hasAfter, hasBefore);
                if (order != 0 || !before.row().sameAs(after.row())) {
                    order = order == 0 ? key.compare(before.row(), after.row()) : order;
                    differ(order, before.row(), after.row());
                }
                hasBefore = order <= 0 ? before.next() : hasBefore;
                hasAfter = order >= 0 ? after.next() : hasAfter;
            }
        }

        TableChange finish() throws IOException {
            deleting.flush();
            replacing.flush();
            TableName table = key.table().table();
            return new TableChange(
                    table.database() + "." + table.name(), "patch", inserted, updated, deleted, columns, examples);
        }

        /**
         * Adds one differing row.
         *
         * @param order negative to delete {@code before}, positive to insert {@code after}, or zero for an update
         */
        void differ(int order, Row before, Row after) throws IOException {
            if (order < 0) {
                deleted++;
                key.writeCondition(before, deleting.next());
            } else {
                inserted += order > 0 ? 1 : 0;
                updated += order == 0 ? 1 : 0;
                after.text().writeTo(replacing.next());
            }
            if (wantsExample()) {
                exampleValues += columns.size();
                examples.add(
                        new TableChange.Example(order > 0 ? null : shown(before), order < 0 ? null : shown(after)));
            }
        }

        boolean wantsExample() {
            return !recorded && examples.size() < EXAMPLES_PER_TABLE && exampleValues < MAX_EXAMPLE_VALUES;
        }

        @Override
        public void close() throws IOException {
            try (deleting) {
                replacing.close();
            }
        }

        private List<@Nullable String> shown(Row row) throws IOException {
            List<@Nullable String> values = new ArrayList<>();
            for (int i = 0; i < columns.size(); i++) {
                boolean binary = key.table().columns().types().get(i).matches(".*(binary|blob)|uuid|inet.");
                values.add(row.column(i, EXAMPLE_BYTES)
                        .map(bytes -> binary
                                ? "0x" + HexFormat.of().formatHex(bytes)
                                : new String(bytes, StandardCharsets.UTF_8))
                        .orElse(null));
            }
            return values;
        }
    }
}
