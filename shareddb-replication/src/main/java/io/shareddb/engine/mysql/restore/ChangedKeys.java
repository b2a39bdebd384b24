package io.shareddb.engine.mysql.restore;

import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * The net change of each row in a part of the log, in 13 MB: a hash table with open addressing. A row is known by a
 * 128-bit hash of its key. One thread.
 */
final class ChangedKeys {
    static final int MAX_KEYS = 400_000;

    private static final int SLOTS = 1 << 19;

    private final long[] high = new long[SLOTS];
    private final long[] low = new long[SLOTS];
    private final long[] balance = new long[SLOTS]; // hashes of after images, minus those of before images
    private final BitSet used = new BitSet();
    private final BitSet existed = new BitSet();
    private final BitSet exists = new BitSet();
    private int count;

    /**
     * Adds the next image of a row.
     *
     * @return the row's slot if this is its first image; else -1
     */
    int add(ByteBuffer keyHash, long rowHash, boolean before) {
        long keyHigh = keyHash.getLong();
        long keyLow = keyHash.getLong();
        int slot = (int) keyLow & (SLOTS - 1);
        while (used.get(slot) && (high[slot] != keyHigh || low[slot] != keyLow)) {
            slot = (slot + 1) & (SLOTS - 1);
        }
        boolean first = !used.get(slot);
        if (first) {
            if (++count > MAX_KEYS) {
                throw new NotInvertibleException("more than " + MAX_KEYS + " rows have changed");
            }
            used.set(slot);
            high[slot] = keyHigh;
            low[slot] = keyLow;
            existed.set(slot, before);
        } else if (exists.get(slot) != before) {
            throw new NotInvertibleException("a row change is missing from the transaction history");
        }
        exists.set(slot, !before);
        balance[slot] += before ? -rowHash : rowHash;
        return first ? slot : -1;
    }

    boolean differs(int slot) {
        return balance[slot] != 0;
    }

    /** Above 0 if the row is to be inserted, below 0 if it is to be deleted, 0 if it is to be updated. */
    int direction(int slot) {
        return Boolean.compare(existed.get(slot), exists.get(slot));
    }
}
