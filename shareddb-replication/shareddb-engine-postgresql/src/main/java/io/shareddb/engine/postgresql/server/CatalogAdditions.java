package io.shareddb.engine.postgresql.server;

import java.sql.Connection;
import java.sql.SQLException;

/** The changes that the operator makes to the catalog of each database. Stateless. */
public final class CatalogAdditions {
    /**
     * Scripts follow {@code ALTER SYSTEM} with a reload, which only a superuser may request by default. The privilege
     * counts as an initial one, so that no dump contains it. Its grantor is the first superuser, whose OID is 10.
     */
    private static final String ALLOW_RELOAD = """
            GRANT EXECUTE ON FUNCTION pg_reload_conf() TO pg_signal_backend;
            UPDATE pg_init_privs
            SET initprivs = initprivs || makeaclitem('pg_signal_backend'::regrole, 10, 'EXECUTE', false)
            WHERE classoid = 'pg_proc'::regclass AND objoid = 'pg_reload_conf()'::regprocedure""";

    private static final String ALLOWS_RELOAD =
            "SELECT has_function_privilege('pg_signal_backend', 'pg_reload_conf()', 'EXECUTE')";

    private CatalogAdditions() {}

    public static boolean areInstalled(Connection connection) throws SQLException {
        return ClientVisibility.isInstalled(connection) && allowsReload(connection);
    }

    /** Adapts the database of {@code connection}. Can be repeated. */
    public static void install(Connection connection) throws SQLException {
        ClientVisibility.install(connection);
        if (!allowsReload(connection)) {
            EventTriggers.executeWithout(connection, ALLOW_RELOAD);
        }
    }

    private static boolean allowsReload(Connection connection) throws SQLException {
        return Sql.value(connection, ALLOWS_RELOAD).equals("t");
    }
}
