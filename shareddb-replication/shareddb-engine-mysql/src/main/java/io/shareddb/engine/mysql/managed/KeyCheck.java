package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Checks that MariaDB has the keys for data files from another engine. It starts with wrong keys, and fails only when a
 * client reads an encrypted table. Stateless.
 */
public final class KeyCheck {
    private static final Pattern KEY_OPTION = Pattern.compile("(?i)key[-_]management");

    private KeyCheck() {}

    /** Returns whether an engine with these options may have encrypted tables. */
    public static boolean isNeeded(List<String> options) {
        return options.stream().anyMatch(KEY_OPTION.asPredicate());
    }

    /**
     * Reads one row of each table. Blocks.
     *
     * @throws IOException if a table cannot be read
     */
    public static void run(EngineAccess engine, TaskContext taskContext) throws IOException {
        try (BulkConnection connection = BulkConnection.open(engine)) {
            for (TableName table : Catalog.of(connection).tables()) {
                taskContext.report("checking the encryption keys");
                try {
                    // The engine reports no storage engine for a table that it cannot open.
                    if (!table.isView() && List.of("", "InnoDB", "Aria").contains(table.engine())) {
                        var _ = connection.rows("SELECT 1 FROM " + table.quoted() + " LIMIT 1");
                    }
                } catch (EngineException e) {
                    throw new IOException(
                            "cannot read " + table.quoted() + "; give this node the encryption keys of the old"
                                    + " cluster: " + e.getMessage(),
                            e);
                }
            }
        }
    }
}
