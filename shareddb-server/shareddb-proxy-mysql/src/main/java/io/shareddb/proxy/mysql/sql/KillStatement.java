package io.shareddb.proxy.mysql.sql;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The statement {@code KILL [HARD | SOFT] [CONNECTION | QUERY] id}, where the id may be {@code CONNECTION_ID()}.
 *
 * @param connectionId 0 to 2^63 - 1, or {@link #CURRENT_SESSION} for the current session
 * @param queryOnly whether to kill only the running statement and keep the connection
 * @see <a href="https://mariadb.com/kb/en/kill/">manual</a>
 */
public record KillStatement(long connectionId, boolean queryOnly) {
    /** The id that represents {@code CONNECTION_ID()}. */
    public static final long CURRENT_SESSION = -1;

    private static final int MAX_LENGTH = 1000; // The limit includes comments.

    /**
     * Parses {@code sql}. Returns empty for other forms ({@code KILL USER}, {@code KILL QUERY ID}), for text with
     * executable comments, and for other statements. The accepted syntax contains no strings, so the result does not
     * depend on {@code sql_mode}.
     */
    public static Optional<KillStatement> parse(CharSequence sql) {
        if (!mayBeKill(sql)) {
            return Optional.empty();
        }
        Tokenizer.Tokens tokenized = Tokenizer.tokenize(sql);
        List<Token> tokens = tokenized.list();
        int index = 0;
        if (tokenized.executableComments()
                || tokens.isEmpty()
                || !tokens.get(index++).isWord("KILL")) {
            return Optional.empty();
        }
        if (index < tokens.size()
                && (tokens.get(index).isWord("HARD") || tokens.get(index).isWord("SOFT"))) {
            index++;
        }
        boolean queryOnly = index < tokens.size() && tokens.get(index).isWord("QUERY");
        if (queryOnly || (index < tokens.size() && tokens.get(index).isWord("CONNECTION"))) {
            index++;
        }
        List<Token> id = tokens.subList(
                Math.min(index, tokens.size()),
                tokens.get(tokens.size() - 1).isSymbol(";") ? tokens.size() - 1 : tokens.size());
        if (id.size() == 3
                && id.get(0).isWord("CONNECTION_ID")
                && id.get(1).isSymbol("(")
                && id.get(2).isSymbol(")")) {
            return Optional.of(new KillStatement(CURRENT_SESSION, queryOnly));
        }
        if (id.size() != 1 || id.get(0).kind() != Token.Kind.NUMBER) {
            return Optional.empty();
        }
        try {
            return Optional.of(new KillStatement(Long.parseLong(id.get(0).text()), queryOnly));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /**
     * A {@code KILL} whose id may be any expression.
     *
     * @param id the text of the expression
     */
    public record Computed(String id, boolean queryOnly) {
        private static final Pattern SYNTAX =
                Pattern.compile("(?i)\\s*KILL\\s++(?:(?:HARD|SOFT)\\s++)?+(?:(QUERY)\\s++|CONNECTION\\s++)?+"
                        + "(?!(?:ID|USER)\\b)([^;#]+);?\\s*");

        /** Parses {@code sql}, or returns empty for other statements. */
        public static Optional<Computed> parse(String sql) {
            return Optional.of(sql)
                    .filter(KillStatement::mayBeKill)
                    .map(SYNTAX::matcher)
                    .filter(Matcher::matches)
                    .filter(matcher -> isSingleExpression(matcher.group(2)))
                    .map(found -> new Computed(found.group(2).strip(), found.group(1) != null));
        }

        /** Returns whether {@code id} is a single expression that cannot escape from enclosing parentheses. */
        private static boolean isSingleExpression(String id) {
            if (id.contains("--") || id.contains("/*") || id.contains("\\") || id.contains("[")) {
                return false;
            }
            int depth = 0;
            for (Token token : Tokenizer.tokenize(id).list()) {
                depth += token.isSymbol("(") ? 1 : token.isSymbol(")") ? -1 : 0;
                if (depth < 0) {
                    return false;
                }
            }
            return depth == 0;
        }
    }

    /** Rules out most statements cheaply by their first character. */
    private static boolean mayBeKill(CharSequence sql) {
        int index = 0;
        while (index < sql.length() && sql.charAt(index) <= ' ') {
            index++;
        }
        return index < sql.length() && sql.length() <= MAX_LENGTH && "kK/#-".indexOf(sql.charAt(index)) >= 0;
    }
}
