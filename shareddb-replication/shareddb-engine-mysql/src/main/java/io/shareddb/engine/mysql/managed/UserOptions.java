package io.shareddb.engine.mysql.managed;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Parses the options that an administrator gives to a managed engine. Stateless. */
public final class UserOptions {
    /** Matches one option. A quoted value may contain spaces. */
    private static final Pattern OPTION =
            Pattern.compile("\\G\\s*--([A-Za-z][\\w-]*)(?:=(?:'([^']*)'|\"([^\"]*)\"|([^\\s'\"]\\S*|)))?(?:\\s+|$)");

    private static final Pattern MODIFIER = Pattern.compile("^((loose|skip|disable|enable|maximum|autoset)-)+");

    /** The options on which the operator's access, replication or durability depends. */
    private static final List<String> RESERVED = List.of("""
            no-defaults datadir basedir tmpdir init-file init-slave init-replica init-rpl-role pid-file socket port
            user bind-address networking grant-tables name-resolve server-id read-only super-read-only log-error
            event-scheduler secure-file-priv require-secure-transport proxy-protocol-networks log-basename
            log-slave-updates log-replica-updates sync-binlog max-binlog-size enforce-gtid-consistency
            innodb-flush-log-at-trx-commit innodb-buffer-pool-size innodb-force-recovery innodb-read-only
            innodb-data-home-dir innodb-log-group-home-dir""".split("\\s+"));

    private static final Pattern RESERVED_GROUPS = Pattern.compile(
            "(defaults|ssl|gtid|rpl|wsrep|log-bin|relay-log|slave|replica|binlog(?!-cache-size|-stmt-cache-size)).*");

    private UserOptions() {}

    /**
     * Splits {@code text} into options of the form {@code --name} or {@code --name=value}.
     *
     * @throws IllegalArgumentException for a malformed or reserved option; the message says what was expected
     */
    public static List<String> parse(String text) {
        List<String> options = new ArrayList<>();
        Matcher option = OPTION.matcher(text);
        int end = 0;
        while (option.find()) {
            String name = option.group(1).toLowerCase(Locale.ROOT).replace('_', '-');
            String baseName = MODIFIER.matcher(name).replaceFirst("");
            // MariaDB accepts any unambiguous prefix of an option.
            if (RESERVED_GROUPS.matcher(baseName).matches()
                    || RESERVED.stream().anyMatch(reserved -> reserved.startsWith(baseName))) {
                throw new IllegalArgumentException("no --" + name + ", because Shared DB sets that option itself");
            }
            Optional<String> value = IntStream.rangeClosed(2, 4)
                    .mapToObj(option::group)
                    .filter(Objects::nonNull)
                    .findFirst();
            options.add("--" + option.group(1) + value.map(given -> "=" + given).orElse(""));
            end = option.end();
        }
        if (end < text.length()) {
            throw new IllegalArgumentException("options such as --name=value, separated by spaces");
        }
        return options;
    }
}
