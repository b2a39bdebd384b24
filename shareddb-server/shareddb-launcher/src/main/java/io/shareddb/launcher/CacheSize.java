package io.shareddb.launcher;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Chooses the size of a managed engine's cache for a node that has a machine or a container to itself. Stateless. */
final class CacheSize {
    /** The memory of the operator, and of the engine outside its cache. */
    private static final long RESERVED_MEGABYTES = 1024;

    /** InnoDB allocates its buffer pool in chunks of this size. */
    private static final long STEP_MEGABYTES = 128;

    private CacheSize() {}

    /** Returns the memory of the machine in MiB, or the limit of the container if it has one. */
    static long availableMegabytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize() >> 20;
    }

    /**
     * Returns the size in MiB.
     *
     * @param share the family's share of the spare memory, from 0 to 1
     * @param minMegabytes the family's small default
     */
    static long choose(long availableMegabytes, double share, int minMegabytes) {
        long spare = (long) ((availableMegabytes - RESERVED_MEGABYTES) * share);
        return Math.max(minMegabytes, spare / STEP_MEGABYTES * STEP_MEGABYTES);
    }
}
