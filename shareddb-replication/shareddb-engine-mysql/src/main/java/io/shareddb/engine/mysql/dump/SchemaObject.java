package io.shareddb.engine.mysql.dump;

import io.shareddb.engine.mysql.admin.Quoting;
import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A database, or something that is defined in one.
 *
 * @param name empty for a database
 * @param table the table of a trigger; for all others {@code name}
 * @param settings a {@code SET} statement under which {@code sql} has its original meaning; see {@link
 *     ProgramCharsets#encode}
 * @param sql creates it in the default database
 */
public record SchemaObject(Kind kind, String database, String name, String table, String settings, String sql) {
    /** Stands in for the query of a view that refers to something that is gone, and so cannot be created. */
    static final String INVALID_VIEW = "shareddb_invalid_view";

    private static final Pattern COUNTER = Pattern.compile("(?m)^(\\) ENGINE=\\w+) AUTO_INCREMENT=(\\d+)");
    private static final Pattern IMPLIED_CHARSET = Pattern.compile(" CHARACTER SET \\w+(?= COLLATE )");
    private static final Pattern EVENT_STATE = Pattern.compile("(?<= PRESERVE )(ENABLE|DISABLE( ON \\w+)?)");

    /** In the order in which they can be created. */
    public enum Kind {
        DATABASE,
        SEQUENCE,
        TABLE,
        FUNCTION,
        PROCEDURE,
        PACKAGE,
        PACKAGE_BODY,
        VIEW,
        TRIGGER,
        EVENT;

        /** As statements name it. */
        public String keyword() {
            return name().replace('_', ' ');
        }
    }

    /** Its full name for statements. */
    public String quoted() {
        return Quoting.name(database) + (name.isEmpty() ? "" : "." + Quoting.name(name));
    }

    /** Unique in an engine. */
    public String id() {
        return kind.keyword() + " " + quoted();
    }

    /** For people, such as {@code view shop.totals}. */
    public String label() {
        return kind.keyword().toLowerCase(Locale.ROOT) + " " + database + (name.isEmpty() ? "" : "." + name);
    }

    /** The statement that drops it. */
    public String drop() {
        return "DROP " + kind.keyword() + " IF EXISTS " + quoted();
    }

    /** Returns the next {@code AUTO_INCREMENT} value of a table, or 1 if its definition names none. */
    public BigInteger nextId() {
        Matcher counter = COUNTER.matcher(sql);
        return counter.find() ? new BigInteger(counter.group(2)) : BigInteger.ONE;
    }

    public boolean isInvalidView() {
        return kind == Kind.VIEW && sql.contains(INVALID_VIEW);
    }

    /** Whether it is an event of which a replica cannot tell whether it ran. */
    public boolean hasUnknownState() {
        Matcher state = EVENT_STATE.matcher(sql);
        return kind == Kind.EVENT && state.find() && state.group(2) != null;
    }

    /** The same event, enabled or disabled. */
    public SchemaObject withState(boolean enabled) {
        return withSql(EVENT_STATE.matcher(sql).replaceFirst(enabled ? "ENABLE" : "DISABLE"));
    }

    public SchemaObject withSql(String other) {
        return new SchemaObject(kind, database, name, table, settings, other);
    }

    /** Whether both have one definition. Counters and the states of events do not count. */
    public boolean sameAs(SchemaObject other) {
        return comparable().equals(other.comparable());
    }

    /** MySQL shows a column's character set only if the statement that made the column named it or its collation. */
    private String comparable() {
        return switch (kind) {
            case TABLE ->
                IMPLIED_CHARSET.matcher(COUNTER.matcher(sql).replaceFirst("$1")).replaceAll("");
            case EVENT -> withState(false).sql;
            default -> sql;
        };
    }
}
