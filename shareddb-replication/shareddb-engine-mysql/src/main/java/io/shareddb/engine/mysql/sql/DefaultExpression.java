package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The expression after {@code DEFAULT}, split into parts that are classified by the source of their values. Immutable.
 */
public record DefaultExpression(List<Part> parts) {
    static final DefaultExpression NULL = new DefaultExpression(List.of(new Part(Source.TEXT, "NULL", "")));

    private static final Set<String> WITHOUT_BRACKETS = Set.of("CURRENT_USER", "CURRENT_ROLE");
    private static final Set<String> OF_SESSION =
            Set.of("SYSDATE", "USER", "SESSION_USER", "SYSTEM_USER", "CONNECTION_ID", "VERSION");
    private static final Set<String> OF_SEQUENCE = Set.of("NEXTVAL", "LASTVAL", "CURRVAL", "SETVAL");
    private static final Set<String> BY_ROW = Set.of(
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
    public boolean isOpen() {
        return parts.stream().anyMatch(part -> part.source() != Source.TEXT && part.source() != Source.NAME);
    }

    /**
     * Returns a regular expression that finds {@linkplain #isOpen nondeterministic} parts in a text without string
     * literals.
     */
    static String pattern() {
        return "@|\\b(VALUE\\s+FOR|" + String.join("|", new TreeSet<>(WITHOUT_BRACKETS)) + ")\\b|\\b(RAND|"
                + Stream.of(OF_SESSION, OF_SEQUENCE, BY_ROW)
                        .flatMap(Set::stream)
                        .sorted()
                        .collect(Collectors.joining("|"))
                + ")\\s*[(]";
    }

    /**
     * Parses the tokens from {@code from} (inclusive) to {@code to} (exclusive).
     *
     * @param settings whether the session's settings may differ from those of other engines
     */
    static DefaultExpression parse(StatementTokens tokens, int from, int to, boolean settings) {
        List<Part> parts = new ArrayList<>();
        String code = tokens.code(from, to);
        if (settings && Stream.of(DefinitionSetting.values()).anyMatch(setting -> setting.shapes(code))) {
            parts.add(new Part(Source.ROW, "", ""));
        }
        for (int at = from; at < to; ) {
            Source source = source(tokens, at);
            int end = Math.min(to, endOfPart(tokens, at, source));
            String name = source != Source.SEQUENCE
                    ? tokens.get(at).upper()
                    : tokens.isSymbol(at + 1, '(')
                            ? tokens.text(at + 2, tokens.endOfItem(at + 2))
                            : tokens.text(at + 3, end);
            parts.add(new Part(source, (tokens.hasGapBefore(at) ? " " : "") + tokens.withoutComments(at, end), name));
            at = end;
        }
        return new DefaultExpression(parts);
    }

    private static Source source(StatementTokens tokens, int at) {
        return switch (tokens.get(at).kind()) {
            case USER_VARIABLE -> tokens.isSymbol(at + 1, ':') ? Source.ROW : Source.SESSION;
            case SYSTEM_VARIABLE -> Source.SESSION;
            case WORD, NAME -> sourceOfName(tokens, at);
            default -> Source.TEXT;
        };
    }

    private static Source sourceOfName(StatementTokens tokens, int at) {
        String word = tokens.get(at).upper();
        boolean called = tokens.isSymbol(at + 1, '(');
        if ((tokens.is(at + 1, "VALUE") && tokens.is(at + 2, "FOR"))
                || (OF_SEQUENCE.contains(word) && (called || tokens.isSymbol(at - 1, '.')))) {
            return Source.SEQUENCE;
        }
        if ((called && OF_SESSION.contains(word)) || (tokens.is(at, word) && WITHOUT_BRACKETS.contains(word))) {
            return Source.SESSION;
        }
        if (!called) {
            return isNumber(word) || isUnitOrType(tokens, at) ? Source.TEXT : Source.NAME;
        }
        if (word.equals("RAND")) {
            return tokens.code(at + 2, tokens.closing(at + 1)).chars().allMatch(Character::isDigit)
                    ? Source.RANDOM
                    : Source.ROW;
        }
        return BY_ROW.contains(word) || word.equals("DEFAULT") ? Source.ROW : Source.TEXT;
    }

    private static boolean isNumber(String word) {
        return word.chars().allMatch(Character::isDigit);
    }

    /** As in {@code INTERVAL 1 DAY} and {@code AS DATE}. */
    private static boolean isUnitOrType(StatementTokens tokens, int at) {
        return tokens.is(at - 1, "AS")
                || (tokens.is(at - 2, "INTERVAL") && isNumber(tokens.get(at - 1).text()));
    }

    private static int endOfPart(StatementTokens tokens, int at, Source source) {
        if (source == Source.TEXT || source == Source.NAME || source == Source.ROW) {
            return at + 1;
        }
        if (tokens.isSymbol(at + 1, '(')) {
            return tokens.closing(at + 1) + 1;
        }
        int end = at + (tokens.get(at).kind() == Kind.SYSTEM_VARIABLE ? 2 : tokens.is(at + 1, "VALUE") ? 4 : 1);
        while (tokens.isSymbol(end, '.')) {
            end += 2;
        }
        return end;
    }
}
