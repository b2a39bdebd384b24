package io.shareddb.engine.postgresql.server;

import java.sql.Connection;
import java.sql.SQLException;

/** Creates administrators such as {@code DB_USER}. They are no superusers, who could bypass the quorum. Stateless. */
public final class Accounts {
    @SuppressWarnings("InlineFormatString") // The template is too long for the method that fills it.
    private static final String CREATE = """
            CREATE ROLE %1$s LOGIN CREATEDB CREATEROLE;
            GRANT pg_monitor, pg_signal_backend, pg_checkpoint TO %1$s WITH ADMIN OPTION""";

    /** Since version 16, {@code CREATEROLE} alone does not let a role grant these. The role itself gains no access. */
    @SuppressWarnings("InlineFormatString") // The template is too long for the method that fills it.
    private static final String DELEGATE = """
            GRANT pg_read_all_data, pg_write_all_data, pg_read_all_stats, pg_read_all_settings%s
            TO %s WITH ADMIN TRUE, INHERIT FALSE, SET FALSE""";

    private Accounts() {}

    /** Creates an administrator without a password, and returns false if the role exists already. */
    public static boolean createIfMissing(Connection superuser, String name) throws SQLException {
        if (!Sql.column(superuser, "SELECT 1 FROM pg_roles WHERE rolname = ?", name)
                .isEmpty()) {
            return false;
        }
        Sql.execute(superuser, CREATE.formatted(Sql.quote(name)));
        if (superuser.getMetaData().getDatabaseMajorVersion() >= 16) {
            grantNewerPrivileges(superuser, name);
        }
        return true;
    }

    /** Gives an administrator the privileges that need version 16. Before, a replication role cannot alter itself. */
    public static void grantNewerPrivileges(Connection superuser, String name) throws SQLException {
        int major = superuser.getMetaData().getDatabaseMajorVersion();
        Sql.execute(
                superuser,
                DELEGATE.formatted(major >= 17 ? ", pg_maintain" : "", Sql.quote(name)),
                "GRANT pg_create_subscription TO " + Sql.quote(name) + " WITH ADMIN OPTION",
                "ALTER ROLE " + Sql.quote(name) + " REPLICATION");
        inheritCreatedRoles(superuser, name);
    }

    /** Lets a role act for the roles that it creates, as a superuser can. Loading a dump with owners requires this. */
    public static void inheritCreatedRoles(Connection superuser, String name) throws SQLException {
        if (superuser.getMetaData().getDatabaseMajorVersion() >= 16) {
            Sql.execute(superuser, "ALTER ROLE " + Sql.quote(name) + " SET createrole_self_grant = 'set,inherit'");
        }
    }
}
