package io.shareddb.engine.mysql.migration;

import io.shareddb.engine.mysql.sql.Quoting;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the objects and the rows that a session sees, for a comparison between two servers. Stateless. */
final class Contents {
    private static final String OBJECTS = """
            SELECT CONCAT('the view ', table_schema, '.', table_name) FROM information_schema.views
                WHERE table_schema NOT IN %1$s
            UNION ALL SELECT CONCAT('the trigger ', trigger_schema, '.', trigger_name) FROM information_schema.triggers
                WHERE trigger_schema NOT IN %1$s
            UNION ALL SELECT CONCAT('the routine ', routine_schema, '.', routine_name) FROM information_schema.routines
                WHERE routine_schema NOT IN %1$s""".formatted(Server.SYSTEM_SCHEMAS);

    private Contents() {}

    /** Returns the row count and a checksum of each table, and an empty string for each other object, by name. */
    static Map<String, String> read(Server server) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        server.column(OBJECTS).forEach(name -> contents.put(name, ""));
        for (List<@Nullable String> row : server.rows("SELECT table_schema, table_name FROM information_schema.tables"
                + " WHERE table_type = 'BASE TABLE' AND table_schema NOT IN " + Server.SYSTEM_SCHEMAS)) {
            String table = Quoting.qualified(String.valueOf(row.get(0)), String.valueOf(row.get(1)));
            String values = server.rows("SHOW COLUMNS FROM " + table).stream()
                    .filter(column -> !String.valueOf(column.get(5)).contains("VIRTUAL"))
                    .map(Contents::textOf)
                    .collect(Collectors.joining(", "));
            contents.put(
                    "the table " + table,
                    server.value("SELECT CONCAT(COUNT(*), ' rows with the checksum ', COALESCE(SUM(CAST(CONV("
                            + "LEFT(SHA2(CONCAT_WS(',', " + values + "), 256), 15), 16, 10) AS UNSIGNED)), 0)) FROM "
                            + table));
        }
        return contents;
    }

    /** Returns an expression that is short, and that keeps NULL and the boundaries between columns distinct. */
    private static String textOf(List<@Nullable String> column) {
        String bytes = "CAST(" + Quoting.identifier(String.valueOf(column.get(0))) + " AS BINARY)";
        boolean large = String.valueOf(column.get(1)).matches(".*(text|blob|json|geom|string|polygon).*");
        return "CAST(QUOTE(" + (large ? "SHA2(" + bytes + ", 256)" : bytes) + ") AS BINARY)";
    }

    /** Describes each object that differs. */
    static List<String> differences(Map<String, String> source, Map<String, String> target) {
        return Stream.concat(source.keySet().stream(), target.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(source.get(name), target.get(name)))
                .map(name -> name + " (source: " + source.getOrDefault(name, "absent") + "; cluster: "
                        + target.getOrDefault(name, "absent") + ")")
                .toList();
    }
}
