package io.shareddb.proxy.postgresql.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The state of a session as its engine lists it. Texts travel as hexadecimal UTF-8, so neither the client's encoding
 * nor its string syntax matters. Immutable.
 *
 * @param settings the values that the session has assigned, in an order in which they can be assigned again
 * @param channels the channels on which the session listens
 */
record StateSnapshot(Map<String, String> settings, List<String> channels, Set<Pin> pins) {
    static final StateSnapshot INITIAL = new StateSnapshot(Map.of(), List.of(), Set.of());

    private static final int ENTRY_BYTES = 150;
    private static final String SETTING = "s";
    private static final String CHANNEL = "c";
    private static final String PIN = "p";

    // pg_settings omits custom settings and the two identities. The identities come last, as they drop privileges.
    private static final String QUERY = """
            SELECT kind, pg_catalog.encode(pg_catalog.convert_to(name, 'UTF8'), 'hex'),
                pg_catalog.encode(pg_catalog.convert_to(value, 'UTF8'), 'hex')
            FROM (SELECT 's', name, setting FROM pg_catalog.pg_show_all_settings() WHERE source = 'session'
                    AND NOT name ~ '^transaction_(isolation|read_only|deferrable)$'
                UNION ALL SELECT 's', name, pg_catalog.current_setting(name, true)
                    FROM pg_catalog.unnest(ARRAY[%s'session_authorization', 'role']) AS name
                UNION ALL SELECT 'c', pg_catalog.pg_listening_channels(), '' %s) AS state(kind, name, value)
            WHERE value IS NOT NULL""";

    /** Returns the query whose rows {@link #of} reads. The names of custom settings contain no quotes. */
    static String query(Collection<String> customSettings) {
        String query = QUERY.formatted(
                customSettings.stream().map(name -> "'" + name + "', ").collect(Collectors.joining()),
                Arrays.stream(Pin.values())
                        .map(pin -> " UNION ALL SELECT '" + PIN + "', '" + pin + "', '' WHERE " + pin.condition())
                        .collect(Collectors.joining()));
        // Another role could otherwise supply an operator through a schema in the session's search path.
        return query.replace(" = ", " OPERATOR(pg_catalog.=) ").replace(" ~ ", " OPERATOR(pg_catalog.~) ");
    }

    static StateSnapshot of(List<List<String>> rows) {
        StateSnapshot snapshot = new StateSnapshot(new LinkedHashMap<>(), new ArrayList<>(), EnumSet.noneOf(Pin.class));
        for (List<String> row : rows) {
            String name = decode(row.get(1));
            switch (row.get(0)) {
                case SETTING -> snapshot.settings.put(name, decode(row.get(2)));
                case CHANNEL -> snapshot.channels.add(name);
                default -> snapshot.pins.add(Pin.valueOf(name));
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
        customSettings.forEach(name -> appendAssignment(script, name, "NULL", true));
        settings.forEach((name, value) -> appendAssignment(
                script, name, value.isEmpty() && name.contains(".") ? emptyOrDefault(name) : encode(value), false));
        return script.toString();
    }

    private static void appendAssignment(StringBuilder script, String name, String value, boolean local) {
        script.append(", pg_catalog.set_config(" + encode(name) + ", " + value + ", " + local + ") IS NULL");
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
