package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the sources of {@code PREPARE} and {@code EXECUTE IMMEDIATE} statements that may alter a table at run time.
 * Stateless.
 */
public final class DynamicSql {
    /** A regular expression that matches strings, quoted names and non-executable comments. */
    public static final String QUOTED =
            "(?s)(['\"])(?:\\\\.|(?!\\1).)*+\\1|`[^`]*`|/[*](?!M?!).*?[*]/|(?:[#]|--\\s)[^\\n]*";

    /**
     * A regular expression that matches a {@linkplain AlterTable#isNondeterministic nondeterministic} {@code ALTER
     * TABLE}. Each match of {@link #QUOTED} must first be replaced with a word.
     */
    public static final String NONDETERMINISTIC_ALTER = "(?is)ALTER\\s+(ONLINE\\s+)?(IGNORE\\s|.*\\bADD\\b("
            + "(\\s+(COLUMN|IF|NOT|EXISTS)\\b)*+\\s+\\S+\\s+SERIAL\\b(?!\\s*[(])"
            + "|.*\\b(AUTO_INCREMENT\\b(?!\\s*[=\\d])"
            + "|DEFAULT\\b.*(" + DefaultExpression.nondeterministicRegex() + "))))";

    private static final Pattern HARMLESS_STATEMENT = Pattern.compile(
            "[\\s(]*(SELECT|WITH|INSERT|REPLACE|UPDATE|DELETE|CREATE|DROP|TRUNCATE|CALL|SHOW|DO|GRANT|REVOKE)\\b");

    private DynamicSql() {}

    /**
     * The location of an expression that yields a statement, as character offsets in the text.
     *
     * @param literal the statement, if the expression is a single string literal
     */
    public record Source(int begin, int end, Optional<String> literal) {}

    /** Returns the sources in order, including those in routine bodies. Omits sources that are evidently harmless. */
    public static List<Source> unknownSources(String sql, boolean backslashEscapes) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        List<Source> sources = new ArrayList<>();
        for (int index = 0; index < tokens.size(); index++) {
            int from = startOfSource(tokens, index);
            if (from < 0) {
                continue;
            }
            int to = endOfSource(tokens, from);
            if (to > from && !isHarmless(tokens, index, from, to)) {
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

    private static boolean isHarmless(StatementTokens tokens, int index, int from, int to) {
        if (to > from + 1) {
            return beginsHarmlessStatement(tokens, from);
        }
        if (tokens.get(from).kind() == Kind.STRING) {
            return false;
        }
        return followsHarmlessAssignment(tokens, index, tokens.text(from, to));
    }

    /**
     * Returns whether the statement before {@code index} assigns a harmless statement to the variable, as in {@code SET
     * variable = CONCAT('SELECT ', …)}.
     */
    private static boolean followsHarmlessAssignment(StatementTokens tokens, int index, String variable) {
        for (int setIndex = index - 2; setIndex >= 0 && !tokens.isEnd(setIndex); setIndex--) {
            if (tokens.is(setIndex, "SET")
                    && tokens.text(setIndex + 1, setIndex + 2).equalsIgnoreCase(variable)) {
                int value = tokens.isSymbol(setIndex + 2, ':') ? setIndex + 4 : setIndex + 3;
                return tokens.endOfItem(value) == index - 1 && beginsHarmlessStatement(tokens, value);
            }
        }
        return false;
    }

    private static boolean beginsHarmlessStatement(StatementTokens tokens, int index) {
        StatementTokens.Token first = tokens.get(tokens.is(index, "CONCAT") ? index + 2 : index);
        return first.kind() == Kind.STRING
                && HARMLESS_STATEMENT.matcher(first.upper()).lookingAt()
                && !first.upper().contains("CURRENT_")
                && !(first.upper().contains("CREATE")
                        && dependsOnSetting(tokens.text(index, tokens.endOfStatement(index))));
    }

    private static boolean dependsOnSetting(String text) {
        return Stream.of(DdlSetting.values()).anyMatch(setting -> setting.affects(text));
    }
}
