package io.shareddb.cluster.storage;

import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the free disk space with the limits and logs each change of level. One thread polls; the results can be read
 * from any thread.
 */
final class DiskSpaceMonitor {
    private static final Logger log = LoggerFactory.getLogger(DiskSpaceMonitor.class);

    /** The free space must exceed a limit by 10% before the level improves, which prevents flapping. */
    private static final double HYSTERESIS_FACTOR = 1.1;

    private static final long MEGABYTE = 1_000_000;

    private final String nodeName;
    private final NodeDisk disk;
    private final StorageLimits limits;
    private boolean pollFailing;
    private volatile DiskLevel level = DiskLevel.OK;
    private volatile NodeDisk.State state = new NodeDisk.State(Long.MAX_VALUE, Long.MAX_VALUE);

    DiskSpaceMonitor(String nodeName, NodeDisk disk, StorageLimits limits) {
        this.nodeName = nodeName;
        this.disk = disk;
        this.limits = limits;
    }

    DiskLevel level() {
        return level;
    }

    NodeDisk.State state() {
        return state;
    }

    /** Returns the human-readable reason why the disk accepts no writes. Meaningful only while it accepts none. */
    String describeProblem() {
        NodeDisk.State current = state;
        return current.failure()
                .map(failure -> "cannot be written: " + failure)
                .orElseGet(() -> (current.freeBytes() < MEGABYTE ? "is full: " : "is nearly full: ")
                        + describeSpace(current) + " free (DISK_REFUSE=" + limits.refuseBytes() / MEGABYTE + " MB)");
    }

    private static String describeSpace(NodeDisk.State state) {
        return state.freeBytes() / MEGABYTE + " MB of " + state.totalBytes() / MEGABYTE + " MB";
    }

    /** Updates the state and the level. If the disk cannot be queried, both keep their previous values. */
    void poll() {
        NodeDisk.State current;
        try {
            current = disk.poll();
        } catch (IOException e) {
            if (!pollFailing) {
                log.warn("{} cannot determine the free disk space: {}", nodeName, FailureText.of(e));
            }
            pollFailing = true;
            return;
        }
        pollFailing = false;
        state = current;
        DiskLevel before = level;
        DiskLevel after = current.failure().isPresent() ? DiskLevel.FAILED : levelFor(before, current.freeBytes());
        level = after;
        if (after != before) {
            logLevelChange(before, after, current);
        }
    }

    boolean isLogDiskLow() {
        return level != DiskLevel.OK && levelFor(level, disk.logFreeBytes()) != DiskLevel.OK;
    }

    private DiskLevel levelFor(DiskLevel before, long freeBytes) {
        if (freeBytes < limits.refuseBytes() * (before == DiskLevel.REFUSE ? HYSTERESIS_FACTOR : 1)) {
            return DiskLevel.REFUSE;
        }
        boolean warned = before == DiskLevel.WARN || before == DiskLevel.REFUSE;
        return freeBytes < limits.warnBytes() * (warned ? HYSTERESIS_FACTOR : 1) ? DiskLevel.WARN : DiskLevel.OK;
    }

    private void logLevelChange(DiskLevel before, DiskLevel after, NodeDisk.State current) {
        String space = describeSpace(current);
        switch (after) {
            case OK -> log.info("the disk of {} is writable again: {} free", nodeName, space);
            case WARN ->
                log.warn(
                        "{} has {} free (DISK_WARN={} MB): {}",
                        nodeName,
                        space,
                        limits.warnBytes() / MEGABYTE,
                        !before.acceptsWrites()
                                ? "writes are accepted again"
                                : "writes are refused below " + limits.refuseBytes() / MEGABYTE + " MB");
            case REFUSE ->
                log.error(
                        "the disk of {} {}: this node stores no writes until space is freed",
                        nodeName,
                        describeProblem());
            case FAILED ->
                log.error("the disk of {} {}; replace the disk if the failure persists", nodeName, describeProblem());
        }
    }
}
