package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the variables, tables and columns that the earlier statements of a text may change before a later statement
 * runs. The text is read once, and the answers may include false positives. Names are unquoted and case-insensitive.
 * Not thread-safe.
 */
public final class EarlierStatements {
    private static final Set<String> BEFORE_COLUMNS = Set.of("ADD", "CHANGE", "COLUMN", "TO");

    private final StatementTokens tokens;
    private final Set<String> variables = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private final Set<String> tables = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private final Set<String> columns = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private boolean otherDatabase;
    private int next;

    public EarlierStatements(String sql, boolean backslashEscapes) {
        tokens = new StatementTokens(sql, backslashEscapes);
    }

    /** Processes the statements that begin before the character offset {@code place}. */
    public void readUpTo(int place) {
        while (next < tokens.size() && tokens.get(next).begin() < place) {
            int end = tokens.endOfStatement(next);
            otherDatabase |= tokens.is(next, "USE");
            boolean namesTables = false;
            for (int at = next; at < end; at++) {
                namesTables = tokens.is(at, "CREATE")
                        || tokens.is(at, "RENAME")
                        || (namesTables && !tokens.isSymbol(at, '('));
                if (tokens.get(at).kind() == Kind.WORD || tokens.get(at).kind() == Kind.NAME) {
                    note(at, namesTables);
                }
            }
            next = end + 1;
        }
    }

    private void note(int at, boolean namesTables) {
        String name = tokens.get(at).text();
        if (tokens.is(next, "SET")) {
            variables.add(name);
        }
        if (namesTables) {
            tables.add(name);
        }
        if (BEFORE_COLUMNS.contains(tokens.get(at - 1).upper())
                || BEFORE_COLUMNS.contains(tokens.get(at - 2).upper())) {
            columns.add(name);
        }
    }

    public boolean maySet(String variable) {
        return variables.contains(variable);
    }

    /**
     * Returns whether {@code name} may refer to a different table than it does now, or to a table that does not exist
     * yet.
     */
    public boolean mayReplaceTable(String name) {
        return otherDatabase || tables.contains(name);
    }

    public boolean mayAddColumn(String name) {
        return columns.contains(name);
    }
}
