package io.shareddb.protocol.binlog;

import io.shareddb.protocol.binlog.GtidIntervals.Range;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of MySQL transactions, as in {@code gtid_executed}. {@link GtidSetCodec} handles the binary formats.
 *
 * @param sources the transaction numbers per source; sources without numbers are dropped
 */
public record MySqlGtidSet(SortedMap<GtidSource, GtidIntervals> sources) {
    /** The empty set. */
    public static final MySqlGtidSet EMPTY = new MySqlGtidSet(new TreeMap<>());

    public MySqlGtidSet {
        TreeMap<GtidSource, GtidIntervals> copy = new TreeMap<>();
        sources.forEach((source, numbers) -> {
            if (!numbers.isEmpty()) {
                copy.put(source, numbers);
            }
        });
        sources = Collections.unmodifiableSortedMap(copy);
    }

    /**
     * Parses text such as {@code uuid:1-3:7:tag:1-2,uuid:1}. Whitespace is allowed between the parts.
     *
     * @throws IllegalArgumentException if {@code text} is malformed
     */
    public static MySqlGtidSet parse(String text) {
        TreeMap<GtidSource, List<Range>> rangesBySource = new TreeMap<>();
        for (String part : text.split(",", -1)) {
            if (!part.isBlank()) {
                parseSource(part, rangesBySource);
            }
        }
        TreeMap<GtidSource, GtidIntervals> sources = new TreeMap<>();
        rangesBySource.forEach((source, ranges) -> sources.put(source, GtidIntervals.of(ranges)));
        return new MySqlGtidSet(sources);
    }

    public boolean isEmpty() {
        return sources.isEmpty();
    }

    /** Returns whether the set contains a tagged GTID. Only MySQL 8.3 and newer support tags. */
    public boolean hasTags() {
        return sources.keySet().stream().anyMatch(source -> !source.tag().isEmpty());
    }

    /** Returns the transaction numbers of {@code source} in this set. */
    public GtidIntervals numbers(GtidSource source) {
        @Nullable GtidIntervals numbers = sources.get(source);
        return numbers == null ? GtidIntervals.EMPTY : numbers;
    }

    public boolean contains(MySqlGtid gtid) {
        return numbers(gtid.source()).contains(gtid.number());
    }

    /** Returns whether this set contains every transaction of {@code other}. */
    public boolean containsAll(MySqlGtidSet other) {
        return other.minus(this).isEmpty();
    }

    public MySqlGtidSet plus(MySqlGtid gtid) {
        if (contains(gtid)) {
            return this;
        }
        Range range = new Range(gtid.number(), gtid.number() + 1);
        return plus(new MySqlGtidSet(new TreeMap<>(Map.of(gtid.source(), new GtidIntervals(List.of(range))))));
    }

    public MySqlGtidSet plus(MySqlGtidSet other) {
        TreeMap<GtidSource, GtidIntervals> union = new TreeMap<>(sources);
        other.sources.forEach((source, numbers) -> union.merge(source, numbers, GtidIntervals::plus));
        return new MySqlGtidSet(union);
    }

    public MySqlGtidSet minus(MySqlGtidSet other) {
        TreeMap<GtidSource, GtidIntervals> remaining = new TreeMap<>();
        sources.forEach((source, numbers) -> remaining.put(source, numbers.minus(other.numbers(source))));
        return new MySqlGtidSet(remaining);
    }

    /** Returns MySQL's text format without its line breaks, for example {@code uuid:1-3:7:tag:1-2,uuid:1}. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        @Nullable UUID previousUuid = null;
        for (Map.Entry<GtidSource, GtidIntervals> entry : sources.entrySet()) {
            GtidSource source = entry.getKey();
            if (!source.uuid().equals(previousUuid)) {
                text.append(previousUuid == null ? "" : ",").append(source.uuid());
                previousUuid = source.uuid();
            }
            if (!source.tag().isEmpty()) {
                text.append(':').append(source.tag());
            }
            entry.getValue().ranges().forEach(range -> text.append(':').append(range));
        }
        return text.toString();
    }

    /** Parses one {@code uuid:range:range:tag:range}. Ignores empty ranges such as {@code 5-4}, as MySQL does. */
    private static void parseSource(String text, Map<GtidSource, List<Range>> rangesBySource) {
        String[] parts = text.split(":", -1);
        GtidSource source = GtidSource.of(parts[0], "");
        for (int i = 1; i < parts.length; i++) {
            String part = parts[i].trim();
            if (part.isEmpty()) {
                throw new IllegalArgumentException("gtid set: empty part in '" + text + "'");
            }
            if (!Character.isDigit(part.charAt(0))) {
                source = GtidSource.of(parts[0], part);
                continue;
            }
            int dash = part.indexOf('-');
            long start = parseNumber(dash < 0 ? part : part.substring(0, dash));
            long end = dash < 0 ? start : parseNumber(part.substring(dash + 1));
            if (start < 1 || end == Long.MAX_VALUE) {
                throw new IllegalArgumentException("gtid set: '" + part + "' (expected: numbers from 1 to 2^63 - 2)");
            }
            if (end >= start) {
                rangesBySource.computeIfAbsent(source, key -> new ArrayList<>()).add(new Range(start, end + 1));
            }
        }
    }

    private static long parseNumber(String text) {
        try {
            return Long.parseLong(text.trim());
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("gtid set: '" + text + "' (expected: a number)", e);
        }
    }
}
