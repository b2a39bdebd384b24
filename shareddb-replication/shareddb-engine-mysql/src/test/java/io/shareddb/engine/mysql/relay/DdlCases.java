package io.shareddb.engine.mysql.relay;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads the DDL test cases in {@code definition-cases.txt}, and expands their abbreviations. */
final class DdlCases {
    private static final String TABLE = "CREATE TABLE t (id INT %s, a INT, s VARCHAR(20))"
            + " | INSERT INTO t VALUES (1, 10, 'x'), (2, 20, 'y'), (3, 20, 'z')";
    private static final Pattern UUIDS = Pattern.compile("\\p{XDigit}{8}-[\\p{XDigit}-]{27}");

    private DdlCases() {}

    static List<String> all() throws IOException {
        try (InputStream file = DdlCases.class.getResourceAsStream("definition-cases.txt")) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .replace("\n ", "")
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
        }
    }

    static List<String> statements(String line) {
        return List.of(line.replace("KEYED", TABLE.formatted("PRIMARY KEY"))
                .replace("KEYLESS", TABLE.formatted(""))
                .replace("UUIDS", "ADD u CHAR(36) DEFAULT (UUID())")
                .split(" \\| ", -1));
    }

    /** Replaces each distinct UUID with a number, so that two runs can be compared. */
    static List<String> withNumberedUuids(List<String> lines) {
        Map<String, String> numbers = new HashMap<>();
        return lines.stream()
                .map(line -> UUIDS.matcher(line)
                        .replaceAll(match -> numbers.computeIfAbsent(match.group(), uuid -> "#" + numbers.size())))
                .toList();
    }
}
