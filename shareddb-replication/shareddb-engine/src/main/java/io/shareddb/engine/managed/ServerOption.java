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
     * @param reserved tests a {@linkplain #normalName normal name}
     * @throws IllegalArgumentException for a malformed or reserved option; the message says what was expected
     */
    public static List<ServerOption> parse(String text, Predicate<String> reserved) {
        List<ServerOption> options = new ArrayList<>();
        Matcher option = OPTION.matcher(text);
        int end = 0;
        while (option.find()) {
            Optional<String> value = IntStream.rangeClosed(2, 4)
                    .mapToObj(option::group)
                    .filter(Objects::nonNull)
                    .findFirst();
            ServerOption parsed = new ServerOption(option.group(1), value);
            if (reserved.test(parsed.normalName())) {
                throw new IllegalArgumentException(
                        "no --" + parsed.normalName() + ", because Shared DB sets that option itself");
            }
            options.add(parsed);
            end = option.end();
        }
        if (end < text.length()) {
            throw new IllegalArgumentException("options such as --name=value, separated by spaces");
        }
        return options;
    }

    /** Reverses {@link #argument}. */
    public static ServerOption of(String argument) {
        String[] parts = argument.substring("--".length()).split("=", 2);
        return new ServerOption(parts[0], parts.length == 2 ? Optional.of(parts[1]) : Optional.empty());
    }

    /** Returns the name in lower case, and with dashes for underscores. */
    public String normalName() {
        return name.toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the option as one argument of a command. */
    public String argument() {
        return "--" + name + value.map(given -> "=" + given).orElse("");
    }
}
