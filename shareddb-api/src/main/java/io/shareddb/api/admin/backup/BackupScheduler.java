package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.archive.ContinuousArchive.Protection;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCatalog;
import io.shareddb.api.admin.backup.store.StoredBackup;
import io.shareddb.api.admin.backup.store.TargetStore;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
    private Optional<Protection> lastProtection = Optional.empty();
    private Instant nextPoll = Instant.MIN;
    private Instant lastCompleted = Instant.MIN;
    private Instant lastAttempt = Instant.MIN;

    BackupScheduler(BackupHost host, BackupCatalog catalog, ClusterMonitor monitor, BackupStarter starter) {
        this.host = host;
        this.catalog = catalog;
        this.monitor = monitor;
        this.starter = starter;
    }

    void tick(Instant now, Optional<Protection> protection) throws IOException {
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
        if (now.isBefore(nextPoll) && schedule.equals(lastSchedule) && protection.equals(lastProtection)) {
            return;
        }
        lastSchedule = schedule;
        lastProtection = protection;
        nextPoll = now.plus(POLL_INTERVAL);
        List<StoredBackup> backups = catalog.list().items();
        String cluster = String.valueOf(monitor.view().id());
        if (scheduledBy(Set.of(cluster), backups).stream()
                .anyMatch(item -> !item.backup().time().isBefore(due.get()))) {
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
        Set<String> clusters = new HashSet<>(host.membership().replaces());
        clusters.add(cluster);
        protection.map(Protection::clusters).ifPresent(clusters::addAll);
        deleteExpired(schedule, clusters, backups, protection, now);
    }

    /** Returns the backups to which the schedule and its retention apply. */
    private static List<StoredBackup> scheduledBy(Set<String> clusters, List<StoredBackup> backups) {
        return backups.stream()
                .filter(item -> item.backup().kind() == Backup.Kind.scheduled
                        && clusters.stream().anyMatch(item.backup()::belongsTo))
                .toList();
    }

    /**
     * Deletes expired backups. The limits for backups in the target ignore backups that were not uploaded, so failed
     * uploads cannot empty the target. The target loses nothing without a {@code protection}.
     */
    static void deleteExpired(
            BackupSchedule schedule,
            Set<String> clusters,
            List<StoredBackup> all,
            Optional<Protection> protection,
            Instant now)
            throws IOException {
        List<StoredBackup> scheduled = scheduledBy(clusters, all);
        Predicate<StoredBackup> inTarget = item -> item.stores().stream().anyMatch(TargetStore.class::isInstance);
        List<Backup> expiredOverall =
                schedule.expired(scheduled.stream().map(StoredBackup::backup).toList(), now);
        List<Backup> expiredInTarget = schedule.expired(
                scheduled.stream().filter(inTarget).map(StoredBackup::backup).toList(), now);
        List<Backup> listed =
                all.stream().filter(inTarget).map(StoredBackup::backup).toList();
        for (StoredBackup item : scheduled) {
            boolean spare = protection
                    .filter(known -> known.canSpare(item.backup(), listed))
                    .isPresent();
            if (inTarget.test(item)
                    ? spare && expiredInTarget.contains(item.backup())
                    : expiredOverall.contains(item.backup())) {
                item.delete();
            }
        }
    }
}
