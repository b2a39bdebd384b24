package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCatalog;
import io.shareddb.api.admin.backup.store.StoredBackup;
import io.shareddb.api.admin.backup.store.TargetStore;
import io.shareddb.api.admin.monitor.ClusterMonitor;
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
    private static final Duration POLL_INTERVAL = Duration.ofMinutes(1);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(30);

    private final BackupHost host;
    private final BackupCatalog catalog;
    private final ClusterMonitor monitor;
    private final BackupStarter starter;
    private @Nullable BackupSchedule lastSchedule;
    private Instant nextPoll = Instant.MIN;
    private Instant lastCompleted = Instant.MIN;
    private Instant lastAttempt = Instant.MIN;

    BackupScheduler(BackupHost host, BackupCatalog catalog, ClusterMonitor monitor, BackupStarter starter) {
        this.host = host;
        this.catalog = catalog;
        this.monitor = monitor;
        this.starter = starter;
    }

    void tick(Instant now) throws IOException {
        BackupSchedule schedule = host.settings().schedule();
        Optional<Instant> due = schedule.previous(now);
        if (due.isEmpty()) {
            return;
        }
        if (monitor.operations().stream()
                .anyMatch(operation -> operation.running()
                        && operation.kind().equals("backup")
                        && Instant.parse(operation.startedAt()).isAfter(due.get()))) {
            nextPoll = now;
            return;
        }
        if (now.isBefore(nextPoll) && schedule.equals(lastSchedule)) {
            return;
        }
        lastSchedule = schedule;
        nextPoll = now.plus(POLL_INTERVAL);
        List<StoredBackup> scheduled =
                scheduledBy(monitor.view().id(), catalog.list().items());
        if (scheduled.stream().anyMatch(item -> !item.backup().time().isBefore(due.get()))) {
            lastCompleted = due.get();
        }
        if (!host.isLeader()) {
            return;
        }
        if (lastCompleted.isBefore(due.get())
                && (lastAttempt.isBefore(due.get())
                        || lastAttempt.plus(RETRY_DELAY).isBefore(now))) {
            starter.startScheduled(Backup.Kind.scheduled.name(), host.settings().snapshots(), schedule.verify());
            lastAttempt = now;
            nextPoll = now; // A small backup may be complete before the next tick.
        }
        deleteExpired(schedule, scheduled, now);
    }

    /** Returns the backups to which the schedule and its retention apply. */
    static List<StoredBackup> scheduledBy(@Nullable String clusterId, List<StoredBackup> backups) {
        return backups.stream()
                .filter(item -> item.backup().kind() == Backup.Kind.scheduled
                        && item.backup().belongsTo(clusterId))
                .toList();
    }

    /**
     * Deletes expired backups. The limits for backups in the target ignore backups that were not uploaded, so failed
     * uploads cannot empty the target.
     */
    static void deleteExpired(BackupSchedule schedule, List<StoredBackup> scheduled, Instant now) throws IOException {
        Predicate<StoredBackup> inTarget = item -> item.stores().stream().anyMatch(TargetStore.class::isInstance);
        List<Backup> expiredOverall =
                schedule.expired(scheduled.stream().map(StoredBackup::backup).toList(), now);
        List<Backup> expiredInTarget = schedule.expired(
                scheduled.stream().filter(inTarget).map(StoredBackup::backup).toList(), now);
        // Newer SQL dumps must not displace the last backup from which a rebuild can start.
        Optional<StoredBackup> newestSeed = scheduled.stream()
                .filter(inTarget.and(item -> item.backup().canSeedRebuild()))
                .findFirst();
        for (StoredBackup item : scheduled) {
            if ((inTarget.test(item) ? expiredInTarget : expiredOverall).contains(item.backup())
                    && !newestSeed.equals(Optional.of(item))) {
                item.delete();
            }
        }
    }
}
