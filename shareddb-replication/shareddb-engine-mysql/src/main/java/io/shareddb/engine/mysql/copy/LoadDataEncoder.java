package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.snapshot.SnapshotFormatException;
import java.nio.ByteBuffer;

/**
 * Converts the row values of a snapshot to the default text format of {@code LOAD DATA}. Not thread-safe.
 *
 * <p>Tabs separate the values, and a line feed ends each row. Tabs, line feeds and backslashes within values are
 * escaped with a backslash, and {@code \N} represents NULL.
 */
final class LoadDataEncoder {
    /** The maximum number of bytes that the end of a value adds in one step. */
    private static final int RESERVED_BYTES = 4;

    private final int columns;
    private int column;
    private int lengthBytes; // The bytes of the next value's length that were read so far.
    private int length;
    private int valueRemaining; // The unread bytes of the current value.
    private long rows;

    LoadDataEncoder(int columns) {
        this.columns = columns;
    }

    /** Returns the number of completed rows. */
    long rows() {
        return rows;
    }

    /** Returns whether the encoder is between two rows. */
    boolean isAtRowBoundary() {
        return column == 0 && lengthBytes == 0 && valueRemaining == 0;
    }

    /**
     * Converts as much of {@code values} as fits.
     *
     * @param out the output array of at least 16 bytes, which is filled from the start
     * @param stopBytes the output size in bytes after which conversion stops at the next row boundary
     * @return the number of bytes written to {@code out}
     */
    int convert(ByteBuffer values, byte[] out, int stopBytes) throws SnapshotFormatException {
        int position = 0;
        while (values.hasRemaining() && position < out.length - RESERVED_BYTES) {
            if (valueRemaining > 0) {
                position = copyEscaped(values, out, position);
            } else {
                length = length << 8 | (values.get() & 0xff);
                if (++lengthBytes < Integer.BYTES) {
                    continue;
                }
                lengthBytes = 0;
                if (length < 0) {
                    throw new SnapshotFormatException("value of " + length + " bytes (expected: at least 0)");
                }
                valueRemaining = Math.max(0, length - 1);
                if (length == 0) {
                    out[position++] = '\\';
                    out[position++] = 'N';
                }
            }
            if (valueRemaining == 0 && lengthBytes == 0) {
                length = 0;
                if (++column < columns) {
                    out[position++] = '\t';
                } else {
                    out[position++] = '\n';
                    column = 0;
                    rows++;
                    if (position >= stopBytes) {
                        return position;
                    }
                }
            }
        }
        return position;
    }

    private int copyEscaped(ByteBuffer values, byte[] out, int start) {
        byte[] source = values.array();
        int offset = values.arrayOffset() + values.position();
        int available = Math.min(valueRemaining, values.remaining());
        int limit = out.length - RESERVED_BYTES;
        int position = start;
        int consumed = 0;
        while (consumed < available && position < limit) {
            byte b = source[offset + consumed++];
            switch (b) {
                case '\n' -> {
                    out[position++] = '\\';
                    out[position++] = 'n';
                }
                case '\t' -> {
                    out[position++] = '\\';
                    out[position++] = 't';
                }
                case '\\' -> {
                    out[position++] = '\\';
                    out[position++] = '\\';
                }
                default -> out[position++] = b;
            }
        }
        values.position(values.position() + consumed);
        valueRemaining -= consumed;
        return position;
    }
}
