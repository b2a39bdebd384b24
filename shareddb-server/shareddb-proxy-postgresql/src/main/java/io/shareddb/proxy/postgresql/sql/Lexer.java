package io.shareddb.proxy.postgresql.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.shareddb.proxy.core.ReadHint;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * Splits SQL text into tokens, and skips comments. Accepts any bytes. Not thread-safe.
 *
 * @see <a href="https://www.postgresql.org/docs/current/sql-syntax-lexical.html">Lexical structure</a>
 */
final class Lexer {
    private static final int MAX_TOKEN_TEXT = 128;
    private static final int MAX_HINT_BYTES = 200;

    /** A doubled quote, or the gap between two parts of a string. */
    private static final Pattern QUOTES = Pattern.compile("'(')|'\\s+'");

    private final byte[] sql;
    private final int end;
    private final boolean backslashEscapes;
    private int position;
    private ReadHint hint = ReadHint.NONE;

    /**
     * Creates a lexer for a range of {@code sql}.
     *
     * @param backslashEscapes whether {@code standard_conforming_strings} is off
     */
    Lexer(byte[] sql, int start, int end, boolean backslashEscapes) {
        this.sql = sql;
        this.position = start;
        this.end = end;
        this.backslashEscapes = backslashEscapes;
    }

    static Lexer of(String sql, boolean backslashEscapes) {
        byte[] bytes = sql.getBytes(UTF_8);
        return new Lexer(bytes, 0, bytes.length, backslashEscapes);
    }

    /** Returns an independent lexer at the same position, for looking ahead. */
    Lexer fork() {
        return new Lexer(sql, position, end, backslashEscapes);
    }

    /** Returns a lexer for the content of a string. */
    Lexer inside(Token string) {
        return content(string)
                .map(text -> new Lexer(text.getBytes(ISO_8859_1), 0, text.length(), backslashEscapes))
                .orElseGet(() -> new Lexer(sql, string.start(), string.end(), backslashEscapes));
    }

    /**
     * Returns the value of a string with one character per byte. Escaped white space becomes a line break or a space.
     *
     * @return empty if the string has other escape sequences, or a comment between its parts
     */
    Optional<String> content(Token string) {
        String text = new String(sql, string.start(), string.end() - string.start(), ISO_8859_1);
        if (string.isObscure()) {
            text = text.replace("\\n", "\n").replace("\\t", " ");
            if (text.contains("\\") || QUOTES.matcher(text).replaceAll("").contains("'")) {
                return Optional.empty();
            }
        }
        return Optional.of(
                at(string.start() - 1) == '$' ? text : QUOTES.matcher(text).replaceAll("$1"));
    }

    /** Returns the start of the content of {@code token} in its original case. */
    String original(Token token, Charset charset) {
        return new String(sql, token.start(), Math.min(token.end() - token.start(), MAX_TOKEN_TEXT), charset);
    }

    /** Returns a range of the text with one character per byte. */
    String text(int from, int to) {
        return new String(sql, from, to - from, ISO_8859_1);
    }

    /** Returns whether a string or a quoted name has its closing quote. */
    boolean isClosed(Token quoted) {
        return quoted.end() < end;
    }

    int remainingBytes() {
        return end - position;
    }

    /** Returns the first hint in the comments that have been skipped. */
    ReadHint hint() {
        return hint;
    }

    Token next() {
        skipSpace();
        if (position >= end) {
            return Token.END;
        }
        int start = position;
        int first = at(position++);
        if (first == '\'' || first == '"') {
            return quoted(first, first == '\'' && backslashEscapes);
        }
        if (first == '$') {
            return dollar(start);
        }
        if (isDigit(first)) {
            skipWhile(c -> isDigit(c) || c == '.');
            return token(Token.Kind.NUMBER, start, position);
        }
        return isLetter(first) ? word(start) : token(Token.Kind.SYMBOL, start, position);
    }

    private Token word(int start) {
        int prefix = toLowerCase(at(start));
        if (at(position) == '\'' && (prefix == 'e' || prefix == 'b' || prefix == 'x')) {
            return quoted(at(position++), prefix == 'e');
        }
        if (prefix == 'u' && at(position) == '&' && (at(position + 1) == '\'' || at(position + 1) == '"')) {
            position += 2;
            Token unicode = quoted(at(position - 1), false);
            return new Token(unicode.kind(), "", unicode.start(), unicode.end());
        }
        while (isLetter(at(position)) || isDigit(at(position)) || at(position) == '$') {
            position++;
        }
        return token(Token.Kind.WORD, start, position);
    }

    private Token quoted(int quote, boolean escapes) {
        int start = position;
        int contentEnd = end;
        boolean obscure = false;
        while (position < end) {
            int index = position++;
            if (escapes && at(index) == '\\') {
                obscure = true;
                position++;
            } else if (at(index) == quote && at(position) == quote) {
                position++;
            } else if (at(index) == quote) {
                skipSpace();
                if (quote != '\'' || at(position) != quote) {
                    contentEnd = index;
                    break;
                }
                obscure = true; // The string continues on another line.
                position++;
            }
        }
        Token.Kind kind = quote == '"' ? Token.Kind.QUOTED_NAME : Token.Kind.STRING;
        return obscure ? new Token(kind, "", start, contentEnd) : token(kind, start, contentEnd);
    }

    private Token dollar(int start) {
        if (isDigit(at(position))) {
            skipWhile(Lexer::isDigit);
            return token(Token.Kind.PARAMETER, start, position);
        }
        skipWhile(c -> isLetter(c) || isDigit(c));
        if (at(position) != '$') {
            position = start + 1;
            return token(Token.Kind.SYMBOL, start, position);
        }
        int content = position + 1;
        int tagBytes = content - start;
        for (int index = content; index <= end - tagBytes; index++) {
            if (sql[index] == '$' && Arrays.equals(sql, start, content, sql, index, index + tagBytes)) {
                position = index + tagBytes;
                return token(Token.Kind.STRING, content, index);
            }
        }
        position = end;
        return token(Token.Kind.STRING, content, end);
    }

    private void skipSpace() {
        while (position < end) {
            if (at(position) <= ' ') {
                position++;
            } else if (isNext('-', '-')) {
                skipWhile(c -> c != '\n' && c != '\r');
            } else if (isNext('/', '*')) {
                skipBlockComment();
            } else {
                return;
            }
        }
    }

    private void skipBlockComment() {
        int start = position;
        int depth = 0;
        do {
            int change = isNext('/', '*') ? 1 : isNext('*', '/') ? -1 : 0;
            depth += change;
            position += change == 0 ? 1 : 2;
        } while (depth > 0 && position < end);
        if (hint.equals(ReadHint.NONE) && position - start <= MAX_HINT_BYTES) {
            hint = ReadHint.of(new String(sql, start, position - start, ISO_8859_1));
        }
    }

    private void skipWhile(IntPredicate test) {
        while (position < end && test.test(at(position))) {
            position++;
        }
    }

    private Token token(Token.Kind kind, int start, int contentEnd) {
        byte[] text = new byte[Math.min(contentEnd - start, MAX_TOKEN_TEXT)];
        for (int i = 0; i < text.length; i++) {
            text[i] = (byte) toLowerCase(sql[start + i]);
        }
        return new Token(kind, new String(text, ISO_8859_1), start, contentEnd);
    }

    private boolean isNext(char first, char second) {
        return at(position) == first && at(position + 1) == second;
    }

    private int at(int index) {
        return index < end ? sql[index] & 0xff : 0;
    }

    private static int toLowerCase(int c) {
        return c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c;
    }

    private static boolean isLetter(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c >= 0x80;
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }
}
