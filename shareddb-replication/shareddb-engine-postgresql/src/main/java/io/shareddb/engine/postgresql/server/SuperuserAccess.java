package io.shareddb.engine.postgresql.server;

import io.shareddb.engine.sql.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Applies {@code SUPERUSER_ACCESS}. While the access is granted, a table lists the roles that existed before. That
 * table is replicated and restored together with the roles. Stateless.
 *
 * <p>Each method runs one transaction on the operator's connection to the metadata database, which the caller then
 * closes. It writes nothing if the state is already right.
 */
public final class SuperuserAccess {
    /** A prepared transaction can lock a role, and must not block a promotion. */
    private static final String LIMIT_WAIT = "SET LOCAL lock_timeout = '1s'";

    private static final String RECORD_ROLES = """
            CREATE TABLE IF NOT EXISTS public.prior_roles AS
            SELECT oid, rolsuper, rolname = ? AS administrator FROM pg_roles""";

    private static final String NEW_SUPERUSERS = """
            SELECT rolname FROM pg_roles
            WHERE rolsuper AND oid NOT IN (SELECT oid FROM public.prior_roles WHERE rolsuper) ORDER BY rolname""";

    /** Since version 16, only a role's members can manage it, and a superuser does not join the roles it creates. */
    private static final String JOIN_NEW_ROLES = """
            SELECT format('GRANT %I TO %I WITH ADMIN TRUE', r.rolname, a.rolname)
            FROM pg_roles r, pg_roles a JOIN public.prior_roles USING (oid)
            WHERE administrator AND r.oid NOT IN (SELECT oid FROM public.prior_roles) AND r.rolname !~ '^(pg|shareddb)_'
                AND current_setting('server_version_num')::int >= 160000
                AND NOT EXISTS (SELECT FROM pg_roles s WHERE pg_has_role(r.oid, s.oid, 'MEMBER')
                    AND (s.rolsuper OR s.oid = a.oid OR s.rolname ~ '^pg_.*_server_'))""";

    private SuperuserAccess() {}

    /** Makes {@code administrator} a superuser, and returns its name unless it was one already. */
    public static List<String> grant(Connection operator, String administrator) throws SQLException {
        operator.setAutoCommit(false);
        Jdbc.update(operator, RECORD_ROLES, administrator);
        List<String> roles = Sql.column(
                operator, "SELECT ?::name EXCEPT SELECT rolname FROM pg_roles WHERE rolsuper", administrator);
        alter(operator, roles, "SUPERUSER");
        operator.commit();
        return roles;
    }

    /** Demotes the roles that have become superusers since {@link #grant}, and returns their names. */
    public static List<String> revoke(Connection operator) throws SQLException {
        if (Sql.value(operator, "SELECT to_regclass('public.prior_roles')").isEmpty()) {
            return List.of();
        }
        operator.setAutoCommit(false);
        List<String> roles = Sql.column(operator, NEW_SUPERUSERS);
        alter(operator, roles, "NOSUPERUSER");
        Sql.execute(operator, Sql.column(operator, JOIN_NEW_ROLES).toArray(String[]::new));
        Sql.execute(operator, "DROP TABLE public.prior_roles");
        operator.commit();
        return roles;
    }

    private static void alter(Connection operator, List<String> roles, String attribute) throws SQLException {
        Sql.execute(operator, LIMIT_WAIT);
        for (String role : roles) {
            Sql.execute(operator, "ALTER ROLE " + Sql.quote(role) + " " + attribute);
        }
    }
}
