package io.shareddb.engine.mysql.restore;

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
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Detects row changes that may have cascaded to other rows through a foreign key. The log does not contain cascaded
 * changes. Immutable.
 */
final class CascadeDetector {
    private static final String NAME = "`(?:[^`]|``)+`";
    private static final Pattern REFERENCE =
            Pattern.compile(" REFERENCES (" + NAME + "\\.)?(" + NAME + ") \\((.*`)\\)(.*)");

    private final Set<String> onDelete = new HashSet<>();
    private final Map<String, String> onUpdate = new HashMap<>(); // the referenced columns, by parent table

    CascadeDetector(Schema schema) {
        for (SchemaObject child : schema.objects(SchemaObject.Kind.TABLE)) {
            REFERENCE.matcher(child.sql()).results().forEach(key -> {
                String parent =
                        lower(Objects.requireNonNullElse(key.group(1), Quoting.identifier(child.database()) + ".")
                                + key.group(2));
                if (key.group(4).matches(".*ON DELETE (CASCADE|SET).*")) {
                    onDelete.add(parent);
                }
                if (key.group(4).matches(".*ON UPDATE (CASCADE|SET).*")) {
                    onUpdate.merge(parent, lower(key.group(3)), String::concat);
                }
            });
        }
    }

    /** Returns a predicate that tests whether a change of {@code table} may have cascaded. */
    Predicate<RowsEvent.Change> forTable(TableMapEvent table) {
        String name = lower(Quoting.identifier(table.database()) + "." + Quoting.identifier(table.table()));
        List<String> columns = LoggedColumns.quotedNames(table);
        List<Integer> referenced = IntStream.range(0, columns.size())
                .filter(index -> onUpdate.getOrDefault(name, "").contains(lower(columns.get(index))))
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
