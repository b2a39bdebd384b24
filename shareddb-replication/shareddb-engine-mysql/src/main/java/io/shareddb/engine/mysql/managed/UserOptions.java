package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.managed.ServerOption;
import java.util.List;
import java.util.regex.Pattern;

/** Parses the options that an administrator gives to a managed engine. Stateless. */
public final class UserOptions {
    private static final Pattern MODIFIER = Pattern.compile("^((loose|skip|disable|enable|maximum|autoset)-)+");

    /** The options on which the operator's access, replication or durability depends. */
    private static final List<String> RESERVED = List.of("""
            no-defaults datadir basedir tmpdir init-file init-slave init-replica init-rpl-role pid-file socket port
            user bind-address networking grant-tables name-resolve server-id read-only super-read-only log-error
            event-scheduler secure-file-priv require-secure-transport proxy-protocol-networks log-basename
            log-slave-updates log-replica-updates sync-binlog max-binlog-size enforce-gtid-consistency
            extra-port extra-max-connections admin-address admin-port
            innodb-flush-log-at-trx-commit innodb-buffer-pool-size innodb-force-recovery innodb-read-only
            innodb-data-home-dir innodb-log-group-home-dir innodb-undo-directory aria-log-dir-path""".split("\\s+"));

    private static final Pattern RESERVED_GROUPS = Pattern.compile(
            "(defaults|ssl|gtid|rpl|wsrep|log-bin|relay-log|slave|replica|binlog(?!-cache-size|-stmt-cache-size)).*");

    private UserOptions() {}

    /**
     * Splits {@code text} into options of the form {@code --name} or {@code --name=value}.
     *
     * @throws IllegalArgumentException for a malformed or reserved option; the message says what was expected
     */
    public static List<String> parse(String text) {
        return ServerOption.parse(text, UserOptions::isReserved).stream()
                .map(ServerOption::argument)
                .toList();
    }

    /** Removes prefixes such as {@code loose-} and {@code skip-} from a normal name. */
    static String baseName(String name) {
        return MODIFIER.matcher(name).replaceFirst("");
    }

    private static boolean isReserved(String name) {
        String baseName = baseName(name);
        // MariaDB accepts any unambiguous prefix of an option.
        return RESERVED_GROUPS.matcher(baseName).matches()
                || RESERVED.stream().anyMatch(reserved -> reserved.startsWith(baseName));
    }
}
