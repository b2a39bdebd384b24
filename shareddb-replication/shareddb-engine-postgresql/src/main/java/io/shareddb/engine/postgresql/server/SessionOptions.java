package io.shareddb.engine.postgresql.server;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** The custom settings with which a session configures the proxy. Stateless. */
public final class SessionOptions {
    /** The consistency level of a read-only session. */
    public static final String CONSISTENCY = "shareddb.consistency";

    /** Whether each response names the engine that has served it. */
    public static final String REPORT_ORIGIN = "shareddb.report_origin";

    /** Whether a listener continues on a new leader, although it may miss notifications. */
    public static final String RESUME_LISTENING = "shareddb.resume_listening";

    /** Whether the proxy repeats a transaction that was lost with the leader. */
    public static final String TRANSACTION_REPLAY = "shareddb.transaction_replay";

    /** The names of all options. Each can be the default of a role or a database. */
    public static final List<String> NAMES = List.of(CONSISTENCY, REPORT_ORIGIN, RESUME_LISTENING, TRANSACTION_REPLAY);

    /** A regular expression for the values that turn an option on. Java and PostgreSQL read it alike. */
    public static final String ON = "(?i)^(on|true|t|yes|y|1)$";

    private static final String RESERVED = """
            SELECT name FROM unnest(string_to_array(?, ',')) name
            WHERE NOT has_parameter_privilege('public', name, 'SET')""";

    private SessionOptions() {}

    /**
     * Grants the privilege without which only a superuser can make a custom setting the default of a role or a
     * database. Writes nothing if all roles have that privilege already.
     */
    public static void allowDefaults(Connection superuser) throws SQLException {
        List<String> reserved = Sql.column(superuser, RESERVED, String.join(",", NAMES));
        if (!reserved.isEmpty()) {
            // A prepared transaction can lock a privilege, and must not block a promotion.
            Sql.execute(
                    superuser,
                    "SELECT set_config('lock_timeout', '1s', true); GRANT SET ON PARAMETER "
                            + String.join(", ", reserved) + " TO PUBLIC");
        }
    }
}
