package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.Output;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints the response of {@code GET /v1/metrics} with a row for each time and a column for each series. */
final class MetricsTable {
    private MetricsTable() {}

    static void print(JsonNode answer, Output output) {
        List<Column> columns = new ArrayList<>();
        columns.add(Column.of("TIME", "/time").as(io.shareddb.launcher.terminal.Figures::time));
        List<String> names = new ArrayList<>();
        answer.path("series").fieldNames().forEachRemaining(names::add);
        names.forEach(name -> columns.add(Column.of(heading(name), "/" + name)));
        ArrayNode rows = ManagementClient.JSON.createArrayNode();
        JsonNode times = answer.path("times");
        for (int i = 0; i < times.size(); i++) {
            ObjectNode row = rows.addObject();
            row.put("time", Instant.ofEpochSecond(times.get(i).asLong()).toString());
            for (String name : names) {
                row.set(name, answer.path("series").path(name).path(i));
            }
        }
        output.list(answer, rows, columns);
    }

    private static String heading(String series) {
        return series.toUpperCase(Locale.ROOT)
                + switch (series) {
                    case "writes", "reads" -> "/S";
                    case "p50", "p99" -> " MS";
                    default -> " BEHIND";
                };
    }
}
