package io.shareddb.engine.mysql.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds the statements in a text that define tables, databases or accounts. Stateless. */
public final class DefinitionText {
    private static final HintScanner HINTS =
            new HintScanner(List.of("create", "alter", "rename", "prepare", "immediate"));
    private static final Pattern VERBS = Pattern.compile("(?i)(?<![a-z_])(?:create|alter|rename|prepare|immediate)\\b");
    private static final Set<String> PROGRAMS = Set.of("PROCEDURE", "FUNCTION", "TRIGGER", "EVENT", "PACKAGE");
    private static final Set<String> OBJECTS =
            Set.of("TABLE", "TABLES", "INDEX", "DATABASE", "SCHEMA", "USER", "ROLE", "SEQUENCE", "VIEW");
    private static final Set<String> COMPOUND = Set.of("IF", "CASE", "WHILE", "LOOP", "REPEAT", "FOR", "DECLARE");

    private static final Pattern COPIES_QUERY = Pattern.compile("(?i)^CREATE (OR REPLACE )?TABLE .* SELECT ");

    /** Between a verb and its object may stand a definer and some options. */
    private static final int MAX_HEADER_TOKENS = 24;

    /** Tells a definition that {@link #onlyIf} has wrapped. */
    private static final String CHECKED = "SHAREDDB_CHECKED";

    private static final int MAX_ALTER_CHARS = 1 << 20;

    private DefinitionText() {}

    /** Where a definition stands, which decides what can be known before it runs. */
    public enum Placement {
        /** The session and the tables are as they are now. */
        FIRST,
        /** Statements before it in the same text may change them. */
        LATER,
        /** In a routine, an event or a compound statement. */
        NESTED
    }

    /**
     * One statement. Places are those of characters in the text.
     *
     * @param alter what it leaves open; empty if it is no {@code ALTER TABLE}
     * @param renames of {@code RENAME TABLE}
     * @param settings of {@code SET STATEMENT}; empty if it has none
     * @param head where the definition itself begins, behind the settings
     * @param code from there on, without strings and comments
     */
    public record Definition(
            int begin,
            int end,
            Optional<AlterTable> alter,
            List<Rename> renames,
            String settings,
            int head,
            Placement placement,
            String code) {
        public Definition {
            renames = List.copyOf(renames);
        }

        /** {@code CREATE TABLE … SELECT}, which the binlog has as a finished definition and its rows. */
        public boolean copiesQuery() {
            return COPIES_QUERY.matcher(code).find();
        }
    }

    /**
     * One table of {@code RENAME TABLE}.
     *
     * @param from as it stands in the text
     * @param to as it stands in the text
     * @param database of {@code from}, unquoted; empty for the session's
     * @param name of {@code from}, unquoted
     * @param temporary the session has a temporary table of that name, or the same text has made one
     */
    public record Rename(String from, String to, String database, String name, boolean temporary) {}

    /** Cheap; false for what surely defines nothing. */
    public static boolean mayDefine(CharSequence sql) {
        return HINTS.occursIn(sql) && VERBS.matcher(sql).find();
    }

    /** As {@link #of(String, boolean, boolean, Predicate)} for a session that has changed nothing. */
    public static List<Definition> of(String sql, boolean backslashEscapes) {
        return of(sql, backslashEscapes, false, name -> false);
    }

    /**
     * In order, also those in the bodies of routines. Leaves out what creates or alters temporary tables.
     *
     * @param settings whether settings of the session that shape values differ from those of other engines
     * @param isTemporary whether the session has such a table; gets {@code NAME} or {@code DATABASE.NAME}, unquoted
     */
    public static List<Definition> of(
            String sql, boolean backslashEscapes, boolean settings, Predicate<String> isTemporary) {
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        TemporaryTables temporary = new TemporaryTables(tokens, isTemporary);
        List<Definition> found = new ArrayList<>();
        int bodyEnd = 0;
        for (int at = 0; at < tokens.size(); at = tokens.endOfStatement(at) + 1) {
            if (at >= bodyEnd && beginsBody(tokens, at)) {
                bodyEnd = endOfBody(tokens, at);
                temporary.enterBody();
            } else if (at == bodyEnd + 1) {
                temporary.leaveBody();
            }
            temporary.noteDrop(at);
            int head = head(tokens, at);
            if (head >= 0 && !temporary.noteDefinition(head)) {
                Placement placement = at < bodyEnd ? Placement.NESTED : at == 0 ? Placement.FIRST : Placement.LATER;
                found.add(definition(tokens, at, head, placement, settings, temporary));
            }
        }
        return found;
    }

    private static Definition definition(
            StatementTokens tokens,
            int at,
            int head,
            Placement placement,
            boolean settings,
            TemporaryTables temporary) {
        int first = IntStream.range(at, head)
                .filter(i -> tokens.is(i, "SET") && tokens.is(i + 1, "STATEMENT"))
                .findFirst()
                .orElse(head);
        int end = tokens.endOfStatement(head);
        boolean mayDiffer = settings || first < head || placement != Placement.FIRST;
        return new Definition(
                tokens.get(first).begin(),
                tokens.end(first, end),
                tokens.is(head, "ALTER") ? AlterTable.parse(tokens, head, mayDiffer) : Optional.empty(),
                tokens.is(head, "RENAME") ? temporary.renames(head) : List.of(),
                first == head ? "" : tokens.text(first + 2, head - 1),
                tokens.get(head).begin(),
                placement,
                tokens.code(head, end));
    }

    /** The first word of the definition between {@code from} and the next semicolon; -1 if there is none. */
    private static int head(StatementTokens tokens, int from) {
        for (int at = from; !tokens.isEnd(at); at++) {
            if (tokens.is(at, "SHOW") || tokens.is(at, "GRANT") || tokens.is(at, "REVOKE") || tokens.is(at, CHECKED)) {
                break;
            }
            if (OBJECTS.contains(objectKind(tokens, at))) {
                return at;
            }
        }
        return -1;
    }

    /** What the statement at {@code verb} creates, alters or renames; empty if none such begins there. */
    private static String objectKind(StatementTokens tokens, int verb) {
        boolean defines = tokens.is(verb, "CREATE")
                || tokens.is(verb, "ALTER")
                || (tokens.is(verb, "RENAME") && !tokens.is(verb + 1, "TO"));
        for (int at = verb + 1;
                defines && !tokens.isSymbol(verb - 1, '.') && !tokens.isEnd(at) && at < verb + MAX_HEADER_TOKENS;
                at++) {
            String word = tokens.get(at).upper();
            if (tokens.is(at, word)
                    && !tokens.isSymbol(at - 1, '=')
                    && (OBJECTS.contains(word) || PROGRAMS.contains(word))) {
                return word;
            }
        }
        return "";
    }

    private static boolean beginsBody(StatementTokens tokens, int at) {
        return PROGRAMS.contains(objectKind(tokens, at))
                || COMPOUND.contains(tokens.get(at).upper())
                || (tokens.is(at, "BEGIN") && !tokens.isEnd(at + 1) && !tokens.is(at + 1, "WORK"));
    }

    /** A body reaches to the last {@code END} before the next routine. One without any is a single statement. */
    private static int endOfBody(StatementTokens tokens, int from) {
        int end = tokens.endOfStatement(from);
        for (int at = end + 1; at < tokens.size(); at = tokens.endOfStatement(at) + 1) {
            String kind = objectKind(tokens, at);
            if (tokens.is(at, "CREATE") && PROGRAMS.contains(kind)) {
                break;
            }
            if (tokens.is(at, "END") || tokens.is(at, "UNTIL")) {
                end = tokens.endOfStatement(at);
            }
        }
        return end;
    }

    /** A compound statement that executes {@code definition} if {@code condition} holds. {@link #of} passes it over. */
    public static String onlyIf(String condition, String definition, String otherwise) {
        return "IF (SELECT " + condition + " AS " + CHECKED.toLowerCase(Locale.ROOT) + ") THEN " + definition
                + "; ELSE " + otherwise + "; END IF";
    }

    /**
     * {@code sql} with {@code charset} wherever a character set or collation is called {@code utf8}, which stands for
     * either.
     */
    public static String withUtf8As(String charset, String sql, boolean backslashEscapes) {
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
            boolean introducer = tokens.is(i, "_UTF8") && tokens.get(i + 1).kind() == SqlTokens.Kind.STRING;
            if (introducer || (named && (name.equals("UTF8") || name.startsWith("UTF8_")))) {
                int at = tokens.get(i).begin() + (tokens.get(i).kind() == SqlTokens.Kind.WORD && !introducer ? 0 : 1);
                out.append(sql, from, at).append(charset);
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
     * Tells whether an {@code ALTER TABLE} in {@code sql} adds computed values or numbers, or chooses among rows. The
     * text may have any length; an {@code ALTER TABLE} that has more than 1 MB by itself counts as open.
     */
    public static boolean hasOpenAlter(CharSequence sql, boolean backslashEscapes) {
        if (!HINTS.occursIn(sql)) {
            return false;
        }
        SqlTokens tokens = new SqlTokens(sql, backslashEscapes);
        while (tokens.advance() != SqlTokens.Kind.END) {
            if (tokens.is("ALTER") && isOpenAlter(sql, tokens, backslashEscapes)) {
                return true;
            }
        }
        return false;
    }

    /** Reads the statement whose {@code ALTER} is the present token. */
    private static boolean isOpenAlter(CharSequence sql, SqlTokens tokens, boolean backslashEscapes) {
        int begin = tokens.begin();
        do {
            tokens.advance();
        } while (tokens.is("ONLINE") || tokens.is("IGNORE"));
        if (!tokens.is("TABLE")) {
            return false;
        }
        while (tokens.kind() != SqlTokens.Kind.END && !tokens.isSymbol(';')) {
            tokens.advance();
        }
        return tokens.begin() - begin > MAX_ALTER_CHARS
                || of(sql.subSequence(begin, tokens.begin()).toString(), backslashEscapes).stream()
                        .flatMap(definition -> definition.alter().stream())
                        .anyMatch(alter -> alter.ignores() || alter.addsNumbers() || alter.leavesOpen(true));
    }
}
