package io.shareddb.log.segment;

import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One segment file. Only the log thread modifies it. Reader threads also access {@link #writtenEnd} and
 * {@link #sparseIndex}.
 */
final class Segment {
    private static final String SUFFIX = ".segment";

    final SegmentHeader header;
    final String name;

    /** The offset up to which readers may read the file. */
    volatile int writtenEnd;

    /** Null until first use, when it is built by scanning the file. */
    volatile @Nullable SparseIndex sparseIndex;

    Segment(SegmentHeader header, int writtenEnd, @Nullable SparseIndex sparseIndex) {
        this.header = header;
        this.name = name(header.firstIndex());
        this.writtenEnd = writtenEnd;
        this.sparseIndex = sparseIndex;
    }

    long firstIndex() {
        return header.firstIndex();
    }

    static String name(long firstIndex) {
        return String.format(Locale.ROOT, "%020d%s", firstIndex, SUFFIX);
    }

    /** Parses the first index from a file name. Returns empty if the name is not that of a segment. */
    static OptionalLong firstIndex(String name) {
        if (name.length() != 20 + SUFFIX.length() || !name.endsWith(SUFFIX)) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(Long.parseLong(name.substring(0, 20)));
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }
}
