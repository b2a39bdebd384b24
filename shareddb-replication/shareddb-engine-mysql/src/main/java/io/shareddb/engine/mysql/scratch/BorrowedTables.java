package io.shareddb.engine.mysql.scratch;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.check.NameKey;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.dump.RowScan;
import io.shareddb.engine.mysql.dump.Schema;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.sql.UsedNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The cluster's tables that a scratch engine has copied, because an uploaded dump uses them without creating them. A
 * restore writes such a table back, so the original must still equal the copy that the dump started from. Thread-safe.
 */
public final class BorrowedTables {
    private record Original(SchemaObject table, List<SchemaObject> triggers, TableChecksum rows) {}

    private final Map<String, Original> originals = new ConcurrentHashMap<>();
    private volatile boolean outdated;

    /**
     * Returns the table that {@code error} reports as missing, and all tables that a change of its rows may involve.
     * The result omits tables that are already {@code loaded} or were borrowed before.
     */
    List<SchemaObject> select(Schema live, Schema loaded, String error) {
        List<SchemaObject> remaining = new ArrayList<>(live.objects(SchemaObject.Kind.TABLE));
        remaining.removeIf(table -> loaded.find(table).isPresent() || originals.containsKey(table.id()));
        List<SchemaObject> selected = new ArrayList<>();
        Predicate<SchemaObject> needed = table -> error.contains("'" + table.database() + "." + table.name() + "'");
        for (int next = 0; next <= selected.size(); next++) {
            selected.addAll(remaining.stream().filter(needed).toList());
            remaining.removeAll(selected);
            if (next < selected.size()) {
                SchemaObject table = selected.get(next);
                needed = other -> references(table, other)
                        || references(other, table)
                        || live.triggers(table).stream()
                                .anyMatch(trigger ->
                                        UsedNames.allKeysIn(trigger.sql()).contains(NameKey.of(other.name())));
            }
        }
        return selected;
    }

    private static boolean references(SchemaObject child, SchemaObject parent) {
        return child.definition().foreignKeys().stream()
                .anyMatch(key -> key.parentDatabase().equals(parent.database())
                        && key.parentTable().equals(parent.name()));
    }

    void add(SchemaObject table, List<SchemaObject> triggers, TableChecksum rows) {
        originals.put(table.id(), new Original(table, triggers, rows));
    }

    /** Returns whether {@link #verify} has failed, so that the dump must be loaded again. */
    boolean isOutdated() {
        return outdated;
    }

    /**
     * Checks that the borrowed tables in {@code scope} have not changed in the cluster.
     *
     * @throws EngineException if a restore would discard such a change
     */
    public void verify(Schema live, Predicate<SchemaObject> scope, BulkConnection liveRows, TaskContext taskContext)
            throws IOException {
        for (Original original : originals.values()) {
            SchemaObject table = original.table();
            if (scope.test(table)
                    && (live.find(table).filter(table::hasSameDdl).isEmpty()
                            || !live.triggers(table).equals(original.triggers())
                            || !RowScan.checksum(liveRows, live.tableCopy(table), taskContext)
                                    .matches(original.rows()))) {
                outdated = true;
                throw new EngineException("the dump builds on the " + table.label()
                        + ", which has changed since the dump was loaded; try again, or use a SQL client");
            }
        }
    }
}
