package io.shareddb.engine.mysql.admin;

/** Quotes literals and identifiers in SQL text, for sessions without {@code NO_BACKSLASH_ESCAPES}. */
public final class Quoting {
    private Quoting() {}

    public static String string(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    public static String name(String name) {
        return "`" + name.replace("`", "``") + "`";
    }

    /** Quotes a role name, or an account in the form {@code user@host} that the engine's tables use. */
    public static String account(String text) {
        int at = text.lastIndexOf('@');
        return at < 0 ? name(text) : name(text.substring(0, at)) + "@" + name(text.substring(at + 1));
    }
}
