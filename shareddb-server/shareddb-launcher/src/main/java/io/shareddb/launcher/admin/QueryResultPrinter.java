package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.sql.ColumnFormat;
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
final class QueryResultPrinter {
    private static final Set<ColumnFormat> NUMERIC_FORMS =
            EnumSet.of(ColumnFormat.INTEGER, ColumnFormat.DECIMAL, ColumnFormat.FLOAT, ColumnFormat.BIT);

    private final Output output;
    private List<ColumnFormat> forms = List.of();
    private long rowCount;

    QueryResultPrinter(Output output) {
        this.output = output;
    }

    void print(BufferedReader lines) throws IOException {
        if (output.isJson()) {
            printJson(lines);
            return;
        }
        JsonNode columns = ManagementClient.JSON.readTree(readLine(lines)).path("columns");
        List<String> names = fieldValues(columns, "name");
        forms = fieldValues(columns, "type").stream().map(ColumnFormat::of).toList();
        JsonNode trailer;
        if (names.isEmpty()) {
            trailer = ManagementClient.JSON.readTree(readLine(lines));
        } else {
            try (RowPrinter printer = output.rowPrinter(
                    names, forms.stream().map(NUMERIC_FORMS::contains).toList())) {
                trailer = printRows(lines, printer);
            }
        }
        if (output.terminal().isStdoutTerminal()) {
            output.terminal().print(summary(trailer));
        }
        if (trailer.path("truncated").asBoolean()) {
            output.terminal().printToStderr("The result has more rows than the limit allows.");
        }
    }

    /** Prints all rows and returns the trailer line. */
    private JsonNode printRows(BufferedReader lines, RowPrinter printer) throws IOException {
        while (true) {
            JsonNode line = ManagementClient.JSON.readTree(readLine(lines));
            if (line.isObject()) {
                return line;
            }
            List<@Nullable String> cells = new ArrayList<>(line.size());
            for (int i = 0; i < line.size(); i++) {
                cells.add(formatCell(line.get(i), forms.get(i)));
            }
            printer.printRow(cells);
            rowCount++;
        }
    }

    private static @Nullable String formatCell(JsonNode value, ColumnFormat form) {
        if (value.isNull()) {
            return null;
        }
        if (value.isObject()) { // The value holds bytes that are not valid text.
            return toHex(value.path("base64").asText());
        }
        return form == ColumnFormat.BINARY ? toHex(value.asText()) : value.asText();
    }

    private static String toHex(String base64) {
        return "0x"
                + HexFormat.of().withUpperCase().formatHex(Base64.getDecoder().decode(base64));
    }

    /** Joins the lines into the JSON document that the API returns without streaming. */
    private void printJson(BufferedReader lines) throws IOException {
        Terminal terminal = output.terminal();
        String columns = readLine(lines);
        terminal.out().print(columns.substring(0, columns.lastIndexOf('}')) + ",\"rows\":[");
        String line = readLine(lines);
        for (String separator = "\n"; line.startsWith("["); separator = ",\n") {
            terminal.out().print(separator + line);
            line = readLine(lines);
        }
        terminal.print("\n]," + line.substring(1));
    }

    private static String readLine(BufferedReader lines) throws IOException {
        String line = lines.readLine();
        if (line == null) {
            throw new EOFException("the connection closed before the last row");
        }
        return line;
    }

    private static List<String> fieldValues(JsonNode columns, String field) {
        return StreamSupport.stream(columns.spliterator(), false)
                .map(column -> column.path(field).asText())
                .toList();
    }

    private String summary(JsonNode trailer) {
        boolean isUpdateCount = forms.isEmpty();
        long count = isUpdateCount ? trailer.path("changedRows").asLong() : rowCount;
        return String.format(
                Locale.ROOT,
                "%s%d %s%s (%.1f ms, %s, transaction %s)",
                isUpdateCount ? "Query OK, " : "",
                count,
                count == 1 ? "row" : "rows",
                isUpdateCount ? " affected" : " in set",
                trailer.path("millis").asDouble(),
                trailer.path("node").asText(),
                trailer.path("seq").asText());
    }
}
