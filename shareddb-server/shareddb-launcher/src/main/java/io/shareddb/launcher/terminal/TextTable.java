package io.shareddb.launcher.terminal;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** A plain text table in which each column is as wide as its widest cell. Not thread-safe. */
public final class TextTable {
    private final List<List<String>> rows = new ArrayList<>();

    public TextTable(String... headings) {
        rows.add(List.of(headings));
    }

    /** Renders a table with one row for each of {@code items}. */
    public static String of(Iterable<JsonNode> items, List<Column> columns) {
        TextTable table = new TextTable(columns.stream().map(Column::heading).toArray(String[]::new));
        items.forEach(item -> table.addRow(
                columns.stream().map(column -> column.formattedValue(item)).toArray(String[]::new)));
        return table.render();
    }

    public void addRow(String... cells) {
        rows.add(List.of(cells));
    }

    public String render() {
        int[] widths = new int[rows.get(0).size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], TextWidth.of(row.get(i)));
            }
        }
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(TextWidth.pad(row.get(i), widths[i] + 2, false));
            }
            text.append(line.toString().stripTrailing()).append(System.lineSeparator());
        }
        return text.toString().stripTrailing();
    }
}
