package io.shareddb.engine.postgresql.catalog;

import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.engine.sql.TableStructure;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the role that reads or changes the rows of a table for the API. Stateless.
 *
 * <p>Such a statement can run code, and code can undo {@code SET ROLE}. An <i>author</i> is a role other than an
 * administrator that can supply such code or replace the table, even after this check. The session must log in as a
 * role that every author can become anyway. That is the caller's role if possible, and otherwise an author's.
 * While {@code DB_USER} is a superuser, the role of a token replaces each role that can become a superuser.
 */
public final class RowAccess {
    /** The condition on a row of {@code pg_roles} that gives the scope {@code admin}. */
    public static final String IS_ADMINISTRATOR = """
            (rolsuper OR rolcreaterole AND rolcreatedb AND pg_has_role(oid, 'pg_monitor', 'MEMBER')
                AND pg_has_role(oid, 'pg_signal_backend', 'MEMBER'))""";

    private static final String CHOOSE = """
            WITH RECURSIVE request (target, write, privilege, become) AS (SELECT ?::regclass::oid, ?, ?::text, ?::text),
            internal AS (SELECT oid FROM pg_roles WHERE rolname IN ('%1$s', '%2$s', '%3$s', '%4$s')),
            administrator AS MATERIALIZED (SELECT oid FROM pg_roles WHERE %5$s),
            ordinary AS (SELECT oid, rolcanlogin FROM pg_roles r, request WHERE oid NOT IN (TABLE internal)
                AND NOT EXISTS (SELECT FROM administrator a WHERE pg_has_role(r.oid, a.oid, become))),
            -- An API token reaches at most the tables that DB_USER reaches.
            caller AS (SELECT coalesce(roleid, r.oid) AS id, roleid IS NOT NULL AS token FROM pg_roles r
                LEFT JOIN pg_auth_members ON r.oid IN (TABLE internal) AND member = '%1$s'::regrole
                WHERE rolname = session_user),
            -- The table, its parts and children, and their dependencies. A read uses no triggers or foreign keys.
            part (class, id) AS (SELECT 'pg_class'::regclass::oid, target FROM request
                UNION SELECT next.* FROM part, request, LATERAL (
                    SELECT refclassid, refobjid FROM pg_depend WHERE classid = class AND objid = id
                    UNION ALL SELECT classid, objid FROM pg_depend WHERE refclassid = class AND refobjid = id
                        AND (deptype IN ('a', 'i') OR classid = 'pg_cast'::regclass
                            OR class = 'pg_class'::regclass AND classid IN (class, 'pg_constraint'::regclass))
                        AND (write OR classid NOT IN ('pg_trigger'::regclass, 'pg_attrdef'::regclass)
                            AND NOT EXISTS (SELECT FROM pg_constraint
                                WHERE tableoid = classid AND oid = objid AND contype = 'f'))) next),
            relation AS (SELECT oid, relowner, relacl, write OR relrowsecurity OR relkind IN ('v', 'f') AS code
                FROM pg_class, request WHERE (tableoid, oid) IN (TABLE part)),
            owner (id, code) AS (SELECT relowner, code FROM relation
                UNION SELECT proowner, true FROM pg_proc WHERE (tableoid, oid) IN (TABLE part)
                UNION SELECT typowner, typtype = 'd' FROM pg_type WHERE (tableoid, oid) IN (TABLE part)
                UNION SELECT extowner, false FROM pg_extension WHERE (tableoid, oid) IN (TABLE part)
                UNION SELECT nspowner, false FROM pg_namespace WHERE (tableoid, oid) IN (TABLE part)),
            -- A role without a login has left its code, and acts through its members.
            author AS (SELECT r.oid FROM ordinary r, owner JOIN pg_roles o ON o.oid = id
                WHERE r.oid = id AND (code OR r.rolcanlogin)
                    OR r.rolcanlogin AND NOT o.rolcanlogin AND pg_has_role(r.oid, id, 'MEMBER')
                UNION SELECT r.oid FROM ordinary r, relation t, request,
                    LATERAL (SELECT coalesce(relacl, acldefault('r', relowner))
                        UNION ALL SELECT attacl FROM pg_attribute WHERE attrelid = t.oid) a (acl), aclexplode(acl)
                WHERE write AND rolcanlogin AND privilege_type IN ('TRIGGER', 'REFERENCES')
                    AND (grantee = 0 OR pg_has_role(r.oid, grantee, 'MEMBER')))
            SELECT CASE WHEN (SELECT bool_or(pg_has_role(r.oid, s.oid, become))
                        AND bool_or(pg_has_role('%1$s', s.oid, become)) FROM pg_roles s WHERE s.rolsuper)
                    THEN CASE WHEN write THEN '%3$s' ELSE '%2$s' END ELSE rolname::text END,
                (SELECT concat(string_agg(format(', %%I', nspname), '' ORDER BY nspname <> 'public'))
                FROM pg_namespace n WHERE nspname IN ('public', ?) AND NOT EXISTS (SELECT FROM ordinary o
                    WHERE NOT pg_has_role(o.oid, r.oid, become) AND (o.rolcanlogin
                        AND (pg_has_role(o.oid, nspowner, 'MEMBER') OR EXISTS (SELECT FROM aclexplode(nspacl)
                            WHERE privilege_type = 'CREATE' AND (grantee = 0 OR pg_has_role(o.oid, grantee, 'MEMBER'))))
                        OR (o.oid, n.oid) IN (SELECT proowner, pronamespace FROM pg_proc
                            UNION SELECT typowner, typnamespace FROM pg_type
                            UNION SELECT oprowner, oprnamespace FROM pg_operator))))
            FROM pg_roles r, request, caller
            WHERE CASE WHEN rolname = session_user THEN NOT token OR has_table_privilege(id, target, privilege)
                ELSE r.oid IN (TABLE author) AND rolcanlogin AND has_table_privilege(id, target, privilege)
                    AND has_table_privilege(r.oid, target, privilege)
                    -- The caller gains nothing if it can become the role, or if all readers see the same rows.
                    AND (pg_has_role(id, r.oid, become) OR id IN (TABLE administrator)
                        OR NOT EXISTS (SELECT FROM relation WHERE code)) END
                -- The name is resolved outside the snapshot, so a table that was just replaced would have no authors.
                AND target IN (SELECT oid FROM relation)
                AND NOT EXISTS (SELECT FROM author a WHERE NOT pg_has_role(a.oid, r.oid, become))
            ORDER BY rolname <> session_user LIMIT 1""".formatted(
                    PostgresServer.CLUSTER_ROLE,
                    PostgresServer.READ_ROLE,
                    PostgresServer.WRITE_ROLE,
                    PostgresServer.METADATA_ROLE,
                    IS_ADMINISTRATOR);

    private RowAccess() {}

    /**
     * Returns the role to use if it is not that of the connection. Otherwise, adds {@code public} and the table's
     * schema to the search path, which triggers need, unless a less privileged role can put objects there.
     *
     * @throws ProblemException if no role is safe
     */
    public static Optional<String> prepare(Connection connection, TableStructure table) throws SQLException {
        boolean write = !connection.isReadOnly();
        List<Map.Entry<String, String>> found = Jdbc.query(
                connection,
                row -> Map.entry(row.getString(1), row.getString(2)),
                CHOOSE,
                table.sqlName(),
                write,
                write ? "INSERT, UPDATE, DELETE" : "SELECT",
                connection.getMetaData().getDatabaseMajorVersion() < 16 ? "MEMBER" : "SET, MEMBER WITH ADMIN OPTION",
                table.schema());
        if (found.isEmpty()) {
            throw new ProblemException(Problem.forbidden("the caller lacks a privilege on " + table.sqlName()
                            + ", or another role could make the request run code with more rights than that role has")
                    .withRemedy("If you trust the owners of the table and its schema, use an SQL query."));
        }
        if (!found.get(0).getKey().equals(connection.getMetaData().getUserName())) {
            return Optional.of(found.get(0).getKey());
        }
        Jdbc.execute(connection, "SET search_path = pg_catalog" + found.get(0).getValue());
        return Optional.empty();
    }
}
