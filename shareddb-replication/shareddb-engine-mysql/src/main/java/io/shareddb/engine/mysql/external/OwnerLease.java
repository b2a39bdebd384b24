package io.shareddb.engine.mysql.external;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.log.io.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows other operators that the owner of an engine is running, and keeps the voters in the {@link OwnerMarker}
 * current. The lease is a named lock, which the engine releases when the connection closes or stays idle. Thread-safe.
 */
final class OwnerLease implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OwnerLease.class);
    private static final String LOCK_NAME = "'shareddb_owner'";
    private static final int RENEW_INTERVAL_MILLIS = 500;
    private static final int EXPIRY_SECONDS = 10;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private final DataSource administration;
    private final ExternalDialect dialect;
    private final String node;
    private final Semaphore wakeup = new Semaphore(0);
    private volatile List<String> requestedVoters = List.of();
    private volatile List<String> recordedVoters = List.of();
    private volatile boolean closed;

    /** Starts a thread that holds the lease for {@code node}. */
    OwnerLease(String address, DataSource administration, ExternalDialect dialect, String node) {
        this.administration = administration;
        this.dialect = dialect;
        this.node = node;
        DaemonThreads.start("lease-" + address, this::run);
    }

    static boolean isHeld(AdminSession session) {
        return session.value("SELECT IS_FREE_LOCK(" + LOCK_NAME + ")").equals("0");
    }

    /** Requests that the marker lists {@code voters}, and returns whether it already does. Does not block. */
    boolean recordVoters(List<String> voters) {
        if (!voters.equals(requestedVoters)) {
            requestedVoters = voters;
            wakeup.release();
        }
        return voters.equals(recordedVoters);
    }

    private void run() {
        while (!closed) {
            try (AdminSession session = AdminSession.open(administration, READ_TIMEOUT)) {
                session.discardOnClose();
                hold(session);
            } catch (EngineException e) { // The restart monitor reports an engine that stays unreachable.
                log.debug("cannot renew the lease on the engine: {}", e.getMessage());
            }
            pause();
        }
    }

    private void hold(AdminSession session) {
        session.execute("SET SESSION sql_log_bin=0, wait_timeout=" + EXPIRY_SECONDS);
        if (!session.value("SELECT GET_LOCK(" + LOCK_NAME + ", 1)").equals("1")) {
            return;
        }
        recordedVoters = storedVoters(session);
        while (!closed) {
            List<String> voters = requestedVoters;
            if (voters.isEmpty() || voters.equals(recordedVoters)) {
                session.execute("DO 0");
            } else {
                dialect.writeLocally(session, () -> OwnerMarker.writeVoters(session, node, voters));
                // A follower commits with relaxed durability, and an outdated list could allow a second cluster.
                session.execute("FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS");
                recordedVoters = storedVoters(session);
            }
            pause();
        }
    }

    private static List<String> storedVoters(AdminSession session) {
        return OwnerMarker.read(session).map(OwnerMarker::voters).orElse(List.of());
    }

    private void pause() {
        try {
            var _ = wakeup.tryAcquire(RENEW_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            closed = true;
        }
    }

    @Override
    public void close() {
        closed = true;
        wakeup.release();
    }
}
