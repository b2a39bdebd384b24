package io.shareddb.engine.postgresql.query;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.postgresql.core.Parser;

/** Divides SQL with the JDBC driver's own lexer, so that both agree on quotes and comments. Stateless. */
final class DriverTokens {
    private DriverTokens() {}

    /** Returns the index after the word, quoted text, comment or other character that starts at {@code start}. */
    static int end(char[] sql, int start) {
        int last =
                switch (sql[start]) {
                    case '\'' -> Parser.parseSingleQuotes(sql, start, true);
                    case '"' -> Parser.parseDoubleQuotes(sql, start);
                    case '$' -> Parser.parseDollarQuotes(sql, start);
                    case '-' -> Parser.parseLineComment(sql, start);
                    case '/' -> Parser.parseBlockComment(sql, start);
                    default -> start;
                };
        if (Parser.isIdentifierStartChar(sql[start])) {
            while (last + 1 < sql.length && Parser.isIdentifierContChar(sql[last + 1])) {
                last++;
            }
        }
        return Math.min(last + 1, sql.length);
    }

    /** Returns a word in lowercase, an empty string for white space or a comment, and otherwise the first character. */
    static String text(char[] sql, int start, int end) {
        char first = sql[start];
        if (Character.isWhitespace(first) || ((first == '-' || first == '/') && end > start + 1)) {
            return "";
        }
        return new String(sql, start, Parser.isIdentifierStartChar(first) ? end - start : 1).toLowerCase(Locale.ROOT);
    }

    /** Returns the {@link #text} of the first token that has one, or an empty string. */
    static String first(String statement) {
        char[] sql = statement.toCharArray();
        String text = "";
        for (int start = 0; start < sql.length && text.isEmpty(); start = end(sql, start)) {
            text = text(sql, start, end(sql, start));
        }
        return text;
    }

    /** Returns the indexes of {@code symbol} outside quoted text and comments. */
    static List<Integer> find(String statement, char symbol) {
        char[] sql = statement.toCharArray();
        List<Integer> indexes = new ArrayList<>();
        for (int start = 0; start < sql.length; start = end(sql, start)) {
            if (sql[start] == symbol) {
                indexes.add(start);
            }
        }
        return indexes;
    }
}
