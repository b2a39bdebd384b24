package io.shareddb.proxy.mysql.sql;

import io.shareddb.proxy.mysql.sql.Statement.Kind;
import java.util.List;
import java.util.Set;

/**
 * Decides which statements a read-only session may execute. Stateless.
 *
 * <p>The session's transactions are read-only, so the engine refuses to change rows. These rules keep the session from
 * leaving that mode. They also reject statements that engines still allow in it, such as writing files, killing other
 * sessions, or calling procedures, which can begin their own transactions.
 */
public final class ReadOnlyRules {
    private static final Set<String> READ_KEYWORDS =
            Set.of("SELECT", "WITH", "TABLE", "VALUES", "SHOW", "EXPLAIN", "DESCRIBE", "DESC", "HELP");

    /** The keyword that assigns rows to variables or writes them to a file. */
    private static final String INTO = "INTO";

    /** The settings that could make transactions writable again. */
    private static final Set<String> ACCESS_MODE_VARIABLES = Set.of("tx_read_only", "transaction_read_only");

    private ReadOnlyRules() {}

    /**
     * Returns whether {@code sql} is a single statement that reads, or that sets session variables to constants.
     *
     * @param sql the text, encoded as for {@link StatementClassifier#classify(CharSequence, boolean)}
     * @param backslashEscapes false if the session's {@code sql_mode} has {@code NO_BACKSLASH_ESCAPES}
     */
    public static boolean isAllowed(CharSequence sql, boolean backslashEscapes) {
        Tokenizer.Tokens tokens = Tokenizer.tokenize(sql, backslashEscapes);
        List<List<Token>> statements = StatementClassifier.split(tokens.list());
        if (tokens.executableComments() || statements.size() > 1) {
            return false; // Engines differ in which executable comments they run.
        }
        if (statements.isEmpty()) {
            return true; // The engine responds to an empty query itself.
        }
        List<Token> statement = statements.get(0);
        if (statement.get(0).isWord("SET")) {
            return setsConstants(sql, backslashEscapes);
        }
        return isRead(statement) && statement.stream().noneMatch(token -> token.isWord(INTO));
    }

    private static boolean isRead(List<Token> statement) {
        int first = 0;
        while (first < statement.size() && statement.get(first).isSymbol("(")) {
            first++; // (SELECT …) UNION (SELECT …)
        }
        return first < statement.size()
                && statement.get(first).kind() == Token.Kind.WORD
                && READ_KEYWORDS.contains(statement.get(first).text());
    }

    private static boolean setsConstants(CharSequence sql, boolean backslashEscapes) {
        Statement set = StatementClassifier.classify(sql, backslashEscapes);
        return set.kind() == Kind.SET
                && !set.hasOwnSettings()
                && !set.has(Statement.Effect.SETS_ACCESS_MODE)
                && set.variables().stream().noneMatch(ACCESS_MODE_VARIABLES::contains);
    }
}
