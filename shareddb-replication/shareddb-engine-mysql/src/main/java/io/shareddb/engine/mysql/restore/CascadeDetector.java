package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.mysql.catalog.ForeignKey;
import io.shareddb.engine.mysql.dump.Schema;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Detects row changes that may have cascaded to other rows through a foreign key. The log does not contain cascaded
 * changes. Immutable.
 */
final class CascadeDetector {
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
                    Set<String> columns = onUpdate.computeIfAbsent(parent, unused -> new HashSet<>());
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
            return referenced.stream().anyMatch(at -> !Objects.equals(before.get(at), after.get(at)));
        };
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
