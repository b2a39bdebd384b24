package io.shareddb.engine.mysql.external;

import io.shareddb.engine.mysql.client.AdminSession;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The global variables of an engine at one instant. A variable that the engine's version lacks reads as empty.
 *
 * @param values the values by lower-case name
 */
public record Variables(Map<String, String> values) {
    /** Reads the variables from the engine. */
    public static Variables read(AdminSession session) {
        Map<String, String> values = new HashMap<>();
        session.rows("SHOW GLOBAL VARIABLES")
                .forEach(row -> values.put(
                        AdminSession.text(row, "variable_name").toLowerCase(Locale.ROOT),
                        AdminSession.text(row, "value")));
        return new Variables(Map.copyOf(values));
    }

    /** Returns the value of a variable as the engine shows it. */
    public String text(String name) {
        return values.getOrDefault(name, "");
    }

    /** Returns whether a boolean variable is {@code ON}. */
    public boolean isOn(String name) {
        return text(name).equals("ON");
    }
}
