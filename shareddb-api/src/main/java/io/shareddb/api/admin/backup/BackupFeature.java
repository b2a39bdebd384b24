package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.store.BackupCatalog;
import io.shareddb.api.admin.backup.store.DirectoryStore;
import io.shareddb.api.admin.backup.store.S3Store;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.operation.OperationRegistry;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.RepeatedTask;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides backups, restores, branches and point-in-time queries on one node. Thread-safe. */
public final class BackupFeature implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackupFeature.class);
    private static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    private final BackupHost host;
    private final ClusterMonitor monitor;
    private final BackupJob.Runner jobs;
    private final BackupCatalog catalog;
    private final RestorePointResolver resolver;
    private final PointInTimeInstances instances;
    private final PointInTimeCache cache;
    private final Backups backups;
    private final Restores restores;
    private final Branches branches;
    private final BackupStarter starter;
    private final ScheduledExecutorService executor =
            Executors.newScheduledThreadPool(2, DaemonThreads.factory("backups"));

    /** Deletes the files that an earlier process left, and starts the schedule. */
    public BackupFeature(BackupHost host, ClusterMonitor monitor, NodeRequests nodes, OperationRegistry operations) {
        this.host = host;
        this.monitor = monitor;
        DirectoryStore directory =
                new DirectoryStore(monitor.localMember().name(), host.settings().directory());
        deleteLeftovers(host, directory);
        jobs = new BackupJob.Runner(host.scratchDirectory(), host::reserveBytes);
        catalog = new BackupCatalog(directory, host.settings().bucket().map(S3Store::new), nodes, monitor::name);
        resolver = new RestorePointResolver(host, catalog, () -> monitor.view().id());
        instances = new PointInTimeInstances(host, resolver);
        cache = new PointInTimeCache(instances);
        backups = new Backups(host, catalog, resolver, instances, monitor);
        restores = new Restores(host, resolver, instances, cache, backups, monitor);
        branches = new Branches(instances, directory.name());
        starter = new BackupStarter(backups, jobs, monitor, nodes, operations);
        BackupScheduler scheduler = new BackupScheduler(host, catalog, monitor, starter);
        RepeatedTask.schedule(executor, monitor.idleDetector(), TICK_INTERVAL, "complete a restore", restores::recover);
        RepeatedTask.schedule(executor, monitor.idleDetector(), TICK_INTERVAL, "run the backup schedule", () -> {
            branches.deleteExpired(Instant.now());
            cache.evictExpired();
            scheduler.tick(Instant.now());
        });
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

    public BackupSchedule schedule() {
        return host.settings().schedule();
    }

    /** Fails with status 501 if the engine family does not support restores. */
    public void requireRestoreSupport() {
        var unused = host.restoreEngine();
    }

    /** Fails with a {@link ProblemException} if this node cannot run scratch engines. */
    public void requireScratchProgram() {
        var unused = host.scratchProgram();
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

    /** Returns a source of read-only sessions on the data as of a sequence number, a time or a backup. */
    public SqlConnections connectionsAt(String pointInTime) {
        return new PointInTimeConnections(pointInTime, monitor.localMember().name(), host, jobs, resolver, cache);
    }

    @Override
    public void close() {
        executor.shutdownNow();
        instances.close();
    }
}
