package io.shareddb.proxy.postgresql.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.postgresql.sql.Refusals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Reads the engine's roles, for logins and for the rights of administrators. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed check is repeated.
public final class Roles {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final String VALID = "coalesce(rolvaliduntil > now(), true) AND rolpassword IS NOT NULL";
    private static final String FIND =
            "SELECT rolname, rolpassword, rolcanlogin FROM pg_authid WHERE rolname = ?::name AND " + VALID;
    private static final String USABLE =
            "SELECT rolname FROM pg_authid WHERE rolcanlogin AND " + VALID + " ORDER BY oid LIMIT 1000";
    private static final String MAY_SEE_ALL = "SELECT pg_has_role(?::name, 'pg_read_all_stats', 'USAGE')";
    private static final String MAY_KILL = """
            SELECT killer.rolsuper OR NOT target.rolsuper AND (pg_has_role(killer.oid, target.oid, 'USAGE')
                OR pg_has_role(killer.oid, 'pg_signal_backend', 'USAGE'))
            FROM pg_authid killer, pg_authid target WHERE killer.rolname = ?::name AND target.rolname = ?::name""";

    private final ProxyHost host;
    private final LocalEngine engine;
    private final Predicate<String> admitsUser;
    private final AtomicLong nextCheckNanos = new AtomicLong(System.nanoTime());
    private volatile boolean lockedOut;

    Roles(ProxyHost host, LocalEngine engine, Predicate<String> admitsUser) {
        this.host = host;
        this.engine = engine;
        this.admitsUser = admitsUser;
    }

    /** Returns whether clients may log in as {@code user}. */
    public boolean admits(String user) {
        return !Refusals.isInternalRole(user) && admitsUser.test(user);
    }

    /**
     * Returns the role {@code user} from this node's engine, if it has a password that has not expired. Blocks.
     *
     * @throws EngineException if the engine cannot be read
     */
    public List<EngineAccount> findLocal(String user) {
        if (!isServing()) {
            throw new EngineException("this node's engine serves no reads now");
        }
        return engine.query(
                FIND,
                row -> new EngineAccount(
                        row.getString(1),
                        "%",
                        "password",
                        HexFormat.of().formatHex(row.getString(2).getBytes(UTF_8)),
                        !row.getBoolean(3)),
                user);
    }

    /** Returns the {@code rolpassword} of an account. */
    public static String storedPassword(EngineAccount account) {
        return new String(HexFormat.of().parseHex(account.stored()), UTF_8);
    }

    /**
     * Looks for a role on this node and on the others, and returns the first answer.
     *
     * @param localFirst whether this node's engine is up to date
     */
    public CompletionStage<List<EngineAccount>> find(String user, boolean localFirst) {
        Supplier<List<EngineAccount>> local = () -> findLocal(user);
        Supplier<List<EngineAccount>> remote = () -> {
            try {
                return host.findAccountsOnPeers(user);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        return engine.submit(localFirst ? local : remote)
                .exceptionallyCompose(failure -> engine.submit(localFirst ? remote : local));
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
