package io.shareddb.cluster.storage;

import io.shareddb.log.LogSegment;
import java.util.List;

/** Determines which log segments exceed the retention limits. Stateless. */
final class LogRetention {
    /**
     * The active segment and its predecessor are always kept, so that a follower can catch up after a brief absence.
     */
    private static final int MIN_RETAINED_SEGMENTS = 2;

    private LogRetention() {}

    static long totalBytes(List<LogSegment> segments) {
        return segments.stream().mapToLong(LogSegment::bytes).sum();
    }

    /**
     * Returns the index of the last entry that may be dropped, or 0 if all entries are retained.
     *
     * @param segments the log segments, oldest first
     * @param lastExpiredIndex the index of the last entry that exceeds the maximum age, or 0 for none
     * @param lowOnSpace whether disk space is so low that no history is kept beyond the required minimum
     */
    static long lastIndexToDrop(
            List<LogSegment> segments, StorageLimits limits, long lastExpiredIndex, boolean lowOnSpace) {
        long remainingBytes = totalBytes(segments);
        long allowedBytes = lowOnSpace ? 0 : limits.logBytes();
        long dropIndex = 0;
        for (int i = 0; i + MIN_RETAINED_SEGMENTS < segments.size(); i++) {
            long lastIndex = segments.get(i + 1).firstIndex() - 1;
            if (remainingBytes <= allowedBytes && lastIndex > lastExpiredIndex) {
                break;
            }
            remainingBytes -= segments.get(i).bytes();
            dropIndex = lastIndex;
        }
        return dropIndex;
    }
}
