package io.shareddb.engine.mysql.sql;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Splits SQL text into tokens, one at a time and without copying. Not thread-safe.
 *
 * <p>Comments are skipped. The content of executable comments ({@code /*!…}, {@code /*M!…}) is treated as SQL
 * regardless of their version number.
 *
 * @see <a href="https://mariadb.com/kb/en/comment-syntax/">manual</a>
 */
public final class SqlTokens {
    public enum Kind {
        /** An unquoted keyword, name or number. */
        WORD,
        /** A name in backticks: {@code `name`}. */
        NAME,
        /** {@code 'text'} or {@code "text"}. The latter is a name in {@code ANSI_QUOTES} mode. */
        STRING,
        /**
         * {@code @name}, where the name may be quoted.
         */
        USER_VARIABLE,
        /** The prefix {@code @@}. The variable's name follows as separate tokens. */
        SYSTEM_VARIABLE,
        /** Any other single character. */
        SYMBOL,
        /**
         * A comment, or the opening or closing marker of an executable comment. Only {@link #advanceWithComments}
         * returns this kind.
         */
        COMMENT,
        END
    }

    private static final int MAX_NAME_CHARS = 1024; // Allows 255 characters of four bytes each.

    private final CharSequence sql;
    private final boolean backslashEscapes;
    private final boolean ansiQuotes;
    // The offsets that close executable comments; null until the first such comment.
    private @Nullable BitSet commentEnds;
    private boolean inExecutableComment; // The state at the offset "scanned".
    private boolean openedInExecutableComment; // The value of inExecutableComment before the latest opening marker.
    private int scanned; // Comments before this offset have been recorded, even after returnTo.
    private int numberBegin; // The start of the last literal with a fraction or an exponent.
    private int numberEnd;
    private int next;
    private int begin; // The start of the token, including quotes.
    private Kind kind = Kind.END;
    private int start; // The start of the token's content, inside any quotes.
    private int end;

    /**
     * Creates a tokenizer that is positioned before the first token.
     *
     * @param backslashEscapes false in {@code NO_BACKSLASH_ESCAPES} mode
     */
    public SqlTokens(CharSequence sql, boolean backslashEscapes) {
        this(sql, backslashEscapes, false);
    }

    /**
     * Creates a tokenizer that is positioned before the first token.
     *
     * @param ansiQuotes whether a backslash between double quotes is an ordinary character
     */
    public SqlTokens(CharSequence sql, boolean backslashEscapes, boolean ansiQuotes) {
        this.sql = sql;
        this.backslashEscapes = backslashEscapes;
        this.ansiQuotes = ansiQuotes;
    }

    /** Returns whether the text up to the current token contains an executable comment. */
    public boolean sawExecutableComment() {
        return commentEnds != null;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the offset after the current token, which can be passed to {@link #returnTo}. */
    public int mark() {
        return next;
    }

    /** Returns the offset at which the current token begins, including its quotes. */
    public int begin() {
        return begin;
    }

    public void returnTo(int mark) {
        next = mark;
    }

    /** Moves to the next token that is not a comment. */
    public Kind advance() {
        Kind found;
        do {
            found = advanceWithComments();
        } while (found == Kind.COMMENT);
        return found;
    }

    /** Moves to the next token or comment. A line comment ends before its line feed. */
    public Kind advanceWithComments() {
        kind = read();
        return kind;
    }

    /**
     * Returns whether the current token is {@code /*!} or {@code /*M!}. The token includes the version number, if any.
     */
    public boolean opensExecutableComment() {
        return kind == Kind.COMMENT
                && sql.charAt(begin) == '/'
                && end - begin > 2
                && (sql.charAt(begin + 2) == '!'
                        || (end - begin > 3 && sql.charAt(begin + 2) == 'M' && sql.charAt(begin + 3) == '!'));
    }

    /** Returns whether the current token is the closing marker of an executable comment, even an unmatched one. */
    public boolean closesExecutableComment() {
        return kind == Kind.COMMENT && sql.charAt(begin) == '*';
    }

    /**
     * Extends an opening marker to the end of its comment, as an engine does when the version is too new. Has no effect
     * on other tokens. Call it at most once for a token, and do not combine it with {@link #returnTo}.
     */
    public void skipExecutableComment() {
        if (opensExecutableComment()) {
            inExecutableComment = openedInExecutableComment;
            skipToCommentEnd();
            end = next;
        }
    }

    private Kind read() {
        while (next < sql.length() && sql.charAt(next) <= ' ') {
            next++;
        }
        begin = next;
        if (next >= sql.length()) {
            start = next;
            end = next;
            return Kind.END;
        }
        char c = sql.charAt(next);
        if (c == '.' || isDigit(c)) {
            noteNumber();
        }
        if (isWord(c)) {
            int limit = next >= numberBegin && next < numberEnd ? numberEnd : sql.length();
            start = next;
            while (next < limit && isWord(sql.charAt(next))) {
                next++;
            }
            end = next;
            return Kind.WORD;
        }
        if (readComment(c)) {
            start = begin;
            end = next;
            return Kind.COMMENT;
        }
        return switch (c) {
            case '`' -> {
                readQuoted('`', false);
                yield Kind.NAME;
            }
            case '\'', '"' -> {
                readQuoted(c, escapesIn(c));
                yield Kind.STRING;
            }
            case '@' -> readVariable();
            default -> {
                start = next;
                // This is the short form of NULL, which a keyword may follow directly.
                next += c == '\\' && peek(1) == 'N' ? 2 : 1;
                end = next;
                yield Kind.SYMBOL;
            }
        };
    }

    /**
     * Records the extent of a literal with a fraction or an exponent. Engines end such a literal at its last digit, so
     * {@code 1.0INTO} contains a keyword.
     */
    private void noteNumber() {
        char before = next == 0 ? 0 : sql.charAt(next - 1);
        if ((next >= numberBegin && next < numberEnd)
                || before == '.'
                || (peek(0) == '.' && (before == '`' || isWord(before)))) {
            return; // The position is inside the literal or inside a qualified name.
        }
        int whole = digitsFrom(0);
        int length = peek(whole) == '.' ? digitsFrom(whole + 1) : whole;
        int sign = peek(length + 1) == '+' || peek(length + 1) == '-' ? 1 : 0;
        boolean hasDigits = whole > 0 || length > 1;
        if (hasDigits && upperAscii(peek(length)) == 'E' && isDigit(peek(length + 1 + sign))) {
            length = digitsFrom(length + 1 + sign);
        }
        if (hasDigits && length > whole) {
            numberBegin = next;
            numberEnd = next + length;
        }
    }

    private int digitsFrom(int ahead) {
        int at = ahead;
        while (isDigit(peek(at))) {
            at++;
        }
        return at;
    }

    /** Returns whether {@code c} is an ASCII digit. */
    public static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private Kind readVariable() {
        next++;
        if (peek(0) == '@') {
            start = next - 1;
            next++;
            end = next;
            return Kind.SYSTEM_VARIABLE;
        }
        char c = peek(0);
        if (c == '`' || c == '\'' || c == '"') {
            readQuoted(c, escapesIn(c));
        } else {
            start = next;
            while (next < sql.length() && (isWord(sql.charAt(next)) || sql.charAt(next) == '.')) {
                next++;
            }
            end = next;
        }
        return Kind.USER_VARIABLE;
    }

    private boolean escapesIn(char quote) {
        return backslashEscapes && (quote == '\'' || (quote == '"' && !ansiQuotes));
    }

    private void readQuoted(char quote, boolean escapes) {
        start = next + 1;
        next = start;
        while (next < sql.length()) {
            char c = sql.charAt(next);
            if (c == '\\' && escapes) {
                next += 2;
            } else if (c == quote && peek(1) == quote) {
                next += 2;
            } else if (c == quote) {
                break;
            } else {
                next++;
            }
        }
        end = Math.min(next, sql.length());
        next = Math.min(next + 1, sql.length());
    }

    /** Consumes the comment or marker that starts with {@code c}, or returns false if there is none. */
    private boolean readComment(char c) {
        if (c == '#' || (c == '-' && peek(1) == '-' && (next + 2 >= sql.length() || peek(2) <= ' '))) {
            while (next < sql.length() && sql.charAt(next) != '\n') {
                next++;
            }
        } else if (c == '/' && peek(1) == '*') {
            skipComment();
        } else if (c == '*' && peek(1) == '/' && (endsExecutableComment() || peek(2) != '*')) {
            next += 2; // Outside an executable comment, this star is a multiplication if an ordinary comment follows.
        } else {
            return false;
        }
        return true;
    }

    private boolean endsExecutableComment() {
        BitSet ends = commentEnds;
        if (ends != null && inExecutableComment && next >= scanned) {
            inExecutableComment = false;
            scanned = next + 1;
            ends.set(next);
        }
        return ends != null && ends.get(next);
    }

    private void skipComment() {
        next += 2;
        boolean executable = peek(0) == '!' || (peek(0) == 'M' && peek(1) == '!');
        if (executable) {
            if (next >= scanned) {
                commentEnds = commentEnds == null ? new BitSet() : commentEnds;
                openedInExecutableComment = inExecutableComment;
                inExecutableComment = true;
                scanned = next + 1;
            }
            next += peek(0) == '!' ? 1 : 2;
            while (Character.isDigit(peek(0))) {
                next++;
            }
            return;
        }
        skipToCommentEnd();
    }

    private void skipToCommentEnd() {
        while (next < sql.length() && !(sql.charAt(next) == '*' && peek(1) == '/')) {
            next++;
        }
        next = Math.min(next + 2, sql.length());
    }

    /** Returns the character {@code ahead} positions ahead, or NUL beyond the end of the text. */
    private char peek(int ahead) {
        return next + ahead < sql.length() ? sql.charAt(next + ahead) : 0;
    }

    /** Returns whether {@code c} can be part of a keyword, a number or an unquoted name. */
    public static boolean isWord(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '_'
                || c == '$'
                || c >= 0x80;
    }

    /** Returns whether the current token is a string, a quoted name or a quoted user variable. */
    public boolean isQuoted() {
        return kind == Kind.STRING || kind == Kind.NAME || (kind == Kind.USER_VARIABLE && start > begin + 1);
    }

    public boolean isSymbol(char symbol) {
        return kind == Kind.SYMBOL && sql.charAt(start) == symbol;
    }

    /** Returns whether the current token is the unquoted {@code keyword}, which must be given in upper case. */
    public boolean is(String keyword) {
        return kind == Kind.WORD && matches(keyword);
    }

    /** Returns whether the content of the current token, quoted or not, equals {@code upper}, ignoring case. */
    boolean matches(String upper) {
        if (end - start != upper.length()) {
            return false;
        }
        for (int i = 0; i < upper.length(); i++) {
            if (upperAscii(sql.charAt(start + i)) != upper.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    static char upperAscii(char c) {
        return c >= 'a' && c <= 'z' ? (char) (c - 32) : c;
    }

    int textLength() {
        return sql.length();
    }

    /** Returns the length of the current token, without its quotes. */
    int length() {
        return end - start;
    }

    /**
     * Returns {@link #upperText} if the token is short enough to be a name, or an empty string for a longer token such
     * as a hex literal.
     */
    String upperName() {
        return length() > MAX_NAME_CHARS ? "" : upperText();
    }

    /** Returns a copy of the token's content, unquoted and in upper case. */
    String upperText() {
        String text = text();
        StringBuilder upper = new StringBuilder(text.length());
        text.chars().forEach(c -> upper.append(upperAscii((char) c)));
        return upper.toString();
    }

    /** Returns a copy of the token's content, with quotes removed and escapes resolved. */
    public String text() {
        StringBuilder text = new StringBuilder(end - start);
        char quote = start > 0 ? sql.charAt(start - 1) : 0;
        for (int i = start; i < end; i++) {
            char c = sql.charAt(i);
            if (kind == Kind.STRING && backslashEscapes && c == '\\' && i + 1 < end) {
                i++;
                // These two keep their backslash for LIKE.
                text.append(sql.charAt(i) == '%' || sql.charAt(i) == '_' ? "\\" : "");
                text.append(unescaped(sql.charAt(i)));
            } else {
                text.append(c);
                if ((kind == Kind.STRING || kind == Kind.NAME) && c == quote) {
                    i++; // Skip the second of two doubled quotes.
                }
            }
        }
        return text.toString();
    }

    private static char unescaped(char c) {
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case '0' -> 0;
            case 'b' -> '\b';
            case 'Z' -> 26;
            default -> c;
        };
    }
}
