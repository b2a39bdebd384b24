package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the variables that the earlier statements of a text may set before a later statement runs. The text is read
 * once, and the answers may include false positives. Names are unquoted and case-insensitive. Not thread-safe.
 */
public final class EarlierStatements {
    private final StatementTokens tokens;
    private final Set<String> variables = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private int nextStatement;

    public EarlierStatements(String sql, boolean backslashEscapes) {
        tokens = new StatementTokens(sql, backslashEscapes);
    }

    /** Processes the statements that begin before the character offset {@code offset}. */
    public void readUpTo(int offset) {
        while (nextStatement < tokens.size() && tokens.get(nextStatement).begin() < offset) {
            int end = tokens.endOfStatement(nextStatement);
            for (int index = nextStatement; index < end && tokens.is(nextStatement, "SET"); index++) {
                if (tokens.get(index).kind() == Kind.WORD || tokens.get(index).kind() == Kind.NAME) {
                    variables.add(tokens.get(index).text());
                }
            }
            nextStatement = end + 1;
        }
    }

    public boolean maySet(String variable) {
        return variables.contains(variable);
    }
}
