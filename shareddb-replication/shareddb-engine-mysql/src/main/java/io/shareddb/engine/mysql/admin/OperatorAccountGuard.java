package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.log.io.DaemonThreads;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the operator's account after a client has deleted its rows or replaced the grant tables, as loading a full
 * server dump does. The guard polls twice a second, unless the engine is idle, on a long-lived connection, because a
 * connection keeps its privileges after its account is gone. Most polls check only one of the accounts. Thread-safe.
 */
public final class OperatorAccountGuard implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OperatorAccountGuard.class);
    private static final int POLL_INTERVAL_MILLIS = 500;

    /** The account is lost through a transaction, so an idle engine needs only an occasional check. */
    private static final int IDLE_POLL_INTERVAL_MILLIS = 5_000;

    /** A dump replaces all accounts at once, so the others need only an occasional check. */
    private static final Duration FULL_CHECK_INTERVAL = Duration.ofSeconds(5);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private final DataSource administration;
    private final List<String> accounts;
    private final Consumer<AdminSession> restore;
    private final Runnable onLockedOut;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile CountDownLatch active = new CountDownLatch(0); // Open unless the engine is idle.
    // Guard thread only.
    private List<String> expectedState = List.of(); // The intact state of all accounts.
    private List<String> expectedSample = List.of(); // The intact state of the first account.
    private long fullCheckNanos = System.nanoTime();

    /**
     * Connects, reads the intact account and starts the guard thread. The account is protected once this constructor
     * returns.
     *
     * @param name the display name of the engine
     * @param administration supplies connections that use the operator's account
     * @param hosts the hosts from which the operator logs in; the API's accounts use the first one
     * @param restore recreates the account without replicating the change
     * @param onLockedOut called while the account is missing and no connection remains that could restore it
     * @throws EngineException if the engine does not respond
     */
    public OperatorAccountGuard(
            String name,
            DataSource administration,
            List<String> hosts,
            Consumer<AdminSession> restore,
            Runnable onLockedOut) {
        this.administration = administration;
        this.accounts = EngineAccess.NODE_USERS.stream()
                .flatMap(user -> hosts.stream()
                        .limit(user.equals(EngineAccess.OPERATOR) ? hosts.size() : 1)
                        .map(host -> Quoting.string(user) + "@" + Quoting.string(host)))
                .toList();
        this.restore = restore;
        this.onLockedOut = onLockedOut;
        AdminSession first = connect();
        try {
            recordIntactState(first);
        } catch (EngineException e) {
            first.close();
            throw e;
        }
        DaemonThreads.start("operator-guard-" + name, () -> run(first));
    }

    private AdminSession connect() {
        AdminSession session = AdminSession.open(administration, READ_TIMEOUT);
        session.discardOnClose(); // The session's settings must not leak into the pool.
        return session;
    }

    private void run(AdminSession first) {
        watch(() -> first);
        while (!isClosed()) {
            watch(this::connect);
        }
    }

    /** Checks the account on one connection, until that connection fails or the guard is closed. */
    private void watch(Supplier<AdminSession> connection) {
        try (AdminSession session = connection.get()) {
            while (!isClosed()) {
                if (needsRestore(session)) {
                    restore(session);
                }
                pause();
                awaitActivity();
            }
        } catch (EngineException e) { // The engine is down or shutting down.
            log.debug("cannot check the operator's account: {}", e.getMessage());
            if (isAccessDenied(e) && !isClosed()) {
                log.error("the engine no longer accepts the operator's account");
                onLockedOut.run();
            }
            pause();
        }
    }

    private void recordIntactState(AdminSession session) {
        expectedState = describe(session, accounts);
        expectedSample = describe(session, accounts.subList(0, 1));
    }

    /**
     * While a dump replaces {@code mysql.user}, MySQL cannot describe an account. The guard then keeps its connection,
     * which it needs after the dump's {@code FLUSH PRIVILEGES}.
     */
    private boolean needsRestore(AdminSession session) {
        try {
            return !isIntact(session);
        } catch (EngineException e) {
            if (EngineErrors.code(e) == EngineErrors.UNKNOWN_TABLE) {
                return false;
            }
            throw e;
        }
    }

    private boolean isIntact(AdminSession session) {
        if (System.nanoTime() - fullCheckNanos < FULL_CHECK_INTERVAL.toNanos()) {
            return describe(session, accounts.subList(0, 1)).equals(expectedSample);
        }
        fullCheckNanos = System.nanoTime();
        return describe(session, accounts).equals(expectedState);
    }

    /**
     * Restores the account. A failure must not close the connection, because a new one cannot be opened without the
     * account.
     */
    private void restore(AdminSession session) {
        try {
            restore.accept(session);
            recordIntactState(session);
            log.info("the engine's accounts were replaced or deleted; restored the operator's account");
        } catch (EngineException e) {
            describe(session, accounts); // Throws if the connection is lost.
            log.warn("the operator's account is lost and cannot be restored yet: {}", e.getMessage());
        }
    }

    private static boolean isAccessDenied(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException error && error.getErrorCode() == EngineErrors.LOGIN_DENIED) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the account's definitions and grants from the engine's memory. A missing account contributes no entries.
     */
    public static List<String> describe(AdminSession session, List<String> accounts) {
        // Other users of a pooled connection change how MySQL prints a password hash.
        session.execute("SET sql_quote_show_create=1 /*!80017 , print_identified_with_as_hex=1 */");
        List<String> description = new ArrayList<>();
        for (String name : accounts) {
            for (String clause : List.of("CREATE USER ", "GRANTS FOR ")) {
                try {
                    session.rows("SHOW " + clause + name).forEach(row -> description.add(String.valueOf(row.values())));
                } catch (EngineException e) {
                    if (!(e.getCause() instanceof SQLException error) || !AccountReader.isUnknownAccount(error)) {
                        throw e;
                    }
                }
            }
        }
        return description.stream().sorted().toList(); // Any GRANT can reorder the grants of other accounts.
    }

    /** Reports whether the engine is idle, which delays the checks. Only one thread may call this method. */
    public void setIdle(boolean idle) {
        if (!idle) {
            active.countDown();
        } else if (active.getCount() == 0 && !isClosed()) {
            active = new CountDownLatch(1);
        }
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private void pause() {
        await(closed, POLL_INTERVAL_MILLIS);
    }

    private void awaitActivity() {
        await(active, IDLE_POLL_INTERVAL_MILLIS);
    }

    private void await(CountDownLatch latch, int timeoutMillis) {
        try {
            var _ = latch.await(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            closed.countDown();
        }
    }

    /** Stops the guard without waiting for a check in progress. */
    @Override
    public void close() {
        closed.countDown();
        active.countDown();
    }
}
