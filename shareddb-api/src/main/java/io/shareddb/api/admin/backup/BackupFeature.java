package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.archive.ArchiveHost;
import io.shareddb.api.admin.backup.archive.ContinuousArchive;
import io.shareddb.api.admin.backup.archive.KnownTarget;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCatalog;
import io.shareddb.api.admin.backup.store.DirectoryStore;
import io.shareddb.api.admin.backup.store.StoredBackup;
import io.shareddb.api.admin.backup.store.TargetStore;
import io.shareddb.api.admin.monitor.ArchiveStatus;
import io.shareddb.api.admin.monitor.BackupStatus;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.operation.OperationRegistry;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.settings.Configuration;
import io.shareddb.cluster.member.Membership;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.io.ClockWatch;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.IdleDetector;
import io.shareddb.log.io.RepeatedTask;
import io.shareddb.log.position.LogMark;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides backups, restores, branches and point-in-time queries on one node. Thread-safe. */
public final class BackupFeature implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackupFeature.class);
    private static final Duration TICK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration UPLOAD_RETRY_INTERVAL = Duration.ofSeconds(5);
    /** The time for which a base backup that was not uploaded, or that failed its verification, delays the next one. */
    private static final Duration MAX_BASE_WAIT = Duration.ofDays(1);

    private static final int MAX_FAILED_BASES = 2;
    private static final String BASE_BACKUP = "base";

    private final BackupHost host;
    private final ClusterMonitor monitor;
    private final BackupJob.Runner jobs;
    private final BackupCatalog catalog;
    private final RestorePointResolver resolver;
    private final PointInTimeInstances instances;
    private final PointInTimeCache cache;
    private final BackupRecorder recorder;
    private final Backups backups;
    private final Restores restores;
    private final Branches branches;
    private final BackupStarter starter;
    private final BackupScheduler scheduler;
    private final Verifications verifications;
    private final Optional<ContinuousArchive> archive;
    private final ScheduledExecutorService executor =
            Executors.newScheduledThreadPool(5, DaemonThreads.factory("backups"));

    /** Deletes the files that an earlier process left, and starts the schedule. */
    public BackupFeature(BackupHost host, ClusterMonitor monitor, NodeRequests nodes, OperationRegistry operations) {
        this.host = host;
        this.monitor = monitor;
        DirectoryStore directory =
                new DirectoryStore(monitor.localMember().name(), host.settings().directory());
        deleteLeftovers(host, directory);
        jobs = new BackupJob.Runner(host.scratchDirectory(), host::reserveBytes);
        BackupHost.BackupSettings settings = host.settings();
        archive = settings.target()
                .map(objects -> new ContinuousArchive(
                        objects, settings.codec(), settings.archiveDelay(), new ArchivingNode(operations)));
        catalog = new BackupCatalog(directory, archive.map(ContinuousArchive::target), nodes, monitor::name);
        resolver = new RestorePointResolver(host, catalog, () -> monitor.view().id());
        instances = new PointInTimeInstances(host, resolver, this::closeIdleInstances);
        cache = new PointInTimeCache(instances);
        recorder = new BackupRecorder(host.store(), monitor);
        backups = new Backups(host, catalog, resolver, instances, monitor, recorder, archive);
        restores = new Restores(host, resolver, instances, cache, backups, monitor);
        branches = new Branches(instances, directory.name());
        starter = new BackupStarter(backups, recorder, jobs, monitor, nodes, operations);
        verifications = new Verifications(host, backups, recorder, catalog, jobs, monitor, operations);
        ClockWatch clock = new ClockWatch(System::currentTimeMillis, System::nanoTime);
        scheduler = new BackupScheduler(host, catalog, monitor, starter);
        RepeatedTask.schedule(executor, monitor.idleDetector(), TICK_INTERVAL, "complete a restore", restores::recover);
        RepeatedTask.schedule(executor, monitor.idleDetector(), TICK_INTERVAL, "store the results of backups", () -> {
            monitor.setBackupsScheduled(!host.settings().schedule().times().isEmpty());
            recorder.adoptEarlierBackups(directory);
            recorder.save();
        });
        RepeatedTask.schedule(executor, monitor.idleDetector(), TICK_INTERVAL, "run the backup schedule", () -> {
            long step = clock.poll().toSeconds();
            if (step != 0) {
                String text = "The clock of " + directory.name() + " stepped by " + step + " s";
                monitor.recordEvent("node", "warn", null, text, "Restore states near the step by sequence number.");
            }
            branches.deleteExpired();
            cache.evictExpired();
            scheduler.tick(Instant.now(), archive.flatMap(ContinuousArchive::protection));
        });
        RepeatedTask.schedule(
                executor,
                monitor.idleDetector(),
                TICK_INTERVAL,
                "record the target",
                () -> archiveStatus()
                        .filter(status -> status.toSeq() != null)
                        .ifPresent(status -> new KnownTarget(status.target()).write(host.store())));
        archive.ifPresent(this::startArchive);
    }

    private void closeIdleInstances() {
        cache.evictIdle(0);
    }

    private void startArchive(ContinuousArchive started) {
        started.start();
        monitor.watchArchive(() -> verifications.statusOf(started));
        IdleDetector idle = monitor.idleDetector();
        RepeatedTask.schedule(executor, idle, TICK_INTERVAL, "maintain the archive", started::maintain);
        RepeatedTask.schedule(
                executor,
                idle,
                UPLOAD_RETRY_INTERVAL,
                "upload a backup",
                () -> backups.resumeUploads(started.target()));
        RepeatedTask.schedule(executor, idle, TICK_INTERVAL, "delete archived log", started::prune);
        RepeatedTask.schedule(
                executor, idle, TICK_INTERVAL, "verify a backup", () -> verifications.startIfDue(started));
    }

    /** Archives the rest of the log, and stops archiving. Call this method before the log closes. */
    public void stopArchiving() {
        archive.ifPresent(ContinuousArchive::close);
    }

    private static void deleteLeftovers(BackupHost host, DirectoryStore directory) {
        try {
            host.deleteScratchLeftovers();
            directory.deleteUnfinished();
        } catch (IOException | EngineException e) {
            log.warn("cannot delete the files of unfinished backups and restores: {}", FailureText.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Requests a backup that contains the transaction {@code seq}, which restores cannot replay. Does not block. */
    public void requireAfterSchemaChange(long seq) {
        scheduler.requireAfterSchemaChange(seq);
    }

    /** Returns whether a backup is a snapshot by default. */
    public boolean prefersSnapshots() {
        return host.settings().snapshots();
    }

    /** Returns the state of the archive as the leader has reported it, if there is a backup target. */
    public Optional<ArchiveStatus> archiveStatus() {
        return monitor.archiveStatus();
    }

    /** Returns the last success and the last failure of backups on any node. */
    public BackupStatus status() {
        return monitor.backupStatus();
    }

    public BackupSchedule schedule() {
        return host.settings().schedule();
    }

    /** Fails with status 501 if the engine family does not support restores. */
    public void requireRestoreSupport() {
        var _ = host.restoreEngine();
    }

    /** Fails with a {@link ProblemException} if this node cannot run scratch engines. */
    public void requireScratchProgram() {
        var _ = host.scratchProgram();
    }

    public BackupJob.Runner jobs() {
        return jobs;
    }

    public BackupCatalog catalog() {
        return catalog;
    }

    public RestorePointResolver resolver() {
        return resolver;
    }

    public Backups backups() {
        return backups;
    }

    public Restores restores() {
        return restores;
    }

    public Branches branches() {
        return branches;
    }

    public BackupStarter starter() {
        return starter;
    }

    public Verifications verifications() {
        return verifications;
    }

    /** Returns a source of read-only sessions on the data as of a sequence number, a time or a backup. */
    public SqlConnections connectionsAt(String pointInTime) {
        return new PointInTimeConnections(pointInTime, monitor.localMember().name(), host, jobs, resolver, cache);
    }

    @Override
    public void close() {
        recorder.onShutdown();
        stopArchiving();
        executor.shutdownNow();
        instances.close();
    }

    private final class ArchivingNode implements ArchiveHost {
        private final OperationRegistry operations;

        ArchivingNode(OperationRegistry operations) {
            this.operations = operations;
        }

        @Override
        public boolean isLeader() {
            return host.isLeader();
        }

        @Override
        public Optional<String> knownTarget() {
            return KnownTarget.read(host.store());
        }

        @Override
        public Membership membership() {
            return host.membership();
        }

        @Override
        public Configuration configuration() {
            return host.configuration();
        }

        @Override
        public LogHistory history() {
            return host.history();
        }

        @Override
        public LogMark.Relation relationTo(LogMark mark) throws InterruptedException {
            return resolver.relationTo(mark);
        }

        @Override
        public Optional<EngineKind> engineKind() {
            return host.engineKind();
        }

        @Override
        public void awaitCaptured() {
            host.backupEngine().awaitCaptured();
        }

        @Override
        public boolean isBackupRunning() {
            return monitor.isRunningOnPeer("backup")
                    || operations.all().stream()
                            .anyMatch(operation ->
                                    operation.running() && operation.kind().equals("backup"));
        }

        @Override
        public boolean startBaseBackup(Instant neededSince) {
            if (starter.awaitsFollower() || hasUnusableBases(neededSince)) {
                return false;
            }
            // Verifications checks this backup once it is in the target, and does so again after an interruption.
            starter.startScheduled(BASE_BACKUP, /* snapshot= */ true, /* verify= */ false);
            return true;
        }

        /** Further backups would only fill the disks while uploads or verifications keep failing. */
        private boolean hasUnusableBases(Instant neededSince) {
            List<StoredBackup> recent = catalog.list().items().stream()
                    .filter(item -> isRecentBase(item.backup()))
                    .toList();
            boolean awaitsUpload = recent.stream()
                    .filter(item -> item.backup().time().isAfter(neededSince))
                    .anyMatch(item -> item.stores().stream().noneMatch(TargetStore.class::isInstance));
            long failed = recent.stream()
                    .filter(item -> item.backup().verification().failed())
                    .count();
            return awaitsUpload || failed >= MAX_FAILED_BASES;
        }

        private boolean isRecentBase(Backup backup) {
            return backup.name().equals(BASE_BACKUP)
                    && backup.belongsTo(monitor.view().id())
                    && Duration.between(backup.time(), Instant.now()).abs().compareTo(MAX_BASE_WAIT) < 0;
        }

        @Override
        public void recordEvent(String level, String text, String detail) {
            monitor.recordEvent("backup", level, null, text, detail);
        }
    }
}
