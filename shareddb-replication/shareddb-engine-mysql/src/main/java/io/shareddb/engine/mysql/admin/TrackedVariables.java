package io.shareddb.engine.mysql.admin;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A value of {@code session_track_system_variables}. Immutable.
 *
 * @param names the variable names, in lower case
 */
public record TrackedVariables(List<String> names) {
    private static final String ALL = "*";

    public TrackedVariables {
        names = List.copyOf(names);
    }

    public static TrackedVariables of(String... names) {
        return new TrackedVariables(List.of(names));
    }

    /**
     * Merges {@code clientNames} with these names and returns the list in the engine's syntax, where {@code *} means
     * all variables.
     *
     * <p>If a variable is listed under two names, such as {@code transaction_isolation} and {@code tx_isolation}, the
     * engine reports the first. The client's names therefore come first.
     */
    public String mergeWith(Collection<String> clientNames) {
        if (clientNames.contains(ALL)) {
            return ALL;
        }
        Set<String> merged = new LinkedHashSet<>(clientNames);
        merged.addAll(names);
        return String.join(",", merged);
    }
}
