package io.shareddb.engine.mysql.author;

import io.shareddb.engine.mysql.sql.SqlTokens;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Qualifies the tables that a definition reads, for a procedure outside the statement's default database. A mistake
 * makes the statement fail, but gives it no rights. Stateless.
 */
final class TableQualifier {
    private static final Set<String> END_OF_TABLES =
            Set.of("WHERE", "GROUP", "HAVING", "WINDOW", "ORDER", "LIMIT", "UNION", "EXCEPT", "INTERSECT");
    private static final Set<String> NO_TABLES = Set.of("DUAL", "LATERAL", "SELECT", "WITH", "VALUES", "TABLE");

    /** The part of a query at one depth of parentheses. */
    private enum Clause {
        NONE,
        COLUMNS,
        TABLES
    }

    private TableQualifier() {}

    /**
     * Returns {@code sql} with {@code prefix} before each unqualified table after {@code FROM} or {@code JOIN}, and
     * before the source of {@code CREATE TABLE … LIKE}.
     *
     * @param tokens the unread tokens of {@code sql}
     */
    static String qualify(String sql, SqlTokens tokens, String prefix) {
        StringBuilder result = new StringBuilder();
        Deque<Clause> outer = new ArrayDeque<>();
        Clause clause = Clause.NONE;
        boolean beforeTable = false;
        int copied = 0;
        while (tokens.advance() != SqlTokens.Kind.END) {
            if (beforeTable && isUnqualifiedTable(sql, tokens)) {
                result.append(sql, copied, tokens.begin()).append(prefix);
                copied = tokens.begin();
            }
            if (tokens.isSymbol('(')) {
                outer.push(clause);
                clause = beforeTable ? Clause.TABLES : Clause.NONE;
                continue;
            }
            boolean opensTables = tokens.is("FROM") && clause == Clause.COLUMNS;
            if (tokens.isSymbol(')') && !outer.isEmpty()) {
                clause = outer.pop();
            } else if (tokens.is("SELECT") || END_OF_TABLES.stream().anyMatch(tokens::is)) {
                clause = Clause.COLUMNS;
            } else if (opensTables) {
                clause = Clause.TABLES;
            }
            boolean joins = tokens.isSymbol(',') || tokens.is("JOIN") || tokens.is("STRAIGHT_JOIN");
            boolean copies = tokens.is("LIKE") && clause == Clause.NONE && outer.isEmpty();
            beforeTable = opensTables || copies || (joins && clause == Clause.TABLES);
        }
        return result.append(sql, copied, sql.length()).toString();
    }

    private static boolean isUnqualifiedTable(String sql, SqlTokens tokens) {
        boolean isName = tokens.kind() == SqlTokens.Kind.NAME
                || (tokens.kind() == SqlTokens.Kind.WORD && NO_TABLES.stream().noneMatch(tokens::is));
        Pattern commonTable = Pattern.compile(
                "(?i)(?<![\\w$])" + Pattern.quote(tokens.text()) + "[`\"]?\\s*(\\([^()]*\\)\\s*)?AS\\s*\\(");
        return isName
                && !Pattern.compile("\\s*[.(]")
                        .matcher(sql)
                        .region(tokens.mark(), sql.length())
                        .lookingAt()
                && !commonTable.matcher(sql).find();
    }
}
