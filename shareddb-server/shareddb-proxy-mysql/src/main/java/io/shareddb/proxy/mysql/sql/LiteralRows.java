package io.shareddb.proxy.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens;

/**
 * Skips the rows after {@code VALUES} that contain only constants, as in a dump or a driver's batch. Such rows cannot
 * call a function, read a table or start another statement, so no rule needs to examine them. Not thread-safe.
 *
 * <p>A backslash in a string is an escape character. Rows with double quotes are not skipped, because their meaning
 * depends on the SQL mode.
 */
final class LiteralRows {
    private static final int NO_MATCH = -1;

    private final String sql;
    private int nextBackslash = -1; // All strings share this offset, so the text is searched only once.

    private LiteralRows(String sql) {
        this.sql = sql;
    }

    /** Returns the offset after the last of the constant rows at {@code start}, or {@code start} if there is none. */
    static int skip(String sql, int start) {
        LiteralRows rows = new LiteralRows(sql);
        int end = start;
        for (int next = rows.skipRow(start); next != NO_MATCH; next = rows.skipNextRow(end)) {
            end = next;
        }
        return end;
    }

    private int skipNextRow(int start) {
        int comma = skipSpace(start);
        return charAt(comma) == ',' ? skipRow(comma + 1) : NO_MATCH;
    }

    private int skipRow(int start) {
        int position = skipSpace(start);
        if (charAt(position) != '(') {
            return NO_MATCH;
        }
        do {
            position = skipConstant(skipSpace(position + 1));
            if (position == NO_MATCH) {
                return NO_MATCH;
            }
            position = skipSpace(position);
        } while (charAt(position) == ',');
        return charAt(position) == ')' ? position + 1 : NO_MATCH;
    }

    private int skipConstant(int start) {
        char first = charAt(start);
        if (first == '-' || SqlTokens.isDigit(first)) {
            return skipNumber(first == '-' ? start + 1 : start);
        } else if (sql.regionMatches(true, start, "NULL", 0, 4)) {
            return start + 4;
        }
        int literal = first == '_' ? skipSpace(skipCharacterSet(start + 1)) : start;
        return skipString("xXbB".indexOf(charAt(literal)) >= 0 ? literal + 1 : literal);
    }

    private int skipCharacterSet(int start) {
        int position = start;
        while ((charAt(position) >= 'a' && charAt(position) <= 'z') || SqlTokens.isDigit(charAt(position))) {
            position++;
        }
        return position;
    }

    /** Skips a hexadecimal number, or a decimal one with an optional fraction and exponent. */
    private int skipNumber(int start) {
        int position = skipDigits(start, 10);
        if (sql.startsWith("0x", start)) {
            return skipDigits(start + 2, 16);
        }
        if (charAt(position) == '.') {
            position = skipDigits(position + 1, 10);
        }
        if (charAt(position) == 'e' || charAt(position) == 'E') {
            boolean signed = charAt(position + 1) == '-' || charAt(position + 1) == '+';
            position = skipDigits(position + (signed ? 2 : 1), 10);
        }
        return position;
    }

    /** Skips at least one digit. */
    private int skipDigits(int start, int radix) {
        int position = start;
        while (Character.digit(charAt(position), radix) >= 0) {
            position++;
        }
        return position == start ? NO_MATCH : position;
    }

    private int skipString(int start) {
        if (charAt(start) != '\'') {
            return NO_MATCH;
        }
        int position = start + 1;
        for (int quote = sql.indexOf('\'', position); quote >= 0; quote = sql.indexOf('\'', position)) {
            while (position <= quote && backslashFrom(position) < quote) {
                position = nextBackslash + 2;
            }
            if (position <= quote) { // The quote is not escaped.
                if (charAt(quote + 1) != '\'') {
                    return quote + 1;
                }
                position = quote + 2;
            }
        }
        return NO_MATCH;
    }

    /** Returns the offset of the first backslash at or after {@code start}, or the length of the text. */
    private int backslashFrom(int start) {
        if (nextBackslash < start) {
            int found = sql.indexOf('\\', start);
            nextBackslash = found < 0 ? sql.length() : found;
        }
        return nextBackslash;
    }

    private int skipSpace(int start) {
        int position = start;
        while (charAt(position) == ' ' || charAt(position) == '\n') {
            position++;
        }
        return position;
    }

    /** Returns NUL for an offset outside the text, including {@link #NO_MATCH}. */
    private char charAt(int offset) {
        return offset >= 0 && offset < sql.length() ? sql.charAt(offset) : 0;
    }
}
