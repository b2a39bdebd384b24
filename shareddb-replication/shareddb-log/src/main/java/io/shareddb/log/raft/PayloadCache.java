package io.shareddb.log.raft;

import io.shareddb.log.segment.SegmentLog;
import java.util.ArrayDeque;

/** Keeps the payloads of the newest entries in memory, up to a size limit. Log thread only. */
final class PayloadCache {
    private final long maxBytes;
    private final SegmentLog segments;
    private final ArrayDeque<EntryData> entries = new ArrayDeque<>();
    private long cachedBytes;

    PayloadCache(long maxBytes, SegmentLog segments) {
        this.maxBytes = maxBytes;
        this.segments = segments;
    }

    /**
     * Adds an entry, and evicts the oldest payloads while the cache is over its limit. A payload is evicted only after
     * it has been written to disk.
     */
    void add(EntryData entry) {
        entries.add(entry);
        cachedBytes += entry.length();
        while (cachedBytes > maxBytes) {
            EntryData oldest = entries.peek();
            if (oldest == null || oldest.position().index() > segments.writtenIndex()) {
                return;
            }
            entries.remove();
            cachedBytes -= oldest.length();
            oldest.evict();
        }
    }
}
