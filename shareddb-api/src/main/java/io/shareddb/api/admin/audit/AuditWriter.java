package io.shareddb.api.admin.audit;

import io.shareddb.engine.admin.ProblemException;
import io.shareddb.log.io.DaemonThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves entries from the node's {@linkplain AuditSpool spool} to the database on a dedicated thread. Each entry is
 * written at least once, and also appears in the node's log output. Thread-safe.
 */
public final class AuditWriter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AuditWriter.class);

    private static final int BATCH_SIZE = 100;
    private static final long RETRY_DELAY_MILLIS = 1000;
    private static final long CLOSE_TIMEOUT_MILLIS = 3000;

    private final AuditLog auditLog;
    private final String node;
    private final AuditSpool spool;
    private final Thread thread;

    /**
     * Starts the writer thread, which first writes the entries that an earlier process left.
     *
     * @param node the name of this node
     * @param spoolFile the file that holds entries until a leader is available
     */
    public AuditWriter(AuditLog auditLog, String node, Path spoolFile) throws IOException {
        this.spool = new AuditSpool(spoolFile);
        this.auditLog = auditLog;
        this.node = node;
        thread = DaemonThreads.create(node + "-audit", this::run);
        thread.start();
    }

    /** Queues an entry. Returns false if too many entries are pending, so that only the log output has it. */
    public boolean add(AuditEntry entry) {
        log.info(
                "audit: user={} address={} client={} request={} result={}",
                entry.user(),
                entry.address(),
                entry.client(),
                entry.request(),
                entry.result());
        boolean queued = spool.add(entry);
        if (!queued) {
            log.error("the preceding audit entry was dropped from the audit log: too many entries are pending");
        }
        return queued;
    }

    /** Records a change that a user made through the node's directory instead of the API. */
    public void addLocal(String command, String action) {
        addDone("local", "shareddb", action, command);
    }

    /** Records a change that {@code account} made through the database's own protocol. */
    public void addStatement(String account, String action) {
        addDone(account, "database client", action, "");
    }

    private void addDone(String user, String client, String action, String request) {
        add(new AuditEntry(
                0,
                Instant.now().truncatedTo(ChronoUnit.MILLIS).toString(),
                AuditEntry.sanitize(user),
                "",
                client,
                node,
                AuditEntry.sanitize(action),
                "done",
                null,
                request));
    }

    public String node() {
        return node;
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                List<AuditEntry> batch = spool.peek(BATCH_SIZE);
                writeWithRetry(batch);
                spool.remove(batch.size());
            }
        } catch (InterruptedException e) {
            log.debug("pending audit entries will be written after the next start");
        }
    }

    private void writeWithRetry(List<AuditEntry> entries) throws InterruptedException {
        while (true) {
            try {
                auditLog.append(entries);
                return;
            } catch (ProblemException e) {
                log.debug("{} audit entries are pending: {}", entries.size(), e.getMessage());
            } catch (RuntimeException e) {
                log.warn("{} audit entries are pending", entries.size(), e);
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_DELAY_MILLIS);
        }
    }

    /** Stops the writer thread, and waits briefly for a write in progress to finish. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
