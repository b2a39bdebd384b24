package io.shareddb.engine.mysql.history;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The transactions that the index does not rule out for some terms. One thread; reads files. */
final class Candidates {
    private final @Nullable HistoryIndex index;
    private final List<Long> terms;
    private @Nullable IndexBlock loaded;
    private BitSet found = new BitSet();

    Candidates(@Nullable HistoryIndex index, List<Long> terms) {
        this.index = index;
        this.terms = terms;
    }

    /** {@code seq} if it is a candidate, else an older transaction to ask about next. */
    long atOrBefore(long seq) {
        IndexBlock block = load(seq);
        return block == null ? seq : block.first() + found.previousSetBit((int) (seq - block.first()));
    }

    /** {@code seq} if it is a candidate, else a newer transaction to ask about next. */
    long atOrAfter(long seq) {
        IndexBlock block = load(seq);
        if (block == null) {
            return seq;
        }
        int offset = found.nextSetBit((int) (seq - block.first()));
        return offset < 0 ? block.last() + 1 : block.first() + offset;
    }

    private @Nullable IndexBlock load(long seq) {
        if (index == null) {
            return null;
        }
        IndexBlock block = index.blockOf(seq);
        if (block != null && !block.equals(loaded)) {
            try {
                found = block.find(terms);
                loaded = block;
            } catch (IOException e) {
                index.damaged(block, e);
                return null;
            }
        }
        return block;
    }
}
