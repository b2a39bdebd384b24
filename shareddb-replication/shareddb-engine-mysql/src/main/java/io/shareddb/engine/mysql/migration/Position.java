package io.shareddb.engine.mysql.migration;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A position in the source's binlog. Immutable. */
record Position(String file, long offset) implements Comparable<Position> {
    private static final Comparator<Position> ORDER =
            Comparator.comparingLong(Position::number).thenComparingLong(Position::offset);

    static Position of(List<@Nullable String> row) {
        return new Position(String.valueOf(row.get(0)), Long.parseLong(String.valueOf(row.get(1))));
    }

    long number() {
        return Long.parseLong(file.substring(file.lastIndexOf('.') + 1));
    }

    boolean hasReached(Position other) {
        return compareTo(other) >= 0;
    }

    @Override
    public int compareTo(Position other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return file + ":" + offset;
    }
}
