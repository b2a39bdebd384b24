package io.shareddb.log.archive;

import io.shareddb.log.archive.encoding.EventCompression;
import java.nio.ByteBuffer;

/**
 * A transaction, or one piece of a large one.
 *
 * @param first it begins the transaction
 * @param last it ends the transaction
 * @param gtid text of the transaction's GTID if first, else empty
 * @param timestampMillis when its capture began, milliseconds since 1970, if first, else 0
 * @param stored {@link #events} as they are in the log: compressed if they are shorter than {@code eventBytes}; not to
 *     be moved or changed
 * @param eventBytes length of the events, at most {@link #MAX_BYTES}
 */
public record Fragment(
        boolean first, boolean last, String gtid, long timestampMillis, ByteBuffer stored, int eventBytes) {
    /** Larger transactions are cut: small enough to die young in a small heap, large enough to compress well. */
    public static final int MAX_BYTES = 256 << 10;

    /** Less gains little, and would cost small commits time. */
    private static final int MIN_COMPRESSED_BYTES = 16 << 10;

    /**
     * @param events raw binlog events, in pieces cut anywhere; at most {@link #MAX_BYTES}; not to be moved or changed
     */
    public Fragment(boolean first, boolean last, String gtid, long timestampMillis, ByteBuffer events) {
        this(first, last, gtid, timestampMillis, events, events.remaining());
    }

    /** The same, compressed if that is worth it. */
    public Fragment compressed() {
        if (isCompressed() || eventBytes < MIN_COMPRESSED_BYTES) {
            return this;
        }
        return EventCompression.compress(stored)
                .map(shorter -> new Fragment(first, last, gtid, timestampMillis, shorter, eventBytes))
                .orElse(this);
    }

    /** Whether {@link #stored} is a copy of its own. */
    public boolean isCompressed() {
        return stored.remaining() < eventBytes;
    }

    /** Raw binlog events, in pieces cut anywhere; not to be changed. Decompresses them each time. */
    public ByteBuffer events() {
        return isCompressed() ? EventCompression.decompress(stored, eventBytes) : stored.duplicate();
    }
}
