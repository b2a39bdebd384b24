package io.shareddb.proxy.postgresql.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.shareddb.proxy.continuity.SessionValues;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The state of a session as its engine lists it. SQL carries texts as hexadecimal UTF-8, so neither the client's
 * encoding nor its string syntax matters. Immutable.
 *
 * @param settings the values that the session has assigned, in an order in which they can be assigned again
 * @param channels the channels on which the session listens
 */
record StateSnapshot(Map<String, String> settings, List<String> channels, Set<StateKind> pins) {
    static final StateSnapshot INITIAL = new StateSnapshot(Map.of(), List.of(), Set.of());

    private static final int ENTRY_BYTES = 150;

    @SuppressWarnings("InlineFormatString") // The template is too long for the method that fills it.
    private static final String QUERY = """
            SELECT kind, pg_catalog.encode(pg_catalog.convert_to(name, 'UTF8'), 'hex'),
                pg_catalog.encode(pg_catalog.convert_to(value, 'UTF8'), 'hex')
            FROM (%s) AS state(kind, name, value) WHERE value IS NOT NULL""";

    /** Returns the query whose rows {@link #valuesOf} reads. The names of custom settings contain no quotes. */
    static String query(Collection<String> customSettings) {
        String query = QUERY.formatted(StateKind.listAll(
                customSettings.stream().map(name -> "'" + name + "'").collect(Collectors.joining(", "))));
        // Another role could otherwise supply an operator through a schema in the session's search path.
        return query.replace(" = ", " OPERATOR(pg_catalog.=) ").replace(" ~ ", " OPERATOR(pg_catalog.~) ");
    }

    /** Returns the rows in the form that {@link #of} reads, and that a leader sends to its peer. */
    static SessionValues valuesOf(List<List<String>> rows) {
        return new SessionValues(rows.stream()
                .map(row -> new SessionValues.Entry(row.get(0), decode(row.get(1)), decode(row.get(2))))
                .toList());
    }

    static StateSnapshot of(SessionValues values) {
        StateSnapshot snapshot =
                new StateSnapshot(new LinkedHashMap<>(), new ArrayList<>(), EnumSet.noneOf(StateKind.class));
        for (SessionValues.Entry entry : values.entries()) {
            StateKind kind = StateKind.valueOf(entry.kind());
            if (kind.pins()) {
                snapshot.pins.add(kind);
            } else if (kind == StateKind.CHANNEL) {
                snapshot.channels.add(entry.name());
            } else {
                snapshot.settings.put(entry.name(), Objects.requireNonNull(entry.value()));
            }
        }
        return snapshot;
    }

    /** Returns the statements that define {@code customSettings}, and then assign these settings and channels. */
    String restoreScript(Collection<String> customSettings) {
        StringBuilder script = new StringBuilder();
        for (String channel : channels) {
            script.append(" LISTEN U&\"");
            channel.codePoints()
                    .forEach(c -> script.append("\\+").append(HexFormat.of().toHexDigits(c, 6)));
            script.append("\";");
        }
        script.append(" SELECT 1");
        // The leader's proxy needs these names for its own snapshot, so they are literals.
        customSettings.forEach(name -> appendAssignment(script, "'" + name + "'", "NULL", true));
        settings.forEach((name, value) -> appendAssignment(
                script,
                encode(name),
                value.isEmpty() && name.contains(".") ? emptyOrDefault(name) : encode(value),
                false));
        return script.toString();
    }

    private static void appendAssignment(StringBuilder script, String name, String value, boolean local) {
        script.append(", pg_catalog.set_config(" + name + ", " + value + ", " + local + ") IS NULL");
    }

    /**
     * Returns the expression for an empty custom setting. A connection that has not loaded an extension lists its reset
     * settings as empty. Another connection may know their types and refuse that value, so it resets them with NULL.
     */
    private static String emptyOrDefault(String name) {
        return "(SELECT '' WHERE NOT EXISTS (SELECT FROM pg_catalog.pg_show_all_settings()"
                + " WHERE vartype OPERATOR(pg_catalog.<>) 'string' AND name OPERATOR(pg_catalog.=) "
                + encode(name) + "))";
    }

    int heapBytes() {
        return ENTRY_BYTES * (settings.size() + channels.size())
                + 2 * settings.values().stream().mapToInt(String::length).sum();
    }

    private static String decode(String hex) {
        return new String(HexFormat.of().parseHex(hex), UTF_8);
    }

    private static String encode(String text) {
        return "pg_catalog.convert_from(pg_catalog.decode('" + HexFormat.of().formatHex(text.getBytes(UTF_8))
                + "', 'hex'), 'UTF8')";
    }
}
