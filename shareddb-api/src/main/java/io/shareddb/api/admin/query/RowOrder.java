package io.shareddb.api.admin.query;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.cluster.member.ClusterJson;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * In which order rows come: by one column, then by the key, so that each row has its place, and one can go on behind
 * any of them however far down it is. Immutable.
 *
 * @param columns the column that was asked for, and those of the key
 */
public record RowOrder(TableStructure table, List<TableStructure.Field> columns, boolean descending) {
    private static final long DAY_SECONDS = 86_400;

    /** Engines compare such values otherwise than they sort them, or look at their beginning alone. */
    private static final Set<String> UNSUITABLE = Set.of(
            "enum", "set", "tinytext", "text", "mediumtext", "longtext", "tinyblob", "blob", "mediumblob", "longblob");

    /** The API's sessions sort by 16 KB of a value, which is enough for 999 characters in any collation. */
    private static final Pattern LONG_STRING = Pattern.compile("var(?:char|binary)\\(\\d{4}");

    /**
     * From an address.
     *
     * @param sort name of a column, behind a minus if the last row is to come first; empty for the key
     */
    public static RowOrder of(TableStructure table, String sort) {
        boolean named =
                table.columns().stream().anyMatch(column -> column.name().equals(sort));
        boolean descending = !named && sort.startsWith("-");
        String first = descending ? sort.substring(1) : sort;
        List<TableStructure.Field> columns = Stream.concat(Stream.of(first), table.key().stream())
                .filter(name -> !name.isEmpty())
                .distinct()
                .map(table::column)
                .toList();
        return new RowOrder(table, columns, descending);
    }

    /** Empty if rows may come as they like. */
    String clause() {
        return columns.isEmpty()
                ? ""
                : " ORDER BY "
                        + columns.stream()
                                .map(column -> Sql.name(column.name()) + (descending ? " DESC" : ""))
                                .collect(Collectors.joining(", "));
    }

    /** Whether a place can be told by its values. */
    private boolean hasPlaces() {
        return !table.key().isEmpty()
                && columns.stream()
                        .allMatch(column -> (column.form().isOrdered() || column.form() == ColumnForm.BINARY)
                                && !UNSUITABLE.contains(column.type().split("[( ]", 2)[0])
                                && !LONG_STRING.matcher(column.type()).lookingAt());
    }

    /** Returns the expressions that a query selects behind the table's columns, for {@link #place}. */
    List<String> extraValues() {
        return columns.stream()
                .filter(column -> isTimestamp(column) || column.mayLoseCharacters())
                .map(column ->
                        isTimestamp(column) ? compared(column) : "NULLIF(" + column.survivesConversion() + ", 0)")
                .toList();
    }

    private static boolean isTimestamp(TableStructure.Field column) {
        return column.type().startsWith("timestamp");
    }

    /** A local time is ambiguous when summer time ends, so a {@code TIMESTAMP} is compared as seconds since 1970. */
    private static String compared(TableStructure.Field column) {
        String name = Sql.name(column.name());
        return isTimestamp(column) ? "IF(" + name + " IS NULL, NULL, IFNULL(UNIX_TIMESTAMP(" + name + "), 0))" : name;
    }

    /** Returns the place of a row with its {@link #extraValues}, for {@link #after}; empty if it has none. */
    Optional<String> place(List<byte @Nullable []> row) {
        if (!hasPlaces()) {
            return Optional.empty();
        }
        ArrayNode values = ClusterJson.mapper().createArrayNode();
        int extra = table.columns().size();
        for (TableStructure.Field column : columns) {
            if (column.mayLoseCharacters() && row.get(extra++) == null) {
                return Optional.empty(); // the text would denote another place
            }
            byte[] value =
                    row.get(isTimestamp(column) ? extra++ : table.columns().indexOf(column));
            String text = value == null
                    ? null
                    : column.form() == ColumnForm.BINARY
                            ? Base64.getEncoder().encodeToString(value)
                            : Values.text(value);
            if (value != null && text == null) {
                return Optional.empty();
            }
            values.add(text);
        }
        return Optional.of(Base64.getUrlEncoder().withoutPadding().encodeToString(JsonBytes.of(values)));
    }

    /**
     * Rows behind a place.
     *
     * @param sql a condition
     * @param columns of its places, in order
     * @param values for them
     */
    public record Condition(String sql, List<TableStructure.Field> columns, List<String> values) {
        int bind(PreparedStatement statement, int index) throws SQLException {
            for (int i = 0; i < columns.size(); i++) {
                RowKey.bind(statement, index + i, columns.get(i), values.get(i));
            }
            return index + columns.size();
        }
    }

    /** The rows behind {@code place}; ends the request if it is none of this order. */
    public Condition after(String place) {
        List<@Nullable String> values = new ArrayList<>();
        try {
            JsonNode json = ClusterJson.mapper().readTree(Base64.getUrlDecoder().decode(place));
            if (json != null && json.isArray()) {
                json.forEach(value -> values.add(value.isTextual() ? value.textValue() : null));
            }
        } catch (JsonProcessingException | IllegalArgumentException e) {
            values.clear();
        } catch (IOException e) {
            throw new IllegalStateException("cannot parse the array", e);
        }
        if (!hasPlaces()
                || values.size() != columns.size()
                || values.subList(1, values.size()).contains(null)) {
            throw new ProblemException(Problem.badRequest(
                    "after: " + place + " (expected: the \"next\" value of a response with the same sort order)"));
        }
        Builder builder = new Builder(values);
        return new Condition(builder.from(0) + indexRange(values.get(0)), builder.places, builder.given);
    }

    /** Returns a loose bound on a leading {@code TIMESTAMP} column, with which the engine can use an index. */
    private String indexRange(@Nullable String seconds) {
        TableStructure.Field first = columns.get(0);
        if (!isTimestamp(first) || seconds == null || !seconds.matches("\\d{7,10}(\\.\\d+)?")) {
            return "";
        }
        long bound = new BigDecimal(seconds).longValue() + (descending ? DAY_SECONDS : -DAY_SECONDS);
        String name = Sql.name(first.name());
        return bound > Integer.MAX_VALUE
                ? ""
                : descending
                        ? " AND (" + name + " <= FROM_UNIXTIME(" + bound + ") OR " + name + " IS NULL)"
                        : " AND " + name + " >= FROM_UNIXTIME(" + bound + ")";
    }

    /** {@code a > ? OR (a = ? AND (b > ? OR …))}, with NULL in front of everything else. */
    private final class Builder {
        private final List<@Nullable String> values;
        private final List<TableStructure.Field> places = new ArrayList<>();
        private final List<String> given = new ArrayList<>();

        Builder(List<@Nullable String> values) {
            this.values = values;
        }

        private String from(int at) {
            TableStructure.Field column = columns.get(at);
            String name = compared(column);
            boolean last = at == columns.size() - 1;
            String value = values.get(at);
            if (value == null) {
                String same = name + " IS NULL" + (last ? "" : " AND " + from(at + 1));
                return "(" + same + (descending ? "" : " OR " + name + " IS NOT NULL") + ")";
            }
            String direction = descending ? " < ?" : " > ?";
            String nulls = descending && column.nullable() ? " OR " + name + " IS NULL" : "";
            add(column, value);
            if (last) {
                return "(" + name + direction + nulls + ")";
            }
            if (nulls.isEmpty()) { // engines read the index from there on only if it stands alone
                add(column, value);
                return "(" + name + (descending ? " <= ?" : " >= ?") + " AND (" + name + direction + " OR "
                        + from(at + 1) + "))";
            }
            add(column, value);
            return "(" + name + direction + nulls + " OR (" + name + " = ? AND " + from(at + 1) + "))";
        }

        private void add(TableStructure.Field column, String value) {
            places.add(
                    isTimestamp(column)
                            ? new TableStructure.Field(column.name(), "decimal", true, null, null, null, null)
                            : column);
            given.add(value);
        }
    }
}
