package io.shareddb.proxy.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.engine.mysql.sql.TokenIndex;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * Gives the routing rules random access to the tokens of {@link SqlTokens}. It stores offsets instead of one object per
 * token.
 *
 * <p>No character above 127 may stand for a quote or a backslash. UTF-8 bytes read as Latin-1 meet this condition, and
 * other character sets meet it after {@code ClientCharset.hideTrailingBytes}.
 */
final class Tokenizer {
    private static final Token.Kind[] KINDS = Token.Kind.values();

    private Tokenizer() {}

    /**
     * The tokens of a text.
     *
     * @param executableComments whether the text has parts that only some engines execute
     */
    record Tokens(List<Token> list, boolean executableComments) {}

    static Tokens tokenize(CharSequence sql) {
        return tokenize(sql, true);
    }

    /**
     * Splits a text into tokens.
     *
     * @param backslashEscapes false if the session's {@code sql_mode} has {@code NO_BACKSLASH_ESCAPES}
     */
    static Tokens tokenize(CharSequence sql, boolean backslashEscapes) {
        return read(sql.toString(), new SqlTokens(sql, backslashEscapes));
    }

    /** Splits a text into tokens as under {@code ANSI_QUOTES}, where a backslash in double quotes is part of a name. */
    static Tokens tokenizeWithAnsiQuotes(CharSequence sql) {
        return read(sql.toString(), new SqlTokens(sql, true, true));
    }

    @SuppressWarnings("EnumOrdinal") // The ordinals are never persisted.
    private static Tokens read(String sql, SqlTokens cursor) {
        TokenIndex index = new TokenIndex(sql.length());
        while (cursor.advance() != SqlTokens.Kind.END) {
            int begin = cursor.begin();
            Token.Kind kind = switch (cursor.kind()) {
                case WORD -> SqlTokens.isDigit(sql.charAt(begin)) ? Token.Kind.NUMBER : Token.Kind.WORD;
                case NAME -> Token.Kind.QUOTED_NAME;
                case STRING -> Token.Kind.STRING;
                case USER_VARIABLE -> Token.Kind.USER_VARIABLE;
                case SYSTEM_VARIABLE -> Token.Kind.SYSTEM_VARIABLE;
                case SYMBOL, COMMENT, END -> Token.Kind.SYMBOL;
            };
            if (kind == Token.Kind.SYSTEM_VARIABLE) {
                skipSystemName(sql, cursor);
            } else if (sql.startsWith(":=", begin)) {
                cursor.advance();
            }
            index.add(kind.ordinal(), begin, cursor.mark());
        }
        return new Tokens(new TokenList(sql, index), cursor.sawExecutableComment());
    }

    /** Skips the names and dots that directly follow {@code @@}. */
    private static void skipSystemName(String sql, SqlTokens cursor) {
        while (true) {
            int position = cursor.mark();
            if (position < sql.length()
                    && (sql.charAt(position) == '`' || SqlTokens.isWordChar(sql.charAt(position)))) {
                cursor.advance();
            }
            if (!sql.startsWith(".", cursor.mark())) {
                return;
            }
            cursor.advance();
        }
    }

    private static final class TokenList extends AbstractList<Token> implements RandomAccess {
        private final String sql;
        private final TokenIndex index;

        TokenList(String sql, TokenIndex index) {
            this.sql = sql;
            this.index = index;
        }

        @Override
        public Token get(int position) {
            return new Token(KINDS[index.kind(position)], sql, index.begin(position), index.end(position));
        }

        @Override
        public int size() {
            return index.size();
        }
    }
}
