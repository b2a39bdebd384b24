package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocks DDL, and no other statements, by holding the engine's backup lock on a dedicated connection. Not thread-safe.
 *
 * @see <a href="https://mariadb.com/kb/en/backup-stage/">BACKUP STAGE</a>
 */
final class DdlLock implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DdlLock.class);
    private static final int LOCK_TIMEOUT_SECONDS = 30; // The time to wait for running DDL.
    private static final int RETRY_DELAY_MILLIS = 50;

    /**
     * Finds running DDL. Such a statement already holds its table when it starts to wait for this lock, so readers of
     * that table would wait as well. Applier threads show a statement text only for DDL.
     */
    private static final String RUNNING_DDL_QUERY =
            "SELECT 1 FROM information_schema.processlist WHERE state='Waiting for backup lock'"
                    + " OR (user='system user' AND info IS NOT NULL)";

    private final EngineAccess access;
    private @Nullable AdminSession session;

    DdlLock(EngineAccess access) {
        this.access = access;
    }

    /**
     * Acquires the lock if possible. Returns without the lock if another backup is running or if running DDL takes too
     * long.
     */
    void acquireIfPossible() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LOCK_TIMEOUT_SECONDS);
        while (tryAcquire()) {
            if (session == null || session.row(RUNNING_DDL_QUERY).isEmpty()) {
                return;
            }
            close();
            if (System.nanoTime() > deadline) {
                log.info("the schema may change during the copy: a long DDL statement is running");
                return;
            }
            try {
                Thread.sleep(RETRY_DELAY_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new EngineException("interrupted while starting a copy", e);
            }
        }
    }

    private boolean tryAcquire() {
        AdminSession opened = AdminSession.open(access.administration());
        opened.discardOnClose();
        session = opened;
        try {
            opened.execute("SET SESSION lock_wait_timeout=" + LOCK_TIMEOUT_SECONDS);
            opened.execute("BACKUP STAGE START");
            opened.execute("BACKUP STAGE BLOCK_DDL");
            return true;
        } catch (EngineException e) {
            log.info("the schema may change during the copy: {}", e.getMessage());
            close();
            return false;
        }
    }

    /** Releases the lock by closing its connection. Idempotent. */
    @Override
    public void close() {
        AdminSession held = session;
        session = null;
        if (held != null) {
            held.close();
        }
    }
}
