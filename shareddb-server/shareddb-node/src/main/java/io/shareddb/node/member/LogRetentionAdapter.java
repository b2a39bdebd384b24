package io.shareddb.node.member;

import io.shareddb.cluster.storage.StorageManager;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.spi.EngineReplication;
import io.shareddb.log.LogSegment;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.io.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies retention to a node's log and, on the leader, to its engine's own replication log. Thread-safe; performs file
 * I/O.
 */
final class LogRetentionAdapter implements StorageManager.History, AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(LogRetentionAdapter.class);

    private static final Duration STUCK_THRESHOLD = Duration.ofSeconds(3);

    private final ReplicatedLog log;
    private final LogHistory history;
    private final Optional<EngineReplication> engine;
    private final ExecutorService trimmer;
    private final AtomicBoolean trimming = new AtomicBoolean();
    private volatile long trimmingSinceNanos;

    /**
     * Creates an adapter for the given log and engine.
     *
     * @param engine empty if the node has no managed engine
     */
    LogRetentionAdapter(String nodeName, ReplicatedLog log, LogHistory history, Optional<EngineReplication> engine) {
        this.log = log;
        this.history = history;
        this.engine = engine;
        this.trimmer = Executors.newSingleThreadExecutor(DaemonThreads.factory(nodeName + "-trimmer"));
    }

    @Override
    public List<LogSegment> segments() {
        return log.segments();
    }

    @Override
    public void release(long seq, long lastIndex) {
        history.compact(seq, lastIndex);
    }

    /** Trims the engine's log on a separate thread, because an engine with a full disk blocks until space is freed. */
    @Override
    public void trimEngine() {
        if (engine.isPresent() && trimming.compareAndSet(false, true)) {
            trimmingSinceNanos = System.nanoTime();
            trimmer.execute(() -> trim(engine.get()));
        }
    }

    private void trim(EngineReplication replication) {
        try {
            replication.trimEngineLog();
        } catch (EngineException e) {
            logger.debug("cannot trim the engine's log yet: {}", e.toString());
        } finally {
            trimming.set(false);
        }
    }

    /**
     * Returns whether the engine is too busy even to list its log files. This happens while it writes a very large
     * transaction or waits for disk space.
     */
    @Override
    public boolean isEngineStuck() {
        long startNanos = trimmingSinceNanos;
        return trimming.get() && System.nanoTime() - startNanos > STUCK_THRESHOLD.toNanos();
    }

    /** Stops trimming the engine's log. */
    @Override
    public void close() {
        trimmer.shutdownNow();
    }
}
