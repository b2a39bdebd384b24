package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.DdlParser.DdlStatement;
import io.shareddb.engine.mysql.sql.DdlParser.Placement;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes a session's default storage engine into its DDL, because the binlog does not record it. Stateless. */
public final class DefaultEngine {
    /** An SQL expression for the engine that DDL must name. It is NULL if the session and the appliers use InnoDB. */
    public static final String EXPRESSION = "IF(@@default_storage_engine='InnoDB'"
            + " AND @@GLOBAL.default_storage_engine='InnoDB',NULL,@@default_storage_engine)";

    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?i)(?:SESSION |LOCAL |@@(?:SESSION\\.|LOCAL\\.)?)?`?(?:default_)?storage_engine`? ?:?= ?"
                    + "(?:['\"`]?(?!DEFAULT)(\\w+)['\"`]?(?= FOR |$))?");
    private static final Set<String> QUERY_STARTS = Set.of("SELECT", "WITH", "VALUES", "TABLE");

    private DefaultEngine() {}

    /**
     * Adds {@code ENGINE} to each new permanent table or sequence whose default is known before {@code sql} runs.
     *
     * @param initial the value of {@link #EXPRESSION}; empty for NULL
     */
    public static String makeExplicit(String sql, boolean backslashEscapes, String initial) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        StringBuilder out = new StringBuilder();
        String sessionEngine = initial;
        int copied = 0;
        int index = 0;
        for (DdlStatement ddl : DdlParser.parse(sql, backslashEscapes)) {
            for (; tokens.get(index).begin() < ddl.begin(); index++) {
                if (tokens.is(index, "END")) { // An assignment in a body may never run.
                    sessionEngine = sessionEngine.equals(initial) ? initial : "";
                } else if (tokens.is(index, "SET")
                        && (index == 0 || tokens.isEnd(index - 1))
                        && !tokens.is(index + 1, "STATEMENT")) {
                    sessionEngine = afterAssignments(tokens, index, sessionEngine);
                }
            }
            String inherited = ddl.placement() == Placement.NESTED ? "" : sessionEngine;
            String engine = ddl.settings().isEmpty() ? inherited : afterAssignments(tokens, index + 1, inherited);
            while (tokens.get(index).begin() < ddl.head()) {
                index++;
            }
            int option = engine.isEmpty() || !tokens.is(index, "CREATE") ? -1 : missingOption(tokens, index);
            if (option >= 0) {
                out.append(sql, copied, tokens.get(option - 1).end()).append(" ENGINE=" + engine + " ");
                copied = tokens.get(option - 1).end();
            }
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    /** Returns the default after the assignments that follow {@code keyword}, or an empty string if it is computed. */
    private static String afterAssignments(StatementTokens tokens, int keyword, String before) {
        String engine = before;
        for (int i = keyword; i == keyword || tokens.isSymbol(i, ','); i = tokens.endOfItem(i + 1)) {
            Matcher assignment = ASSIGNMENT.matcher(tokens.withoutComments(i + 1, tokens.endOfItem(i + 1)));
            if (assignment.lookingAt()) {
                engine = assignment.group(1) == null ? "" : assignment.group(1);
            }
        }
        return engine;
    }

    /** Returns the index of the token before which the statement needs an engine, or -1 if it needs none. */
    private static int missingOption(StatementTokens tokens, int create) {
        int type = tokens.is(create + 1, "OR") ? create + 3 : create + 1;
        int name = tokens.is(type + 1, "IF") ? type + 4 : type + 1;
        int next = tokens.isSymbol(name + 1, '.') ? name + 3 : name + 1;
        boolean hasColumns = tokens.isSymbol(next, '(')
                && !tokens.isSymbol(next + 1, '(')
                && QUERY_STARTS.stream().noneMatch(word -> tokens.is(next + 1, word));
        int options = hasColumns ? tokens.closingParenthesis(next) + 1 : next;
        for (int i = options; !tokens.isEnd(i) && !tokens.is(i, "SELECT"); i++) {
            if (tokens.is(i, "ENGINE")) {
                return -1;
            }
        }
        if (tokens.is(type, "SEQUENCE")) {
            return tokens.endOfStatement(type);
        }
        return tokens.is(type, "TABLE") && !tokens.is(hasColumns ? next + 1 : next, "LIKE") ? options : -1;
    }
}
