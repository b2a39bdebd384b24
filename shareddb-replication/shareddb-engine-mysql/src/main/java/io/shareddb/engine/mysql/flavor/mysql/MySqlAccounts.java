package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.admin.AdminSession;
import io.shareddb.engine.mysql.admin.Quoting;
import io.shareddb.engine.mysql.copy.CopyWriter;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.SnapshotFrame.Statement.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Dumps accounts and roles as the statements that recreate them, because MySQL caches them in memory and treats its
 * grant tables as internal. The built-in system accounts and the operator's account are excluded. Stateless.
 */
final class MySqlAccounts {
    /** A condition on the {@code User} column of a grant table that selects the client accounts. */
    static final String CLIENTS =
            "`User` NOT IN ('mysql.sys','mysql.session','mysql.infoschema','" + EngineAccess.OPERATOR + "')";

    private static final String DEFAULT_ROLE = " DEFAULT ROLE ";

    private MySqlAccounts() {}

    /**
     * Returns the statements that create the accounts and preserve the age of their passwords. Privileges are omitted,
     * and so are default roles, which depend on them.
     */
    static List<SnapshotFrame> accounts(AdminSession session) {
        session.execute("SET SESSION print_identified_with_as_hex=1"); // Hashes can be binary.
        List<SnapshotFrame> all = new ArrayList<>();
        for (Map<String, @Nullable String> row : session.rows("SELECT `User` AS u, `Host` AS h, password_expired AS e,"
                + " password_lifetime AS l, UNIX_TIMESTAMP(password_last_changed) AS c,"
                + " HEX(JSON_UNQUOTE(JSON_EXTRACT(user_attributes, '$.additional_password'))) AS second"
                + " FROM mysql.user WHERE " + CLIENTS + " ORDER BY 1, 2")) {
            String name = name(row, "u", "h");
            String changed = AdminSession.text(row, "c");
            all.add(other(name, "SET SESSION timestamp=" + (changed.isEmpty() ? "DEFAULT" : changed)));
            // The account that loads the snapshot already exists.
            all.add(other(
                    name,
                    "CREATE USER IF NOT EXISTS "
                            + withoutDefaultRoles(session.value("SHOW CREATE USER " + name))
                                    .substring("CREATE USER ".length())));
            String lifetime = AdminSession.text(row, "l");
            // SHOW CREATE USER shows only one of the two.
            if (AdminSession.text(row, "e").equals("Y") && !lifetime.isEmpty()) {
                String expires = lifetime.equals("0") ? " NEVER" : " INTERVAL " + lifetime + " DAY";
                all.add(other(name, "ALTER USER " + name + " PASSWORD EXPIRE" + expires));
            }
            secondPassword(row).ifPresent(sql -> {
                all.add(other(name, sql));
                all.add(other(name, "FLUSH PRIVILEGES"));
            });
        }
        all.add(other("time of passwords", "SET SESSION timestamp=DEFAULT"));
        return all;
    }

    /**
     * Returns a statement that restores the secondary password set by {@code RETAIN CURRENT PASSWORD}. No account
     * statement accepts its hash.
     */
    private static Optional<String> secondPassword(Map<String, @Nullable String> row) {
        String hash = AdminSession.text(row, "second");
        return hash.isEmpty()
                ? Optional.empty()
                : Optional.of("UPDATE mysql.user SET user_attributes=JSON_SET(IFNULL(user_attributes, JSON_OBJECT()),"
                        + " '$.additional_password', CONVERT(0x" + hash + " USING utf8mb4)) WHERE `User`="
                        + Quoting.string(AdminSession.text(row, "u")) + " AND `Host`="
                        + Quoting.string(AdminSession.text(row, "h")));
    }

    /**
     * Returns the statements that restore privileges, granted roles and default roles. Some of them refer to tables and
     * routines.
     */
    static List<SnapshotFrame> grants(AdminSession session) {
        List<SnapshotFrame> all = new ArrayList<>();
        all.add(other(
                "partial_revokes", "SET GLOBAL partial_revokes=" + session.value("SELECT @@GLOBAL.partial_revokes")));
        List<SnapshotFrame> defaults = new ArrayList<>();
        for (Map<String, @Nullable String> row :
                session.rows("SELECT `User` AS u, `Host` AS h FROM mysql.user WHERE " + CLIENTS + " ORDER BY 1, 2")) {
            String name = name(row, "u", "h");
            for (Map<String, @Nullable String> grant : session.rows("SHOW GRANTS FOR " + name)) {
                all.add(grant(name, String.valueOf(grant.values().iterator().next())));
            }
            String roles = session
                    .rows("SELECT default_role_user AS u, default_role_host AS h FROM mysql.default_roles WHERE `User`="
                            + Quoting.string(AdminSession.text(row, "u")) + " AND `Host`="
                            + Quoting.string(AdminSession.text(row, "h")))
                    .stream()
                    .map(role -> name(role, "u", "h"))
                    .collect(Collectors.joining(", "));
            if (!roles.isEmpty()) {
                defaults.add(grant(name, "SET DEFAULT ROLE " + roles + " TO " + name));
            }
        }
        all.addAll(defaults);
        return all;
    }

    /** Drops all client accounts except that of the current session. */
    static void drop(AdminSession session) {
        for (Map<String, @Nullable String> row : session.rows("SELECT `User` AS u, `Host` AS h FROM mysql.user WHERE "
                + CLIENTS + " AND CONCAT(`User`, '@', `Host`)<>CURRENT_USER()")) {
            session.execute("DROP USER " + name(row, "u", "h"));
        }
    }

    /**
     * Removes the {@code DEFAULT ROLE} clause, which lies between the password and {@code REQUIRE}. Keywords inside
     * quoted names and strings are ignored.
     */
    static String withoutDefaultRoles(String createUser) {
        int from = outsideOfQuotes(createUser, DEFAULT_ROLE, 0);
        return from < 0
                ? createUser
                : createUser.substring(0, from) + createUser.substring(outsideOfQuotes(createUser, " REQUIRE ", from));
    }

    /** Returns the offset of {@code words}, which start with one space, at or after {@code from}; -1 if absent. */
    private static int outsideOfQuotes(String sql, String words, int from) {
        SqlTokens tokens = new SqlTokens(sql, true, true);
        while (tokens.advance() != SqlTokens.Kind.END) {
            int space = tokens.begin() - 1;
            if (space >= from && sql.startsWith(words, space)) {
                return space;
            }
        }
        return -1;
    }

    private static String name(Map<String, @Nullable String> row, String user, String host) {
        return Quoting.name(AdminSession.text(row, user)) + "@" + Quoting.name(AdminSession.text(row, host));
    }

    private static SnapshotFrame other(String name, String sql) {
        return CopyWriter.plain(Kind.OTHER, name, "", sql);
    }

    private static SnapshotFrame grant(String name, String sql) {
        return CopyWriter.plain(Kind.GRANT, "rights of " + name, "", sql);
    }
}
