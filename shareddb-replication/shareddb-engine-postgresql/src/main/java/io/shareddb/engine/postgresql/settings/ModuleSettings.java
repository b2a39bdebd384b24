package io.shareddb.engine.postgresql.settings;

import io.shareddb.engine.postgresql.server.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the settings of modules, which only a session that has loaded the module knows. Stateless; methods block. */
final class ModuleSettings {
    private static final Logger log = LoggerFactory.getLogger(ModuleSettings.class);

    /**
     * Lets the engine parse a value that no session can assign, as far as the setting's type allows. The offset keeps
     * the planner from evaluating the casts of all branches.
     */
    private static final String CHECK_TYPE = """
            SELECT CASE WHEN vartype = 'enum' THEN array_to_string(enumvals, ', ')
                    ELSE concat('a number from ', min_val, ' to ', max_val, ' ' || unit) END
            FROM pg_settings, (SELECT ?::text AS value OFFSET 0) given WHERE name = ? AND NOT CASE vartype
                WHEN 'bool' THEN value::boolean IS NOT NULL
                WHEN 'enum' THEN lower(value) = ANY (enumvals)
                WHEN 'string' THEN true
                ELSE CASE WHEN unit ~ 's$' AND value ~ '[a-z]' THEN
                        extract(epoch FROM value::interval) / extract(epoch FROM ('1' || unit)::interval)
                    WHEN vartype = 'integer' THEN value::integer ELSE value::numeric END
                    BETWEEN min_val::numeric AND max_val::numeric END""";

    private static final Set<String> ASSIGNABLE = Set.of("user", "superuser");

    private ModuleSettings() {}

    /** Loads the module that defines {@code name}, unless it is missing or works only when it is preloaded. */
    static void load(Connection unpooled, String name) {
        SettingPolicy.libraryOf(name).ifPresent(library -> {
            try {
                Sql.execute(unpooled, "LOAD '" + library + "'");
            } catch (SQLException e) {
                log.debug("cannot load {}: {}", library, e.getMessage());
            }
        });
    }

    /** Throws {@link IllegalArgumentException} if the session's engine would reject {@code value}. */
    static void check(Connection unpooled, String name, String value) throws SQLException {
        List<String> context = Sql.column(unpooled, "SELECT context FROM pg_settings WHERE name = ?", name);
        try {
            if (ASSIGNABLE.containsAll(context)) {
                Sql.column(unpooled, "SELECT set_config(?, ?, true)", name, value);
                return;
            }
            List<String> expected = Sql.column(unpooled, CHECK_TYPE, value, name);
            if (!expected.isEmpty()) {
                throw new IllegalArgumentException(expected.getFirst());
            }
        } catch (SQLException e) {
            String state = String.valueOf(e.getSQLState());
            if (state.startsWith("22") || state.startsWith("42")) { // Invalid data, or an invalid name or syntax.
                String report = String.valueOf(e.getMessage()).replaceFirst("^ERROR: ", "");
                throw SettingParser.invalid(report.replaceAll("\\s*\n\\s*", ". "), e);
            }
            throw e;
        }
    }
}
