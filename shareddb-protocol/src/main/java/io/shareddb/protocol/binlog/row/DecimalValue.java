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
    private static final int DIGITS_PER_GROUP = 9;
    private static final int[] BYTES_BY_DIGIT_COUNT = {0, 1, 1, 2, 2, 3, 3, 4, 4, 4};

    private DecimalValue() {}

    static BigDecimal read(ByteBuf row, int precision, int scale) {
        int integerDigits = precision - scale;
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
        int offset = appendGroup(digits, content, 0, integerDigits % DIGITS_PER_GROUP);
        for (int i = 0; i < integerDigits / DIGITS_PER_GROUP + scale / DIGITS_PER_GROUP; i++) {
            offset = appendGroup(digits, content, offset, DIGITS_PER_GROUP);
        }
        appendGroup(digits, content, offset, scale % DIGITS_PER_GROUP);
        BigInteger unscaled = new BigInteger(digits.toString());
        return new BigDecimal(negative ? unscaled.negate() : unscaled, scale);
    }

    /** Returns the storage size of a value in bytes. */
    static int size(int precision, int scale) {
        if (precision == 0 || scale > precision) {
            throw new MalformedPacketException(
                    "invalid decimal type with precision " + precision + " and scale " + scale);
        }
        return bytesForDigits(precision - scale) + bytesForDigits(scale);
    }

    private static int bytesForDigits(int digits) {
        return digits / DIGITS_PER_GROUP * BYTES_BY_DIGIT_COUNT[DIGITS_PER_GROUP]
                + BYTES_BY_DIGIT_COUNT[digits % DIGITS_PER_GROUP];
    }

    /** Appends one group of {@code length} digits and returns the offset of the next group. */
    private static int appendGroup(StringBuilder digits, byte[] content, int offset, int length) {
        if (length == 0) {
            return offset;
        }
        int value = 0;
        for (int i = 0; i < BYTES_BY_DIGIT_COUNT[length]; i++) {
            value = (value << 8) | (content[offset + i] & 0xff);
        }
        String text = Integer.toUnsignedString(value);
        if (text.length() > length) {
            throw new MalformedPacketException("decimal with " + text + " in a group of " + length + " digits");
        }
        digits.append("0".repeat(Math.max(0, length - text.length()))).append(text);
        return offset + BYTES_BY_DIGIT_COUNT[length];
    }
}
