package io.shareddb.api.admin.backup;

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
 * Keeps the most recent read-only instance running for a while, so that the next query or the restore after a preview
 * can reuse it. Thread-safe.
 */
final class PastStateCache {
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final PastStates states;
    private final Map<String, Entry> entries = new HashMap<>(); // Guarded by this.

    /** One use of a cached instance. The {@code reader} account has read access to it. */
    record Lease(PastState state, Credentials reader, Runnable release) implements AutoCloseable {
        @Override
        public void close() {
            release.run();
        }
    }

    private static final class Entry {
        private final ReentrantLock building = new ReentrantLock();
        private volatile @Nullable Lease built;
        private int users; // Guarded by the cache.
        private long releasedNanos; // Guarded by the cache.
    }

    PastStateCache(PastStates states) {
        this.states = states;
    }

    /** Leases the instance for {@code point}. Blocks while this thread or another one builds the instance. */
    Lease lease(RestorePoint point, Job job) throws IOException, InterruptedException {
        Entry entry = enter(point.label());
        try {
            dropIdle(0);
            entry.building.lockInterruptibly();
            try {
                return build(entry, point, job);
            } finally {
                entry.building.unlock();
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            leave(entry);
            throw e;
        }
    }

    private Lease build(Entry entry, RestorePoint point, Job job) throws IOException, InterruptedException {
        Lease built = entry.built;
        if (built != null && built.state().engine().alive()) {
            return built;
        }
        drop(entry);
        PastState state = states.build(point, job);
        try {
            built = new Lease(
                    state, state.engine().addAccount("shareddb_reader", "SELECT, SHOW VIEW"), () -> leave(entry));
            state.engine().execute("SET GLOBAL TRANSACTION READ ONLY");
        } catch (EngineException e) {
            state.close();
            throw e;
        }
        entry.built = built;
        return built;
    }

    private synchronized Entry enter(String label) {
        Entry entry = entries.computeIfAbsent(label, key -> new Entry());
        entry.users++;
        return entry;
    }

    private synchronized void leave(Entry entry) {
        entry.users--;
        entry.releasedNanos = System.nanoTime();
    }

    void dropExpired() {
        dropIdle(KEEP_NANOS);
    }

    /** Closes the instances that have been unused for at least {@code nanos} nanoseconds. */
    void dropIdle(long nanos) {
        List<Entry> idle;
        synchronized (this) {
            idle = entries.values().stream()
                    .filter(entry -> entry.users == 0 && System.nanoTime() - entry.releasedNanos >= nanos)
                    .toList();
            entries.values().removeAll(idle);
        }
        idle.forEach(PastStateCache::drop);
    }

    private static void drop(Entry entry) {
        Optional.ofNullable(entry.built).ifPresent(built -> built.state().close());
    }
}
