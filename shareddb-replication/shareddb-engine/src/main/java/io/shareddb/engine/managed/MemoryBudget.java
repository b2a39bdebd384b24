package io.shareddb.engine.managed;

import com.sun.management.OperatingSystemMXBean;
import io.shareddb.engine.EngineException;
import java.lang.management.ManagementFactory;

/**
 * Divides a node's memory. The operator and the live engine keep their shares even while they use less, and scratch
 * engines reserve parts of the remainder. All amounts are in MiB. Thread-safe.
 */
public final class MemoryBudget {
    private static final long OPERATOR_HEAP = 384;
    private static final long OPERATOR_OVERHEAD = 128;
    /** The live engine's cache gets a share of only the memory above this amount. */
    private static final long SMALL_NODE = 1024;
    /** InnoDB allocates its buffer pool in chunks of this size. */
    private static final long CACHE_STEP = 128;
    /** A larger scratch cache takes at most half of the free memory, so that one branch does not prevent a restore. */
    private static final long LARGE_CACHE = 512;

    private final long limit;
    private final long operator;
    private long liveCache; // Guarded by this.
    private long reserved; // Guarded by this.

    /**
     * The needs of a scratch engine.
     *
     * @param overhead the memory beside the cache, which the live engine needs too
     */
    public record Demand(int overhead, int minCache, int preferredCache) {}

    MemoryBudget(long limit, long maxHeap, long liveCache) {
        this.limit = limit;
        this.operator = Math.min(maxHeap, OPERATOR_HEAP) + OPERATOR_OVERHEAD;
        this.liveCache = liveCache;
    }

    /** Creates the budget of a node in this process. {@code liveCache} is 0 if the node has no managed engine. */
    public MemoryBudget(long liveCache) {
        this(systemLimit(), Runtime.getRuntime().maxMemory() >> 20, liveCache);
    }

    /** Returns the limit of the container, or else the memory of the machine. */
    public static long systemLimit() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize() >> 20;
    }

    /** Returns the live engine's cache size, given the family's {@code share} from 0 to 1 and its default size. */
    public static long sizeLiveCache(long limit, double share, int defaultCache) {
        long spare = (long) ((limit - SMALL_NODE) * share);
        return Math.max(Math.min(defaultCache, limit / 4), spare / CACHE_STEP * CACHE_STEP);
    }

    /** Returns the largest cache that the live engine can have, given the memory that it needs beside the cache. */
    public long maxLiveCache(int overhead) {
        return limit - operator - overhead;
    }

    /** Records that the live engine's cache has a new size. */
    public synchronized void resizeLiveCache(long size) {
        liveCache = size;
    }

    public synchronized boolean fits(Demand demand) {
        return free(demand) >= demand.overhead() + demand.minCache();
    }

    /**
     * Reserves memory for a scratch engine, and shrinks its cache if necessary.
     *
     * @throws EngineException if even the smallest cache does not fit; the message names the amounts
     */
    public synchronized Reservation reserve(Demand demand) {
        long free = free(demand);
        long needed = (long) demand.overhead() + demand.minCache();
        if (free < needed) {
            throw new EngineException("a scratch engine needs " + needed + " MiB of memory, but this node can spare "
                    + Math.max(0, free) + " of its " + limit + " MiB; raise the memory limit or lower ENGINE_MEMORY"
                    + (reserved > 0 ? ", or end the branches and operations that hold " + reserved + " MiB" : ""));
        }
        long share = Math.min(free - demand.overhead(), Math.max(LARGE_CACHE, free / 2));
        int cache = (int) Math.min(demand.preferredCache(), share);
        reserved += demand.overhead() + cache;
        return new Reservation(cache, () -> release(demand.overhead() + cache));
    }

    private long free(Demand demand) {
        long liveEngine = liveCache == 0 ? 0 : Math.max(liveCache, demand.minCache()) + demand.overhead();
        return limit - operator - liveEngine - reserved;
    }

    private synchronized void release(int amount) {
        reserved -= amount;
    }

    /** The memory of one scratch engine. Its owner closes it exactly once, after the engine has stopped. */
    public record Reservation(int cache, Runnable release) implements AutoCloseable {
        @Override
        public void close() {
            release.run();
        }
    }
}
