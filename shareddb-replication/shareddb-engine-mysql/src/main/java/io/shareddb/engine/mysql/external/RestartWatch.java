package io.shareddb.engine.mysql.external;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.admin.AdminSession;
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
final class RestartWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RestartWatch.class);
    private static final int INTERVAL_MILLIS = 1000;
    private static final int ANSWER_MILLIS = 10_000;

    /** The time without a response after which the engine counts as unreachable. */
    private static final long GONE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The engine reports its uptime in whole seconds. */
    private static final long SLACK_SECONDS = 2;

    private static final int ERROR_TOO_MANY_CONNECTIONS = 1040;

    private final DataSource administration;
    private final Consumer<String> ended;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final long startNanos;
    private final long startUptime;
    private long lastSession; // Monitor thread only.

    private record Answer(long uptime, long session) {}

    /**
     * Polls the engine for the first time and starts the monitor thread.
     *
     * @param ended receives the reason once if the engine restarts or becomes unreachable; called on the monitor
     *     thread, and not after {@link #close}
     * @throws EngineException if the engine does not respond
     */
    RestartWatch(String name, DataSource administration, Consumer<String> ended) {
        this.administration = administration;
        this.ended = ended;
        this.startNanos = System.nanoTime();
        Answer first;
        try (AdminSession session = AdminSession.open(administration)) {
            first = ask(session);
        }
        this.startUptime = first.uptime();
        this.lastSession = first.session();
        Thread thread = new Thread(this::run, "watch-" + name);
        thread.setDaemon(true);
        thread.start();
    }

    private static Answer ask(AdminSession session) {
        String uptime = session.row("SHOW GLOBAL STATUS LIKE 'Uptime'")
                .map(row -> AdminSession.text(row, "value"))
                .orElse("0");
        return new Answer(Long.parseLong(uptime), Long.parseLong(session.value("SELECT CONNECTION_ID()")));
    }

    private void run() {
        long lastAnswer = System.nanoTime();
        String why = null;
        while (why == null && closed.getCount() > 0) {
            try (AdminSession session = AdminSession.open(administration)) {
                limit(session.connection());
                while (closed.getCount() > 0) {
                    Answer answer = ask(session);
                    why = restarted(answer);
                    if (why != null) {
                        break;
                    }
                    lastSession = answer.session();
                    lastAnswer = System.nanoTime();
                    pause();
                }
            } catch (EngineException | SQLException e) {
                if (errorCode(e) == ERROR_TOO_MANY_CONNECTIONS) {
                    lastAnswer = System.nanoTime(); // An overloaded engine is still running.
                } else if (System.nanoTime() - lastAnswer > GONE_NANOS) {
                    why = "the engine does not answer: " + rootMessage(e);
                }
                pause();
            } catch (NullPointerException e) {
                if (closed.getCount() > 0) {
                    throw e;
                }
                log.debug("the connection pool was closed during a restart check"); // HikariCP 7 throws this exception.
            }
        }
        if (why != null && closed.getCount() > 0) {
            ended.accept(why);
        }
    }

    private @Nullable String restarted(Answer answer) {
        long upSinceStart = startUptime + (System.nanoTime() - startNanos) / 1_000_000_000L;
        boolean sameProcess = answer.uptime() + SLACK_SECONDS >= upSinceStart && answer.session() >= lastSession;
        return sameProcess ? null : "the engine was restarted";
    }

    private static void limit(Connection connection) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, ANSWER_MILLIS);
    }

    private void pause() {
        try {
            boolean unused = closed.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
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
        Throwable at = failure;
        while (at.getCause() instanceof SQLException cause) {
            at = cause;
        }
        Throwable below = at.getCause();
        while (below != null && below.getCause() != null) {
            below = below.getCause();
        }
        String message = String.valueOf(at.getMessage()).lines().findFirst().orElse("");
        return below == null || below.getMessage() == null ? message : message + " (" + below.getMessage() + ")";
    }

    @Override
    public void close() {
        if (closed.getCount() > 0) {
            log.debug("stopped checking for restarts");
        }
        closed.countDown();
    }
}
