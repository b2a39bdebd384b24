package io.shareddb.log.segment;

import java.util.Arrays;

/**
 * Maps record indexes to offsets in one segment, with an entry about every 64 KB. Thread-safe: one thread adds entries
 * while other threads look them up.
 */
final class SparseIndex {
    private static final int STRIDE_BYTES = 64 << 10;

    private long[] indexes = new long[16];
    private int[] offsets = new int[16];
    private int size;

    /** Adds a record if it is far enough from the last indexed one. Records must be added in order. */
    synchronized void add(long index, int offset) {
        if (size > 0 && offset - offsets[size - 1] < STRIDE_BYTES) {
            return;
        }
        if (size == indexes.length) {
            indexes = Arrays.copyOf(indexes, size * 2);
            offsets = Arrays.copyOf(offsets, size * 2);
        }
        indexes[size] = index;
        offsets[size++] = offset;
    }

    /**
     * Returns the offset of the last indexed record at or before {@code index}, or the offset of the first record if
     * there is none.
     */
    synchronized int floorOffset(long index) {
        int position = Arrays.binarySearch(indexes, 0, size, index);
        int floor = position >= 0 ? position : -position - 2;
        return floor < 0 ? SegmentHeader.BYTES : offsets[floor];
    }

    /** Removes the entries for {@code index} and all later records. */
    synchronized void truncateFrom(long index) {
        while (size > 0 && indexes[size - 1] >= index) {
            size--;
        }
    }
}
