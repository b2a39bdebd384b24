package io.shareddb.proxy.mysql.sql;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/**
 * The effect on earlier warnings of a statement that raises none. MySQL clears them for every statement except one that
 * lists them. MariaDB clears them only for a statement that uses a table.
 *
 * @see "MySQL Reference Manual: How the Diagnostics Area is Cleared and Populated"
 * @see "MariaDB Server Documentation: Diagnostics Area"
 */
public enum WarningsEffect {
    KEEPS,
    CLEARS,
    /** The text does not show whether the statement uses a table. */
    UNKNOWN;

    /** The statements that name every table which they use. */
    private static final Set<String> EXPLICIT =
            Set.of("SELECT", "DO", "SET", "USE", "BEGIN", "START", "COMMIT", "ROLLBACK", "SAVEPOINT", "RELEASE");

    /** The words that precede the name of a table or a sequence. */
    private static final Set<String> BEFORE_TABLE = Set.of("TABLE", "NEXTVAL", "LASTVAL", "SETVAL");

    private static final Set<String> ON_A_TABLE = Set.of("TRUNCATE", "DESC", "DESCRIBE");

    /** The subjects of {@code SHOW} that MariaDB reads from a table of {@code information_schema}. */
    private static final Set<String> SHOWN_FROM_A_TABLE = Set.of("TABLES", "DATABASES", "VARIABLES", "STATUS");

    /** Returns the effect of the query text {@code sql}, which may hold several statements. */
    public static WarningsEffect of(String sql, boolean backslashEscapes, boolean mariaDb) {
        List<Token> tokens = Tokenizer.tokenize(sql, backslashEscapes).list();
        boolean single = tokens.stream().limit(Math.max(tokens.size() - 1, 0)).noneMatch(token -> token.isSymbol(";"));
        if (single && SessionReferences.isDiagnosticStatement(tokens)) {
            return KEEPS;
        }
        if (!mariaDb || impliesTable(tokens) || namesTable(tokens)) {
            return CLEARS;
        }
        boolean explicit = !tokens.isEmpty()
                && EXPLICIT.contains(tokens.get(0).text())
                && tokens.stream().noneMatch(token -> token.isWord("STATEMENT"));
        return single && explicit ? KEEPS : UNKNOWN;
    }

    private static boolean impliesTable(List<Token> tokens) {
        if (tokens.size() < 2 || !tokens.get(0).isWord("SHOW")) {
            return !tokens.isEmpty() && ON_A_TABLE.contains(tokens.get(0).text());
        }
        Token second = tokens.get(1);
        boolean qualified = second.isWord("GLOBAL") || second.isWord("SESSION") || second.isWord("FULL");
        return SHOWN_FROM_A_TABLE.contains(
                tokens.get(qualified && tokens.size() > 2 ? 2 : 1).text());
    }

    private static boolean namesTable(List<Token> tokens) {
        // FROM also occurs in functions such as EXTRACT, whose parentheses contain no SELECT.
        Deque<Boolean> outer = new ArrayDeque<>();
        boolean inQuery = true;
        for (int i = 0; i + 1 < tokens.size(); i++) {
            Token token = tokens.get(i);
            Token next = tokens.get(i + 1);
            if (token.isSymbol("(")) {
                outer.push(inQuery);
                inQuery = false;
            } else if (token.isSymbol(")") && !outer.isEmpty()) {
                inQuery = outer.pop();
            } else if (token.isWord("SELECT")) {
                inQuery = true;
            } else if ((inQuery && token.isWord("FROM") && !next.isWord("DUAL"))
                    || (token.isWord("VALUE") && next.isWord("FOR"))
                    || (token.kind() == Token.Kind.WORD && BEFORE_TABLE.contains(token.text()))) {
                return true;
            }
        }
        return false;
    }
}
