package io.shareddb.launcher.terminal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints what the API answers, in the format that was asked for. One thread. */
public final class Output {
    private final OutputFormat format;
    private final Terminal terminal;

    public Output(OutputFormat format, Terminal terminal) {
        this.format = format;
        this.terminal = terminal;
    }

    public Terminal terminal() {
        return terminal;
    }

    /** Whether people read the answer: then it may have more than one part. */
    public boolean forPeople() {
        return format == OutputFormat.table;
    }

    /** Whether programs read all of the answer. */
    public boolean json() {
        return format == OutputFormat.json;
    }

    /** Prints rows of a database; not for {@link #json}. {@code numeric}: which columns are aligned to the right. */
    public RowPrinter rows(List<String> names, List<Boolean> numeric) {
        if (forPeople()) {
            return new BoxTable(terminal.out(), names, numeric);
        }
        RowPrinter rows = separated();
        rows.row(new ArrayList<>(names));
        return rows;
    }

    /** An answer with one thing to say; programs get all of it. */
    public void answer(JsonNode answer, String sentence) {
        if (format == OutputFormat.json) {
            terminal.print(answer.isMissingNode() ? "{}" : answer.toPrettyString());
        } else {
            terminal.print(sentence);
        }
    }

    /** Everything about one thing, a field a line. */
    public void fields(JsonNode answer) {
        List<JsonNode> fields = new ArrayList<>();
        flatten("", answer, fields);
        list(answer, fields, List.of(Column.of("FIELD", "/field"), Column.of("VALUE", "/value")));
    }

    private static void flatten(String prefix, JsonNode object, List<JsonNode> fields) {
        object.properties().forEach(field -> {
            JsonNode value = field.getValue();
            if (value.isObject()) {
                flatten(prefix + field.getKey() + ".", value, fields);
            } else if (!value.isArray() && !value.isNull()) {
                fields.add(JsonNodeFactory.instance
                        .objectNode()
                        .put("field", prefix + field.getKey())
                        .set("value", value));
            }
        });
    }

    /** More of an answer, for people; nothing if there are no items. */
    public void section(JsonNode items, List<Column> columns) {
        if (forPeople() && !items.isEmpty()) {
            terminal.print(System.lineSeparator() + TextTable.of(items, columns));
        }
    }

    /** One of many that come one after the other, without an end. */
    public void line(JsonNode item, List<Column> columns) {
        switch (format) {
            case json -> terminal.print(item.toString());
            case table ->
                terminal.print(columns.stream()
                        .map(column -> column.cell(item))
                        .filter(cell -> !cell.isEmpty())
                        .collect(Collectors.joining("  ")));
            case csv, tsv -> {
                try (RowPrinter row = separated()) {
                    row.row(values(item, columns));
                }
            }
        }
    }

    private RowPrinter separated() {
        return format == OutputFormat.csv ? SeparatedValues.csv(terminal.out()) : SeparatedValues.tsv(terminal.out());
    }

    private static List<@Nullable String> values(JsonNode item, List<Column> columns) {
        List<@Nullable String> values = new ArrayList<>();
        columns.forEach(column -> values.add(column.value(item)));
        return values;
    }

    /**
     * A list.
     *
     * @param answer that has it; printed as JSON
     * @param items the rows
     */
    public void list(JsonNode answer, Iterable<JsonNode> items, List<Column> columns) {
        switch (format) {
            case json -> terminal.print(answer.toPrettyString());
            case table -> terminal.print(TextTable.of(items, columns));
            case csv, tsv -> {
                List<String> names = columns.stream()
                        .map(column -> column.path().substring(1).replace('/', '.'))
                        .toList();
                try (RowPrinter rows = separated()) {
                    rows.row(new ArrayList<>(names));
                    items.forEach(item -> rows.row(values(item, columns)));
                }
            }
        }
    }
}
