package io.shareddb.node.member;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.storage.DiskProbe;
import io.shareddb.cluster.storage.ProbedDisk;
import io.shareddb.cluster.storage.StorageManager;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.spi.EngineReplication;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.RepeatedTask;
import io.shareddb.node.lifecycle.Closer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The disk of a member: its probes, the checks of its free space, and the retention of the log. Thread-safe. */
final class MemberStorage implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(MemberStorage.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final MemberContext node;
    private final MemberLog log;
    private final LogRetentionAdapter retention;
    private final ProbedDisk disk;
    private final StorageManager manager;
    private final ScheduledExecutorService thread;

    MemberStorage(
            MemberContext node,
            MemberLog log,
            Optional<EngineReplication> replication,
            Supplier<NodeStatus> status,
            Supplier<List<PeerStatus>> peers,
            Closer opened)
            throws IOException {
        this.node = node;
        this.log = log;
        String name = node.config().nodeName();
        // The administrator of an external engine may need its replication log.
        boolean managed = node.engine().filter(EngineProcess::isManaged).isPresent();
        retention = new LogRetentionAdapter(name, log.raft(), log.history(), replication.filter(_ -> managed));
        disk = opened.register(
                "disk",
                new ProbedDisk(
                        node.layout().diskProbes(),
                        name + "-disk",
                        node.idleDetector(),
                        this::checkFiles,
                        System::nanoTime));
        Path ages = node.layout().history().resolve("ages.json");
        manager = new StorageManager(
                name, disk, node.config().storage(), retention, status, peers, ages, System::nanoTime);
        thread = node.newScheduler("storage");
    }

    DiskProbe disk() {
        return disk;
    }

    StorageManager manager() {
        return manager;
    }

    void start() {
        RepeatedTask.schedule(
                thread, node.idleDetector(), POLL_INTERVAL, "check the disk or apply log retention", manager::poll);
        var _ = thread.submit(this::checkFreeSpace);
    }

    private void checkFreeSpace() {
        try {
            manager.checkFreeSpace();
        } catch (RuntimeException e) {
            logger.warn("cannot check the disk: {}", FailureText.of(e));
        }
        if (manager.wasRecentlyFull()) {
            node.idleDetector().recordActivity();
        }
        // After a shutdown, the rejection ends the repetition.
        var _ = thread.schedule(this::checkFreeSpace, manager.nextCheckDelay().toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Detects deleted log or engine files. A process can keep writing to deleted files, but its commits would not
     * survive a restart.
     */
    private void checkFiles() {
        if (log.isLost()) {
            node.onFailure()
                    .accept(new IOException(
                            node.layout().log() + " was deleted or replaced while the node was running"));
        }
        node.engine().flatMap(EngineProcess::data).ifPresent(DataDirectory::killIfDataIsLost);
    }

    @Override
    public void close() {
        thread.shutdownNow();
        disk.close();
        retention.close();
    }
}
