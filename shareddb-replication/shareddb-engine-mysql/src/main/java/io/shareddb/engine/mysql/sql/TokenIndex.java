package io.shareddb.engine.mysql.sql;

import java.util.Arrays;
import java.util.Objects;

/** Stores the offsets and kinds of the tokens of one text, using nine bytes per token. Not thread-safe. */
public final class TokenIndex {
    private static final int INITIAL_CAPACITY = 32;

    private final int textLength;
    private int[] offsets = new int[2 * INITIAL_CAPACITY];
    private byte[] kinds = new byte[INITIAL_CAPACITY];
    private int size;

    /** Creates an empty index for a text of {@code textLength} characters. */
    public TokenIndex(int textLength) {
        this.textLength = textLength;
    }

    /**
     * Appends the token from {@code begin} (inclusive) to {@code end} (exclusive).
     *
     * @param kind the token's kind, from 0 to 127
     */
    public void add(int kind, int begin, int end) {
        if (size == kinds.length) {
            int capacity = size + Math.min(size, textLength - begin);
            offsets = Arrays.copyOf(offsets, 2 * capacity);
            kinds = Arrays.copyOf(kinds, capacity);
        }
        offsets[2 * size] = begin;
        offsets[2 * size + 1] = end;
        kinds[size++] = (byte) kind;
    }

    public int size() {
        return size;
    }

    public int kind(int token) {
        return kinds[Objects.checkIndex(token, size)];
    }

    public int begin(int token) {
        return offsets[2 * Objects.checkIndex(token, size)];
    }

    public int end(int token) {
        return offsets[2 * Objects.checkIndex(token, size) + 1];
    }
}
