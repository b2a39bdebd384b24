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

/** Keeps the last read-only state for a while, for the restore after a preview and for the next query. Thread-safe. */
final class PastStateCache {
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final PastStates states;
    private final Map<String, Entry> entries = new HashMap<>(); // guarded by this

    /** One use of a state; {@code reader} may select from it. */
    record Lease(PastState state, Credentials reader, Runnable release) implements AutoCloseable {
        @Override
        public void close() {
            release.run();
        }
    }

    private static final class Entry {
        private final ReentrantLock building = new ReentrantLock();
        private volatile @Nullable Lease built;
        private int users; // guarded by the cache
        private long releasedNanos; // guarded by the cache
    }

    PastStateCache(PastStates states) {
        this.states = states;
    }

    /** Blocks while the state is built, here or by another thread. */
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

    /** Ends the states that nobody has used for that long. */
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
