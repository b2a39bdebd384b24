package io.shareddb.engine.postgresql.server;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Keeps the node's own statements, which may contain secrets, out of the engine's log. Stateless. */
public final class InternalLogging {
    /** The settings that turn the logging of statements off. Only a superuser can assign them. */
    static final List<String> OFF = List.of(
            "log_statement=none",
            "log_duration=off",
            "log_min_duration_statement=-1",
            "log_min_duration_sample=-1",
            "log_transaction_sample_rate=0",
            "log_min_error_statement=panic",
            "auto_explain.log_min_duration=-1",
            "pgaudit.log=none");

    private static final String DEFAULTS = """
            SELECT unnest(setconfig) FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase
            WHERE setrole = 0 AND datname = ?""";

    private InternalLogging() {}

    /** Makes these settings the defaults of the metadata database. Writes nothing if that is done. */
    public static void turnOff(Connection superuser) throws SQLException {
        String database = PostgresServer.METADATA_DATABASE;
        if (!Sql.column(superuser, DEFAULTS, database).containsAll(OFF)) {
            // The statements share one transaction. A prepared transaction's lock must not block a promotion.
            StringBuilder script = new StringBuilder("SELECT set_config('lock_timeout', '1s', true)");
            OFF.forEach(setting -> script.append("; ALTER DATABASE " + database + " SET " + setting));
            Sql.execute(superuser, script.toString());
        }
    }
}
