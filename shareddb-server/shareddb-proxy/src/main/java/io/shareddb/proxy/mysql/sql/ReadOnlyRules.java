package io.shareddb.proxy.mysql.sql;

import io.shareddb.proxy.mysql.sql.Statement.Kind;
import java.util.List;
import java.util.Set;

/**
 * What a session that may change nothing can execute. Its transactions are read-only, so that the engine refuses to
 * change rows; these rules keep it from leaving that state, and from what engines allow all the same, such as writing
 * files, ending other sessions or calling procedures, which can begin transactions of their own. Stateless.
 */
public final class ReadOnlyRules {
    private static final Set<String> READS =
            Set.of("SELECT", "WITH", "TABLE", "VALUES", "SHOW", "EXPLAIN", "DESCRIBE", "DESC", "HELP");

    /** Sets variables from rows, or writes a file. */
    private static final String INTO = "INTO";

    /** Settings with which transactions could write again. */
    private static final Set<String> ACCESS = Set.of("tx access", "tx_read_only", "transaction_read_only");

    private ReadOnlyRules() {}

    /**
     * Whether {@code sql} is one statement that reads, or sets variables of its session to constants.
     *
     * @param sql as {@link StatementClassifier#classify(CharSequence, boolean)} takes it
     * @param backslashEscapes false when the session's {@code sql_mode} has {@code NO_BACKSLASH_ESCAPES}
     */
    public static boolean allow(CharSequence sql, boolean backslashEscapes) {
        Tokenizer.Tokens tokens = Tokenizer.tokenize(sql, backslashEscapes);
        List<List<Token>> statements = StatementClassifier.split(tokens.list());
        if (tokens.executableComments() || statements.size() > 1) {
            return false; // engines differ in what they execute of such comments
        }
        if (statements.isEmpty()) {
            return true; // the engine says what it thinks of nothing
        }
        List<Token> statement = statements.get(0);
        if (statement.get(0).isWord("SET")) {
            return setsConstants(sql, backslashEscapes);
        }
        return reads(statement) && statement.stream().noneMatch(token -> token.isWord(INTO));
    }

    private static boolean reads(List<Token> statement) {
        int first = 0;
        while (first < statement.size() && statement.get(first).isSymbol("(")) {
            first++; // (SELECT …) UNION (SELECT …)
        }
        return first < statement.size()
                && statement.get(first).kind() == Token.Kind.WORD
                && READS.contains(statement.get(first).text());
    }

    private static boolean setsConstants(CharSequence sql, boolean backslashEscapes) {
        Statement set = StatementClassifier.classify(sql, backslashEscapes);
        return set.kind() == Kind.SET
                && !set.hasOwnSettings()
                && set.settings().stream().noneMatch(ACCESS::contains);
    }
}
