package io.shareddb.cluster.storage;

import io.shareddb.cluster.peer.DiskLevel;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the free disk space with the limits and logs each change of level. One thread polls; the results can be read
 * from any thread.
 */
final class DiskWatch {
    private static final Logger log = LoggerFactory.getLogger(DiskWatch.class);

    /** The free space must exceed a limit by 10% before the level improves, which prevents flapping. */
    private static final double BACK = 1.1;

    private static final long MEGABYTE = 1_000_000;

    private final String node;
    private final NodeDisk source;
    private final StorageLimits limits;
    private boolean failing;
    private volatile DiskLevel level = DiskLevel.OK;
    private volatile NodeDisk.State state = new NodeDisk.State(Long.MAX_VALUE, Long.MAX_VALUE);

    DiskWatch(String node, NodeDisk source, StorageLimits limits) {
        this.node = node;
        this.source = source;
        this.limits = limits;
    }

    DiskLevel level() {
        return level;
    }

    NodeDisk.State state() {
        return state;
    }

    /** Returns the human-readable reason why the disk accepts no writes. Meaningful only while it accepts none. */
    String trouble() {
        NodeDisk.State now = state;
        return now.failure()
                .map(failure -> "cannot be written: " + failure)
                .orElseGet(() -> (now.freeBytes() < MEGABYTE ? "is full: " : "is nearly full: ") + room(now)
                        + " free (DISK_REFUSE=" + limits.refuseBytes() / MEGABYTE + " MB)");
    }

    private static String room(NodeDisk.State state) {
        return state.freeBytes() / MEGABYTE + " MB of " + state.totalBytes() / MEGABYTE + " MB";
    }

    /** Updates the state and the level. If the disk cannot be queried, both keep their previous values. */
    void look() {
        NodeDisk.State now;
        try {
            now = source.look();
        } catch (IOException e) {
            if (!failing) {
                log.warn("{} cannot determine the free disk space: {}", node, FailureText.of(e));
            }
            failing = true;
            return;
        }
        failing = false;
        state = now;
        DiskLevel before = level;
        DiskLevel after = now.failure().isPresent() ? DiskLevel.FAILED : judge(before, now.freeBytes());
        level = after;
        if (after != before) {
            say(before, after, now);
        }
    }

    private DiskLevel judge(DiskLevel before, long free) {
        if (free < limits.refuseBytes() * (before == DiskLevel.REFUSE ? BACK : 1)) {
            return DiskLevel.REFUSE;
        }
        boolean warned = before == DiskLevel.WARN || before == DiskLevel.REFUSE;
        return free < limits.warnBytes() * (warned ? BACK : 1) ? DiskLevel.WARN : DiskLevel.OK;
    }

    private void say(DiskLevel before, DiskLevel after, NodeDisk.State now) {
        String room = room(now);
        switch (after) {
            case OK -> log.info("the disk of {} is writable again: {} free", node, room);
            case WARN ->
                log.warn(
                        "{} has {} free (DISK_WARN={} MB): {}",
                        node,
                        room,
                        limits.warnBytes() / MEGABYTE,
                        !before.takesWrites()
                                ? "writes are accepted again"
                                : "writes are refused below " + limits.refuseBytes() / MEGABYTE + " MB");
            case REFUSE ->
                log.error("the disk of {} {}: this node stores no writes until space is freed", node, trouble());
            case FAILED -> log.error("the disk of {} {}; replace the disk if the failure persists", node, trouble());
        }
    }
}
