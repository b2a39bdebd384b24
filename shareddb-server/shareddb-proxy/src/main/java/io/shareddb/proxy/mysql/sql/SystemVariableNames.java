package io.shareddb.proxy.mysql.sql;

import java.util.Locale;
import java.util.Set;

/** Interprets the scope prefix in the name of a system variable. Stateless. */
final class SystemVariableNames {
    private static final Set<String> GLOBAL_SCOPES = Set.of("GLOBAL", "PERSIST", "PERSIST_ONLY");

    private SystemVariableNames() {}

    /**
     * Returns the name in upper case and without backticks. A global scope is kept, and any other prefix is removed.
     *
     * @param written the text after {@code @@}, such as {@code session.sql_mode}
     */
    static String normalize(String written) {
        String name = written.replace("`", "").toUpperCase(Locale.ROOT);
        return isGlobal(name) ? name : name.substring(name.lastIndexOf('.') + 1);
    }

    /** Returns whether an upper-case name starts with a global scope, as {@code GLOBAL.SQL_MODE} does. */
    static boolean isGlobal(String name) {
        int dot = name.indexOf('.');
        return dot > 0 && isGlobalScope(name.substring(0, dot));
    }

    /** Returns whether an upper-case keyword is a scope that affects the whole server. */
    static boolean isGlobalScope(String keyword) {
        return GLOBAL_SCOPES.contains(keyword);
    }
}
