package io.shareddb.engine.postgresql.wal;

import java.util.HexFormat;

/**
 * A timeline with a unique identity. Two standbys that are promoted independently choose the same number, so the
 * operator adds a random tag. The text form is {@code number-tag}, for example {@code 3-9f2c41d7}.
 *
 * @param number PostgreSQL's timeline ID, from 1
 * @param tag a random value, or 0 if no operator has tagged the timeline
 * @see <a href="https://www.postgresql.org/docs/current/continuous-archiving.html#BACKUP-TIMELINES">Timelines</a>
 */
public record Timeline(int number, int tag) {
    /** The timeline of {@link WalPosition#EMPTY}. */
    public static final Timeline NONE = new Timeline(0, 0);

    /**
     * Parses the result of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static Timeline parse(String text) {
        int dash = text.indexOf('-');
        if (dash < 0) {
            throw new IllegalArgumentException("timeline: " + text + " (expected: the form 3-9f2c41d7)");
        }
        return new Timeline(
                Integer.parseInt(text, 0, dash, 10), Integer.parseUnsignedInt(text, dash + 1, text.length(), 16));
    }

    @Override
    public String toString() {
        return number + "-" + HexFormat.of().toHexDigits(tag);
    }
}
