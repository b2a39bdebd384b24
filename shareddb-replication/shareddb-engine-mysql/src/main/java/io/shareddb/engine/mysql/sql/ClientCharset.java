package io.shareddb.engine.mysql.sql;

import java.util.BitSet;

/**
 * The client character sets, grouped by how they affect the end of a string literal. In some character sets, the second
 * byte of a character can equal a backslash or a quote. Engines treat such a byte as part of the character.
 *
 * @see <a href="https://dev.mysql.com/doc/refman/en/charset-asian-sets.html">manual</a>
 */
public enum ClientCharset {
    /** Any character set in which no byte of a multibyte character is in the ASCII range. */
    PLAIN,
    BIG5,
    GBK,
    /** Covers both {@code sjis} and {@code cp932}. */
    SJIS,
    GB18030;

    /** The offset that moves a trailing byte out of the ASCII range. */
    private static final int HIDE_OFFSET = 0x80;

    /**
     * The offset that moves a trailing byte into the Unicode private use area, where it cannot be confused with an
     * unmarked byte.
     */
    private static final int MARK_OFFSET = 0xf700;

    /**
     * Returns the character set of a session.
     *
     * @param name a value of {@code character_set_client}
     */
    public static ClientCharset of(String name) {
        return switch (name) {
            case "big5" -> BIG5;
            case "gbk" -> GBK;
            case "sjis", "cp932" -> SJIS;
            case "gb18030" -> GB18030;
            default -> PLAIN;
        };
    }

    /**
     * Returns a copy of {@code sql} for parsing, in which no byte of a multibyte character is in the ASCII range.
     *
     * @param sql the text, with one character for each byte
     */
    public String hideTrailingBytes(String sql) {
        return shiftTrailingBytes(sql, HIDE_OFFSET);
    }

    /**
     * Works like {@link #hideTrailingBytes}, but returns a view of {@code sql} that needs only one extra bit per byte.
     */
    public CharSequence hideTrailingBytesInView(CharSequence sql) {
        if (this == PLAIN) {
            return sql;
        }
        BitSet trailing = new BitSet(sql.length());
        int position = 0;
        while (position < sql.length()) {
            int length = lengthAt(sql, position);
            trailing.set(position + 1, position + length);
            position += length;
        }
        return new HidingView(sql, trailing, 0, sql.length());
    }

    private record HidingView(CharSequence sql, BitSet trailing, int offset, int length) implements CharSequence {
        @Override
        public char charAt(int index) {
            char c = sql.charAt(offset + index);
            return trailing.get(offset + index) ? (char) (c | HIDE_OFFSET) : c;
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return new HidingView(sql, trailing, offset + start, end - start);
        }

        @Override
        public String toString() {
            return new StringBuilder(length).append(this, 0, length).toString();
        }
    }

    /**
     * Hides trailing bytes reversibly, for a text that will be rewritten. {@link #unmarkTrailingBytes} restores the
     * original characters.
     */
    public String markTrailingBytes(String sql) {
        return shiftTrailingBytes(sql, MARK_OFFSET);
    }

    /** Reverses {@link #markTrailingBytes} in a marked text or in any text derived from it. */
    public static String unmarkTrailingBytes(String sql) {
        StringBuilder bytes = null;
        for (int i = 0; i < sql.length(); i++) {
            if (sql.charAt(i) >= MARK_OFFSET && sql.charAt(i) < MARK_OFFSET + 128) {
                bytes = bytes == null ? new StringBuilder(sql) : bytes;
                bytes.setCharAt(i, (char) (sql.charAt(i) - MARK_OFFSET));
            }
        }
        return bytes == null ? sql : bytes.toString();
    }

    private String shiftTrailingBytes(String sql, int shift) {
        if (this == PLAIN) {
            return sql;
        }
        StringBuilder hidden = null;
        int position = 0;
        while (position < sql.length()) {
            int length = lengthAt(sql, position);
            for (int i = position + 1; i < position + length; i++) {
                if (sql.charAt(i) < 128) {
                    hidden = hidden == null ? new StringBuilder(sql) : hidden;
                    hidden.setCharAt(i, (char) (sql.charAt(i) + shift));
                }
            }
            position += length;
        }
        return hidden == null ? sql : hidden.toString();
    }

    /**
     * Returns the length in bytes of the character at {@code position}, or 1 if the engine would not read it as a
     * multibyte character.
     */
    private int lengthAt(CharSequence sql, int position) {
        char first = sql.charAt(position);
        if (first < 0x81 || position + 1 >= sql.length()) {
            return 1;
        }
        char second = sql.charAt(position + 1);
        boolean twoBytes = isPair(first, second);
        boolean fourBytes = this == GB18030
                && position + 3 < sql.length()
                && isBetween(second, 0x30, 0x39)
                && isBetween(sql.charAt(position + 2), 0x81, 0xfe)
                && isBetween(sql.charAt(position + 3), 0x30, 0x39);
        return twoBytes ? 2 : fourBytes ? 4 : 1;
    }

    /** Returns whether two bytes, each from 0 to 255, form one character. */
    public boolean isPair(int first, int second) {
        return first >= 0x81
                && switch (this) {
                    case PLAIN -> false;
                    case BIG5 ->
                        isBetween(first, 0xa1, 0xf9)
                                && (isBetween(second, 0x40, 0x7e) || isBetween(second, 0xa1, 0xfe));
                    case GBK, GB18030 ->
                        first <= 0xfe && (isBetween(second, 0x40, 0x7e) || isBetween(second, 0x80, 0xfe));
                    case SJIS ->
                        (first <= 0x9f || isBetween(first, 0xe0, 0xfc))
                                && (isBetween(second, 0x40, 0x7e) || isBetween(second, 0x80, 0xfc));
                };
    }

    private static boolean isBetween(int value, int from, int to) {
        return value >= from && value <= to;
    }
}
