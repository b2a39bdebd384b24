package io.shareddb.replication.engine.managed;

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
    /** One option. Quotes let a value contain spaces. */
    private static final Pattern OPTION =
            Pattern.compile("\\G\\s*--([A-Za-z][\\w-]*)(?:=(?:'([^']*)'|\"([^\"]*)\"|([^\\s'\"]\\S*|)))?(?:\\s+|$)");

    private static final Pattern MODIFIER = Pattern.compile("^((loose|skip|disable|enable|maximum|autoset)-)+");

    /** The options on which the operator's access, replication or durability depends. */
    private static final Pattern RESERVED = Pattern.compile(
            "(no-)?defaults.*|(data|base|tmp)dir|init-(file|slave|replica|rpl-role)|pid-file|socket|port|user"
                    + "|bind-address|networking|grant-tables|name-resolve|server-id|(super-)?read-only|ssl.*"
                    + "|event-scheduler|secure-file-priv|require-secure-transport|.*gtid.*|rpl-.*|wsrep.*"
                    + "|log-bin.*|log-(slave|replica)-updates|log-error|sync-binlog|relay-log.*"
                    + "|(slave|replica|replicate)-.*|binlog-(?!cache-size|stmt-cache-size).*"
                    + "|innodb-(flush-log-at-trx-commit|buffer-pool-size|force-recovery|read-only|.*home-dir)");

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
            if (RESERVED.matcher(MODIFIER.matcher(name).replaceFirst("")).matches()) {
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
