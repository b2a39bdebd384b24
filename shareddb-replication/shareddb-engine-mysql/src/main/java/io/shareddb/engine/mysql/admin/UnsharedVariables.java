package io.shareddb.engine.mysql.admin;

import java.util.List;
import java.util.Locale;

/**
 * Global variables that clients may set but that apply only to the leader's engine. {@code docs/reference/sql.md} lists
 * them. Variables that the {@link RefusalTable} refuses are not included.
 */
final class UnsharedVariables {
    /**
     * A pattern for variables that are not shared.
     *
     * @param name the variable name in lower case; a leading or trailing {@code *} is a wildcard
     */
    private record Exempt(String name, String reason) {
        boolean matches(String variable) {
            if (name.startsWith("*")) {
                return variable.endsWith(name.substring(1));
            }
            return name.endsWith("*")
                    ? variable.startsWith(name.substring(0, name.length() - 1))
                    : variable.equals(name);
        }
    }

    private static final String MEMORY = "machines differ in memory";
    private static final String PATHS = "machines differ in paths";
    private static final String ORDERS = "a one-time command to a single engine";
    private static final String OPERATOR = "the operator changes it itself";

    private static final List<Exempt> EXEMPT = List.of(
            new Exempt("innodb_buffer_pool_size*", MEMORY),
            new Exempt("*_file", PATHS),
            new Exempt("*_dir", PATHS),
            new Exempt("*tmpdir", PATHS),
            new Exempt("*_path", PATHS),
            new Exempt("innodb_buffer_pool_filename", PATHS),
            new Exempt("ssl_*", PATHS),
            new Exempt("admin_ssl_*", PATHS),
            new Exempt("*_now", ORDERS),
            new Exempt("*_abort", ORDERS),
            new Exempt("innodb_strict_mode", OPERATOR),
            new Exempt("innodb_max_dirty_pages_pct*", OPERATOR),
            new Exempt("proxy_protocol_networks", OPERATOR));

    private UnsharedVariables() {}

    /** Returns whether {@code variable} applies to a single engine only. */
    static boolean contains(String variable) {
        String name = variable.toLowerCase(Locale.ROOT);
        return EXEMPT.stream().anyMatch(exempt -> exempt.matches(name));
    }
}
