package io.shareddb.proxy.mysql.sql;

import java.util.Locale;

/** A view of one token of an SQL text, which copies characters only on request. Immutable. */
final class Token {
    enum Kind {
        /** A keyword or a name without quotes. */
        WORD,
        /** A name in backticks. */
        QUOTED_NAME,
        /**
         * Text in single or double quotes. Under {@code ANSI_QUOTES}, the engine reads double-quoted text as a name.
         */
        STRING,
        NUMBER,
        /**
         * A user variable, such as {@code @name} or {@code @'name'}.
         */
        USER_VARIABLE,
        /**
         * A system variable such as {@code @@name}. Its text is in upper case and keeps a global scope such as
         * {@code GLOBAL.}, but not {@code session.}.
         */
        SYSTEM_VARIABLE,
        /** Any other character; {@code :=} is one token. */
        SYMBOL
    }

    private final Kind kind;
    private final String sql;
    private final int begin;
    private final int end;

    /** Creates a token from {@code begin} (inclusive) to {@code end} (exclusive), including its quotes. */
    Token(Kind kind, String sql, int begin, int end) {
        this.kind = kind;
        this.sql = sql;
        this.begin = begin;
        this.end = end;
    }

    static Token word(String text) {
        return new Token(Kind.WORD, text, 0, text.length());
    }

    Kind kind() {
        return kind;
    }

    /** Returns the offset of the first character in the text. */
    int begin() {
        return begin;
    }

    int end() {
        return end;
    }

    /** Returns {@link #originalText}, converted to upper case if the token is a word. */
    String text() {
        return kind == Kind.WORD ? originalText().toUpperCase(Locale.ROOT) : originalText();
    }

    /** Returns the text without its outer quotes. Doubled quotes and backslashes remain. */
    String originalText() {
        return switch (kind) {
            case WORD, NUMBER, SYMBOL -> sql.substring(begin, end);
            case QUOTED_NAME, STRING -> unquoted(begin);
            case USER_VARIABLE ->
                begin + 1 < end && "'\"`".indexOf(sql.charAt(begin + 1)) >= 0
                        ? unquoted(begin + 1)
                        : sql.substring(begin + 1, end);
            case SYSTEM_VARIABLE -> SystemVariableNames.normalize(sql.substring(begin + 2, end));
        };
    }

    private String unquoted(int quote) {
        boolean closed = end - quote > 1 && sql.charAt(end - 1) == sql.charAt(quote);
        return sql.substring(quote + 1, closed ? end - 1 : end);
    }

    /** Returns whether this is a system variable with an explicit scope. */
    boolean hasScope() {
        return kind == Kind.SYSTEM_VARIABLE && sql.substring(begin, end).indexOf('.') >= 0;
    }

    boolean isWord(String word) {
        return kind == Kind.WORD
                && end - begin == word.length()
                && sql.regionMatches(true, begin, word, 0, end - begin);
    }

    boolean isSymbol(String symbol) {
        return kind == Kind.SYMBOL && end - begin == symbol.length() && sql.startsWith(symbol, begin);
    }

    /** Returns whether this is a name, quoted or not. */
    boolean isName() {
        return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
    }
}
