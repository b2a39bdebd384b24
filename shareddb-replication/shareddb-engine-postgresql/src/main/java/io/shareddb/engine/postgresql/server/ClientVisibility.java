package io.shareddb.engine.postgresql.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Shows the clients' addresses in SQL, although the engine has only connections from the proxy. A session gets its own
 * address as a setting at login. The addresses of other sessions are in files beside the engine's socket, because a
 * standby cannot write to a table. Stateless; methods block.
 */
public final class ClientVisibility {
    /**
     * Makes built-in functions return the addresses that the proxy passes at login. They keep their OIDs, so stored
     * expressions and dumps do not change. The planner inlines each body once, and the call within the body then
     * reaches the original code. Resetting a setting yields its value at login, which {@code SET} cannot forge.
     */
    private static final String OWN_ADDRESS = """
            CREATE OR REPLACE FUNCTION pg_catalog.shareddb_client(text) RETURNS text LANGUAGE sql STABLE
                AS $$SELECT pg_catalog.set_config(pg_catalog.concat('shareddb.client_', $1), NULL, true)$$;
            CREATE OR REPLACE FUNCTION pg_catalog.inet_client_addr() RETURNS inet LANGUAGE sql STABLE
                RETURN coalesce(nullif(shareddb_client('address'), '')::inet, inet_client_addr());
            CREATE OR REPLACE FUNCTION pg_catalog.inet_client_port() RETURNS integer LANGUAGE sql STABLE
                RETURN coalesce(nullif(shareddb_client('port'), '')::integer, inet_client_port());
            CREATE OR REPLACE FUNCTION pg_catalog.inet_server_addr() RETURNS inet LANGUAGE sql STABLE
                RETURN coalesce(nullif(shareddb_client('dialed_address'), '')::inet, inet_server_addr());
            CREATE OR REPLACE FUNCTION pg_catalog.inet_server_port() RETURNS integer LANGUAGE sql STABLE
                RETURN coalesce(nullif(shareddb_client('dialed_port'), '')::integer, inet_server_port())""";

    /** Reads one field of a process's file. Every role can call it, so it repeats the engine's check of the rights. */
    private static final String OTHER_ADDRESS = """
            CREATE OR REPLACE FUNCTION pg_catalog.shareddb_client(process integer, field integer) RETURNS text
                LANGUAGE sql STRICT PARALLEL RESTRICTED SECURITY DEFINER SET search_path = pg_catalog, pg_temp
                RETURN (SELECT nullif(split_part(pg_read_file(
                        current_setting('unix_socket_directories') || '/client-' || pid, 0, 99, true), ' ', field), '')
                    FROM pg_stat_get_activity(process)
                    WHERE pid = process AND (pg_has_role(session_user, usesysid, 'USAGE')
                        OR pg_has_role(session_user, 'pg_read_all_stats', 'USAGE')))""";

    /** The engine reports the port -1 for a Unix socket, and NULL to a role that must not see the session. */
    private static final String COLUMN =
            "CASE WHEN s.client_port = -1 THEN coalesce(shareddb_client(s.pid, %2$s)::%3$s, s.%1$s)"
                    + " ELSE s.%1$s END AS %1$s,";

    private ClientVisibility() {}

    public static boolean isInstalled(Connection connection) throws SQLException {
        return Sql.value(connection, "SELECT to_regprocedure('shareddb_client(integer, integer)') IS NOT NULL")
                .equals("t");
    }

    /** Adapts the functions and {@code pg_stat_activity} in the database of {@code connection}. Can be repeated. */
    public static void install(Connection connection) throws SQLException {
        if (isInstalled(connection)) {
            return;
        }
        String view = Sql.value(connection, "SELECT pg_get_viewdef('pg_stat_activity'::regclass)");
        String adapted = view.replace("s.client_addr,", COLUMN.formatted("client_addr", "1", "inet"))
                .replace("s.client_port,", COLUMN.formatted("client_port", "2", "integer"));
        EventTriggers.executeWithout(
                connection,
                OWN_ADDRESS,
                OTHER_ADDRESS,
                "CREATE OR REPLACE VIEW pg_catalog.pg_stat_activity AS " + adapted);
    }

    /** Publishes the client of a process of the engine at {@code socket}. Only one thread may call this method. */
    public static void publish(Path socket, int processId, String address, int port) throws IOException {
        Path draft = socket.resolveSibling("client.new");
        Files.writeString(draft, address + " " + port);
        Files.move(draft, file(socket, processId), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Reverts {@link #publish}, because another process may get the same ID. */
    public static void withdraw(Path socket, int processId) throws IOException {
        Files.deleteIfExists(file(socket, processId));
    }

    private static Path file(Path socket, int processId) {
        return socket.resolveSibling("client-" + processId);
    }
}
