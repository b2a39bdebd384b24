package io.shareddb.engine.mysql.author;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.admin.LocalWrites;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A locked account with the privileges of an author, which defines {@link StandInProcedure}s. It exists on one engine
 * until a statement needs other privileges or the node's role changes, and is never logged. Not thread-safe.
 */
public final class StandIn {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String id = HexFormat.of().toHexDigits(RANDOM.nextLong());
    private final Rights rights;
    private List<List<@Nullable String>> reusableGrants = List.of(); // Empty if the account serves one statement.

    /**
     * What a statement needs.
     *
     * @param namesDefiners whether the account may name another definer, as the logged text of a view does
     */
    record Rights(Privileges privileges, boolean namesDefiners) {}

    StandIn(Rights rights) {
        this.rights = rights;
    }

    /** Returns the quoted name. Its host is a pattern, which needs no name resolution. */
    String account() {
        return EngineAccess.STAND_IN + "@'_" + id + "'";
    }

    /** Returns a name that no other account's procedure has. */
    String procedureName() {
        return EngineAccess.STAND_IN + "_" + id;
    }

    Privileges privileges() {
        return rights.privileges();
    }

    /** Returns whether the account exists with exactly these rights. A restore of the grant tables removes it. */
    boolean has(Rights needed, BulkConnection connection) throws IOException {
        if (!isReusable() || !rights.equals(needed)) {
            return false;
        }
        try {
            return showGrants(connection).equals(reusableGrants);
        } catch (EngineException e) {
            return false;
        }
    }

    boolean isReusable() {
        return !reusableGrants.isEmpty();
    }

    private List<List<@Nullable String>> showGrants(BulkConnection connection) throws IOException {
        return connection.rows("SHOW GRANTS FOR " + account());
    }

    /** Creates the account. The connection must not log its statements. */
    void create(BulkConnection connection, boolean mariaDb) throws IOException {
        String password = Quoting.string(EngineAccess.newOperator().password()); // A policy may require one.
        connection.execute("CREATE USER " + account() + " IDENTIFIED BY " + password + " ACCOUNT LOCK");
        if (privileges().isAdministrator()) {
            connection.execute("GRANT ALL ON *.* TO " + account());
            if (mariaDb) { // Only the applier may write through the procedure.
                connection.execute("REVOKE READ_ONLY ADMIN ON *.* FROM " + account());
            }
        } else {
            new GrantCopy(connection, account()).copy(privileges());
        }
        if (rights.namesDefiners()) {
            connection.execute("GRANT " + Privileges.toNameDefiners(connection) + " ON *.* TO " + account());
        }
        if (privileges().isIndependentOfObjects()) {
            reusableGrants = showGrants(connection);
        }
    }

    String dropSql() {
        return "DROP USER IF EXISTS " + account();
    }

    /** Drops all stand-ins, and the procedures that a crash has left. The applier must have no call left to make. */
    public static void dropAll(AdminSession session) {
        var hosts = session.rows("SELECT host FROM mysql.user WHERE user='" + EngineAccess.STAND_IN + "'");
        if (hosts.isEmpty()) {
            return;
        }
        LocalWrites.runUnlogged(session, () -> {
            for (Catalog.Program program : Catalog.of(session).standInProcedures()) {
                session.execute("DROP PROCEDURE IF EXISTS " + Quoting.qualified(program.database(), program.name()));
            }
            for (var row : hosts) {
                String host = Quoting.identifier(AdminSession.text(row, "host"));
                session.execute("DROP USER IF EXISTS " + EngineAccess.STAND_IN + "@" + host);
            }
        });
    }
}
