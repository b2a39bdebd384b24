package io.shareddb.engine.postgresql.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads configuration files and their includes. The engine could only do so by obeying them, which would load their
 * libraries and use their paths. A later value replaces an earlier one. Not thread-safe.
 *
 * @see <a href="https://www.postgresql.org/docs/current/config-setting.html">Setting parameters</a>
 */
final class ConfigurationReader {
    private static final int MAX_DEPTH = 10;
    private static final Pattern EMPTY = Pattern.compile("(?s)\\s*(#.*)?");
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?s)\\s*([\\w.$]++)\\s*=?\\s*(?:'((?:[^'\\\\]++|\\\\.|'')*+)'|([^\\s#'=]+))\\s*(?:#.*)?");
    private static final Pattern ESCAPE = Pattern.compile("''|\\\\([0-7]{1,3}|.)");

    private final Map<String, String> values = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();

    /** Returns the values by their names in lower case. */
    Map<String, String> values() {
        return values;
    }

    /** Describes the files and lines that could not be read. */
    List<String> problems() {
        return problems;
    }

    void read(Path file) {
        read(file, 0);
    }

    private void read(Path file, int depth) {
        if (depth > MAX_DEPTH) {
            problems.add(file + " is included more than " + MAX_DEPTH + " levels deep");
            return;
        }
        try {
            List<String> lines =
                    new String(Files.readAllBytes(file), UTF_8).lines().toList();
            for (int i = 0; i < lines.size(); i++) {
                Matcher line = ASSIGNMENT.matcher(lines.get(i));
                if (line.matches()) {
                    String value = line.group(2) == null ? line.group(3) : unescape(line.group(2));
                    assign(line.group(1).toLowerCase(Locale.ROOT), value, file, depth);
                } else if (!EMPTY.matcher(lines.get(i)).matches()) {
                    problems.add("line " + (i + 1) + " of " + file + " has a syntax error");
                }
            }
        } catch (IOException _) {
            problems.add(file + " cannot be read");
        }
    }

    private void assign(String name, String value, Path file, int depth) {
        switch (name) {
            case "include" -> read(file.resolveSibling(value), depth + 1);
            case "include_if_exists" -> {
                if (Files.exists(file.resolveSibling(value))) {
                    read(file.resolveSibling(value), depth + 1);
                }
            }
            case "include_dir" -> readDirectory(file.resolveSibling(value), depth + 1);
            default -> values.put(name, value);
        }
    }

    private void readDirectory(Path directory, int depth) {
        try (Stream<Path> files = Files.list(directory)) {
            files.filter(file -> file.getFileName().toString().matches("[^.].*\\.conf") && !Files.isDirectory(file))
                    .sorted()
                    .forEach(file -> read(file, depth));
        } catch (IOException _) {
            problems.add(directory + " cannot be read");
        }
    }

    private static String unescape(String quoted) {
        return ESCAPE.matcher(quoted).replaceAll(escape -> {
            String code = escape.group(1);
            return Matcher.quoteReplacement(
                    switch (code) {
                        case null -> "'";
                        case "b" -> "\b";
                        case "f" -> "\f";
                        case "n" -> "\n";
                        case "r" -> "\r";
                        case "t" -> "\t";
                        default -> code.matches("[0-7]+") ? Character.toString(Integer.parseInt(code, 8)) : code;
                    });
        });
    }
}
