package io.shareddb.protocol.binlog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A set of transaction numbers from one GTID source.
 *
 * @param ranges ascending ranges that are neither adjacent nor overlapping; use {@link #of} to normalize other ranges
 */
public record GtidIntervals(List<Range> ranges) {
    /** The empty set. */
    public static final GtidIntervals EMPTY = new GtidIntervals(List.of());

    /**
     * The numbers from {@code start} to {@code end - 1}.
     *
     * @param start the first number, at least 1
     * @param end the exclusive end, greater than {@code start}
     */
    public record Range(long start, long end) {
        public Range {
            if (start < 1 || end <= start) {
                throw new IllegalArgumentException(
                        "range: " + start + " to " + end + ", exclusive (expected: 1 <= start < end)");
            }
        }

        @Override
        public String toString() {
            return end == start + 1 ? Long.toString(start) : start + "-" + (end - 1);
        }
    }

    public GtidIntervals {
        ranges = List.copyOf(ranges);
        for (int i = 1; i < ranges.size(); i++) {
            if (ranges.get(i).start() <= ranges.get(i - 1).end()) {
                throw new IllegalArgumentException("ranges: " + ranges + " (expected: ascending, with gaps)");
            }
        }
    }

    /** Returns the union of {@code ranges}, which may be unordered, adjacent or overlapping. */
    public static GtidIntervals of(List<Range> ranges) {
        List<Range> sorted = new ArrayList<>(ranges);
        sorted.sort(Comparator.comparingLong(Range::start));
        List<Range> merged = new ArrayList<>(sorted.size());
        for (Range range : sorted) {
            int last = merged.size() - 1;
            if (last >= 0 && range.start() <= merged.get(last).end()) {
                Range previous = merged.get(last);
                merged.set(last, new Range(previous.start(), Math.max(previous.end(), range.end())));
            } else {
                merged.add(range);
            }
        }
        return new GtidIntervals(merged);
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public boolean contains(long number) {
        int low = 0;
        int high = ranges.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Range range = ranges.get(middle);
            if (number < range.start()) {
                high = middle - 1;
            } else if (number >= range.end()) {
                low = middle + 1;
            } else {
                return true;
            }
        }
        return false;
    }

    /** Returns the union of this set and {@code other}. */
    public GtidIntervals plus(GtidIntervals other) {
        List<Range> all = new ArrayList<>(ranges);
        all.addAll(other.ranges);
        return of(all);
    }

    /** Returns the numbers of this set that are not in {@code other}. */
    public GtidIntervals minus(GtidIntervals other) {
        List<Range> remaining = new ArrayList<>();
        int i = 0;
        for (Range range : ranges) {
            long start = range.start();
            while (i < other.ranges.size() && other.ranges.get(i).end() <= start) {
                i++;
            }
            for (int j = i; j < other.ranges.size() && start < range.end(); j++) {
                Range excluded = other.ranges.get(j);
                if (excluded.start() >= range.end()) {
                    break;
                }
                if (excluded.start() > start) {
                    remaining.add(new Range(start, excluded.start()));
                }
                start = Math.max(start, excluded.end());
            }
            if (start < range.end()) {
                remaining.add(new Range(start, range.end()));
            }
        }
        return new GtidIntervals(remaining);
    }
}
