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
    private boolean databaseChanged;
    private int nextStatement;

    public EarlierStatements(String sql, boolean backslashEscapes) {
        tokens = new StatementTokens(sql, backslashEscapes);
    }

    /** Processes the statements that begin before the character offset {@code offset}. */
    public void readUpTo(int offset) {
        while (nextStatement < tokens.size() && tokens.get(nextStatement).begin() < offset) {
            int end = tokens.endOfStatement(nextStatement);
            databaseChanged |= tokens.is(nextStatement, "USE");
            boolean namesTables = false;
            for (int index = nextStatement; index < end; index++) {
                namesTables = tokens.is(index, "CREATE")
                        || tokens.is(index, "RENAME")
                        || (namesTables && !tokens.isSymbol(index, '('));
                if (tokens.get(index).kind() == Kind.WORD || tokens.get(index).kind() == Kind.NAME) {
                    recordName(index, namesTables);
                }
            }
            nextStatement = end + 1;
        }
    }

    private void recordName(int index, boolean namesTables) {
        String name = tokens.get(index).text();
        if (tokens.is(nextStatement, "SET")) {
            variables.add(name);
        }
        if (namesTables) {
            tables.add(name);
        }
        if (BEFORE_COLUMNS.contains(tokens.get(index - 1).upper())
                || BEFORE_COLUMNS.contains(tokens.get(index - 2).upper())) {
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
        return databaseChanged || tables.contains(name);
    }

    public boolean mayAddColumn(String name) {
        return columns.contains(name);
    }
}
