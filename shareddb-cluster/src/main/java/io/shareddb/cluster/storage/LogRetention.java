package io.shareddb.cluster.storage;

import io.shareddb.log.LogSegment;
import java.util.List;

/** Determines which log segments exceed the retention limits. Stateless. */
final class LogRetention {
    /**
     * The active segment and its predecessor are always kept, so that a follower can catch up after a brief absence.
     */
    private static final int NEWEST = 2;

    private LogRetention() {}

    static long bytes(List<LogSegment> segments) {
        return segments.stream().mapToLong(LogSegment::bytes).sum();
    }

    /**
     * Returns the index of the last entry that may be dropped, or 0 if all entries are retained.
     *
     * @param segments the log segments, oldest first
     * @param old the index of the last entry that exceeds the maximum age, or 0 for none
     * @param pressed whether disk space is so low that no history is kept beyond the required minimum
     */
    static long lastToDrop(List<LogSegment> segments, StorageLimits limits, long old, boolean pressed) {
        long left = bytes(segments);
        long allowed = pressed ? 0 : limits.logBytes();
        long drop = 0;
        for (int i = 0; i + NEWEST < segments.size(); i++) {
            long last = segments.get(i + 1).firstIndex() - 1;
            if (left <= allowed && last > old) {
                break;
            }
            left -= segments.get(i).bytes();
            drop = last;
        }
        return drop;
    }
}
