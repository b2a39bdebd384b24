package io.shareddb.replication.engine.parser;

import io.shareddb.replication.engine.parser.SqlTokens.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A part of an expression whose value another engine does not know: a variable, who asks, chance. Places are those of
 * characters in the text.
 *
 * @param function its name in upper case; {@link #VARIABLE} for a variable
 * @param variesByRow the engine computes it anew for each row
 */
public record SessionCall(int begin, int end, String function, boolean variesByRow) {
    /** Stands for user and system variables. */
    public static final String VARIABLE = "@";

    /** Stands for {@code NEXT VALUE FOR} and {@code NEXTVAL}. */
    public static final String SEQUENCE = "NEXTVAL";

    /** Stands for what session settings decide. */
    public static final String SETTING = "";

    private static final Set<String> BY_SETTING = Set.of(
            "WEEK",
            "YEARWEEK",
            "AES_ENCRYPT",
            "AES_DECRYPT",
            "PASSWORD",
            "REGEXP",
            "RLIKE",
            "REGEXP_REPLACE",
            "REGEXP_INSTR",
            "REGEXP_SUBSTR");

    private static final Set<String> WITHOUT_BRACKETS = Set.of("CURRENT_USER", "CURRENT_ROLE");

    /** Functions with brackets, and whether they vary by row. */
    private static final Map<String, Boolean> FUNCTIONS = Map.ofEntries(
            Map.entry("UUID", true),
            Map.entry("UUID_V4", true),
            Map.entry("UUID_V7", true),
            Map.entry("UUIDV4", true),
            Map.entry("UUIDV7", true),
            Map.entry("UUID_SHORT", true),
            Map.entry("SYS_GUID", true),
            Map.entry("RANDOM_BYTES", true),
            Map.entry(SEQUENCE, true),
            Map.entry("LASTVAL", false),
            Map.entry("RAND", false), // once for all rows of an ALTER TABLE, seen with 11.4
            Map.entry("SYSDATE", false),
            Map.entry("USER", false),
            Map.entry("SESSION_USER", false),
            Map.entry("SYSTEM_USER", false),
            Map.entry("CONNECTION_ID", false),
            Map.entry("VERSION", false));

    /**
     * Where the expression ends that begins at {@code at}, behind {@code DEFAULT}. Only one in brackets may have
     * operators.
     */
    static int endOfDefault(StatementTokens tokens, int at) {
        if (tokens.isSymbol(at, '(')) {
            return tokens.closing(at) + 1;
        }
        int value = endOfSequence(tokens, at);
        if (value > at) {
            return value;
        }
        int end = tokens.get(at).kind() == Kind.SYSTEM_VARIABLE ? endOfVariable(tokens, at) : at + 1;
        return tokens.isSymbol(end, '(') ? tokens.closing(end) + 1 : end;
    }

    /** A regular expression that finds them in a text without strings and comments. */
    static String pattern() {
        return "@|\\b(VALUE\\s+FOR|" + String.join("|", new TreeSet<>(WITHOUT_BRACKETS)) + ")\\b|\\b("
                + String.join("|", new TreeSet<>(FUNCTIONS.keySet())) + ")\\s*[(]";
    }

    private static boolean isBySetting(StatementTokens tokens, int at) {
        return tokens.isSymbol(at, '/')
                || (tokens.get(at).kind() == Kind.WORD
                        && BY_SETTING.contains(tokens.get(at).upper()));
    }

    /** {@code @@name}, {@code @@session.name}. */
    private static int endOfVariable(StatementTokens tokens, int at) {
        int end = at + 2;
        while (tokens.isSymbol(end, '.')) {
            end += 2;
        }
        return end;
    }

    /** {@code NEXT VALUE FOR a.b}; {@code at} if there is none. */
    private static int endOfSequence(StatementTokens tokens, int at) {
        boolean sequence = (tokens.is(at, "NEXT") || tokens.is(at, "PREVIOUS")) && tokens.is(at + 1, "VALUE");
        if (!sequence) {
            return at;
        }
        return tokens.isSymbol(at + 4, '.') ? at + 6 : at + 4;
    }

    /**
     * Those from {@code from} to before {@code to}, in order.
     *
     * @param settings whether settings of the session differ from those of other engines
     */
    static List<SessionCall> in(StatementTokens tokens, int from, int to, boolean settings) {
        List<SessionCall> found = new ArrayList<>();
        int at = from;
        while (at < to) {
            if (settings && isBySetting(tokens, at)) {
                int place = tokens.get(at).begin();
                found.add(new SessionCall(place, place, SETTING, true));
            }
            int end = at + 1;
            String function = "";
            boolean varies = false;
            if (tokens.get(at).kind() == Kind.USER_VARIABLE) {
                function = VARIABLE;
            } else if (tokens.get(at).kind() == Kind.SYSTEM_VARIABLE) {
                function = VARIABLE;
                end = endOfVariable(tokens, at);
            } else if (endOfSequence(tokens, at) > at) {
                varies = tokens.is(at, "NEXT");
                function = varies ? SEQUENCE : "LASTVAL";
                end = endOfSequence(tokens, at);
            } else if (tokens.get(at).kind() == Kind.WORD) {
                String word = tokens.get(at).upper();
                boolean called = tokens.isSymbol(at + 1, '(');
                boolean seeded = word.equals("RAND") && called && !tokens.isSymbol(at + 2, ')');
                if ((called && FUNCTIONS.containsKey(word) && !seeded) || WITHOUT_BRACKETS.contains(word)) {
                    function = word;
                    varies = FUNCTIONS.getOrDefault(word, false);
                    end = called ? tokens.closing(at + 1) + 1 : at + 1;
                }
            }
            if (!function.isEmpty()) {
                found.add(new SessionCall(
                        tokens.get(at).begin(), tokens.get(end - 1).end(), function, varies));
            }
            at = end;
        }
        return found;
    }
}
