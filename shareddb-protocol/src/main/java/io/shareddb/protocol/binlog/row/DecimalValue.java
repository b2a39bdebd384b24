package io.shareddb.protocol.binlog.row;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.math.BigDecimal;
import java.math.BigInteger;

/**
 * Decodes the storage format of {@code DECIMAL}.
 *
 * <p>Each group of nine digits takes four big-endian bytes, and leftover digits take fewer. The first bit is set for
 * non-negative values. For negative values, all bits are inverted.
 */
final class DecimalValue {
    private static final int GROUP = 9;
    private static final int[] BYTES = {0, 1, 1, 2, 2, 3, 3, 4, 4, 4};

    private DecimalValue() {}

    static BigDecimal read(ByteBuf row, int precision, int scale) {
        int whole = precision - scale;
        int size = size(precision, scale);
        byte[] content = Fields.readBytes(row, size).toByteArray();
        boolean negative = (content[0] & 0x80) == 0;
        content[0] ^= (byte) 0x80;
        if (negative) {
            for (int i = 0; i < size; i++) {
                content[i] = (byte) ~content[i];
            }
        }
        StringBuilder digits = new StringBuilder(precision);
        int at = group(digits, content, 0, whole % GROUP);
        for (int i = 0; i < whole / GROUP + scale / GROUP; i++) {
            at = group(digits, content, at, GROUP);
        }
        group(digits, content, at, scale % GROUP);
        BigInteger unscaled = new BigInteger(digits.toString());
        return new BigDecimal(negative ? unscaled.negate() : unscaled, scale);
    }

    /** Returns the storage size of a value in bytes. */
    static int size(int precision, int scale) {
        if (precision == 0 || scale > precision) {
            throw new MalformedPacketException("decimal of precision " + precision + " and scale " + scale);
        }
        return bytes(precision - scale) + bytes(scale);
    }

    private static int bytes(int digits) {
        return digits / GROUP * BYTES[GROUP] + BYTES[digits % GROUP];
    }

    /** Appends one group of {@code length} digits and returns the offset of the next group. */
    private static int group(StringBuilder digits, byte[] content, int at, int length) {
        if (length == 0) {
            return at;
        }
        int value = 0;
        for (int i = 0; i < BYTES[length]; i++) {
            value = (value << 8) | (content[at + i] & 0xff);
        }
        String text = Integer.toUnsignedString(value);
        if (text.length() > length) {
            throw new MalformedPacketException("decimal with " + text + " in a group of " + length + " digits");
        }
        digits.append("0".repeat(Math.max(0, length - text.length()))).append(text);
        return at + BYTES[length];
    }
}
