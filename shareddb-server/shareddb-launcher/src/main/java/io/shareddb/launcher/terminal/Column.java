package io.shareddb.launcher.terminal;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A column for printing a list that the API returns.
 *
 * @param heading the heading in the table format
 * @param path the JSON pointer to the field within an item, for example {@code /engine/version}; CSV and TSV derive the
 *     column name from it
 * @param text formats the value for the table format; the other formats print the raw value
 */
public record Column(String heading, String path, Function<JsonNode, String> text) {
    private static final int WIDEST = 80;

    /** Returns a column that shows the value on one line, truncated to 80 characters. */
    public static Column of(String heading, String path) {
        return new Column(heading, path, Column::shortened);
    }

    /** Returns a copy that formats its values with {@code figure} in the table format. */
    public Column as(Function<JsonNode, String> figure) {
        return new Column(heading, path, figure);
    }

    /** Returns the raw value of this column in {@code item}, or null if the item has none. */
    @Nullable
    String value(JsonNode item) {
        JsonNode value = item.at(path);
        return value.isMissingNode() || value.isNull() ? null : value.isValueNode() ? value.asText() : value.toString();
    }

    /** Returns the formatted value of this column in {@code item}, or an empty string if the item has none. */
    String cell(JsonNode item) {
        JsonNode value = item.at(path);
        return value.isMissingNode() || value.isNull() ? "" : TextWidth.printable(text.apply(value));
    }

    private static String shortened(JsonNode value) {
        String text = value.asText().replaceAll("\\s+", " ");
        return text.length() <= WIDEST ? text : text.substring(0, WIDEST - 1) + "…";
    }
}
