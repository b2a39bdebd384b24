package io.shareddb.engine.mysql.sql;

import java.util.List;
import java.util.stream.Collectors;

/** Quotes literals and identifiers in SQL text, for sessions without {@code NO_BACKSLASH_ESCAPES}. */
public final class Quoting {
    /** An index hint that makes a query fail if a view, which can run stored code, has replaced its table. */
    public static final String ONLY_A_TABLE = " USE INDEX ()";

    /**
     * A last alternative for a pattern that searches a table's definition. It consumes names and strings, so that the
     * other alternatives never start inside them.
     */
    public static final String OR_QUOTED = "|`[^`]*+`|'(?s:[^'\\\\]++|\\\\.)*+'";

    private Quoting() {}

    public static String string(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    /** Returns the literals for a list after {@code IN}. */
    public static String strings(List<String> texts) {
        return texts.stream().map(Quoting::string).collect(Collectors.joining(","));
    }

    public static String identifier(String name) {
        return "`" + name.replace("`", "``") + "`";
    }

    /** Reverses {@link #identifier}. Returns a name without backticks unchanged. */
    public static String unquote(String name) {
        return name.startsWith("`") ? name.substring(1, name.length() - 1).replace("``", "`") : name;
    }

    /** Quotes the name of an object together with its database. */
    public static String qualified(String database, String name) {
        return identifier(database) + "." + identifier(name);
    }

    /** Quotes a role name, or an account in the form {@code user@host} that the engine's tables use. */
    public static String account(String text) {
        int separator = text.lastIndexOf('@');
        return separator < 0
                ? identifier(text)
                : identifier(text.substring(0, separator)) + "@" + identifier(text.substring(separator + 1));
    }
}
