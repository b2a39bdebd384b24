package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.backup.RestoreEngine.NotInvertibleException;
import io.shareddb.engine.backup.RestoreEngine.RestorePreview;
import io.shareddb.engine.backup.RestoreEngine.RestoreResult;
import io.shareddb.engine.backup.RestoreException;
import io.shareddb.engine.backup.TableChange;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.dump.Account;
import io.shareddb.engine.mysql.dump.RowScan;
import io.shareddb.engine.mysql.dump.Schema;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.history.TransactionDecoder;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Rolls back to an earlier state by inverting the row changes in the log. This requires an unchanged schema, but
 * neither a backup nor a scratch engine. The duration depends on the volume of changes, not on the size of the
 * database.
 *
 * <p>All methods block, and may throw {@link NotInvertibleException}. An instance is single-use and not thread-safe.
 */
final class LogRollback implements RestoreEngine.Plan {
    private static final long MAX_LOG_BYTES = 1 << 30;
    private static final long BATCH_BYTES = 4 << 20;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final RestoreTarget target;
    private final ReadableHistory history;
    private final TaskContext taskContext;
    private final RestoreDiff diff;
    private long readSeq;
    private long readBytes;

    /** Creates a rollback to the state after transaction {@code seq}. */
    LogRollback(RestoreTarget target, long seq, RestoreScope scope, TaskContext taskContext) {
        this.target = target;
        this.history = target.cluster().history();
        this.taskContext = taskContext;
        this.readSeq = seq;
        Schema schema = Schema.read(target.engine().administration(), scope::includesDatabase);
        this.diff = new RestoreDiff(schema, schema, scope, table -> Optional.empty());
    }

    @Override
    public RestorePreview preview() throws IOException {
        try (LogInverse inverse = new LogInverse(diff, taskContext);
                RowPatch patch = new RowPatch(taskContext, false);
                BulkConnection live = RowScan.prepare(BulkConnection.open(target.engine()))) {
            readToEnd(inverse);
            List<TableChange> tables = inverse.addTo(patch, live);
            return checks(inverse)
                    .toPreview(tables, List.of(), inverse.triggers().isEmpty());
        }
    }

    @Override
    public RestoreResult apply(TaskContext.Listener beforeCommit) throws IOException {
        try (LogInverse inverse = new LogInverse(diff, taskContext);
                RowPatch patch = new RowPatch(taskContext, true)) {
            readToEnd(inverse); // reads most of the log while clients can still write
            return RestoreTransaction.run(
                    target, taskContext, beforeCommit, transaction -> applyIn(transaction, inverse, patch));
        } catch (RestoreException e) {
            if (e.getCause() instanceof NotInvertibleException notInvertible) {
                throw notInvertible;
            }
            throw e;
        }
    }

    private RestoreResult applyIn(RestoreTransaction transaction, LogInverse inverse, RowPatch patch)
            throws IOException {
        boolean hasTriggers = !inverse.triggers().isEmpty();
        if (hasTriggers) {
            transaction.beginJournal();
            transaction.closeFence();
        }
        transaction.lock(diff);
        readToEnd(inverse);
        checks(inverse).throwIfBlocked();
        List<SchemaObject> triggers = inverse.triggers();
        if (hasTriggers) {
            transaction.dropTriggers(triggers);
        } else if (!triggers.isEmpty()) {
            throw new NotInvertibleException("a table with triggers changed while the restore was being prepared");
        }
        List<TableChange> tables = inverse.addTo(patch, transaction.session());
        if (patch.apply(transaction.session()) > 0) {
            throw new NotInvertibleException("the engine reported warnings for values from the transaction history");
        }
        return transaction.commit(triggers.stream().map(RestoreStep::create).toList(), tables, List.of(), List.of());
    }

    private RestoreChecks checks(LogInverse inverse) {
        return RestoreChecks.of(
                diff, inverse.triggers(), Account.listAll(target.engine().administration()), target.policy());
    }

    /**
     * Reads the log to its end. Uses separate threads that are never interrupted, because an interrupt would close the
     * log's files for other readers too.
     */
    private void readToEnd(LogInverse inverse) throws IOException {
        long endSeq = history.committed().seq();
        while (readSeq < endSeq) {
            taskContext.report("reading the transaction history");
            try {
                CompletableFuture.runAsync(
                                () -> readBatch(inverse, endSeq), task -> new Thread(task, "log-inverse").start())
                        .join();
            } catch (CompletionException e) {
                throw new NotInvertibleException(Objects.requireNonNullElse(e.getCause(), e));
            }
        }
    }

    private void readBatch(LogInverse inverse, long endSeq) {
        try (TransactionCursor cursor = history.read(readSeq + 1)) {
            for (long stopBytes = readBytes + BATCH_BYTES; readSeq < endSeq && readBytes < stopBytes; readSeq++) {
                TransactionRecord next = cursor.next(READ_TIMEOUT);
                if (next == null || next.seq() != readSeq + 1) {
                    throw new NotInvertibleException("the transaction history lacks transaction " + (readSeq + 1));
                }
                readBytes += next.eventBytes();
                if (readBytes > MAX_LOG_BYTES || !TransactionDecoder.read(next, Long.MAX_VALUE, inverse)) {
                    throw new NotInvertibleException("the changes are too large in total, or contain an oversized row");
                }
            }
        } catch (InterruptedException e) {
            throw new NotInvertibleException(e);
        }
    }
}
