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
 * @param formatter formats the value for the table format; the other formats print the raw value
 */
public record Column(String heading, String path, Function<JsonNode, String> formatter) {
    private static final int MAX_WIDTH = 80;

    /** Returns a column that shows the value on one line, truncated to 80 characters. */
    public static Column of(String heading, String path) {
        return new Column(heading, path, Column::truncate);
    }

    /** Returns a copy that formats its values with {@code valueFormatter} in the table format. */
    public Column formattedWith(Function<JsonNode, String> valueFormatter) {
        return new Column(heading, path, valueFormatter);
    }

    /** Returns the raw value of this column in {@code item}, or null if the item has none. */
    @Nullable
    String rawValue(JsonNode item) {
        JsonNode value = item.at(path);
        return value.isMissingNode() || value.isNull() ? null : value.isValueNode() ? value.asText() : value.toString();
    }

    /** Returns the formatted value of this column in {@code item}, or an empty string if the item has none. */
    String formattedValue(JsonNode item) {
        JsonNode value = item.at(path);
        return value.isMissingNode() || value.isNull() ? "" : TextWidth.sanitize(formatter.apply(value));
    }

    private static String truncate(JsonNode value) {
        String text = value.asText().replaceAll("\\s+", " ");
        return text.length() <= MAX_WIDTH ? text : text.substring(0, MAX_WIDTH - 1) + "…";
    }
}
