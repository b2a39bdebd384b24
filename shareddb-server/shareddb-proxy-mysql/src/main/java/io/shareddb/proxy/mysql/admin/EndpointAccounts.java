package io.shareddb.proxy.mysql.admin;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.DatabaseAccounts;
import io.shareddb.engine.admin.Freshness;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.net.InetAddress;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Verifies an account by logging in to this node's proxy, so that the proxy's login rules apply. Thread-safe. */
final class EndpointAccounts implements DatabaseAccounts {
    /**
     * The error codes for access denied, host not allowed, password expired (MySQL, MariaDB) and account locked or
     * blocked (MySQL, MariaDB).
     */
    private static final Set<Integer> LOGIN_DENIED_CODES = Set.of(1045, 1130, 1820, 1862, 3118, 3955, 4150, 4151);

    /**
     * Matches a global grant. Only privilege names may precede {@code ON}, because a table or role name can imitate a
     * global grant.
     */
    private static final Pattern GLOBAL_GRANT = Pattern.compile("GRANT ([A-Z_, ]+) ON \\*\\.\\* TO .*", Pattern.DOTALL);

    private static final List<String> ADMIN_PRIVILEGES = List.of("ALL PRIVILEGES", "ALL", "SUPER");

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final SqlConnections connections;
    private final LongSupplier accountsSeq;

    /**
     * Creates the verifier.
     *
     * @param accountsSeq supplies the sequence number of the last account change in the transaction history
     */
    EndpointAccounts(SqlConnections connections, LongSupplier accountsSeq) {
        this.connections = connections;
        this.accountsSeq = accountsSeq;
    }

    @Override
    public long version() {
        return accountsSeq.getAsLong();
    }

    @Override
    public Scope authenticate(Caller.Login login, InetAddress client, Freshness freshness) {
        Caller caller = new Caller(login.user(), Scope.NONE, client.getHostAddress(), login);
        SqlConnections.Options options = new SqlConnections.Options("", false, freshness.consistency(), TIMEOUT);
        try (SqlSession session = connections.openForQuery(caller, options)) {
            return scopeOf(Jdbc.query(session.connection(), row -> row.getString(1), "SHOW GRANTS"));
        } catch (SQLException e) {
            throw new ProblemException(toProblem(e));
        }
    }

    /**
     * Derives the API scope from the rows of {@code SHOW GRANTS}. An account that may administer the database server
     * gets the admin scope. Any other account gets the write scope, within the limits of its database privileges.
     */
    private static Scope scopeOf(List<String> grants) {
        for (String grant : grants) {
            Matcher global = GLOBAL_GRANT.matcher(grant);
            if (global.matches()
                    && List.of(global.group(1).split(", ?", -1)).stream().anyMatch(ADMIN_PRIVILEGES::contains)) {
                return Scope.ADMIN;
            }
        }
        return Scope.WRITE;
    }

    private static Problem toProblem(SQLException e) {
        if (LOGIN_DENIED_CODES.contains(e.getErrorCode())) {
            return Problem.wrongPassword(e);
        }
        return e.getErrorCode() == ProxyErrors.tooManyFailedLogins().number()
                ? Problem.tooManyLogins(FailedLogins.REFUSAL)
                : Problem.loginUnavailable(e);
    }
}
