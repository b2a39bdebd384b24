package io.shareddb.node.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the text of settings into values and collects all problems. Not thread-safe. */
final class SettingReader {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");

    private static final Pattern BYTES = Pattern.compile("(\\d{1,7})([MGT])(i?)B");

    /** Replaces a value whose file has a problem, so that the value is not also reported as missing. */
    private static final String UNREADABLE = "unreadable";

    private final SettingSources sources;
    private final List<String> problems = new ArrayList<>();

    SettingReader(SettingSources sources) {
        this.sources = sources;
        problems.addAll(sources.problems());
    }

    String text(Setting setting) {
        return sources.text(setting);
    }

    boolean given(Setting setting) {
        return sources.given(setting);
    }

    /** Reads a string, and records a problem unless it matches {@code pattern}. */
    String text(Setting setting, Pattern pattern, String expected) {
        String text = sources.text(setting);
        if (!pattern.matcher(text).matches()) {
            problem(setting, expected);
        }
        return text;
    }

    /** Reads an integer, or records a problem and returns {@code min}. */
    int number(Setting setting, int min, int max) {
        String text = sources.text(setting);
        try {
            int value = Integer.parseInt(text);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // This is reported below, like a number that is out of range.
        }
        problem(setting, min + " to " + max);
        return min;
    }

    int port(Setting setting) {
        return number(setting, 1, 65_535);
    }

    Optional<Integer> optionalPort(Setting setting) {
        return sources.text(setting).isEmpty() ? Optional.empty() : Optional.of(port(setting));
    }

    /** Returns the cluster port as other nodes reach it, which is also the default port of the peers. */
    int advertisedClusterPort() {
        return port(given(Setting.ADVERTISE_CLUSTER_PORT) ? Setting.ADVERTISE_CLUSTER_PORT : Setting.CLUSTER_PORT);
    }

    /** Reads a path, and makes it absolute. */
    Path path(Setting setting) {
        Path path = Path.of("");
        try {
            path = Path.of(text(setting));
        } catch (InvalidPathException e) {
            problem(setting, "a path; " + e.getReason());
        }
        return path.toAbsolutePath().normalize();
    }

    Optional<Path> optionalPath(Setting setting) {
        return text(setting).isEmpty() ? Optional.empty() : Optional.of(path(setting));
    }

    boolean flag(Setting setting) {
        String text = sources.text(setting).toLowerCase(Locale.ROOT);
        if (!text.equals("true") && !text.equals("false")) {
            problem(setting, "true or false");
        }
        return text.equals("true");
    }

    Duration duration(Setting setting, Duration min, Duration max) {
        Matcher matcher = DURATION.matcher(sources.text(setting));
        if (matcher.matches()) {
            long number = Long.parseLong(matcher.group(1));
            Duration value =
                    switch (matcher.group(2)) {
                        case "ms" -> Duration.ofMillis(number);
                        case "s" -> Duration.ofSeconds(number);
                        case "m" -> Duration.ofMinutes(number);
                        case "h" -> Duration.ofHours(number);
                        default -> Duration.ofDays(number);
                    };
            if (value.compareTo(min) >= 0 && value.compareTo(max) <= 0) {
                return value;
            }
        }
        problem(setting, format(min) + " to " + format(max) + ", with the unit ms, s, m, h or d");
        return min;
    }

    /** Formats a duration in the largest unit that represents it exactly. */
    private static String format(Duration duration) {
        if (duration.toMillisPart() != 0) {
            return duration.toMillis() + "ms";
        }
        if (duration.isZero() || duration.toSecondsPart() != 0) {
            return duration.toSeconds() + "s";
        }
        if (duration.toMinutesPart() != 0) {
            return duration.toMinutes() + "m";
        }
        return duration.toHoursPart() != 0 ? duration.toHours() + "h" : duration.toDays() + "d";
    }

    /** Reads a size in bytes, or records a problem and returns {@code min}. */
    long bytes(Setting setting, long min) {
        Matcher matcher = BYTES.matcher(sources.text(setting));
        if (matcher.matches()) {
            long number = Long.parseLong(matcher.group(1));
            double unit = matcher.group(3).isEmpty() ? 1000 : 1024;
            long value = (long) (number * Math.pow(unit, 2 + "MGT".indexOf(matcher.group(2))));
            if (value >= min) {
                return value;
            }
        }
        problem(setting, "at least " + min / 1_000_000 + "MB, written as 500MB, 10GB or 2GiB");
        return min;
    }

    /**
     * Reads a size in whole mebibytes. If the size is invalid, records a problem and returns a value within the range.
     */
    int mebibytes(Setting setting, int min, int max) {
        long size = bytes(setting, min * 1_000_000L) >> 20;
        if (size > max) {
            problem(setting, "at most " + max + "MiB");
        }
        return (int) Math.max(min, Math.min(size, max));
    }

    /** Reads one of the setting's {@linkplain Setting#choices() choices}. */
    String choice(Setting setting) {
        List<String> choices = setting.choices();
        if (!choices.contains(text(setting))) {
            int last = choices.size() - 1;
            problem(setting, String.join(", ", choices.subList(0, last)) + " or " + choices.get(last));
        }
        return text(setting);
    }

    /** Reads a value that may also be given in a file. Returns an empty string if it is not set. */
    String textOrFile(Setting setting) {
        Setting fileForm = setting.fileForm().orElseThrow();
        if (!given(fileForm)) {
            return text(setting);
        }
        if (given(setting)) {
            problem(fileForm, "only one of " + setting.name() + " and " + fileForm.name());
            return text(setting);
        }
        try {
            String content = Files.readString(Path.of(text(fileForm))).strip();
            if (!content.isEmpty()) {
                return content;
            }
            problem(fileForm, "a file that is not empty");
        } catch (IOException | InvalidPathException e) {
            problem(fileForm, "a file that the user " + System.getProperty("user.name") + " can read");
        }
        return UNREADABLE;
    }

    /** Reads a comma-separated list. Elements are trimmed, and empty elements are skipped. */
    <T> List<T> list(Setting setting, Function<String, T> element) {
        return Arrays.stream(sources.text(setting).split(",", -1))
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .flatMap(text -> parsed(setting, text, element).stream())
                .toList();
    }

    private <T> Optional<T> parsed(Setting setting, String text, Function<String, T> element) {
        try {
            return Optional.of(element.apply(text));
        } catch (IllegalArgumentException e) {
            problems.add(setting.name() + ": " + text + " (expected: " + e.getMessage() + ")");
            return Optional.empty();
        }
    }

    void problem(Setting setting, String expected) {
        String text = sources.text(setting);
        String shown = setting.secret() && !text.isEmpty() ? "***" : text.isEmpty() ? "not set" : text;
        problems.add(setting.name() + ": " + shown + " (expected: " + expected + ")");
    }

    SettingSources sources() {
        return sources;
    }

    /**
     * Reports the recorded problems that concern {@code settings}.
     *
     * @throws ConfigException if there is such a problem
     */
    void check(Set<Setting> settings) {
        List<String> theirs = problems.stream()
                .filter(problem -> settings.stream().anyMatch(setting -> problem.startsWith(setting.name() + ":")))
                .toList();
        if (!theirs.isEmpty()) {
            throw new ConfigException(theirs);
        }
    }

    /**
     * Reports all recorded problems.
     *
     * @throws ConfigException if there is a problem
     */
    void check() {
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }
}
