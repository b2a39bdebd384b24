package io.shareddb.proxy.mysql.sql;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Builds the text that statements share if they differ only in their values, such as {@code SELECT a FROM t WHERE id IN
 * (?, ...)}. The digest omits comments, line breaks, all rows of an {@code INSERT} but the first, and all values,
 * including passwords. The static methods are stateless.
 */
public final class StatementDigest {
    /** The maximum length of a digest, in characters. */
    public static final int MAX_LENGTH = 1_000;

    private static final int MAX_INPUT_LENGTH = 4_000; // The digest covers only this prefix of a statement.
    private static final String PLACEHOLDER = "?";
    private static final String ELLIPSIS = ", ...";

    /** Keywords that can precede a parenthesis and are not functions. */
    private static final Set<String> BEFORE_LIST = Set.of(
            "ALL",
            "AND",
            "ANY",
            "AS",
            "BETWEEN",
            "BY",
            "CASE",
            "DISTINCT",
            "ELSE",
            "EXCEPT",
            "EXISTS",
            "FROM",
            "HAVING",
            "IN",
            "INTERSECT",
            "INTERVAL",
            "INTO",
            "JOIN",
            "KEY",
            "LIKE",
            "LIMIT",
            "NOT",
            "ON",
            "OR",
            "OVER",
            "RETURNING",
            "SELECT",
            "SET",
            "SOME",
            "THEN",
            "UNION",
            "USING",
            "VALUE",
            "VALUES",
            "WHEN",
            "WHERE",
            "XOR");

    private static final String SECRET_KEYWORDS = "IDENTIFIED PASSWORD";

    private final List<Token> tokens;

    private final StringBuilder text = new StringBuilder();
    private int position;

    private StatementDigest(Tokenizer.Tokens tokenized) {
        this.tokens = tokenized.list();
    }

    /**
     * Returns the digest of {@code sql}, which has one character per byte. The digest is empty if the text contains
     * only comments.
     */
    public static String of(String sql, boolean backslashEscapes) {
        String prefix = sql.length() <= MAX_INPUT_LENGTH ? sql : sql.substring(0, MAX_INPUT_LENGTH);
        return new StatementDigest(Tokenizer.tokenize(prefix, backslashEscapes)).build();
    }

    /** Returns whether the text may contain a password. */
    public static boolean mayContainSecret(String sql) {
        String upper = sql.toUpperCase(Locale.ROOT);
        return List.of(SECRET_KEYWORDS.split(" ", -1)).stream().anyMatch(upper::contains);
    }

    private String build() {
        while (position < tokens.size() && text.length() < MAX_LENGTH) {
            Token token = tokens.get(position);
            if (token.isSymbol("(") && follows("IN") && isValueList(position)) {
                append("(?, ...)");
                position = closingParenthesis(position) + 1;
            } else if (token.isSymbol("(") && (follows("VALUES") || follows("VALUE"))) {
                appendRows();
            } else {
                appendToken(token);
            }
        }
        if (text.length() > MAX_LENGTH) {
            text.setLength(MAX_LENGTH);
        }
        return text.toString();
    }

    private void appendToken(Token token) {
        if (isIntroducer() || isSign(token)) {
            position++;
            return;
        }
        if (token.kind() == Token.Kind.NUMBER) {
            while (isSymbol(position + 1, ".") && isKind(position + 2, Token.Kind.NUMBER)) {
                position += 2; // This skips the fraction of a number such as 1.5.
            }
        }
        append(
                switch (token.kind()) {
                    case NUMBER, STRING -> PLACEHOLDER;
                    case QUOTED_NAME -> "`" + token.text() + "`";
                    case USER_VARIABLE -> "@" + token.text();
                    case SYSTEM_VARIABLE -> "@@" + token.text().toLowerCase(Locale.ROOT);
                    case WORD, SYMBOL -> token.originalText();
                });
        position++;
    }

    /** Appends the first row of a {@code VALUES} list and abbreviates the remaining rows. */
    private void appendRows() {
        int end = closingParenthesis(position);
        while (position <= end && position < tokens.size() && text.length() < MAX_LENGTH) {
            appendToken(tokens.get(position));
        }
        boolean moreRows = false;
        while (isSymbol(position, ",") && isSymbol(position + 1, "(")) {
            position = closingParenthesis(position + 1) + 1;
            moreRows = true;
        }
        if (isSymbol(position, ",") && position + 1 == tokens.size()) {
            position++; // The text was truncated before the next row.
            moreRows = true;
        }
        if (moreRows) {
            text.append(ELLIPSIS);
        }
    }

    /**
     * Returns the index of the parenthesis that closes the one at {@code open}, or the number of tokens if there is
     * none.
     */
    private int closingParenthesis(int open) {
        int close = SessionReferences.closingParenthesis(tokens, open);
        return close < 0 ? tokens.size() : close;
    }

    /** Returns whether the parentheses that start at {@code open} contain only values. */
    private boolean isValueList(int open) {
        int end = closingParenthesis(open);
        for (int i = open + 1; i < end; i++) {
            Token token = tokens.get(i);
            boolean value = token.kind() == Token.Kind.NUMBER
                    || token.kind() == Token.Kind.STRING
                    || (token.kind() == Token.Kind.SYMBOL && ",?-+.".contains(token.text()))
                    || token.isWord("NULL");
            if (!value) {
                return false;
            }
        }
        return true;
    }

    private boolean follows(String word) {
        return position > 0 && tokens.get(position - 1).isWord(word);
    }

    private boolean isSymbol(int index, String symbol) {
        return index < tokens.size() && tokens.get(index).isSymbol(symbol);
    }

    private boolean isKind(int index, Token.Kind kind) {
        return index < tokens.size() && tokens.get(index).kind() == kind;
    }

    /** Returns whether the current token is the prefix of a literal, as in {@code x'4D'} or {@code _utf8mb4'a'}. */
    private boolean isIntroducer() {
        Token token = tokens.get(position);
        return token.kind() == Token.Kind.WORD
                && isKind(position + 1, Token.Kind.STRING)
                && (token.text().startsWith("_")
                        || (token.text().length() == 1
                                && "XBN".contains(token.text())
                                && tokens.get(position + 1).begin()
                                        == tokens.get(position).begin() + 1));
    }

    /** Returns whether the token is the sign of a number rather than a binary operator. */
    private boolean isSign(Token token) {
        boolean sign = token.isSymbol("-") || token.isSymbol("+");
        if (!sign || !isKind(position + 1, Token.Kind.NUMBER) || position == 0) {
            return false;
        }
        Token previous = tokens.get(position - 1);
        return (previous.kind() == Token.Kind.SYMBOL && !previous.isSymbol(")"))
                || BEFORE_LIST.contains(previous.text());
    }

    private void append(String piece) {
        if (text.length() > 0 && needsSpace(piece)) {
            text.append(' ');
        }
        text.append(piece);
    }

    private boolean needsSpace(String piece) {
        char last = text.charAt(text.length() - 1);
        char first = piece.charAt(0);
        if (last == '(' || last == '.' || first == ',' || first == ')' || first == '.' || first == ';') {
            return false;
        }
        Token previous = tokens.get(Math.max(0, position - 1));
        if (first == '(') {
            return previous.kind() != Token.Kind.WORD || BEFORE_LIST.contains(previous.text()) || isColumnList();
        }
        boolean operator = isOperator(last) && isOperator(first);
        return !operator
                || tokens.get(position).begin()
                        > tokens.get(position - 1).begin() + previous.text().length();
    }

    /** Returns whether the current parenthesis opens a column list, as in {@code INSERT INTO t (a, b)}. */
    private boolean isColumnList() {
        return position > 1
                && (tokens.get(position - 2).isWord("INTO")
                        || tokens.get(position - 2).isWord("TABLE"));
    }

    private static boolean isOperator(char c) {
        return "<>=!&|:".indexOf(c) >= 0;
    }
}
