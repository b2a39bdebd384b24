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
     * A regular expression that matches a {@linkplain AlterTable#leavesOpen nondeterministic} {@code ALTER TABLE}. Each
     * match of {@link #QUOTED} must first be replaced with a word.
     */
    public static final String OPEN_ALTER = "(?is)ALTER\\s+(ONLINE\\s+)?(IGNORE\\s|.*\\bADD\\b("
            + "(\\s+(COLUMN|IF|NOT|EXISTS)\\b)*+\\s+\\S+\\s+SERIAL\\b(?!\\s*[(])"
            + "|.*\\b(AUTO_INCREMENT\\b(?!\\s*[=\\d])"
            + "|DEFAULT\\b.*(" + DefaultExpression.pattern() + "))))";

    private static final Pattern OTHER_STATEMENT = Pattern.compile(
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
        List<Source> found = new ArrayList<>();
        for (int at = 0; at < tokens.size(); at++) {
            int from = source(tokens, at);
            if (from < 0) {
                continue;
            }
            int to = endOfSource(tokens, from);
            if (to > from && !isHarmless(tokens, at, from, to)) {
                StatementTokens.Token first = tokens.get(from);
                boolean literal = to == from + 1 && first.kind() == Kind.STRING;
                found.add(new Source(
                        first.begin(),
                        tokens.get(to - 1).end(),
                        Optional.of(first.text()).filter(text -> literal)));
            }
            at = to;
        }
        return found;
    }

    /**
     * Returns the index of the source expression if {@code PREPARE} or {@code EXECUTE IMMEDIATE} begins at {@code at},
     * otherwise -1.
     */
    static int source(StatementTokens tokens, int at) {
        boolean immediate = tokens.is(at, "EXECUTE") && tokens.is(at + 1, "IMMEDIATE");
        boolean prepare = tokens.is(at, "PREPARE") && tokens.is(at + 2, "FROM");
        if (!(immediate || prepare) || !tokens.mayBeginStatement(at)) {
            return -1;
        }
        return immediate ? at + 2 : at + 3;
    }

    /** Returns the index of the token after the expression that begins at {@code from}. */
    static int endOfSource(StatementTokens tokens, int from) {
        int at = from;
        while (!tokens.isEnd(at) && !tokens.is(at, "USING")) {
            at = tokens.isSymbol(at, '(') ? tokens.closing(at) + 1 : at + 1;
        }
        return at;
    }

    private static boolean isHarmless(StatementTokens tokens, int at, int from, int to) {
        if (to > from + 1) {
            return beginsOtherStatement(tokens, from);
        }
        if (tokens.get(from).kind() == Kind.STRING) {
            return false;
        }
        return isJustSetToOtherStatement(tokens, at, tokens.text(from, to));
    }

    /**
     * Returns whether the statement before {@code at} assigns a harmless statement to the variable, as in {@code SET
     * variable = CONCAT('SELECT ', …)}.
     */
    private static boolean isJustSetToOtherStatement(StatementTokens tokens, int at, String variable) {
        for (int set = at - 2; set >= 0 && !tokens.isEnd(set); set--) {
            if (tokens.is(set, "SET") && tokens.text(set + 1, set + 2).equalsIgnoreCase(variable)) {
                int value = tokens.isSymbol(set + 2, ':') ? set + 4 : set + 3;
                return tokens.endOfItem(value) == at - 1 && beginsOtherStatement(tokens, value);
            }
        }
        return false;
    }

    private static boolean beginsOtherStatement(StatementTokens tokens, int at) {
        StatementTokens.Token first = tokens.get(tokens.is(at, "CONCAT") ? at + 2 : at);
        return first.kind() == Kind.STRING
                && OTHER_STATEMENT.matcher(first.upper()).lookingAt()
                && !first.upper().contains("CURRENT_")
                && !(first.upper().contains("CREATE") && dependsOnSetting(tokens.text(at, tokens.endOfStatement(at))));
    }

    private static boolean dependsOnSetting(String text) {
        return Stream.of(DefinitionSetting.values()).anyMatch(setting -> setting.shapes(text));
    }
}
