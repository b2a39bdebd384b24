package io.shareddb.engine.postgresql.wal;

import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import java.util.Locale;

/**
 * A position in the WAL, which also identifies the piece of WAL that ends there. The text form is {@code
 * timeline:LSN}, for example {@code 3-9f2c41d7:0/16B3740}.
 *
 * <p>Positions of one history are ordered by timeline first, because a restore starts a timeline at a lower LSN.
 *
 * @param timeline the timeline of the last byte before this position
 * @param lsn the log sequence number: a byte offset, 0 to 2^63 - 1
 */
public record WalPosition(Timeline timeline, long lsn) implements EnginePosition, TransactionId {
    /** The position of an engine that holds none of the cluster's data. Its text is empty. */
    public static final WalPosition EMPTY = new WalPosition(Timeline.NONE, 0);

    /**
     * Parses the result of {@link #text}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static WalPosition parse(String text) {
        if (text.isEmpty()) {
            return EMPTY;
        }
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("position: " + text + " (expected: the form 3-9f2c41d7:0/16B3740)");
        }
        return new WalPosition(Timeline.parse(text.substring(0, colon)), parseLsn(text.substring(colon + 1)));
    }

    /** Converts a position of the history, which has another type before the first epoch. */
    public static WalPosition of(EnginePosition position) {
        return position instanceof WalPosition wal ? wal : parse(position.text());
    }

    /**
     * Parses a value of the type {@code pg_lsn}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static long parseLsn(String text) {
        int slash = text.indexOf('/');
        if (slash < 0) {
            throw new IllegalArgumentException("LSN: " + text + " (expected: the form 0/16B3740)");
        }
        return (long) Integer.parseUnsignedInt(text, 0, slash, 16) << 32
                | Integer.toUnsignedLong(Integer.parseUnsignedInt(text, slash + 1, text.length(), 16));
    }

    /** Formats a value of the type {@code pg_lsn}. */
    public static String formatLsn(long lsn) {
        return (Long.toHexString(lsn >>> 32) + "/" + Integer.toHexString((int) lsn)).toUpperCase(Locale.ROOT);
    }

    public boolean isEmpty() {
        return timeline.number() == 0;
    }

    @Override
    public String text() {
        return isEmpty() ? "" : timeline + ":" + formatLsn(lsn);
    }

    @Override
    public boolean contains(TransactionId id) {
        WalPosition other = (WalPosition) id;
        return timeline.equals(other.timeline) ? lsn >= other.lsn : timeline.number() > other.timeline.number();
    }

    @Override
    public boolean isWithin(TransactionId next) {
        return timeline.equals(((WalPosition) next).timeline);
    }

    @Override
    public WalPosition plus(TransactionId id) {
        return (WalPosition) id;
    }

    @Override
    public String toString() {
        return text();
    }
}
