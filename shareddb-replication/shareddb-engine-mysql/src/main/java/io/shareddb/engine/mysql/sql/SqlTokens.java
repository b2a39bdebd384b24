package io.shareddb.engine.mysql.sql;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Cuts SQL text into tokens, one at a time and without copying. Comments are skipped; the content of executable ones
 * ({@code /*!…}, {@code /*M!…}) counts as SQL whatever version they name. One thread.
 * @see <a href="https://mariadb.com/kb/en/comment-syntax/">manual</a>
 */
public final class SqlTokens {
    public enum Kind {
        /** A keyword, name or number, not quoted. */
        WORD,
        /** {@code `name`}. */
        NAME,
        /** {@code 'text'} or {@code "text"}; the latter is a name in {@code ANSI_QUOTES}. */
        STRING,
        /** {@code @name}, also quoted. */
        USER_VARIABLE,
        /** {@code @@}; words follow. */
        SYSTEM_VARIABLE,
        /** One other character. */
        SYMBOL,
        /**
         * A comment, or the opening or closing marker of an executable comment. Only {@link #advanceWithComments}
         * returns this kind.
         */
        COMMENT,
        END
    }

    private static final int MAX_NAME_CHARS = 1024; // 255 characters of four bytes

    private final CharSequence sql;
    private final boolean backslashEscapes;
    private final boolean ansiQuotes;
    private @Nullable BitSet commentEnds; // offsets that close executable comments; null while there was none
    private boolean inExecutableComment; // at the offset "scanned"
    private boolean openedInExecutableComment; // the state before the latest opening marker
    private int scanned; // comments before this offset are known, also after returnTo
    private int numberBegin; // of the last literal with a fraction or an exponent
    private int numberEnd;
    private int next;
    private int begin; // of the token, quotes included
    private Kind kind = Kind.END;
    private int start; // of what the token means: inside of quotes
    private int end;

    /** Begins before the first token. {@code backslashEscapes} is false under {@code NO_BACKSLASH_ESCAPES}. */
    public SqlTokens(CharSequence sql, boolean backslashEscapes) {
        this(sql, backslashEscapes, false);
    }

    /** With {@code ansiQuotes}, a backslash between double quotes is an ordinary character. */
    public SqlTokens(CharSequence sql, boolean backslashEscapes, boolean ansiQuotes) {
        this.sql = sql;
        this.backslashEscapes = backslashEscapes;
        this.ansiQuotes = ansiQuotes;
    }

    /** Tells whether the text up to the present token has an executable comment. */
    public boolean sawExecutableComment() {
        return commentEnds != null;
    }

    public Kind kind() {
        return kind;
    }

    /** Where the present token ends, to come back to it with {@link #returnTo}. */
    public int mark() {
        return next;
    }

    /** Where the present token begins in the text, its quotes included. */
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

    /** Tells whether the present token is {@code /*!} or {@code /*M!}, including the version number, if any. */
    public boolean opensExecutableComment() {
        return kind == Kind.COMMENT
                && sql.charAt(begin) == '/'
                && end - begin > 2
                && (sql.charAt(begin + 2) == '!'
                        || (end - begin > 3 && sql.charAt(begin + 2) == 'M' && sql.charAt(begin + 3) == '!'));
    }

    /** Tells whether the present token is the closing marker of an executable comment, even an unmatched one. */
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
                next += c == '\\' && peek(1) == 'N' ? 2 : 1; // NULL, which a keyword may follow directly
                end = next;
                yield Kind.SYMBOL;
            }
        };
    }

    /** Engines end a literal with a fraction or an exponent at its last digit, so {@code 1.0INTO} has a keyword. */
    private void noteNumber() {
        char before = next == 0 ? 0 : sql.charAt(next - 1);
        if ((next >= numberBegin && next < numberEnd)
                || before == '.'
                || (peek(0) == '.' && (before == '`' || isWord(before)))) {
            return; // inside the literal, or inside a qualified name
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

    /** Tells whether {@code c} is an ASCII digit. */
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

    /** Moves over the comment or marker that starts with {@code c}, and returns false if there is none. */
    private boolean readComment(char c) {
        if (c == '#' || (c == '-' && peek(1) == '-' && (next + 2 >= sql.length() || peek(2) <= ' '))) {
            while (next < sql.length() && sql.charAt(next) != '\n') {
                next++;
            }
        } else if (c == '/' && peek(1) == '*') {
            skipComment();
        } else if (c == '*' && peek(1) == '/' && (endsExecutableComment() || peek(2) != '*')) {
            next += 2; // outside such a comment, this star multiplies if an ordinary comment follows it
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

    /** NUL beyond the end. */
    private char peek(int ahead) {
        return next + ahead < sql.length() ? sql.charAt(next + ahead) : 0;
    }

    /** Tells whether {@code c} can be part of a keyword, a number or an unquoted name. */
    public static boolean isWord(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '_'
                || c == '$'
                || c >= 0x80;
    }

    /** Tells whether the present token is a string, a quoted name or a quoted user variable. */
    public boolean isQuoted() {
        return kind == Kind.STRING || kind == Kind.NAME || (kind == Kind.USER_VARIABLE && start > begin + 1);
    }

    public boolean isSymbol(char symbol) {
        return kind == Kind.SYMBOL && sql.charAt(start) == symbol;
    }

    /** The present token is this keyword, not quoted. {@code keyword} is in upper case. */
    public boolean is(String keyword) {
        return kind == Kind.WORD && matches(keyword);
    }

    /** What the token says, quoted or not, equals {@code upper} but for letter case. */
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

    /** Returns the length of the present token, without its quotes. */
    int length() {
        return end - start;
    }

    /**
     * Returns {@link #upperText} for a token that can be a name, and nothing for a longer one, such as a hex literal.
     */
    String upperName() {
        return length() > MAX_NAME_CHARS ? "" : upperText();
    }

    /** What the token says, with quotes undone, in upper case; copies. */
    String upperText() {
        String text = text();
        StringBuilder upper = new StringBuilder(text.length());
        text.chars().forEach(c -> upper.append(upperAscii((char) c)));
        return upper.toString();
    }

    /** What the token says, with quotes undone; copies. */
    public String text() {
        StringBuilder text = new StringBuilder(end - start);
        char quote = start > 0 ? sql.charAt(start - 1) : 0;
        for (int i = start; i < end; i++) {
            char c = sql.charAt(i);
            if (kind == Kind.STRING && backslashEscapes && c == '\\' && i + 1 < end) {
                i++;
                text.append(sql.charAt(i) == '%' || sql.charAt(i) == '_' ? "\\" : ""); // they keep it, for LIKE
                text.append(unescaped(sql.charAt(i)));
            } else {
                text.append(c);
                if ((kind == Kind.STRING || kind == Kind.NAME) && c == quote) {
                    i++; // doubled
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
