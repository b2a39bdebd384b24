package io.shareddb.launcher.terminal;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A column of a list that the API answers.
 *
 * @param heading for people
 * @param path of the field in an item, for example {@code /engine/version}; programs see it as the name of the column
 * @param text what people see; programs see the value itself
 */
public record Column(String heading, String path, Function<JsonNode, String> text) {
    private static final int WIDEST = 80;

    /** Shows the value as it is, cut where it is long. */
    public static Column of(String heading, String path) {
        return new Column(heading, path, Column::shortened);
    }

    /** The same, shown in another way to people. */
    public Column as(Function<JsonNode, String> figure) {
        return new Column(heading, path, figure);
    }

    /** The field of {@code item} for programs; null if it has none. */
    @Nullable
    String value(JsonNode item) {
        JsonNode value = item.at(path);
        return value.isMissingNode() || value.isNull() ? null : value.isValueNode() ? value.asText() : value.toString();
    }

    /** The same for people. */
    String cell(JsonNode item) {
        JsonNode value = item.at(path);
        return value.isMissingNode() || value.isNull() ? "" : TextWidth.printable(text.apply(value));
    }

    private static String shortened(JsonNode value) {
        String text = value.asText().replaceAll("\\s+", " ");
        return text.length() <= WIDEST ? text : text.substring(0, WIDEST - 1) + "…";
    }
}
