package io.shareddb.proxy.postgresql.admin;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.postgresql.server.Accounts;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.sql.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import org.postgresql.PGConnection;
import org.postgresql.util.PasswordUtil;

/** Sets the password of a role directly on the leader's engine. Stateless. */
public final class RolePasswords {
    private RolePasswords() {}

    /**
     * See {@link io.shareddb.proxy.NodeProxy#resetPassword}. A new role gets the attributes of {@code DB_USER}, because
     * a superuser could bypass the quorum.
     */
    public static boolean reset(PostgresServer server, String user, String password) {
        if (user.startsWith("shareddb_")) {
            throw new EngineException("cannot reset the password of " + user + ": the role is internal");
        }
        try (Connection connection = server.operatorConnection()) {
            String role = connection.unwrap(PGConnection.class).escapeIdentifier(user);
            // The statement contains only the verifier, so the engine's log cannot reveal the password.
            String login = " LOGIN VALID UNTIL 'infinity' PASSWORD '"
                    + PasswordUtil.encodeScramSha256(password.toCharArray()) + "'";
            boolean created = Accounts.createIfMissing(connection, user);
            Jdbc.execute(connection, "ALTER ROLE " + role + login);
            return created;
        } catch (SQLException e) {
            throw new EngineException("the engine did not confirm the change: " + e.getMessage(), e);
        }
    }
}
