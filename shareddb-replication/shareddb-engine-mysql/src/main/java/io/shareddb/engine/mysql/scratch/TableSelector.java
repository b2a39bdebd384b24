package io.shareddb.engine.mysql.scratch;

import io.shareddb.engine.mysql.dump.Schema;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.dump.ScriptWriter;
import io.shareddb.engine.mysql.dump.Spool;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the definitions that {@link ScriptWriter} writes, and omits the tables and views that a restore does not
 * need, with their rows and triggers. Not thread-safe.
 */
public final class TableSelector {
    private static final Pattern DROP = Pattern.compile("DROP (TABLE|VIEW|TRIGGER) IF EXISTS (?s:(.*))");

    private final Predicate<SchemaObject> needed;
    private final Set<List<String>> omittedTables = new HashSet<>();
    private String database = "";
    private Next next = Next.ANY;
    private boolean createsTrigger;

    /** What the statement after a {@code DROP} creates. */
    private enum Next {
        ANY,
        OMITTED,
        TRIGGER
    }

    /** Creates a selector for one dump. {@code needed} receives tables and views without their definitions. */
    public TableSelector(Predicate<SchemaObject> needed) {
        this.needed = needed;
    }

    /** Receives every statement in order, and returns whether it must be skipped. */
    boolean omits(Spool statement) throws IOException {
        Next current = next;
        next = Next.ANY;
        createsTrigger = current == Next.TRIGGER;
        if (current != Next.ANY) {
            return current == Next.OMITTED;
        }
        String head = statement.head(RowDiverter.HEAD_BYTES).strip();
        Matcher use = RowDiverter.USE.matcher(head);
        if (use.matches()) {
            database = Quoting.unquote(use.group(1));
        }
        Matcher drop = DROP.matcher(head);
        if (drop.matches()) {
            next = classify(SchemaObject.Kind.valueOf(drop.group(1)), Quoting.unquote(drop.group(2)));
            return next == Next.OMITTED;
        }
        Matcher insert = RowDiverter.INSERT.matcher(head);
        return insert.lookingAt() && hasOmitted(database, Quoting.unquote(insert.group(1)));
    }

    private Next classify(SchemaObject.Kind kind, String name) {
        if (kind == SchemaObject.Kind.TRIGGER) {
            return Next.TRIGGER;
        }
        if (needed.test(new SchemaObject(kind, database, name, name, Schema.SETTINGS, ""))) {
            return Next.ANY;
        }
        omittedTables.add(List.of(database, name));
        return Next.OMITTED;
    }

    /** Returns whether the last statement may name an omitted table. Only the engine parses a trigger's definition. */
    boolean mayLackTable() {
        return createsTrigger && !omittedTables.isEmpty();
    }

    public boolean hasOmitted(String tableDatabase, String table) {
        return omittedTables.contains(List.of(tableDatabase, table));
    }
}
