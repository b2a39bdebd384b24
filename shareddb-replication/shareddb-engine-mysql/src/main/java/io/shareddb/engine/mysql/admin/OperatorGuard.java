package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the operator's account when clients have replaced the grant tables, as a dump of a whole server does, or
 * deleted its rows. It looks twice a second, on a connection that it keeps: the rights of a connection outlive its
 * account. Thread-safe.
 */
public final class OperatorGuard implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OperatorGuard.class);
    private static final int INTERVAL_MILLIS = 500;
    private static final int ACCESS_DENIED = 1045;
    private static final Duration ANSWER = Duration.ofSeconds(30);

    private final DataSource administration;
    private final List<String> hosts;
    private final Consumer<AdminSession> restore;
    private final Runnable lockedOut;
    private final CountDownLatch closed = new CountDownLatch(1);
    private @Nullable List<String> intact; // as the account was first seen; this guard's thread only

    /**
     * Begins to look.
     *
     * @param name of the engine, for people
     * @param administration connections as the operator's account
     * @param hosts from where the operator logs in
     * @param restore makes the account again, without replicating that
     * @param lockedOut called while the account is lost and no connection is left with which it could be restored
     */
    public OperatorGuard(
            String name,
            DataSource administration,
            List<String> hosts,
            Consumer<AdminSession> restore,
            Runnable lockedOut) {
        this.administration = administration;
        this.hosts = List.copyOf(hosts);
        this.restore = restore;
        this.lockedOut = lockedOut;
        Thread thread = new Thread(this::run, "operator-guard-" + name);
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        while (!isClosed()) {
            try (AdminSession session = AdminSession.open(administration, ANSWER)) {
                session.discardOnClose(); // its settings are its own
                while (!isClosed()) {
                    look(session);
                    pause();
                }
            } catch (EngineException e) { // the engine is gone, or about to be
                log.debug("the operator's account cannot be looked after now: {}", e.getMessage());
                if (isDenied(e) && !isClosed()) {
                    log.error("the engine no longer accepts the operator's account");
                    lockedOut.run();
                }
                pause();
            }
        }
    }

    private void look(AdminSession session) {
        List<String> found = describe(session);
        List<String> expected = intact;
        if (expected == null) {
            intact = found;
        } else if (!found.equals(expected)) {
            restore(session);
        }
    }

    /** Failure must not cost the connection: another one cannot be had. */
    private void restore(AdminSession session) {
        try {
            restore.accept(session);
            intact = describe(session);
            log.info("the engine's accounts were replaced or deleted; restored the operator's account");
        } catch (EngineException e) {
            describe(session); // fails if the connection is lost
            log.warn("the operator's account is lost and cannot be restored yet: {}", e.getMessage());
        }
    }

    private static boolean isDenied(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException error && error.getErrorCode() == ACCESS_DENIED) {
                return true;
            }
        }
        return false;
    }

    /** What the engine has in memory. An account that is not there has no description. */
    private List<String> describe(AdminSession session) {
        List<String> all = new ArrayList<>();
        for (String host : hosts) {
            String name = Quoting.string(EngineAccess.OPERATOR) + "@" + Quoting.string(host);
            for (String what : List.of("CREATE USER ", "GRANTS FOR ")) {
                try {
                    session.rows("SHOW " + what + name).forEach(row -> all.add(String.valueOf(row.values())));
                } catch (EngineException e) {
                    if (!(e.getCause() instanceof SQLException error) || !AccountReader.isUnknownAccount(error)) {
                        throw e;
                    }
                }
            }
        }
        return all;
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private void pause() {
        try {
            boolean unused = closed.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            closed.countDown();
        }
    }

    /** Does not wait for a look that is under way. */
    @Override
    public void close() {
        closed.countDown();
    }
}
