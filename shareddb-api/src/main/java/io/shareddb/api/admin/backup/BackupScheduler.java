package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.S3Store;
import io.shareddb.api.admin.backup.store.StoredBackup;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Starts scheduled backups and deletes expired ones while this node is the leader. A backup is due if none is newer
 * than the last scheduled time. Followers poll the catalog too, so that the next leader knows about a backup whose node
 * is down. Not thread-safe.
 */
final class BackupScheduler {
    private static final Duration LOOK = Duration.ofMinutes(1);
    private static final Duration RETRY = Duration.ofMinutes(30);

    private final Timeline timeline;
    private final BackupStarter starter;
    private @Nullable BackupSchedule known;
    private Instant nextLook = Instant.MIN;
    private Instant lastMade = Instant.MIN;
    private Instant lastAttempt = Instant.MIN;

    BackupScheduler(Timeline timeline, BackupStarter starter) {
        this.timeline = timeline;
        this.starter = starter;
    }

    void tick(Instant now) throws IOException {
        BackupSchedule schedule = timeline.host().settings().schedule();
        Optional<Instant> due = schedule.previous(now);
        if (due.isEmpty()) {
            return;
        }
        if (timeline.monitor().operations().stream()
                .anyMatch(operation -> operation.running()
                        && operation.kind().equals("backup")
                        && Instant.parse(operation.startedAt()).isAfter(due.get()))) {
            nextLook = now;
            return;
        }
        if (now.isBefore(nextLook) && schedule.equals(known)) {
            return;
        }
        known = schedule;
        nextLook = now.plus(LOOK);
        List<StoredBackup> scheduled = timeline.catalog().list().items().stream()
                .filter(item -> item.backup().kind() == Backup.Kind.scheduled && timeline.isOwn(item.backup()))
                .toList();
        if (scheduled.stream().anyMatch(item -> !item.backup().time().isBefore(due.get()))) {
            lastMade = due.get();
        }
        if (!timeline.host().leads()) {
            return;
        }
        if (lastMade.isBefore(due.get())
                && (lastAttempt.isBefore(due.get()) || lastAttempt.plus(RETRY).isBefore(now))) {
            starter.startScheduled(schedule.verify());
            lastAttempt = now;
        }
        deleteExpired(schedule, scheduled, now);
    }

    /** Deletes expired backups. A backup that has not reached the bucket never displaces one that has. */
    private static void deleteExpired(BackupSchedule schedule, List<StoredBackup> scheduled, Instant now)
            throws IOException {
        Predicate<StoredBackup> inBucket = item -> item.stores().stream().anyMatch(S3Store.class::isInstance);
        List<Backup> ofAll =
                schedule.expired(scheduled.stream().map(StoredBackup::backup).toList(), now);
        List<Backup> ofBucket = schedule.expired(
                scheduled.stream().filter(inBucket).map(StoredBackup::backup).toList(), now);
        for (StoredBackup item : scheduled) {
            if ((inBucket.test(item) ? ofBucket : ofAll).contains(item.backup())) {
                item.delete();
            }
        }
    }
}
