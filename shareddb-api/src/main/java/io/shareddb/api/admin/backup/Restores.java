package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.Preview;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.engine.mysql.restore.LogRollback;
import io.shareddb.engine.mysql.restore.NotInvertibleException;
import io.shareddb.engine.mysql.restore.Restore;
import io.shareddb.engine.mysql.restore.RestorePreview;
import io.shareddb.engine.mysql.restore.RestoreResult;
import io.shareddb.engine.mysql.restore.RestoreScope;
import io.shareddb.engine.mysql.restore.TableChange;
import java.io.IOException;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Previews and applies restores on the leader. Thread-safe; methods block. */
public final class Restores {
    private static final Logger log = LoggerFactory.getLogger(Restores.class);

    /** A rough rate for estimating the duration of a restore, measured with {@code bench/backup.py}. */
    private static final double ROWS_PER_SECOND = 25_000;

    /** Limits the size of an operation's result, which every status report between nodes includes. */
    private static final int MAX_LISTED = 200;

    private static final int PREVIEWS_KEPT = 4;

    private final BackupHost host;
    private final Timeline timeline;
    private final PastStateCache cache;
    private final Backups backups;
    private final ReentrantLock restoring = new ReentrantLock();
    private final ReentrantLock inverting = new ReentrantLock();

    private final Deque<Previewed> previews = new ConcurrentLinkedDeque<>(); // Newest first.

    public record Previewed(
            String id,
            boolean allowed,
            List<Preview.Check> checks,
            @Nullable String toSeq,
            String toAt,
            @Nullable Long transactions,
            double seconds,
            List<TableChange> tables,
            List<String> definitions) {
        public Previewed withoutExamples() {
            return new Previewed(
                    id,
                    allowed,
                    checks,
                    toSeq,
                    toAt,
                    transactions,
                    seconds,
                    tables.stream().map(TableChange::withoutExamples).toList(),
                    definitions);
        }
    }

    public record Restored(String seq, String undoSeq, List<TableChange> tables, List<String> definitions) {}

    Restores(Timeline timeline, PastStateCache cache, Backups backups) {
        this.host = timeline.host();
        this.timeline = timeline;
        this.cache = cache;
        this.backups = backups;
    }

    public Previewed preview(RestorePoint point, List<String> only, Job job) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        Optional<RestorePreview> quick = fromLog(point, only, job, LogRollback::preview);
        if (quick.isPresent()) {
            return keep(
                    point,
                    quick.get(),
                    new Preview.Builder().ok("Only rows have changed, so the restore needs no backup."),
                    begun);
        }
        try (PastStateCache.Lease lease = cache.lease(point, job)) {
            long built = System.nanoTime();
            Preview.Builder checks = new Preview.Builder();
            lease.state().note().ifPresent(checks::warn);
            return keep(point, restore(point, lease, only, job).preview(), checks, built);
        }
    }

    private interface Attempt<T> {
        T with(LogRollback rollback) throws IOException;
    }

    /**
     * Runs {@code attempt} using only the transaction history. Returns empty if a scratch engine is needed. Only one
     * attempt runs at a time, to limit memory use.
     */
    private <T> Optional<T> fromLog(RestorePoint point, List<String> only, Job job, Attempt<T> attempt)
            throws IOException, InterruptedException {
        if (!point.isInLog()) {
            return Optional.empty();
        }
        inverting.lockInterruptibly();
        try {
            return Optional.of(attempt.with(new LogRollback(
                    host.restoreTarget(),
                    host.archive(),
                    point.seq().orElseThrow(),
                    new RestoreScope(only, true),
                    job.workspace())));
        } catch (NotInvertibleException e) {
            if (!point.canBeBuilt()) {
                throw Timeline.notCovered("no backup covers " + point.label()
                        + ", and the transaction history alone is not sufficient: " + e.getMessage());
            }
            log.info("{} needs a scratch engine: {}", point.label(), e.getMessage());
            return Optional.empty();
        } finally {
            inverting.unlock();
        }
    }

    private Previewed keep(RestorePoint point, RestorePreview changes, Preview.Builder notes, long begunNanos)
            throws InterruptedException {
        double seconds = (System.nanoTime() - begunNanos) / 1e9
                + changes.tables().stream().mapToLong(TableChange::rows).sum() / ROWS_PER_SECOND;
        Preview checks = checks(changes, notes);
        Long since = point.seq().isPresent()
                ? Long.valueOf(host.archive().committed().seq() - point.seq().getAsLong())
                : null;
        Previewed preview = new Previewed(
                UUID.randomUUID().toString(),
                checks.allowed(),
                first(checks.checks()),
                point.seqText(),
                point.time().toString(),
                since,
                Math.ceil(seconds),
                first(changes.tables()),
                first(changes.definitions()));
        previews.addFirst(preview);
        if (previews.size() > PREVIEWS_KEPT) {
            previews.pollLast();
        }
        return preview;
    }

    public Optional<Previewed> findPreview(String id) {
        return previews.stream().filter(preview -> preview.id().equals(id)).findFirst();
    }

    private Preview checks(RestorePreview changes, Preview.Builder checks) throws InterruptedException {
        changes.checks().obstacles().forEach(checks::error);
        if (Math.max(changes.tables().size(), changes.definitions().size()) > MAX_LISTED) {
            checks.warn(changes.tables().size() + " tables and "
                    + changes.definitions().size() + " definitions will change. The first " + MAX_LISTED
                    + " are listed.");
        }
        changes.checks().warnings().forEach(checks::warn);

        if (changes.tables().isEmpty() && changes.definitions().isEmpty()) {
            checks.ok("The data already has this state.");
        } else if (changes.onlyRows()) {
            checks.ok("The restore runs as one transaction. Clients that use the affected tables wait until"
                    + " it commits.");
        } else {
            checks.warn("Client writes fail with error 1290 while the restore is applied.");
        }
        return checks.ok(
                        canBeUndone()
                                ? "The restore is added to the transaction history, so you can undo it."
                                : "The cluster creates a backup first, so you can undo the restore.")
                .build();
    }

    public Restored apply(RestorePoint point, List<String> only, String by, Job job)
            throws IOException, InterruptedException {
        if (!restoring.tryLock()) {
            throw new IOException("another restore is in progress");
        }
        try {
            recover();
            if (!canBeUndone()) {
                backups.create(new Backups.Order("before-restore", Backup.Kind.manual, by), hasScratchProgram(), job);
            }
            Optional<RestoreResult> quick = fromLog(point, only, job, rollback -> rollback.apply(job::commit));
            RestoreResult result = quick.isPresent() ? quick.get() : fromScratchEngine(point, only, job);
            timeline.monitor()
                    .happened(
                            "restore",
                            "warn",
                            null,
                            by + " restored " + point.label(),
                            "To undo it, restore to transaction " + result.undoSeq() + ".");
            return new Restored(
                    String.valueOf(result.seq()),
                    String.valueOf(result.undoSeq()),
                    first(result.tables().stream()
                            .map(TableChange::withoutExamples)
                            .toList()),
                    first(result.definitions()));
        } finally {
            restoring.unlock();
            cache.dropIdle(0);
        }
    }

    private RestoreResult fromScratchEngine(RestorePoint point, List<String> only, Job job)
            throws IOException, InterruptedException {
        recover(); // The attempt with the transaction history may have dropped triggers.
        try (PastStateCache.Lease lease = cache.lease(point, job)) {
            return restore(point, lease, only, job).apply(job::commit);
        }
    }

    /** Completes or undoes an interrupted restore, if there is one and this node is the leader. */
    void recover() throws IOException {
        if (host.fence().isUnfinished() && host.leads() && restoring.tryLock()) {
            try {
                List<String> failures = host.restoreTarget().recover();
                timeline.monitor()
                        .happened(
                                "restore",
                                failures.isEmpty() ? "warn" : "error",
                                null,
                                "An interrupted restore was completed or undone",
                                failures.isEmpty()
                                        ? "Run the restore as a dry run to see the current state."
                                        : String.join("; ", failures));
            } finally {
                restoring.unlock();
            }
        }
    }

    private boolean hasScratchProgram() {
        try {
            var unused = host.scratchProgram();
            return true;
        } catch (ProblemException e) {
            return false;
        }
    }

    private boolean canBeUndone() throws InterruptedException {
        return timeline.coverage(timeline.catalog().list()).isPresent();
    }

    private Restore restore(RestorePoint point, PastStateCache.Lease lease, List<String> only, Job job) {
        return new Restore(
                host.restoreTarget(), lease.state().engine(), new RestoreScope(only, point.isWhole()), job.workspace());
    }

    private static <T> List<T> first(List<T> all) {
        return all.stream().limit(MAX_LISTED).toList();
    }
}
