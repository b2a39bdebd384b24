package io.shareddb.api.backup;

import io.shareddb.api.backup.store.Backup;
import io.shareddb.api.endpoint.Preview;
import io.shareddb.replication.restore.Restore;
import io.shareddb.replication.restore.RestoreScope;
import io.shareddb.replication.restore.TableChange;
import java.io.IOException;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Previews and applies restores, on the leader. Thread-safe; blocks. */
final class Restores {
    /** A rough figure for the estimate, from {@code bench/backup.py}. */
    private static final double ROWS_PER_SECOND = 50_000;

    /** An operation's result is in every report between nodes. */
    private static final int MAX_LISTED = 200;

    private static final int PREVIEWS_KEPT = 4;

    private final BackupHost host;
    private final Timeline timeline;
    private final PastStateCache cache;
    private final Backups backups;
    private final ReentrantLock restoring = new ReentrantLock();

    private final Deque<Previewed> previews = new ConcurrentLinkedDeque<>(); // newest first

    record Previewed(
            String id,
            boolean allowed,
            List<Preview.Check> checks,
            @Nullable String toSeq,
            String toAt,
            @Nullable Long transactions,
            double seconds,
            List<TableChange> tables,
            List<String> definitions) {
        Previewed withoutExamples() {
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

    record Restored(String seq, String undoSeq, List<TableChange> tables, List<String> definitions) {}

    Restores(Timeline timeline, PastStateCache cache, Backups backups) {
        this.host = timeline.host();
        this.timeline = timeline;
        this.cache = cache;
        this.backups = backups;
    }

    Previewed preview(RestorePoint point, List<String> only, Job job) throws IOException, InterruptedException {
        try (PastStateCache.Lease lease = cache.lease(point, job)) {
            long begun = System.nanoTime();
            Restore.Changes changes = restore(point, lease, only, job).preview();
            double seconds = (System.nanoTime() - begun) / 1e9
                    + changes.tables().stream().mapToLong(TableChange::rows).sum() / ROWS_PER_SECOND;
            Preview checks = checks(changes, lease.state().note());
            Long since = point.seq().isPresent()
                    ? Long.valueOf(
                            host.archive().committed().seq() - point.seq().getAsLong())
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
    }

    Optional<Previewed> findPreview(String id) {
        return previews.stream().filter(preview -> preview.id().equals(id)).findFirst();
    }

    private Preview checks(Restore.Changes changes, Optional<String> note) throws InterruptedException {
        Preview.Builder checks = new Preview.Builder();
        changes.checks().obstacles().forEach(checks::error);
        if (Math.max(changes.tables().size(), changes.definitions().size()) > MAX_LISTED) {
            checks.warn(changes.tables().size() + " tables and "
                    + changes.definitions().size() + " definitions change. The first " + MAX_LISTED + " are listed.");
        }
        changes.checks().warnings().forEach(checks::warn);
        note.ifPresent(checks::warn);
        if (changes.tables().isEmpty() && changes.definitions().isEmpty()) {
            checks.ok("Nothing differs.");
        } else if (changes.onlyRows()) {
            checks.ok("The restore is one transaction. Clients that use its tables wait for it.");
        } else {
            checks.warn("Writes of clients fail with error 1290 while the restore is applied.");
        }
        return checks.ok(
                        canBeUndone()
                                ? "Nothing is erased: the restore is a new step of the history, and can be rolled back."
                                : "A backup is made first, so that the restore can be rolled back.")
                .build();
    }

    Restored apply(RestorePoint point, List<String> only, String by, Job job) throws IOException, InterruptedException {
        if (!restoring.tryLock()) {
            throw new IOException("another restore is under way");
        }
        try (PastStateCache.Lease lease = cache.lease(point, job)) {
            recover();
            if (!canBeUndone()) {
                backups.create(new Backups.Order("before-restore", Backup.Kind.manual, by), false, job);
            }
            Restore.Result result = restore(point, lease, only, job).apply(job::commit);
            timeline.monitor()
                    .happened(
                            "restore",
                            "warn",
                            null,
                            by + " restored " + point.label(),
                            "A rollback to " + result.undoSeq() + " undoes it.");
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

    /** Brings an interrupted restore to a whole state, if there is one and this node leads. */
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
                                failures.isEmpty() ? "A new preview tells which." : String.join("; ", failures));
            } finally {
                restoring.unlock();
            }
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
