package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.Set;

/**
 * All tokens of a text with their places, for statements of which parts are replaced. Beyond the last one there are
 * only ends. Not thread-safe.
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

        /** Returns the offset behind the last character. */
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

    /** Valid SQL needs a fraction of these. Other text could take quadratic time on an event loop. */
    private static final int MAX_STEPS_PER_TOKEN = 200;

    private static final Kind[] KINDS = Kind.values();

    private final String sql;
    private final boolean backslashEscapes;
    private final TokenIndex tokens;
    private long stepsLeft;

    @SuppressWarnings("EnumOrdinal") // the index lives in memory only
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

    /** Lifts the limit of steps, for a statement that an engine has executed. */
    StatementTokens unlimited() {
        stepsLeft = Long.MAX_VALUE;
        return this;
    }

    int size() {
        return tokens.size();
    }

    /** @throws TextTooLargeException if the text has been read too often */
    Token get(int index) {
        if (--stepsLeft < 0) {
            throw new TextTooLargeException("it needs too much analysis");
        }
        return index >= 0 && index < tokens.size()
                ? new Token(KINDS[tokens.kind(index)], tokens.begin(index), tokens.end(index))
                : new Token(Kind.END, sql.length(), sql.length());
    }

    /** An unquoted keyword, in upper case. */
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

    /** The statement ends before this. */
    boolean isEnd(int index) {
        return index >= tokens.size() || isSymbol(index, ';');
    }

    /** False in the column list of a query, where keywords that are not reserved may be names. */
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

    /** The text from one token to before another one, as it is. */
    String text(int from, int to) {
        return sql.substring(
                get(from).begin(), Math.max(get(from).begin(), get(to - 1).end()));
    }

    /** The bracket that closes the one at {@code open}; the last token if none does. */
    int closing(int open) {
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

    /** The comma, closing bracket, semicolon or end behind what begins at {@code from}. */
    int endOfItem(int from) {
        int at = from;
        while (!isEnd(at) && !isSymbol(at, ',') && !isSymbol(at, ')')) {
            at = isSymbol(at, '(') ? closing(at) + 1 : at + 1;
        }
        return Math.max(at, from + 1);
    }

    /** The semicolon or end of the statement with {@code from}. */
    int endOfStatement(int from) {
        int at = from;
        while (!isEnd(at)) {
            at++;
        }
        return at;
    }

    /** The tokens with single spaces between them, and {@code x} for all that is quoted. */
    String code(int from, int to) {
        StringBuilder code = new StringBuilder();
        for (int at = from; at < to; at++) {
            Token token = get(at);
            code.append(at > from ? " " : "")
                    .append(token.kind() == Kind.WORD || token.kind() == Kind.SYMBOL ? token.text() : "x");
        }
        return code.toString();
    }

    /** Where the text of these tokens ends, with the end of an executable comment that begins among them. */
    int end(int from, int to) {
        int end = get(to - 1).end();
        for (int at = to - 1; at > from; at--) {
            String gap = sql.substring(get(at - 1).end(), get(at).begin());
            if (gap.contains("/*") || gap.contains("*/")) {
                int close = sql.substring(end, get(to).begin()).indexOf("*/");
                return gap.lastIndexOf("/*") > gap.lastIndexOf("*/") && close >= 0 ? end + close + 2 : end;
            }
        }
        return end;
    }

    /** The text from one token to before another one, with a space in place of each comment or mark of one. */
    String withoutComments(int from, int to) {
        StringBuilder out = new StringBuilder();
        for (int at = from; at < to; at++) {
            out.append(at > from && hasGapBefore(at) ? " " : "").append(text(at, at + 1));
        }
        return out.toString();
    }

    boolean hasGapBefore(int index) {
        return get(index - 1).end() < get(index).begin();
    }

    /** The first of {@code keywords} outside brackets; {@code to} if there is none. */
    int find(int from, int to, Set<String> keywords) {
        for (int at = from; at < to; at = isSymbol(at, '(') ? closing(at) + 1 : at + 1) {
            if (get(at).kind() == Kind.WORD && keywords.contains(get(at).upper())) {
                return at;
            }
        }
        return to;
    }
}
