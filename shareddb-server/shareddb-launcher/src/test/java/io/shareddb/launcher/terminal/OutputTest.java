package io.shareddb.launcher.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.shareddb.launcher.terminal.Terminal.ProgressBar;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutputTest {
    private static final List<Column> COLUMNS =
            List.of(Column.of("NAME", "/name"), Column.of("FREE", "/disk/free").formattedWith(ValueFormats::bytes));

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private Output output(OutputFormat format, String ttyDescriptors) {
        return new Output(format, new Terminal(new PrintWriter(out), new PrintWriter(err), ttyDescriptors, true));
    }

    private static JsonNode json(String text) throws Exception {
        return JsonMapper.builder().build().readTree(text);
    }

    @Test
    void tableFormatsValuesAndCsvPrintsThemRaw() throws Exception {
        JsonNode response = json("""
                {"items": [{"name": "a, \\"b\\"", "disk": {"free": 171300000000}}, {"name": "", "disk": {"free": \
                null}}]}
                """);

        output(OutputFormat.table, "").printList(response, response.path("items"), COLUMNS);
        output(OutputFormat.csv, "").printList(response, response.path("items"), COLUMNS);

        assertThat(out.toString().lines())
                .containsExactly(
                        "NAME    FREE",
                        "a, \"b\"  171.3 GB",
                        "name,disk.free",
                        "\"a, \"\"b\"\"\",171300000000",
                        "\"\",");
    }

    @Test
    void tableMatchesTheMariadbClientFormat() {
        try (RowPrinter rows =
                output(OutputFormat.table, "1").rowPrinter(List.of("id", "name"), List.of(true, false))) {
            rows.printRow(Arrays.asList("7", "Zoë 東京"));
            rows.printRow(Arrays.asList("12", null));
            rows.printRow(Arrays.asList("13", "two\nlines"));
        }

        assertThat(out.toString().lines())
                .containsExactly(
                        "+----+----------+",
                        "| id | name     |",
                        "+----+----------+",
                        "|  7 | Zoë 東京 |",
                        "| 12 | NULL     |",
                        "| 13 | two      |",
                        "|    | lines    |",
                        "+----+----------+");
    }

    @Test
    void tsvEscapesTabsInValues() {
        try (RowPrinter rows = output(OutputFormat.tsv, "").rowPrinter(List.of("a", "b"), List.of(false, false))) {
            rows.printRow(Arrays.asList("x\ty\\", null));
        }

        assertThat(out).hasToString("a\tb\nx\\ty\\\\\tNULL\n");
    }

    @Test
    void valuesCannotControlTheTerminal() throws Exception {
        output(OutputFormat.table, "1")
                .printList(json("{}"), List.of(json("{\"name\": \"\\u001b]0;x\\u0007\"}")), COLUMNS);

        assertThat(out.toString()).doesNotContain("\u001b", "\u0007").contains("?]0;x?");
    }

    @Test
    void progressIsABarOnATerminalAndOneLinePerStepOtherwise() {
        ProgressBar onTerminal = new ProgressBar(output(OutputFormat.table, "2").terminal());
        onTerminal.update(50, "copying", 90);
        onTerminal.clear();
        assertThat(err.toString())
                .contains("[###############---------------] 50% copying, 1m30s left")
                .doesNotContain("\n");

        err.getBuffer().setLength(0);
        ProgressBar redirected = new ProgressBar(output(OutputFormat.table, "").terminal());
        redirected.update(50, "copying", 90);
        redirected.update(60, "copying", 80);
        redirected.update(99, "catching up", 1);
        redirected.clear();
        assertThat(err.toString().lines()).containsExactly("50% copying", "99% catching up");
    }

    @Test
    void coloursAreUsedOnlyOnATerminal() {
        assertThat(output(OutputFormat.table, "1").terminal().colourize(Terminal.Colour.GOOD, "ok"))
                .isEqualTo("\u001b[32mok\u001b[0m");
        assertThat(output(OutputFormat.table, "02").terminal().colourize(Terminal.Colour.GOOD, "ok"))
                .isEqualTo("ok");
    }
}
