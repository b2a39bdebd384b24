package io.shareddb.proxy.mysql.sql;

import static io.shareddb.proxy.mysql.sql.StateKind.DATABASE;
import static io.shareddb.proxy.mysql.sql.StateKind.FOUND_ROWS;
import static io.shareddb.proxy.mysql.sql.StateKind.INSERT_ID;
import static io.shareddb.proxy.mysql.sql.StateKind.LAST_GTID;
import static io.shareddb.proxy.mysql.sql.StateKind.ROW_COUNT;
import static io.shareddb.proxy.mysql.sql.StateKind.SEQUENCE_VALUE;
import static io.shareddb.proxy.mysql.sql.StateKind.WARNINGS;

import io.shareddb.engine.mysql.sql.HintScanner;
import io.shareddb.engine.mysql.sql.SqlTokens;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the values of earlier statements that a text may read, and those that it certainly replaces. Stateless. */
public final class StateUsage {
    /** The diagnostics of the previous statements, which only the connection that ran them has. */
    public static final Set<StateKind> DIAGNOSTICS = Set.of(WARNINGS, ROW_COUNT, FOUND_ROWS);

    public static final Set<StateKind> ALL = Set.of(StateKind.values());

    private static final Map<StateKind, List<String>> HINT_WORDS = Map.of(
            DATABASE, List.of("database", "schema"),
            WARNINGS, List.of("warning", "error", "diagnostics"),
            ROW_COUNT, List.of("row_count"),
            FOUND_ROWS, List.of("found_rows"),
            INSERT_ID, List.of("last_insert_id", "identity", "execute"),
            SEQUENCE_VALUE, List.of("lastval", "currval", "previous"),
            LAST_GTID, List.of("last_gtid"));

    private static final Map<StateKind, HintScanner> HINTS = HINT_WORDS.entrySet().stream()
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, hint -> new HintScanner(hint.getValue())));

    /** Most texts have no hint at all, which one pass can tell. */
    private static final HintScanner ANY_HINT =
            new HintScanner(HINT_WORDS.values().stream().flatMap(List::stream).toList());

    private static final String NAME = "(?<![\\w$`])[\\w$`]++(?:\\s*+[.]\\s*+[\\w$`]++)?";
    private static final Pattern SEQUENCE_USE =
            Pattern.compile("(?i)LASTVAL\\s*+[(]|PREVIOUS\\s++VALUE\\s++FOR\\b|[.]\\s*+CURRVAL\\b");

    /** The first group is a read of one sequence with a plain name. */
    private static final Pattern SEQUENCE_READ = Pattern.compile("(?i)(LASTVAL\\s*+[(]\\s*+" + NAME + "\\s*+[)]"
            + "|PREVIOUS\\s++VALUE\\s++FOR\\s++" + NAME + "|" + NAME + "\\s*+[.]\\s*+CURRVAL\\b)|" + SEQUENCE_USE);

    /** Dynamic SQL counts as a use, because its text can come from anywhere. */
    private static final Pattern INSERT_ID_USE =
            Pattern.compile("(?i)last_insert_id|(@@[\\w\\s.`\"]{0,14}|LIKE\\s*')identity|\\bEXECUTE\\b");

    /** The name alone is no use, because it is also an item in the list of tracked variables. */
    private static final Pattern GTID_USE =
            Pattern.compile("(?is)(@@[\\w\\s.`\"]{0,14}|\\b(session_|system_)?variables\\b.{0,1000}?)last_gtid");

    private static final Map<StateKind, Pattern> MENTIONS =
            Map.of(INSERT_ID, INSERT_ID_USE, SEQUENCE_VALUE, SEQUENCE_USE, LAST_GTID, GTID_USE);

    /** Matches the code of a statement whose strings are only data. */
    private static final Pattern PLAIN =
            Pattern.compile("(?is)(?!.*session_variables)(SELECT|WITH|INSERT|UPDATE|DELETE|REPLACE)[^;@]*+[; ]*");

    private static final Set<String> ON_A_TABLE = Set.of("INSERT", "UPDATE", "REPLACE", "TRUNCATE", "DESC", "DESCRIBE");

    /** The subjects of {@code SHOW} that the engines read from a table of {@code information_schema}. */
    private static final Set<String> SHOWN_FROM_A_TABLE =
            Set.of("TABLES", "DATABASES", "VARIABLES", "STATUS", "COLUMNS", "FIELDS", "INDEX", "TABLE", "TRIGGERS");

    private StateUsage() {}

    /** Returns the kinds that outlive a statement and that a text of any length mentions, even in its data. */
    public static Set<StateKind> mentionedIn(CharSequence sql) {
        Set<StateKind> found = EnumSet.copyOf(MENTIONS.keySet());
        found.removeIf(kind -> !isHinted(kind, sql)
                || !Objects.requireNonNull(MENTIONS.get(kind)).matcher(sql).find());
        return found;
    }

    /** Returns the code without comments, and also the strings if the session may execute them. */
    private static String executableText(String sql, boolean backslashEscapes) {
        String code = SqlTokens.codeOf(sql);
        return backslashEscapes && PLAIN.matcher(code).matches() ? code : code + ";" + sql;
    }

    private static boolean isHinted(StateKind kind, CharSequence sql) {
        HintScanner hints = HINTS.get(kind);
        return hints != null && hints.occursIn(sql);
    }

    /** Returns a condition that is true only if the connection itself has set the value that {@code sql} reads. */
    public static String proofOf(StateKind kind, String sql, boolean backslashEscapes) {
        if (kind != SEQUENCE_VALUE) {
            return kind == INSERT_ID ? "LAST_INSERT_ID() <> 0" : "LENGTH(@@last_gtid) > 0";
        }
        String proof = SEQUENCE_READ
                .matcher(executableText(sql, backslashEscapes))
                .results()
                .map(call -> call.group(1) == null ? "0" : call.group(1) + " IS NOT NULL")
                .distinct()
                .collect(Collectors.joining(" AND "));
        return proof.isEmpty() ? "0" : proof;
    }

    /** Returns those of the {@code wanted} kinds that {@code sql} may read before it has replaced them. */
    public static Set<StateKind> reads(String sql, boolean backslashEscapes, Set<StateKind> wanted) {
        Set<StateKind> found = EnumSet.noneOf(StateKind.class);
        if (wanted.isEmpty() || !ANY_HINT.occursIn(sql)) {
            return found;
        }
        for (StateKind kind : wanted) {
            if (isHinted(kind, sql) && readsFirst(kind, sql, backslashEscapes)) {
                found.add(kind);
            }
        }
        return found;
    }

    private static boolean readsFirst(StateKind kind, String sql, boolean backslashEscapes) {
        if (MENTIONS.containsKey(kind)) {
            return mentionedIn(executableText(sql, backslashEscapes)).contains(kind);
        }
        for (List<Token> statement : split(sql, backslashEscapes)) {
            if (isDefinition(statement)) {
                return false; // The statements that follow may be its body.
            } else if (isRead(kind, statement) || (mayExecuteStrings(kind, statement) && isQuoted(kind, statement))) {
                return true;
            } else if (isReplaced(kind, statement)) {
                return false;
            }
        }
        return false;
    }

    /** A routine may execute its arguments. It has its own database and warnings. */
    private static boolean mayExecuteStrings(StateKind kind, List<Token> statement) {
        Token verb = statement.get(0);
        return verb.isWord("EXECUTE") || (verb.isWord("CALL") && (kind == ROW_COUNT || kind == FOUND_ROWS));
    }

    /** Returns whether a string in {@code sql}, which the session may execute later, reads the value. */
    public static boolean isQuoted(StateKind kind, String sql, boolean backslashEscapes) {
        return isHinted(kind, sql)
                && isQuoted(kind, Tokenizer.tokenize(sql, backslashEscapes).list());
    }

    private static boolean isQuoted(StateKind kind, List<Token> tokens) {
        return tokens.stream()
                .filter(token -> token.kind() == Token.Kind.STRING)
                .flatMap(token -> split(token.text(), true).stream())
                .anyMatch(statement -> isRead(kind, statement));
    }

    private static boolean isRead(StateKind kind, List<Token> tokens) {
        Token verb = tokens.get(0);
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            if (SessionReferences.isCall(tokens, i, kind.name())
                    || (kind == DATABASE && SessionReferences.isCall(tokens, i, "SCHEMA"))
                    || (verb.isWord("GET") && token.isWord(kind.name()))
                    || (kind == WARNINGS
                            && token.kind() == Token.Kind.SYSTEM_VARIABLE
                            && ReadRules.DIAGNOSTIC_VARIABLES.contains(token.text()))) {
                return true;
            }
        }
        return kind == WARNINGS && isDiagnosticStatement(tokens);
    }

    /**
     * Returns whether a successful {@code sql} replaces the value. MySQL replaces the warnings for every statement
     * except one that lists them, and MariaDB only for a statement that uses a table.
     */
    public static boolean replaces(StateKind kind, String sql, boolean backslashEscapes, boolean mariaDb) {
        return split(sql, backslashEscapes).stream()
                .anyMatch(statement -> (kind == WARNINGS && !mariaDb)
                        ? !isDiagnosticStatement(statement)
                        : isReplaced(kind, statement));
    }

    /** Returns whether a successful {@code sql} has set {@code FOUND_ROWS()}. */
    public static boolean countsRows(String sql, boolean backslashEscapes, boolean returnedRows) {
        return sql.regionMatches(true, 0, "SELECT", 0, 6)
                || ((returnedRows || isHinted(FOUND_ROWS, sql)) && replaces(FOUND_ROWS, sql, backslashEscapes, false));
    }

    private static boolean isReplaced(StateKind kind, List<Token> tokens) {
        Token verb = tokens.get(0);
        boolean showsTable = verb.isWord("SHOW")
                && tokens.size() > 1
                && SHOWN_FROM_A_TABLE.contains(
                        tokens.get(tokens.size() > 2 && tokens.get(1).text().matches("GLOBAL|SESSION|FULL") ? 2 : 1)
                                .text());
        return switch (kind) {
            case WARNINGS -> showsTable || ON_A_TABLE.contains(verb.text()) || ReadRules.namesTable(tokens);
            case FOUND_ROWS -> showsTable || (!isDefinition(tokens) && hasWord(tokens, "SELECT", "EXECUTE", "CALL"));
            case DATABASE -> verb.isWord("USE");
            default -> !hasWord(tokens, "DECLARE");
        };
    }

    private static boolean hasWord(List<Token> tokens, String... words) {
        return tokens.stream().anyMatch(token -> Stream.of(words).anyMatch(token::isWord));
    }

    private static List<List<Token>> split(String sql, boolean backslashEscapes) {
        return StatementClassifier.split(
                Tokenizer.tokenize(sql, backslashEscapes).list());
    }

    /** Returns whether the statement defines an object whose expressions run later. */
    private static boolean isDefinition(List<Token> tokens) {
        return SessionReferences.isDdlKeyword(tokens.get(0))
                && tokens.stream().limit(5).noneMatch(token -> token.isWord("TABLE"));
    }

    private static boolean isDiagnosticStatement(List<Token> tokens) {
        return tokens.get(0).isWord("GET")
                || (tokens.size() > 1
                        && tokens.get(0).isWord("SHOW")
                        && tokens.get(1).text().matches("WARNINGS|ERRORS|COUNT"));
    }
}
