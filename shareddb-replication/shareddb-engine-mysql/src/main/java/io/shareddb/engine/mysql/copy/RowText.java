package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.snapshot.SnapshotFormatException;
import java.nio.ByteBuffer;

/**
 * Converts the row values of a snapshot to the default text format of {@code LOAD DATA}. Not thread-safe.
 *
 * <p>Tabs separate the values, and a line feed ends each row. Tabs, line feeds and backslashes within values are
 * escaped with a backslash, and {@code \N} represents NULL.
 */
final class RowText {
    /** The maximum number of bytes that the end of a value adds in one step. */
    private static final int ROOM = 4;

    private final int columns;
    private int column;
    private int lengthBytes; // The bytes of the next value's length that were read so far.
    private int length;
    private int left; // The unread bytes of the current value.
    private long rows;

    RowText(int columns) {
        this.columns = columns;
    }

    /** Returns the number of completed rows. */
    long rows() {
        return rows;
    }

    /** Returns whether the encoder is between two rows. */
    boolean complete() {
        return column == 0 && lengthBytes == 0 && left == 0;
    }

    /**
     * Converts as much of {@code values} as fits.
     *
     * @param into the output array of at least 16 bytes, which is filled from the start
     * @param stop the output size in bytes after which conversion stops at the next row boundary
     * @return the number of bytes written to {@code into}
     */
    int convert(ByteBuffer values, byte[] into, int stop) throws SnapshotFormatException {
        int at = 0;
        while (values.hasRemaining() && at < into.length - ROOM) {
            if (left > 0) {
                at = copy(values, into, at);
            } else {
                length = length << 8 | (values.get() & 0xff);
                if (++lengthBytes < Integer.BYTES) {
                    continue;
                }
                lengthBytes = 0;
                if (length < 0) {
                    throw new SnapshotFormatException("value of " + length + " bytes (expected: at least 0)");
                }
                left = Math.max(0, length - 1);
                if (length == 0) {
                    into[at++] = '\\';
                    into[at++] = 'N';
                }
            }
            if (left == 0 && lengthBytes == 0) {
                length = 0;
                if (++column < columns) {
                    into[at++] = '\t';
                } else {
                    into[at++] = '\n';
                    column = 0;
                    rows++;
                    if (at >= stop) {
                        return at;
                    }
                }
            }
        }
        return at;
    }

    private int copy(ByteBuffer values, byte[] into, int begin) {
        byte[] from = values.array();
        int offset = values.arrayOffset() + values.position();
        int some = Math.min(left, values.remaining());
        int room = into.length - ROOM;
        int at = begin;
        int done = 0;
        while (done < some && at < room) {
            byte b = from[offset + done++];
            switch (b) {
                case '\n' -> {
                    into[at++] = '\\';
                    into[at++] = 'n';
                }
                case '\t' -> {
                    into[at++] = '\\';
                    into[at++] = 't';
                }
                case '\\' -> {
                    into[at++] = '\\';
                    into[at++] = '\\';
                }
                default -> into[at++] = b;
            }
        }
        values.position(values.position() + done);
        left -= done;
        return at;
    }
}
