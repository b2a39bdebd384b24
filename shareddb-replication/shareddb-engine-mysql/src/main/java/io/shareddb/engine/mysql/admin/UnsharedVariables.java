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
    private record Exemption(String name, String reason) {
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
    private static final String ONE_TIME_COMMAND = "a one-time command to a single engine";
    private static final String OPERATOR = "the operator changes it itself";

    private static final List<Exemption> EXEMPTIONS = List.of(
            new Exemption("innodb_buffer_pool_size*", MEMORY),
            new Exemption("*_file", PATHS),
            new Exemption("*_dir", PATHS),
            new Exemption("*tmpdir", PATHS),
            new Exemption("*_path", PATHS),
            new Exemption("innodb_buffer_pool_filename", PATHS),
            new Exemption("ssl_*", PATHS),
            new Exemption("admin_ssl_*", PATHS),
            new Exemption("*_now", ONE_TIME_COMMAND),
            new Exemption("*_abort", ONE_TIME_COMMAND),
            new Exemption("innodb_strict_mode", OPERATOR),
            new Exemption("innodb_max_dirty_pages_pct*", OPERATOR),
            new Exemption("proxy_protocol_networks", OPERATOR));

    private UnsharedVariables() {}

    /** Returns whether {@code variable} applies to a single engine only. */
    static boolean contains(String variable) {
        String name = variable.toLowerCase(Locale.ROOT);
        return EXEMPTIONS.stream().anyMatch(exemption -> exemption.matches(name));
    }
}
