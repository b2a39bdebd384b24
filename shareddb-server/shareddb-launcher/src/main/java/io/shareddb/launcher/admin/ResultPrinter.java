package io.shareddb.launcher.admin;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.sql.ColumnFormat;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.RowPrinter;
import io.shareddb.launcher.terminal.Terminal;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Prints the streamed response of {@code POST /v1/query}. The response has one line with the columns, one line per
 * row, and a trailer line that marks it as complete. Each instance prints one response.
 */
final class ResultPrinter {
    private static final Set<ColumnFormat> NUMERIC_FORMATS =
            EnumSet.of(ColumnFormat.INTEGER, ColumnFormat.DECIMAL, ColumnFormat.FLOAT, ColumnFormat.BIT);

    private final Output output;
    private List<ColumnFormat> formats = List.of();
    private long rowCount;

    ResultPrinter(Output output) {
        this.output = output;
    }

    void print(InputStream response) throws IOException {
        if (output.isJson()) {
            printJson(new BufferedReader(new InputStreamReader(response, StandardCharsets.UTF_8)));
            return;
        }
        try (JsonParser lines = ManagementClient.JSON.createParser(response)) {
            printCells(lines);
        } catch (JsonEOFException e) {
            throw truncated();
        }
    }

    private void printCells(JsonParser lines) throws IOException {
        nextToken(lines);
        JsonNode columns = readObject(lines).path("columns");
        List<String> names = fieldValues(columns, "name");
        formats = fieldValues(columns, "format").stream()
                .map(label -> ManagementClient.JSON.convertValue(label, ColumnFormat.class))
                .toList();
        JsonNode trailer;
        if (names.isEmpty()) {
            nextToken(lines);
            trailer = readObject(lines);
        } else {
            try (RowPrinter printer = output.rowPrinter(
                    names, formats.stream().map(NUMERIC_FORMATS::contains).toList())) {
                trailer = printRows(lines, printer);
            }
        }
        if (output.terminal().isStdoutTerminal()) {
            output.terminal().print(summary(trailer));
        }
        trailer.path("warnings").forEach(warning -> output.terminal().printWarning(warning.asText()));
        if (trailer.path("truncated").asBoolean()) {
            output.terminal().printToStderr("The result has more rows than the limit allows.");
        }
    }

    /** Prints all rows and returns the trailer line. */
    private JsonNode printRows(JsonParser lines, RowPrinter printer) throws IOException {
        while (nextToken(lines) == JsonToken.START_ARRAY) {
            List<@Nullable String> cells = new ArrayList<>(formats.size());
            while (nextToken(lines) != JsonToken.END_ARRAY) {
                cells.add(readCell(lines, formats.get(cells.size())));
            }
            printer.printRow(cells);
            rowCount++;
        }
        return readObject(lines);
    }

    private static @Nullable String readCell(JsonParser value, ColumnFormat format) throws IOException {
        return switch (value.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_NUMBER_FLOAT -> value.getDecimalValue().toString();
            case START_OBJECT -> toHex(readObject(value).path("base64").asText()); // These bytes are not valid text.
            default -> format == ColumnFormat.BINARY ? toHex(value.getText()) : value.getText();
        };
    }

    private static JsonToken nextToken(JsonParser lines) throws IOException {
        JsonToken token = lines.nextToken();
        if (token == null) {
            throw truncated();
        }
        return token;
    }

    private static JsonNode readObject(JsonParser lines) throws IOException {
        return lines.readValueAsTree();
    }

    private static EOFException truncated() {
        return new EOFException("the connection closed before the last row");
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
            throw truncated();
        }
        return line;
    }

    private static List<String> fieldValues(JsonNode columns, String field) {
        return columns.valueStream().map(column -> column.path(field).asText()).toList();
    }

    private String summary(JsonNode trailer) {
        boolean isUpdateCount = formats.isEmpty();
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
