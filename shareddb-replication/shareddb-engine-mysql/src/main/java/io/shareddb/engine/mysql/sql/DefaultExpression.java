package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The expression after {@code DEFAULT}, split into parts that are classified by the source of their values. Immutable.
 */
public record DefaultExpression(List<Part> parts) {
    static final DefaultExpression NULL = new DefaultExpression(List.of(new Part(Source.TEXT, "NULL", "")));

    private static final Set<String> NILADIC_FUNCTIONS = Set.of("CURRENT_USER", "CURRENT_ROLE");
    private static final Set<String> SESSION_FUNCTIONS =
            Set.of("SYSDATE", "USER", "SESSION_USER", "SYSTEM_USER", "CONNECTION_ID", "VERSION");
    private static final Set<String> SEQUENCE_FUNCTIONS = Set.of("NEXTVAL", "LASTVAL", "CURRVAL", "SETVAL");
    private static final Set<String> PER_ROW_FUNCTIONS = Set.of(
            "UUID", "UUID_V4", "UUID_V7", "UUIDV4", "UUIDV7", "UUID_SHORT", "SYS_GUID", "RANDOM_BYTES", "ENCRYPT");

    /** The source of a part's value. */
    public enum Source {
        /** A literal, an operator, or a function that returns the same value on every engine. */
        TEXT,
        /** A name that may refer to a column of the row. */
        NAME,
        /**
         * A value from the session or its engine that is the same for all rows, such as a variable, the user or the
         * clock.
         */
        SESSION,
        /** {@code RAND()}, which the engine evaluates once, or once per row if it copies the table. */
        RANDOM,
        /** A per-row value that only the leader's session can compute. */
        ROW,
        /** A value from a sequence. */
        SEQUENCE
    }

    /**
     * One token or one function call.
     *
     * @param text the text as written, including the preceding space
     * @param name for a {@link Source#NAME}, the unquoted name in upper case; for a sequence, its name as written
     */
    public record Part(Source source, String text, String name) {}

    public DefaultExpression {
        parts = List.copyOf(parts);
    }

    public boolean has(Source source) {
        return parts.stream().anyMatch(part -> part.source() == source);
    }

    /** Returns whether another engine could compute a different value. */
    public boolean isNondeterministic() {
        return parts.stream().anyMatch(part -> part.source() != Source.TEXT && part.source() != Source.NAME);
    }

    /**
     * Parses the tokens from {@code from} (inclusive) to {@code to} (exclusive).
     *
     * @param settingsMayDiffer whether the session's settings may differ from those of other engines
     */
    static DefaultExpression parse(StatementTokens tokens, int from, int to, boolean settingsMayDiffer) {
        List<Part> parts = new ArrayList<>();
        String code = tokens.normalizedText(from, to);
        if (settingsMayDiffer && Stream.of(DdlSetting.values()).anyMatch(setting -> setting.affects(code))) {
            parts.add(new Part(Source.ROW, "", ""));
        }
        for (int index = from; index < to; ) {
            Source source = source(tokens, index);
            int end = Math.min(to, endOfPart(tokens, index, source));
            String name = source != Source.SEQUENCE
                    ? tokens.get(index).upper()
                    : tokens.isSymbol(index + 1, '(')
                            ? tokens.text(index + 2, tokens.endOfItem(index + 2))
                            : tokens.text(index + 3, end);
            parts.add(new Part(
                    source, (tokens.hasGapBefore(index) ? " " : "") + tokens.withoutComments(index, end), name));
            index = end;
        }
        return new DefaultExpression(parts);
    }

    private static Source source(StatementTokens tokens, int index) {
        return switch (tokens.get(index).kind()) {
            case USER_VARIABLE -> tokens.isSymbol(index + 1, ':') ? Source.ROW : Source.SESSION;
            case SYSTEM_VARIABLE -> Source.SESSION;
            case WORD, NAME -> sourceOfName(tokens, index);
            default -> Source.TEXT;
        };
    }

    private static Source sourceOfName(StatementTokens tokens, int index) {
        String word = tokens.get(index).upper();
        boolean isCall = tokens.isSymbol(index + 1, '(');
        if ((tokens.is(index + 1, "VALUE") && tokens.is(index + 2, "FOR"))
                || (SEQUENCE_FUNCTIONS.contains(word) && (isCall || tokens.isSymbol(index - 1, '.')))) {
            return Source.SEQUENCE;
        }
        if ((isCall && SESSION_FUNCTIONS.contains(word))
                || (tokens.is(index, word) && NILADIC_FUNCTIONS.contains(word))) {
            return Source.SESSION;
        }
        if (!isCall) {
            return isNumber(word) || isUnitOrType(tokens, index) ? Source.TEXT : Source.NAME;
        }
        if (word.equals("RAND")) {
            return tokens.normalizedText(index + 2, tokens.closingParenthesis(index + 1))
                            .chars()
                            .allMatch(Character::isDigit)
                    ? Source.RANDOM
                    : Source.ROW;
        }
        return PER_ROW_FUNCTIONS.contains(word) || word.equals("DEFAULT") ? Source.ROW : Source.TEXT;
    }

    private static boolean isNumber(String word) {
        return word.chars().allMatch(Character::isDigit);
    }

    /** Returns whether the token is a unit, as in {@code INTERVAL 1 DAY}, or a type, as in {@code AS DATE}. */
    private static boolean isUnitOrType(StatementTokens tokens, int index) {
        return tokens.is(index - 1, "AS")
                || (tokens.is(index - 2, "INTERVAL")
                        && isNumber(tokens.get(index - 1).text()));
    }

    private static int endOfPart(StatementTokens tokens, int index, Source source) {
        if (source == Source.TEXT || source == Source.NAME || source == Source.ROW) {
            return index + 1;
        }
        if (tokens.isSymbol(index + 1, '(')) {
            return tokens.closingParenthesis(index + 1) + 1;
        }
        int end =
                index + (tokens.get(index).kind() == Kind.SYSTEM_VARIABLE ? 2 : tokens.is(index + 1, "VALUE") ? 4 : 1);
        while (tokens.isSymbol(end, '.')) {
            end += 2;
        }
        return end;
    }
}
