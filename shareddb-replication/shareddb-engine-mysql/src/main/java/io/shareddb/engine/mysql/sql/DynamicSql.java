package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the sources of {@code PREPARE} and {@code EXECUTE IMMEDIATE} statements. Stateless. */
public final class DynamicSql {
    private DynamicSql() {}

    /**
     * The location of an expression that yields a statement, as character offsets in the text.
     *
     * @param literal the statement, if the expression is a single string literal
     */
    public record Source(int begin, int end, Optional<String> literal) {}

    /** Returns the sources in order, including those in routine bodies. */
    public static List<Source> sources(String sql, boolean backslashEscapes) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        List<Source> sources = new ArrayList<>();
        for (int index = 0; index < tokens.size(); index++) {
            int from = startOfSource(tokens, index);
            if (from < 0) {
                continue;
            }
            int to = endOfSource(tokens, from);
            if (to > from) {
                StatementTokens.Token first = tokens.get(from);
                boolean literal = to == from + 1 && first.kind() == Kind.STRING;
                sources.add(new Source(
                        first.begin(),
                        tokens.get(to - 1).end(),
                        Optional.of(first.text()).filter(text -> literal)));
            }
            index = to;
        }
        return sources;
    }

    /**
     * Returns the index of the source expression if {@code PREPARE} or {@code EXECUTE IMMEDIATE} begins at {@code
     * index}, otherwise -1.
     */
    static int startOfSource(StatementTokens tokens, int index) {
        boolean immediate = tokens.is(index, "EXECUTE") && tokens.is(index + 1, "IMMEDIATE");
        boolean prepare = tokens.is(index, "PREPARE") && tokens.is(index + 2, "FROM");
        if (!(immediate || prepare) || !tokens.mayBeginStatement(index)) {
            return -1;
        }
        return immediate ? index + 2 : index + 3;
    }

    /** Returns the index of the token after the expression that begins at {@code from}. */
    static int endOfSource(StatementTokens tokens, int from) {
        int index = from;
        while (!tokens.isEnd(index) && !tokens.is(index, "USING")) {
            index = tokens.isSymbol(index, '(') ? tokens.closingParenthesis(index) + 1 : index + 1;
        }
        return index;
    }
}
