package io.shareddb.node.config.internal;

import io.shareddb.node.config.ConfigException;
import io.shareddb.node.config.Setting;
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

    /** The placeholder for a value whose file is unreadable or empty, so that it is not also reported as missing. */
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

    boolean isSet(Setting setting) {
        return sources.isSet(setting);
    }

    /** Reads a string, and records a problem unless it matches {@code pattern}. */
    String text(Setting setting, Pattern pattern, String expected) {
        String text = sources.text(setting);
        if (!pattern.matcher(text).matches()) {
            addProblem(setting, expected);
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
        addProblem(setting, min + " to " + max);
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
        return port(isSet(Setting.ADVERTISE_CLUSTER_PORT) ? Setting.ADVERTISE_CLUSTER_PORT : Setting.CLUSTER_PORT);
    }

    /** Reads a path, and makes it absolute. */
    Path path(Setting setting) {
        Path path = Path.of("");
        try {
            path = Path.of(text(setting));
        } catch (InvalidPathException e) {
            addProblem(setting, "a path; " + e.getReason());
        }
        return path.toAbsolutePath().normalize();
    }

    Optional<Path> optionalPath(Setting setting) {
        return text(setting).isEmpty() ? Optional.empty() : Optional.of(path(setting));
    }

    boolean flag(Setting setting) {
        String text = sources.text(setting).toLowerCase(Locale.ROOT);
        if (!text.equals("true") && !text.equals("false")) {
            addProblem(setting, "true or false");
        }
        return text.equals("true");
    }

    Duration duration(Setting setting, Duration min, Duration max) {
        Matcher matcher = DURATION.matcher(sources.text(setting));
        if (matcher.matches()) {
            long number = Long.parseLong(matcher.group(1));
            Duration value = switch (matcher.group(2)) {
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
        addProblem(setting, format(min) + " to " + format(max) + ", with the unit ms, s, m, h or d");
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
        addProblem(setting, "at least " + min / 1_000_000 + "MB, written as 500MB, 10GB or 2GiB");
        return min;
    }

    /**
     * Reads a size in whole mebibytes. If the size is invalid, records a problem and returns a value within the range.
     */
    int mebibytes(Setting setting, int min, int max) {
        long size = bytes(setting, min * 1_000_000L) >> 20;
        if (size > max) {
            addProblem(setting, "at most " + max + "MiB");
        }
        return (int) Math.max(min, Math.min(size, max));
    }

    /** Reads one of the setting's {@linkplain Setting#choices() choices}. */
    String choice(Setting setting) {
        List<String> choices = setting.choices();
        if (!choices.contains(text(setting))) {
            int last = choices.size() - 1;
            addProblem(setting, String.join(", ", choices.subList(0, last)) + " or " + choices.get(last));
        }
        return text(setting);
    }

    /** Reads a value that may also be given in a file. Returns an empty string if it is not set. */
    String textOrFile(Setting setting) {
        Setting fileSetting = SettingSources.fileSetting(setting);
        if (!isSet(fileSetting)) {
            return text(setting);
        }
        if (isSet(setting)) {
            addProblem(fileSetting, "only one of " + setting.name() + " and " + fileSetting.name());
            return text(setting);
        }
        try {
            String content = Files.readString(Path.of(text(fileSetting))).strip();
            if (!content.isEmpty()) {
                return content;
            }
            addProblem(fileSetting, "a file that is not empty");
        } catch (IOException | InvalidPathException e) {
            addProblem(fileSetting, "a file that the user " + System.getProperty("user.name") + " can read");
        }
        return UNREADABLE;
    }

    /** Repeats {@link #textOrFile} on any thread, and throws {@link ConfigException} if the file is unusable. */
    String reread(Setting setting) {
        SettingReader fresh = new SettingReader(sources);
        String value = fresh.textOrFile(setting);
        fresh.throwIfInvalid();
        return value;
    }

    /** Reads a comma-separated list. Elements are trimmed, and empty elements are skipped. */
    <T> List<T> list(Setting setting, Function<String, T> parser) {
        return Arrays.stream(sources.text(setting).split(",", -1))
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .flatMap(text -> parseElement(setting, text, parser).stream())
                .toList();
    }

    private <T> Optional<T> parseElement(Setting setting, String text, Function<String, T> parser) {
        try {
            return Optional.of(parser.apply(text));
        } catch (IllegalArgumentException e) {
            problems.add(setting.name() + ": " + text + " (expected: " + e.getMessage() + ")");
            return Optional.empty();
        }
    }

    void addProblem(Setting setting, String expected) {
        String text = sources.text(setting);
        String displayValue = setting.isSecret() && !text.isEmpty() ? "***" : text.isEmpty() ? "not set" : text;
        problems.add(setting.name() + ": " + displayValue + " (expected: " + expected + ")");
    }

    SettingSources sources() {
        return sources;
    }

    /**
     * Reports the recorded problems that concern {@code settings}.
     *
     * @throws ConfigException if there is such a problem
     */
    void throwIfInvalid(Set<Setting> settings) {
        List<String> relevant = problems.stream()
                .filter(problem -> settings.stream().anyMatch(setting -> problem.startsWith(setting.name() + ":")))
                .toList();
        if (!relevant.isEmpty()) {
            throw new ConfigException(relevant);
        }
    }

    /**
     * Reports all recorded problems.
     *
     * @throws ConfigException if there is a problem
     */
    void throwIfInvalid() {
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }
}
