package io.shareddb.node.member;

import io.shareddb.cluster.storage.StorageManager;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.managed.EngineBinlogs;
import io.shareddb.log.LogSegment;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.archive.LogArchive;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies retention to a node's log and, on the leader, to its engine's binlogs. Thread-safe; performs file I/O. */
final class LogRetentionAdapter implements StorageManager.History, AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(LogRetentionAdapter.class);

    private static final Duration STUCK_THRESHOLD = Duration.ofSeconds(3);

    private final ReplicatedLog log;
    private final LogArchive archive;
    private final Optional<MySqlProcess> engine;
    private final ExecutorService trimmer;
    private final AtomicBoolean trimming = new AtomicBoolean();
    private volatile long trimmingSinceNanos;

    /**
     * Creates an adapter for the given log and engine.
     *
     * @param engine empty if the node has no engine
     */
    LogRetentionAdapter(String nodeName, ReplicatedLog log, LogArchive archive, Optional<MySqlProcess> engine) {
        this.log = log;
        this.archive = archive;
        this.engine = engine;
        this.trimmer = Executors.newSingleThreadExecutor(task -> {
            Thread thread = new Thread(task, nodeName + "-binlogs");
            thread.setDaemon(true);
            return thread;
        });
    }

    @Override
    public List<LogSegment> segments() {
        return log.segments();
    }

    @Override
    public long indexBefore(long millis) {
        return archive.indexBefore(millis);
    }

    @Override
    public void release(long seq, long lastIndex) {
        archive.compact(seq, lastIndex);
    }

    /**
     * Purges old binlogs on a separate thread, because an engine with a full disk blocks until space is freed. Skips an
     * external engine, whose owner may need its binlogs.
     */
    @Override
    public void trimEngine() {
        Optional<MySqlProcess> managedEngine = engine.filter(MySqlProcess::isManaged);
        if (managedEngine.isPresent() && trimming.compareAndSet(false, true)) {
            trimmingSinceNanos = System.nanoTime();
            trimmer.execute(() -> trim(managedEngine.get()));
        }
    }

    private void trim(MySqlProcess managedEngine) {
        try {
            EngineBinlogs.purge(managedEngine.access());
        } catch (EngineException e) {
            logger.debug("cannot purge old binlogs yet: {}", e.toString());
        } finally {
            trimming.set(false);
        }
    }

    /**
     * Returns whether the engine is too busy even to list its binlogs. This happens while it writes a very large
     * transaction or waits for disk space.
     */
    boolean isEngineStuck() {
        long startNanos = trimmingSinceNanos;
        return trimming.get() && System.nanoTime() - startNanos > STUCK_THRESHOLD.toNanos();
    }

    /** Stops purging binlogs. */
    @Override
    public void close() {
        trimmer.shutdownNow();
    }
}
