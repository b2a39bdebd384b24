package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.Set;

/**
 * Provides random access to all tokens of a text and their offsets, for rewriting parts of statements. Any index out of
 * range yields an end token. Not thread-safe.
 */
final class StatementTokens {
    /** A view of one token, which copies its text only on request. */
    final class Token {
        private final Kind kind;
        private final int begin;
        private final int end;

        private Token(Kind kind, int begin, int end) {
            this.kind = kind;
            this.begin = begin;
            this.end = end;
        }

        Kind kind() {
            return kind;
        }

        /** Returns the offset of the first character, which may be a quote. */
        int begin() {
            return begin;
        }

        /** Returns the offset after the last character. */
        int end() {
            return end;
        }

        /** Returns the text without quotes. */
        String text() {
            return read().text();
        }

        /** Returns {@link #text} in upper case. */
        String upper() {
            return read().upperText();
        }

        private SqlTokens read() {
            SqlTokens cursor = new SqlTokens(sql.substring(begin, end), backslashEscapes);
            cursor.advance();
            return cursor;
        }
    }

    /**
     * Limits the number of token accesses. Valid SQL needs far fewer, but malformed text could take quadratic time on
     * an event loop.
     */
    private static final int MAX_STEPS_PER_TOKEN = 200;

    private static final Kind[] KINDS = Kind.values();

    private final String sql;
    private final boolean backslashEscapes;
    private final TokenIndex tokens;
    private long stepsLeft;

    @SuppressWarnings("EnumOrdinal") // The ordinals are never persisted.
    StatementTokens(String sql, boolean backslashEscapes) {
        this.sql = sql;
        this.backslashEscapes = backslashEscapes;
        this.tokens = new TokenIndex(sql.length());
        SqlTokens source = new SqlTokens(sql, backslashEscapes);
        while (source.advance() != Kind.END) {
            tokens.add(source.kind().ordinal(), source.begin(), source.mark());
        }
        this.stepsLeft = MAX_STEPS_PER_TOKEN * (tokens.size() + 10_000L);
    }

    /** Removes the step limit. Use this only for a statement that an engine has already executed. */
    StatementTokens unlimited() {
        stepsLeft = Long.MAX_VALUE;
        return this;
    }

    int size() {
        return tokens.size();
    }

    /**
     * Returns the token at {@code index}.
     *
     * @throws TextTooLargeException if the step limit is exceeded
     */
    Token get(int index) {
        if (--stepsLeft < 0) {
            throw new TextTooLargeException("it needs too much analysis");
        }
        return index >= 0 && index < tokens.size()
                ? new Token(KINDS[tokens.kind(index)], tokens.begin(index), tokens.end(index))
                : new Token(Kind.END, sql.length(), sql.length());
    }

    /** Returns whether the token at {@code index} is the unquoted {@code keyword}, which is given in upper case. */
    boolean is(int index, String keyword) {
        Token token = get(index);
        return token.kind == Kind.WORD
                && token.end - token.begin == keyword.length()
                && sql.regionMatches(true, token.begin, keyword, 0, keyword.length());
    }

    boolean isSymbol(int index, char symbol) {
        Token token = get(index);
        return token.kind == Kind.SYMBOL && sql.charAt(token.begin) == symbol;
    }

    /** Returns whether {@code index} is at a semicolon or beyond the last token. */
    boolean isEnd(int index) {
        return index >= tokens.size() || isSymbol(index, ';');
    }

    /**
     * Returns whether a statement can begin at {@code index}. It cannot begin in the column list of a query, where
     * non-reserved keywords may be names.
     */
    boolean mayBeginStatement(int index) {
        int depth = 0;
        for (int i = index - 1; i >= 0 && !isEnd(i); i--) {
            depth += isSymbol(i, ')') ? 1 : isSymbol(i, '(') ? -1 : 0;
            if (depth < 0 || (depth == 0 && is(i, "SELECT"))) {
                return false;
            }
        }
        return true;
    }

    boolean contains(int from, int to, String keyword) {
        for (int i = from; i < to; i++) {
            if (is(i, keyword)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the original text of the tokens from {@code from} (inclusive) to {@code to} (exclusive). */
    String text(int from, int to) {
        return sql.substring(
                get(from).begin(), Math.max(get(from).begin(), get(to - 1).end()));
    }

    /**
     * Returns the index of the parenthesis that closes the one at {@code open}, or of the last token if there is none.
     */
    int closingParenthesis(int open) {
        int depth = 0;
        for (int i = open; i < tokens.size(); i++) {
            if (isSymbol(i, '(')) {
                depth++;
            } else if (isSymbol(i, ')') && --depth == 0) {
                return i;
            }
        }
        return tokens.size() - 1;
    }

    /**
     * Returns the index of the comma, closing parenthesis, semicolon or end token after the item that begins at
     * {@code from}.
     */
    int endOfItem(int from) {
        int index = from;
        while (!isEnd(index) && !isSymbol(index, ',') && !isSymbol(index, ')')) {
            index = isSymbol(index, '(') ? closingParenthesis(index) + 1 : index + 1;
        }
        return Math.max(index, from + 1);
    }

    /** Returns the index of the semicolon or end token that terminates the statement containing {@code from}. */
    int endOfStatement(int from) {
        int index = from;
        while (!isEnd(index)) {
            index++;
        }
        return index;
    }

    /** Returns the tokens separated by single spaces, with {@code x} in place of each quoted token. */
    String normalizedText(int from, int to) {
        StringBuilder code = new StringBuilder();
        for (int index = from; index < to; index++) {
            Token token = get(index);
            code.append(index > from ? " " : "")
                    .append(token.kind() == Kind.WORD || token.kind() == Kind.SYMBOL ? token.text() : "x");
        }
        return code.toString();
    }

    /**
     * Returns the offset at which the text of these tokens ends. The text includes the closing marker of an executable
     * comment that opens between them.
     */
    int endOffset(int from, int to) {
        int end = get(to - 1).end();
        for (int index = to - 1; index > from; index--) {
            String gap = sql.substring(get(index - 1).end(), get(index).begin());
            if (gap.contains("/*") || gap.contains("*/")) {
                int close = sql.substring(end, get(to).begin()).indexOf("*/");
                return gap.lastIndexOf("/*") > gap.lastIndexOf("*/") && close >= 0 ? end + close + 2 : end;
            }
        }
        return end;
    }

    /**
     * Returns the text of the tokens from {@code from} (inclusive) to {@code to} (exclusive), with a space in place of
     * each comment or comment marker.
     */
    String withoutComments(int from, int to) {
        StringBuilder out = new StringBuilder();
        for (int index = from; index < to; index++) {
            out.append(index > from && hasGapBefore(index) ? " " : "").append(text(index, index + 1));
        }
        return out.toString();
    }

    boolean hasGapBefore(int index) {
        return get(index - 1).end() < get(index).begin();
    }

    /** Returns the index of the first of {@code keywords} outside parentheses, or {@code to} if there is none. */
    int find(int from, int to, Set<String> keywords) {
        for (int index = from; index < to; index = isSymbol(index, '(') ? closingParenthesis(index) + 1 : index + 1) {
            if (get(index).kind() == Kind.WORD && keywords.contains(get(index).upper())) {
                return index;
            }
        }
        return to;
    }
}
