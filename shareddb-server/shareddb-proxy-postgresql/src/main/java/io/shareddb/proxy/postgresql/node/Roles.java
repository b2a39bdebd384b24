package io.shareddb.proxy.postgresql.node;

import io.netty.channel.EventLoop;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.postgresql.server.SessionOptions;
import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.postgresql.auth.Login;
import io.shareddb.proxy.postgresql.sql.Refusals;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** Reads the engine's roles, for logins and for the rights of administrators. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed check is repeated.
public final class Roles {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final String VALID = "coalesce(rolvaliduntil > now(), true) AND rolpassword IS NOT NULL";
    // The order of the defaults is that of their precedence. A database's default does not ask for a local session.
    private static final String FIND =
            """
            SELECT rolpassword, rolcanlogin, %s, ARRAY(
                SELECT entry FROM pg_db_role_setting, unnest(setconfig) AS entry
                WHERE setrole IN (0, r.oid) AND setdatabase IN (0, d.oid)
                    AND (split_part(entry, '=', 1) = ANY ('{%s}') OR entry ^@ '%s=' AND setrole <> 0)
                ORDER BY setrole, setdatabase)
            FROM pg_authid r LEFT JOIN pg_database d ON datname = ?::name WHERE rolname = ?::name AND %s
            """.formatted(Role.IDENTITY, String.join(",", SessionOptions.NAMES), Login.READ_ONLY, VALID);
    private static final String USABLE =
            "SELECT rolname FROM pg_authid WHERE rolcanlogin AND " + VALID + " ORDER BY oid LIMIT 1000";
    private static final String MAY_SEE_ALL = "SELECT pg_has_role(?::name, 'pg_read_all_stats', 'USAGE')";
    private static final String MAY_KILL = """
            SELECT killer.rolsuper OR NOT target.rolsuper AND (pg_has_role(killer.oid, target.oid, 'USAGE')
                OR pg_has_role(killer.oid, 'pg_signal_backend', 'USAGE'))
            FROM pg_authid killer, pg_authid target WHERE killer.rolname = ?::name AND target.rolname = ?::name""";

    private final ProxyHost host;
    private final LocalEngine engine;
    private final Connector connector;
    private final Predicate<String> admitsUser;
    private final AtomicLong nextCheckNanos = new AtomicLong(System.nanoTime());
    private volatile boolean lockedOut;

    Roles(ProxyHost host, LocalEngine engine, Connector connector, Predicate<String> admitsUser) {
        this.connector = connector;
        this.host = host;
        this.engine = engine;
        this.admitsUser = admitsUser;
    }

    /** Returns whether clients may log in as {@code user}. */
    public boolean admits(String user) {
        return !Refusals.isInternalRole(user) && admitsUser.test(user);
    }

    /** Reads a role from this node's engine, which the caller knows to be up to date. */
    public CompletionStage<Role> findLocal(Login login) {
        return engine.submit(() -> engine.query(FIND, Roles::read, login.database(), login.user()).stream()
                .findFirst()
                .orElse(Role.NONE));
    }

    private static Role read(ResultSet row) throws SQLException {
        Map<String, String> defaults = new HashMap<>();
        for (String entry : (String[]) row.getArray(4).getArray()) {
            int equals = entry.indexOf('=');
            defaults.put(entry.substring(0, equals), entry.substring(equals + 1));
        }
        return new Role(row.getString(1), row.getBoolean(2), row.getString(3), defaults);
    }

    /** Asks the leader for a role. The stage fails unless a leader confirms its quorum. */
    public CompletionStage<Role> findOnLeader(Login login, EventLoop loop) {
        return host.leaderAddress()
                .map(leader -> connector.connect(loop, leader, login.forLookup()))
                .orElseGet(() -> CompletableFuture.failedFuture(new EngineException("no leader is known")))
                .thenApply(connected -> {
                    connected.link().close();
                    return Role.of(connected.parameters());
                });
    }

    /** Returns whether the last check found no role that can log in. Starts another check if that one is old. */
    public boolean isLockedOut() {
        long due = nextCheckNanos.get();
        long now = System.nanoTime();
        if (now - due >= 0 && isServing() && nextCheckNanos.compareAndSet(due, now + CHECK_INTERVAL.toNanos())) {
            engine.submit(() -> engine.query(USABLE, row -> admits(row.getString(1))))
                    .thenAccept(admitted -> lockedOut = !admitted.contains(true));
        }
        return lockedOut;
    }

    public CompletionStage<Boolean> maySeeAllSessions(String user) {
        return engine.submit(() -> engine.test(MAY_SEE_ALL, user)).exceptionally(failure -> false);
    }

    /** Applies the rule of {@code pg_terminate_backend}. Without an engine, a role may kill only its own sessions. */
    public CompletionStage<Boolean> mayKill(String killer, String owner) {
        return engine.submit(() -> engine.test(MAY_KILL, killer, owner)).exceptionally(failure -> killer.equals(owner));
    }

    private boolean isServing() {
        RoleView role = host.role();
        return role.readable() || role.writable();
    }
}
