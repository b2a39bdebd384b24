package io.shareddb.log.history;

import io.shareddb.log.history.encoding.EventCompression;
import java.nio.ByteBuffer;

/**
 * A complete transaction, or one part of a large transaction.
 *
 * @param first whether this fragment begins the transaction
 * @param last whether this fragment ends the transaction
 * @param transactionId the transaction's id as text in the first fragment, otherwise empty
 * @param timestampMillis the start of the capture, in milliseconds since 1970, in the first fragment, otherwise 0
 * @param stored the {@link #events} as stored in the log, which are compressed if they are shorter than
 *     {@code eventBytes}; callers must not change the buffer's content or position
 * @param eventBytes the uncompressed length of the events, at most {@link #MAX_BYTES}
 */
public record Fragment(
        boolean first, boolean last, String transactionId, long timestampMillis, ByteBuffer stored, int eventBytes) {
    /**
     * The size at which a transaction is split. Fragments are small enough to be collected in the young generation of a
     * small heap, and large enough to compress well.
     */
    public static final int MAX_BYTES = 256 << 10;

    /** One disk page. Compressing less than this saves no write, and would add latency to small commits. */
    private static final int COMPRESSION_THRESHOLD_BYTES = 4 << 10;

    /**
     * Creates an uncompressed fragment.
     *
     * @param events the engine's events, which may be split at any byte; at most {@link #MAX_BYTES}; callers must not
     *     change the buffer's content or position
     */
    public Fragment(boolean first, boolean last, String transactionId, long timestampMillis, ByteBuffer events) {
        this(first, last, transactionId, timestampMillis, events, events.remaining());
    }

    /** Returns a compressed copy, or this fragment if it is small, already compressed or incompressible. */
    public Fragment compressed() {
        if (isCompressed() || eventBytes < COMPRESSION_THRESHOLD_BYTES) {
            return this;
        }
        return EventCompression.compress(stored)
                .map(compressedEvents ->
                        new Fragment(first, last, transactionId, timestampMillis, compressedEvents, eventBytes))
                .orElse(this);
    }

    /** Returns whether {@link #stored} is compressed. If so, it is a separate copy of the captured bytes. */
    public boolean isCompressed() {
        return stored.remaining() < eventBytes;
    }

    /**
     * Returns the engine's events, which may be split at any byte and must not be modified. Each call decompresses
     * them again.
     */
    public ByteBuffer events() {
        return isCompressed() ? EventCompression.decompress(stored, eventBytes) : stored.duplicate();
    }
}
