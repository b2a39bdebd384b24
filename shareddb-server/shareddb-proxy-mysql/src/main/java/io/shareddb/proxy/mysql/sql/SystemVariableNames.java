package io.shareddb.proxy.mysql.sql;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Interprets the names of system variables. Stateless. */
public final class SystemVariableNames {
    /** The session variables of all engines that affect the result of a statement. */
    public static final List<String> AFFECTING_RESULTS = List.of(("autocommit sql_mode time_zone collation_connection"
                    + " collation_server div_precision_increment default_week_format lc_time_names group_concat_max_len"
                    + " max_sort_length sql_select_limit sql_safe_updates sql_auto_is_null foreign_key_checks"
                    + " unique_checks auto_increment_increment auto_increment_offset completion_type")
            .split(" "));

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
