package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.query.ColumnForm;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.RowPrinter;
import io.shareddb.launcher.terminal.Terminal;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Prints the streamed response of {@code POST /v1/query}. The response has one line with the columns, one line per row,
 * and a trailer line that marks it as complete. Each instance prints one response.
 */
final class QueryResult {
    private static final Set<ColumnForm> NUMERIC =
            EnumSet.of(ColumnForm.INTEGER, ColumnForm.DECIMAL, ColumnForm.FLOAT, ColumnForm.BIT);

    private final Output output;
    private List<ColumnForm> forms = List.of();
    private long rows;

    QueryResult(Output output) {
        this.output = output;
    }

    void print(BufferedReader lines) throws IOException {
        if (output.json()) {
            printJson(lines);
            return;
        }
        JsonNode columns = ManagementClient.JSON.readTree(next(lines)).path("columns");
        List<String> names = texts(columns, "name");
        forms = texts(columns, "type").stream().map(ColumnForm::of).toList();
        JsonNode end;
        if (names.isEmpty()) {
            end = ManagementClient.JSON.readTree(next(lines));
        } else {
            try (RowPrinter printer =
                    output.rows(names, forms.stream().map(NUMERIC::contains).toList())) {
                end = printRows(lines, printer);
            }
        }
        if (output.terminal().read()) {
            output.terminal().print(summary(end));
        }
        if (end.path("truncated").asBoolean()) {
            output.terminal().message("The result has more rows than the limit allows.");
        }
    }

    /** Prints all rows and returns the trailer line. */
    private JsonNode printRows(BufferedReader lines, RowPrinter printer) throws IOException {
        while (true) {
            JsonNode line = ManagementClient.JSON.readTree(next(lines));
            if (line.isObject()) {
                return line;
            }
            List<@Nullable String> cells = new ArrayList<>(line.size());
            for (int i = 0; i < line.size(); i++) {
                cells.add(cell(line.get(i), forms.get(i)));
            }
            printer.row(cells);
            rows++;
        }
    }

    private static @Nullable String cell(JsonNode value, ColumnForm form) {
        if (value.isNull()) {
            return null;
        }
        if (value.isObject()) { // The value holds bytes that are not valid text.
            return hexadecimal(value.path("base64").asText());
        }
        return form == ColumnForm.BINARY ? hexadecimal(value.asText()) : value.asText();
    }

    private static String hexadecimal(String base64) {
        return "0x"
                + HexFormat.of().withUpperCase().formatHex(Base64.getDecoder().decode(base64));
    }

    /** Joins the lines into the JSON document that the API returns without streaming. */
    private void printJson(BufferedReader lines) throws IOException {
        Terminal terminal = output.terminal();
        String columns = next(lines);
        terminal.out().print(columns.substring(0, columns.lastIndexOf('}')) + ",\"rows\":[");
        String line = next(lines);
        for (String separator = "\n"; line.startsWith("["); separator = ",\n") {
            terminal.out().print(separator + line);
            line = next(lines);
        }
        terminal.print("\n]," + line.substring(1));
    }

    private static String next(BufferedReader lines) throws IOException {
        String line = lines.readLine();
        if (line == null) {
            throw new EOFException("the connection closed before the last row");
        }
        return line;
    }

    private static List<String> texts(JsonNode columns, String field) {
        return StreamSupport.stream(columns.spliterator(), false)
                .map(column -> column.path(field).asText())
                .toList();
    }

    private String summary(JsonNode end) {
        boolean changed = forms.isEmpty();
        long count = changed ? end.path("changedRows").asLong() : rows;
        return String.format(
                Locale.ROOT,
                "%s%d %s%s (%.1f ms, %s, transaction %s)",
                changed ? "Query OK, " : "",
                count,
                count == 1 ? "row" : "rows",
                changed ? " affected" : " in set",
                end.path("millis").asDouble(),
                end.path("node").asText(),
                end.path("seq").asText());
    }
}
