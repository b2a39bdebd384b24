package io.shareddb.engine.mysql.external;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.log.io.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that an engine has restarted or become unreachable. Thread-safe.
 *
 * <p>The monitor polls once per second on a dedicated connection and reconnects if that connection breaks. The engine's
 * uptime must cover the entire time since the monitor started, as measured by the operator's monotonic clock.
 */
final class RestartMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RestartMonitor.class);
    private static final int POLL_INTERVAL_MILLIS = 1000;
    private static final int READ_TIMEOUT_MILLIS = 10_000;

    /** The time without a response after which the engine counts as unreachable. */
    private static final long UNREACHABLE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The engine reports its uptime in whole seconds. */
    private static final long UPTIME_TOLERANCE_SECONDS = 2;

    private final DataSource administration;
    private final Consumer<String> onLost;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final long startNanos;
    private final long startUptimeSeconds;
    private long lastConnectionId; // Monitor thread only.

    private record Status(long uptimeSeconds, long connectionId) {}

    /**
     * Polls the engine for the first time and starts the monitor thread.
     *
     * @param onLost receives the reason once if the engine restarts or becomes unreachable; called on the monitor
     *     thread, and not after {@link #close}
     * @throws EngineException if the engine does not respond
     */
    RestartMonitor(String name, DataSource administration, Consumer<String> onLost) {
        this.administration = administration;
        this.onLost = onLost;
        this.startNanos = System.nanoTime();
        Status first;
        try (AdminSession session = AdminSession.open(administration)) {
            first = poll(session);
        }
        this.startUptimeSeconds = first.uptimeSeconds();
        this.lastConnectionId = first.connectionId();
        DaemonThreads.start("watch-" + name, this::run);
    }

    private static Status poll(AdminSession session) {
        String uptime = session.row("SHOW GLOBAL STATUS LIKE 'Uptime'")
                .map(row -> AdminSession.text(row, "value"))
                .orElse("0");
        return new Status(Long.parseLong(uptime), Long.parseLong(session.value("SELECT CONNECTION_ID()")));
    }

    private void run() {
        long lastResponseNanos = System.nanoTime();
        String reason = null;
        while (reason == null && closed.getCount() > 0) {
            try (AdminSession session = AdminSession.open(administration)) {
                setReadTimeout(session.connection());
                while (closed.getCount() > 0) {
                    Status status = poll(session);
                    reason = detectRestart(status);
                    if (reason != null) {
                        break;
                    }
                    lastConnectionId = status.connectionId();
                    lastResponseNanos = System.nanoTime();
                    pause();
                }
            } catch (EngineException | SQLException e) {
                if (errorCode(e) == EngineErrors.TOO_MANY_CONNECTIONS) {
                    lastResponseNanos = System.nanoTime(); // An overloaded engine is still running.
                } else if (System.nanoTime() - lastResponseNanos > UNREACHABLE_AFTER_NANOS) {
                    reason = "the engine does not answer: " + rootMessage(e);
                }
                pause();
            } catch (NullPointerException e) {
                if (closed.getCount() > 0) {
                    throw e;
                }
                log.debug("the connection pool was closed during a restart check"); // HikariCP 7 throws this exception.
            }
        }
        if (reason != null && closed.getCount() > 0) {
            onLost.accept(reason);
        }
    }

    private @Nullable String detectRestart(Status status) {
        long expectedUptimeSeconds = startUptimeSeconds + (System.nanoTime() - startNanos) / 1_000_000_000L;
        boolean sameProcess = status.uptimeSeconds() + UPTIME_TOLERANCE_SECONDS >= expectedUptimeSeconds
                && status.connectionId() >= lastConnectionId;
        return sameProcess ? null : "the engine was restarted";
    }

    private static void setReadTimeout(Connection connection) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, READ_TIMEOUT_MILLIS);
    }

    private void pause() {
        try {
            var _ = closed.await(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            closed.countDown();
        }
    }

    private static int errorCode(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql && sql.getErrorCode() != 0) {
                return sql.getErrorCode();
            }
        }
        return 0;
    }

    /** Returns the driver's error message, unwrapped from the exceptions of the connection pool. */
    static String rootMessage(Throwable failure) {
        Throwable innermost = failure;
        while (innermost.getCause() instanceof SQLException cause) {
            innermost = cause;
        }
        Throwable root = innermost.getCause();
        while (root != null && root.getCause() != null) {
            root = root.getCause();
        }
        String message =
                String.valueOf(innermost.getMessage()).lines().findFirst().orElse("");
        return root == null || root.getMessage() == null ? message : message + " (" + root.getMessage() + ")";
    }

    @Override
    public void close() {
        if (closed.getCount() > 0) {
            log.debug("stopped checking for restarts");
        }
        closed.countDown();
    }
}
