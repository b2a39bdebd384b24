package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.PointInTimeInstances.PointInTimeInstance;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the most recent read-only instance running for a while, so that the next query, or the restore that follows a
 * preview, can reuse it. Thread-safe.
 */
final class PointInTimeCache {
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final PointInTimeInstances instances;
    private final Map<String, Entry> entries = new HashMap<>(); // Guarded by this.

    /** One use of a cached instance. The {@code reader} account has read access to it. */
    record Lease(PointInTimeInstance instance, Credentials reader, Runnable release) implements AutoCloseable {
        @Override
        public void close() {
            release.run();
        }
    }

    private static final class Entry {
        private final ReentrantLock buildLock = new ReentrantLock();
        private volatile @Nullable Lease built;
        private int referenceCount; // Guarded by the cache.
        private long releasedNanos; // Guarded by the cache.
    }

    PointInTimeCache(PointInTimeInstances instances) {
        this.instances = instances;
    }

    /** Returns whether an instance for {@code point} exists or is being built. */
    synchronized boolean contains(RestorePoint point) {
        return entries.containsKey(point.label());
    }

    /** Leases the instance for {@code point}. Blocks while this thread or another one builds the instance. */
    Lease lease(RestorePoint point, BackupJob job) throws IOException, InterruptedException {
        Entry entry = retain(point.label());
        try {
            evictIdle(0);
            entry.buildLock.lockInterruptibly();
            try {
                return build(entry, point, job);
            } finally {
                entry.buildLock.unlock();
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            release(entry);
            throw e;
        }
    }

    private Lease build(Entry entry, RestorePoint point, BackupJob job) throws IOException, InterruptedException {
        Lease built = entry.built;
        if (built != null && built.instance().engine().isAlive()) {
            return built;
        }
        closeInstance(entry);
        PointInTimeInstance instance = instances.build(point, job);
        try {
            built = new Lease(instance, instance.engine().openForReading(), () -> release(entry));
        } catch (EngineException e) {
            instance.close();
            throw e;
        }
        entry.built = built;
        return built;
    }

    private synchronized Entry retain(String label) {
        Entry entry = entries.computeIfAbsent(label, key -> new Entry());
        entry.referenceCount++;
        return entry;
    }

    private synchronized void release(Entry entry) {
        entry.referenceCount--;
        entry.releasedNanos = System.nanoTime();
    }

    void evictExpired() {
        evictIdle(IDLE_TIMEOUT_NANOS);
    }

    /** Closes the instances that have been unused for at least {@code minIdleNanos} nanoseconds. */
    void evictIdle(long minIdleNanos) {
        List<Entry> idle;
        synchronized (this) {
            idle = entries.values().stream()
                    .filter(entry ->
                            entry.referenceCount == 0 && System.nanoTime() - entry.releasedNanos >= minIdleNanos)
                    .toList();
            entries.values().removeAll(idle);
        }
        idle.forEach(PointInTimeCache::closeInstance);
    }

    private static void closeInstance(Entry entry) {
        Optional.ofNullable(entry.built).ifPresent(built -> built.instance().close());
    }
}
