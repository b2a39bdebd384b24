package io.shareddb.engine.managed;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * One command-line option from the setting {@code ENGINE_OPTIONS}.
 *
 * @param name the name as it was written, without the leading dashes
 * @param value the value without quotes, or empty for a flag
 */
public record ServerOption(String name, Optional<String> value) {
    /** Matches one option. A quoted value may contain spaces. */
    private static final Pattern OPTION =
            Pattern.compile("\\G\\s*--([A-Za-z][\\w.-]*)(?:=(?:'([^']*)'|\"([^\"]*)\"|([^\\s'\"]\\S*|)))?(?:\\s+|$)");

    /**
     * Splits {@code text} into options of the form {@code --name} or {@code --name=value}.
     *
     * @param reserved tests a name, in lower case and with dashes for underscores
     * @throws IllegalArgumentException for a malformed or reserved option; the message says what was expected
     */
    public static List<ServerOption> parse(String text, Predicate<String> reserved) {
        List<ServerOption> options = new ArrayList<>();
        Matcher option = OPTION.matcher(text);
        int end = 0;
        while (option.find()) {
            String name = option.group(1).toLowerCase(Locale.ROOT).replace('_', '-');
            if (reserved.test(name)) {
                throw new IllegalArgumentException("no --" + name + ", because Shared DB sets that option itself");
            }
            Optional<String> value = IntStream.rangeClosed(2, 4)
                    .mapToObj(option::group)
                    .filter(Objects::nonNull)
                    .findFirst();
            options.add(new ServerOption(option.group(1), value));
            end = option.end();
        }
        if (end < text.length()) {
            throw new IllegalArgumentException("options such as --name=value, separated by spaces");
        }
        return options;
    }

    /** Returns the option as one argument of a command. */
    public String argument() {
        return "--" + name + value.map(given -> "=" + given).orElse("");
    }
}
