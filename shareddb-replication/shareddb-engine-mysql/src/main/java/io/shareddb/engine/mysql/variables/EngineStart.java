package io.shareddb.engine.mysql.variables;

import io.shareddb.engine.mysql.client.AdminSession;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The part of an engine's settings that depends on how the engine is started. Thread-safe. */
public interface EngineStart {

    Baseline baseline();

    /** Returns the reason why this engine must not get a stored value. Does not block. */
    default Optional<String> refusal(String name, String value) {
        if (name.equals(VariableRules.BUFFER_POOL) && !value.matches("[1-9]\\d{7,17}")) {
            return Optional.of("it is no size in bytes");
        }
        boolean malformed = VariableRules.isStartOption(name) && !value.matches("[\\w,-]+");
        return malformed ? Optional.of("it is no word or number") : Optional.empty();
    }

    /** Returns the variables to which the cluster gave a value at the engine's start, and may have reset since. */
    Set<String> startedWith(AdminSession session);

    /** Returns the reason why a restart would not give the engine {@code value}, which it lacks now. */
    Optional<String> obstacle(String name, String value);

    /** Accounts for the cluster's size of the buffer pool, and returns the size that the engine should have, or 0. */
    long resizePool(Optional<String> bytes);

    /**
     * An engine that its administrator starts. MySQL then loads its persisted values, and MariaDB has none.
     *
     * @param baselineFile the file for {@link Baseline.Saved}
     */
    record External(Path baselineFile, boolean persists) implements EngineStart {
        @Override
        public Baseline baseline() {
            return new Baseline.Saved(baselineFile);
        }

        @Override
        public Set<String> startedWith(AdminSession session) {
            if (!persists) {
                return Set.of();
            }
            String sql = "SELECT variable_name AS name FROM performance_schema.variables_info"
                    + " WHERE variable_source = 'PERSISTED' AND variable_name NOT IN"
                    + " (SELECT variable_name FROM performance_schema.persisted_variables)";
            return session.rows(sql).stream()
                    .map(row -> AdminSession.text(row, "name"))
                    .collect(Collectors.toSet());
        }

        @Override
        public Optional<String> obstacle(String name, String value) {
            return persists
                    ? Optional.empty()
                    : Optional.of("put " + name + "=" + value + " into the engine's option file, and restart it");
        }

        @Override
        public long resizePool(Optional<String> bytes) {
            return bytes.map(Long::parseLong).orElse(0L);
        }
    }
}
