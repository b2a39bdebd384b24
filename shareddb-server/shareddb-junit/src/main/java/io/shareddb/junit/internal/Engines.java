package io.shareddb.junit.internal;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Queries and compares engines of any family. Stateless. */
public final class Engines {
    private Engines() {}

    /** Compares the contents of several engines, and returns each differing key with its value on each engine. */
    public static Map<String, List<String>> differences(List<Map<String, String>> contents) {
        Map<String, List<String>> differences = new TreeMap<>();
        contents.stream()
                .flatMap(content -> content.keySet().stream())
                .forEach(name -> differences.put(
                        name,
                        contents.stream()
                                .map(content -> String.valueOf(content.get(name)))
                                .toList()));
        differences.values().removeIf(values -> Set.copyOf(values).size() == 1);
        return differences;
    }

    /** Executes {@code sql} and returns the first column of each row. */
    public static List<String> column(Statement statement, String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }
}
