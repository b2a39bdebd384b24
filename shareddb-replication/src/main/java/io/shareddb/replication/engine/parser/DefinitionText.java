package io.shareddb.replication.engine.parser;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Finds the statements in a text that define tables, databases or accounts. Stateless. */
public final class DefinitionText {
    private static final HintScanner HINTS =
            new HintScanner(List.of("create", "alter", "rename", "prepare", "immediate"));
    private static final Set<String> BODIES = Set.of("PROCEDURE", "FUNCTION", "TRIGGER", "EVENT", "PACKAGE", "VIEW");

    private DefinitionText() {}

    /**
     * One statement. Places are those of characters in the text.
     *
     * @param alter what it leaves open; empty if it is no {@code ALTER TABLE}
     * @param renames of {@code RENAME TABLE}
     * @param settings of {@code SET STATEMENT}; empty if it has none
     * @param head where the definition itself begins, behind the settings
     */
    public record Definition(
            int begin, int end, Optional<AlterTable> alter, List<Rename> renames, String settings, int head) {
        public Definition {
            renames = List.copyOf(renames);
        }
    }

    /**
     * One table of {@code RENAME TABLE}.
     *
     * @param from as it stands in the text
     * @param to as it stands in the text
     * @param key {@code from} unquoted and in upper case
     */
    public record Rename(String from, String to, String key) {}

    /** Cheap; false for what surely defines nothing. */
    public static boolean mayDefine(CharSequence sql) {
        return HINTS.occursIn(sql);
    }

    /**
     * In order. What follows the definition of a routine is part of its body.
     *
     * @param settings whether settings of the session that shape values differ from those of other engines
     */
    public static List<Definition> of(String sql, boolean backslashEscapes, boolean settings) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        List<Definition> found = new ArrayList<>();
        int at = 0;
        while (at < tokens.size()) {
            int end = tokens.endOfStatement(at);
            int first = at;
            if (tokens.is(at, "SET") && tokens.is(at + 1, "STATEMENT")) {
                while (first < end && !tokens.is(first, "FOR")) {
                    first++;
                }
                first++;
            }
            if (definesBody(tokens, first, end) || (tokens.is(first, "BEGIN") && tokens.is(first + 1, "NOT"))) {
                return found;
            }
            if (tokens.is(first, "CREATE") || tokens.is(first, "ALTER") || tokens.is(first, "RENAME")) {
                int begin = tokens.get(at).begin();
                found.add(new Definition(
                        begin,
                        tokens.get(end - 1).end(),
                        tokens.is(first, "ALTER")
                                ? AlterTable.parse(tokens, first, settings || first > at)
                                : Optional.empty(),
                        tokens.is(first, "RENAME") ? renames(tokens, first, end) : List.of(),
                        first == at ? "" : tokens.text(at + 2, first - 1),
                        tokens.get(first).begin()));
            }
            at = end + 1;
        }
        return found;
    }

    /**
     * {@code sql} with {@code utf8mb4} wherever a character set or collation is called {@code utf8}, which stands for
     * either.
     */
    public static String withUtf8Mb4(String sql, boolean backslashEscapes) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        StringBuilder out = new StringBuilder(sql.length() + 16);
        int from = 0;
        for (int i = 1; i < tokens.size(); i++) {
            String name = tokens.get(i).upper();
            int before = tokens.isSymbol(i - 1, '=') ? i - 2 : i - 1;
            boolean named = tokens.is(before, "CHARSET")
                    || tokens.is(before, "COLLATE")
                    || tokens.is(before, "USING")
                    || (tokens.is(before, "SET")
                            && (tokens.is(before - 1, "CHARACTER") || tokens.is(before - 1, "CHAR")));
            if (named && (name.equals("UTF8") || name.startsWith("UTF8_"))) {
                int at = tokens.get(i).begin() + (tokens.get(i).kind() == SqlTokens.Kind.WORD ? 0 : 1);
                out.append(sql, from, at).append("utf8mb4");
                from = at + "utf8".length();
            }
        }
        return out.append(sql, from, sql.length()).toString();
    }

    /**
     * The text of {@code PREPARE} or {@code EXECUTE IMMEDIATE}.
     *
     * @param begin of the string or expression
     * @param end of the string or expression
     * @param expression as it stands in the text; empty for a string
     * @param text of the string; empty for an expression
     */
    public record Prepared(int begin, int end, String expression, String text) {}

    /** Empty unless {@code sql} begins with such a statement, and its text can be asked for without any effect. */
    public static Optional<Prepared> prepared(String sql, boolean backslashEscapes) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        int from = DynamicSql.source(tokens, 0);
        int to = from < 0 ? from : DynamicSql.endOfSource(tokens, from);
        if (to == from || !IntStream.range(from, to).allMatch(at -> isPartOfConcatenation(tokens, at))) {
            return Optional.empty();
        }
        StatementTokens.Token first = tokens.get(from);
        return Optional.of(
                to == from + 1 && first.kind() == SqlTokens.Kind.STRING
                        ? new Prepared(first.begin(), first.end(), "", first.text())
                        : new Prepared(first.begin(), tokens.get(to - 1).end(), tokens.text(from, to), ""));
    }

    private static boolean isPartOfConcatenation(StatementTokens tokens, int at) {
        return switch (tokens.get(at).kind()) {
            case STRING, USER_VARIABLE -> true;
            case SYMBOL -> "(,)".contains(tokens.get(at).text());
            default -> tokens.is(at, "CONCAT");
        };
    }

    /**
     * Whether an {@code ALTER TABLE} that leaves something open stands where it cannot be replaced: in the body of a
     * routine or event, or in a compound statement.
     */
    public static boolean hidesOpenAlter(String sql, boolean backslashEscapes) {
        return openAlters(sql, backslashEscapes).anyMatch(place -> of(sql, backslashEscapes, false).stream()
                .noneMatch(definition -> definition.head() == place));
    }

    /** Whether there is one anywhere. */
    static boolean hasOpenAlter(String sql, boolean backslashEscapes) {
        return openAlters(sql, backslashEscapes).findAny().isPresent();
    }

    /** Where they begin in the text. */
    private static IntStream openAlters(String sql, boolean backslashEscapes) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        return IntStream.range(0, tokens.size())
                .filter(at -> tokens.is(at, "ALTER") && isOpen(tokens, at))
                .map(at -> tokens.get(at).begin());
    }

    private static boolean isOpen(StatementTokens tokens, int at) {
        boolean ignores = tokens.contains(at + 1, at + 3, "IGNORE");
        return AlterTable.parse(tokens, at, false)
                .filter(alter -> ignores || alter.addsNumbers() || alter.leavesOpen(true))
                .filter(alter -> !isTemporary(tokens, at, alter.name()))
                .isPresent();
    }

    /** The same text has made a temporary table of that name, which exists nowhere else. */
    private static boolean isTemporary(StatementTokens tokens, int before, String name) {
        for (int i = 0; i < before; i++) {
            if (tokens.is(i, "TEMPORARY") && tokens.is(i + 1, "TABLE")) {
                int at = tokens.is(i + 2, "IF") ? i + 5 : i + 2;
                if (tokens.get(at).text().equalsIgnoreCase(name)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean definesBody(StatementTokens tokens, int first, int end) {
        if (!tokens.is(first, "CREATE") && !tokens.is(first, "ALTER")) {
            return false;
        }
        for (int i = first + 1; i < end && !tokens.is(i, "TABLE"); i++) {
            if (tokens.get(i).kind() == SqlTokens.Kind.WORD
                    && BODIES.contains(tokens.get(i).upper())) {
                return true;
            }
        }
        return false;
    }

    private static List<Rename> renames(StatementTokens tokens, int first, int end) {
        List<Rename> renames = new ArrayList<>();
        if (!tokens.is(first + 1, "TABLE") && !tokens.is(first + 1, "TABLES")) {
            return renames;
        }
        int at = tokens.is(first + 2, "IF") ? first + 4 : first + 2;
        while (at < end) {
            int to = at;
            StringBuilder key = new StringBuilder();
            while (to < end && !tokens.is(to, "TO")) {
                key.append(tokens.get(to).upper());
                to++;
            }
            int next = tokens.endOfItem(to + 1);
            renames.add(new Rename(tokens.text(at, to), tokens.text(to + 1, next), key.toString()));
            at = next + 1;
        }
        return renames;
    }
}
