package io.shareddb.engine.postgresql.process;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.managed.EngineLog;
import io.shareddb.engine.managed.Platform;
import io.shareddb.engine.postgresql.server.Accounts;
import io.shareddb.engine.postgresql.server.CatalogAdditions;
import io.shareddb.engine.postgresql.server.InternalLogging;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.SessionOptions;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.wal.ControlFile;
import io.shareddb.log.io.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.postgresql.PGConnection;

/**
 * Turns a new or an adopted data directory into one that the operator can manage. Each step can be repeated after a
 * crash. Methods block.
 *
 * @param settings the settings of the temporary server, which has no TCP port
 * @param account the clients' account
 */
public record DataSetup(ServerHome home, ServerSettings settings, Credentials account) {
    /** The file to which an adoption moves {@code postgresql.auto.conf}. */
    public static final String ADOPTED_AUTO_CONF = "postgresql.auto.conf.adopted";

    private static final String MARKER_FILE = "shareddb.managed";

    /**
     * In PostgreSQL 15, {@code CREATEROLE} lets an account grant itself any role that is not a superuser. These roles
     * give access to the node's files or secrets, so marking them as superusers puts them out of its reach.
     */
    private static final String PROTECT_ROLES = """
            UPDATE pg_authid SET rolsuper = true
            WHERE rolname IN ('pg_execute_server_program', 'pg_read_server_files', 'pg_write_server_files', '%s')
            """.formatted(PostgresServer.METADATA_ROLE);

    /** Generates the grants with which an account manages the other roles. A membership keeps its other options. */
    private static final String MANAGE_ROLES = """
            SELECT format('GRANT %I TO %I WITH ADMIN TRUE, INHERIT %s, SET %s', rolname, account,
                pg_has_role(account, oid, 'USAGE')::text, pg_has_role(account, oid, 'SET')::text)
            FROM pg_roles, CAST(? AS name) account
            WHERE NOT rolsuper AND rolname !~ '^(pg|shareddb)_' AND NOT pg_has_role(oid, account, 'MEMBER')""";

    /**
     * Gives an account the allowed extensions that {@code pg_upgrade} has assigned to the operator, so that it can
     * update them. Their objects stay with the superuser, as after {@code CREATE EXTENSION}. No statement does this.
     */
    private static final String CLAIM_EXTENSIONS = """
            WITH claimed AS (
                UPDATE pg_extension SET extowner = (SELECT oid FROM pg_roles WHERE rolname = ?)
                WHERE extowner = 10 AND pg_get_userbyid(extowner) = current_user AND extname <> 'plpgsql'
                    AND extname IN (SELECT name FROM pg_available_extension_versions WHERE trusted
                        UNION SELECT trim(string_to_table(current_setting('shareddb.extensions', true), ',')))
                RETURNING tableoid AS catalog, oid, extowner)
            INSERT INTO pg_shdepend SELECT d.oid, catalog, claimed.oid, 0, 'pg_authid'::regclass, extowner, 'o'
            FROM claimed, pg_database d WHERE datname = current_database() RETURNING objid""";

    /** Returns whether a data directory has been set up. */
    public static boolean isDone(Path data) {
        return Files.exists(data.resolve(MARKER_FILE));
    }

    /** Throws {@link EngineException} unless {@code data} belongs to the major version of {@code programs}. */
    public static void checkVersion(Path data, Programs programs) throws IOException {
        String major = Files.readString(data.resolve("PG_VERSION"), StandardCharsets.ISO_8859_1)
                .strip();
        if (!major.matches("[\\d.]+")) {
            throw new IOException(data.resolve("PG_VERSION") + " is damaged");
        }
        if (!major.equals(programs.version().series())) {
            throw new EngineException(data + " belongs to PostgreSQL " + major + ", but the engine is "
                    + programs.kind().describe() + ". Set ENGINE_BINARY to the program postgres of version " + major);
        }
    }

    /** Throws {@link EngineException} unless a cluster can start with {@code data}. Changes nothing. */
    public static void checkAdoptable(Path data, Programs programs) throws IOException {
        require(
                Files.exists(data.resolve("PG_VERSION")),
                data,
                "it is not a data directory of PostgreSQL. Move it away");
        checkVersion(data, programs);
        require(
                !Files.exists(data.resolve("postmaster.pid")),
                data,
                "its server may be running. Stop the server, or delete postmaster.pid if it has crashed");
        require(
                ControlFile.read(data).hasDefaultWalSizes(),
                data,
                "its WAL segments do not have 16 MB. Run pg_resetwal --wal-segsize=16 after a clean shutdown");
        boolean recovers =
                Files.exists(data.resolve("standby.signal")) || Files.exists(data.resolve("recovery.signal"));
        require(isDone(data) || !recovers, data, "it belongs to a standby. Promote that server first");
        require(
                isDone(data) || !hasUnloggedRows(data),
                data,
                "a standby would empty its unlogged tables. Run ALTER TABLE ... SET LOGGED or TRUNCATE on them");
        require(
                isDone(data) || !Files.isSymbolicLink(data.resolve("pg_wal")),
                data,
                "its pg_wal is a link, which the original may share. Replace the link with a copy of its target");
        try (Stream<Path> tablespaces = Files.list(data.resolve("pg_tblspc"))) {
            require(tablespaces.findAny().isEmpty(), data, "it has tablespaces. Move their objects and drop them");
        }
    }

    /** Looks for a table with data and an initialization fork. That fork is empty for tables, but not for indexes. */
    private static boolean hasUnloggedRows(Path data) throws IOException {
        try (Stream<Path> forks = Files.find(
                data.resolve("base"),
                2,
                (file, attributes) -> file.toString().endsWith("_init") && attributes.size() == 0)) {
            return forks.anyMatch(fork -> new File(fork.toString().replaceFirst("_init$", "")).length() > 0);
        }
    }

    private static void require(boolean condition, Path data, String problem) {
        if (!condition) {
            throw new EngineException("cannot adopt " + data + ": " + problem);
        }
    }

    /** Creates a database cluster in the empty directory {@code data}, without syncing it. */
    public void create(Path data) throws IOException {
        Programs.claim(data);
        boolean mac = Platform.current().isMac(); // Not every version of macOS has C.UTF-8.
        home.programs()
                .run(
                        "initdb",
                        List.of(
                                "--pgdata=" + data,
                                "--username=" + PostgresServer.OPERATOR_ROLE,
                                "--auth=reject",
                                "--encoding=UTF8",
                                "--locale=" + (mac ? "C" : "C.UTF-8"),
                                "--lc-ctype=" + (mac ? "en_US.UTF-8" : "C.UTF-8"),
                                "--data-checksums",
                                "--no-sync"),
                        "");
        configure(data, settings.with("fsync", "off"));
    }

    /**
     * Adds the operator's roles and database to an existing data directory.
     *
     * @param readSettings runs first, unless the database has had an operator. The files of such a database are those
     *     that {@code initdb} has written for {@code pg_upgrade}, or were read before a crash.
     */
    public void adopt(Path data, EngineFiles.IoRunnable readSettings) throws IOException {
        Programs.claim(data);
        Path altered = data.resolve("postgresql.auto.conf");
        if (Files.exists(altered)) {
            DurableFiles.move(altered, data.resolve(ADOPTED_AUTO_CONF));
        }
        String role = PostgresServer.OPERATOR_ROLE;
        String query = "SELECT pg_catalog.concat('operator:', pg_catalog.to_regrole('" + role + "'))\n";
        if (!runAlone(data, query).contains("operator:" + role)) {
            readSettings.run();
        }
        var _ = runAlone(data, "CREATE ROLE " + role + " SUPERUSER REPLICATION LOGIN\n" + skipLoginTriggers());
        configure(data, settings);
    }

    /** Runs statements in single-user mode, which needs no account, so the names of the superusers do not matter. */
    private String runAlone(Path data, String lines) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("--single"));
        arguments.addAll(Postmaster.arguments(home, data, settings));
        arguments.add("template1");
        return home.programs().run("postgres", arguments, lines);
    }

    /** Returns the statement that exempts the operator from event triggers, which fire at login from version 17. */
    private String skipLoginTriggers() {
        return home.programs().version().major() < 17
                ? ""
                : "ALTER ROLE " + PostgresServer.OPERATOR_ROLE + " SET event_triggers = off\n";
    }

    private void configure(Path data, ServerSettings serverSettings) throws IOException {
        Postmaster server = new Postmaster(home, data, serverSettings.withoutSubscriptions());
        try {
            server.await(server::isReady);
            try (Connection connection = server.connect("template1")) {
                // A slot of a former standby would retain the WAL forever.
                Sql.execute(connection, "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
                // A subscription must not confirm changes to its publisher before a quorum has them.
                Sql.execute(connection, "UPDATE pg_subscription SET subsynccommit = 'on'");
                Sql.execute(connection, skipLoginTriggers());
                createAccount(connection);
                configureDatabases(server, connection);
                upgradeRoles(connection);
                createInternalObjects(connection);
                if (home.programs().version().major() == 15) {
                    Sql.execute(connection, PROTECT_ROLES);
                }
            }
            if (!server.stop()) {
                throw new IOException("the engine did not shut down cleanly; " + EngineLog.tail(home.log()));
            }
        } catch (SQLException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            server.kill();
        }
        DurableFiles.write(
                data.resolve(MARKER_FILE), "Shared DB manages this directory. Do not start a server on it.\n");
    }

    private void configureDatabases(Postmaster server, Connection connection) throws SQLException {
        Sql.execute(connection, "ALTER DATABASE template0 ALLOW_CONNECTIONS true");
        for (String database :
                Sql.column(connection, "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2")) {
            try (Connection other = server.connect(database)) {
                CatalogAdditions.install(other);
                Sql.column(other, CLAIM_EXTENSIONS, account.user());
            }
        }
        Sql.execute(connection, "ALTER DATABASE template0 ALLOW_CONNECTIONS false");
    }

    /** Creates the clients' account. An existing account keeps its privileges, and its password if that uses SCRAM. */
    private void createAccount(Connection connection) throws SQLException {
        String user = Sql.quote(account.user());
        Accounts.createIfMissing(connection, account.user());
        if (Sql.column(
                        connection,
                        "SELECT 1 FROM pg_authid WHERE rolname = ? AND rolpassword LIKE 'SCRAM-%'",
                        account.user())
                .isEmpty()) {
            connection
                    .unwrap(PGConnection.class)
                    .alterUserPassword(account.user(), account.password().toCharArray(), "scram-sha-256");
        }
        for (String database : List.of("postgres", "template1")) {
            if (ownerOf(connection, database).contains(PostgresServer.OPERATOR_ROLE)) {
                Sql.execute(connection, "ALTER DATABASE " + database + " OWNER TO " + user);
            }
        }
        createRole(connection, PostgresServer.CLUSTER_ROLE, "IN ROLE " + user);
        Sql.execute(connection, "ALTER ROLE " + PostgresServer.CLUSTER_ROLE + " SET role = " + user);
        Accounts.inheritCreatedRoles(connection, PostgresServer.CLUSTER_ROLE);
        Sql.execute(connection, "GRANT SET ON PARAMETER session_replication_role TO " + user + " WITH GRANT OPTION");
        SessionOptions.allowDefaults(connection);
    }

    /** Adapts the roles of a database that {@code pg_upgrade} has brought from a cluster with version 15. */
    private void upgradeRoles(Connection connection) throws SQLException {
        String marked = "SELECT 1 FROM pg_roles WHERE rolname = ? AND rolsuper";
        if (home.programs().version().major() == 15
                || Sql.column(connection, marked, PostgresServer.METADATA_ROLE).isEmpty()) {
            return;
        }
        Accounts.grantNewerPrivileges(connection, account.user());
        // CREATEROLE alone no longer lets an account manage the other roles.
        for (String grant : Sql.column(connection, MANAGE_ROLES, account.user())) {
            Sql.execute(connection, grant);
        }
        Sql.execute(connection, "ALTER ROLE " + PostgresServer.METADATA_ROLE + " NOSUPERUSER");
    }

    private static void createInternalObjects(Connection connection) throws SQLException {
        String database = PostgresServer.METADATA_DATABASE;
        createRole(connection, PostgresServer.METADATA_ROLE, "");
        createRole(connection, PostgresServer.READ_ROLE, "BYPASSRLS IN ROLE pg_read_all_data");
        createRole(connection, PostgresServer.WRITE_ROLE, "BYPASSRLS IN ROLE pg_read_all_data, pg_write_all_data");
        if (!ownerOf(connection, database).contains(PostgresServer.METADATA_ROLE)) {
            Sql.execute(
                    connection,
                    "CREATE DATABASE " + database + " OWNER " + PostgresServer.METADATA_ROLE
                            + " TEMPLATE template0 ENCODING 'UTF8' LOCALE_PROVIDER libc LOCALE 'C' STRATEGY file_copy");
        }
        Sql.execute(connection, "REVOKE ALL ON DATABASE " + database + " FROM PUBLIC");
        InternalLogging.turnOff(connection);
    }

    private static void createRole(Connection connection, String name, String options) throws SQLException {
        if (Sql.column(connection, "SELECT 1 FROM pg_roles WHERE rolname = ?", name)
                .isEmpty()) {
            Sql.execute(connection, "CREATE ROLE " + Sql.quote(name) + " LOGIN " + options);
        }
    }

    private static List<String> ownerOf(Connection connection, String database) throws SQLException {
        return Sql.column(connection, "SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = ?", database);
    }
}
