package io.shareddb.proxy.mysql.sql;

import io.shareddb.engine.mysql.sql.HintScanner;
import io.shareddb.engine.mysql.sql.SqlTokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Finds and rewrites references to sessions, which an engine would resolve against its own connections. These are
 * {@code CONNECTION_ID()}, the server's port, the tracking variables, the table
 * {@code information_schema.PROCESSLIST}, and {@code KILL} in a multi-statement query. Stateless.
 */
public final class SessionReferences {
    private static final String CONNECTION_ID = "CONNECTION_ID";
    private static final String PROCESSLIST = "PROCESSLIST";
    private static final String KILL = "KILL";
    private static final String IS_USED_LOCK = "IS_USED_LOCK";
    private static final Pattern PORT = Pattern.compile("(?i)(global\\.)?(report_)?port");
    private static final int MAX_ALIAS_LENGTH = 255;
    private static final int MAX_REWRITTEN_LENGTH = 4 << 20;

    /**
     * Schemas and tables that contain the engine's connection ids, with which queries compare {@code CONNECTION_ID()}.
     */
    private static final Set<String> ENGINE_ID_TABLES = Set.of(
            "PERFORMANCE_SCHEMA", "SYS", "INNODB_TRX", "INNODB_LOCKS", "INNODB_LOCK_WAITS", "METADATA_LOCK_INFO");

    private static final Set<String> AFTER_SELECT_LIST =
            Set.of("FROM", "WHERE", "GROUP", "HAVING", "ORDER", "LIMIT", "INTO", "FOR", "SET", "VALUES");

    /** Keywords that may follow a table that has no alias. */
    private static final Set<String> AFTER_TABLE = Set.of(
            "WHERE",
            "GROUP",
            "HAVING",
            "ORDER",
            "LIMIT",
            "INTO",
            "FOR",
            "UNION",
            "EXCEPT",
            "INTERSECT",
            "JOIN",
            "INNER",
            "LEFT",
            "RIGHT",
            "CROSS",
            "NATURAL",
            "STRAIGHT_JOIN",
            "ON",
            "USING",
            "PROCEDURE",
            "WINDOW",
            "FETCH",
            "OFFSET");

    private static final HintScanner HINTS = new HintScanner(List.of(
            "connection_id",
            "processlist",
            "kill",
            "is_used_lock",
            "@@port",
            "global.port",
            "@@report_port",
            "global.report_port",
            "session_track_",
            "global_variables",
            "session_variables"));

    private SessionReferences() {}

    /** Returns whether {@code sql} is {@code SHOW WARNINGS} without a limit or further statements. */
    public static boolean isShowWarnings(String sql) {
        List<Token> tokens = Tokenizer.tokenize(sql, true).list();
        return tokens.size() > 1
                && tokens.get(0).isWord("SHOW")
                && tokens.get(1).isWord("WARNINGS")
                && tokens.stream().skip(2).allMatch(token -> token.isSymbol(";"));
    }

    /**
     * Returns whether {@code sql} may contain a session reference. If it does not, callers can skip the other methods.
     */
    public static boolean mayOccurIn(String sql) {
        return HINTS.occursIn(sql);
    }

    /**
     * Replaces each {@code CONNECTION_ID()} with {@code id}, and keeps the names of result columns. Definitions of
     * routines and views are not changed, nor are queries that use the engine's connection ids.
     */
    public static String withConnectionId(String sql, boolean backslashEscapes, long id) {
        List<Token> tokens = Tokenizer.tokenize(sql, backslashEscapes).list();
        if (tokens.stream().anyMatch(token -> isDdlKeyword(token) || isEngineIdTable(token))) {
            return sql;
        }
        return replace(sql, tokens, i -> isCall(tokens, i, CONNECTION_ID), 3, call -> Long.toString(id));
    }

    /** Returns whether {@link #withConnectionId} changes {@code sql}. */
    public static boolean readsConnectionId(String sql, boolean backslashEscapes) {
        return !withConnectionId(sql, backslashEscapes, 0).equals(sql);
    }

    /** Makes {@code @@port}, and a query for it in a table of variables, return {@code port}. DDL is not changed. */
    public static String withPort(String sql, boolean backslashEscapes, int port) {
        List<Token> tokens = Tokenizer.tokenize(sql, backslashEscapes).list();
        if (tokens.stream().anyMatch(SessionReferences::isDdlKeyword)) {
            return sql;
        }
        // The variable stays in the expression, so that the engine still determines the type and checks the scope.
        String text = replace(sql, tokens, i -> readsPort(tokens, i), 1, name -> "(" + name + " * 0 + " + port + ")");
        if (tokens.stream().anyMatch(token -> namesPort(token, Token.Kind.STRING))) {
            for (String schema : List.of("information_schema", "performance_schema")) {
                for (String name : List.of("global_variables", "session_variables")) {
                    String table = "(SELECT VARIABLE_NAME, IF(VARIABLE_NAME IN ('port', 'report_port'), '" + port
                            + "', VARIABLE_VALUE) AS VARIABLE_VALUE FROM " + schema + "." + name + ")";
                    text = withTable(
                            text, Tokenizer.tokenize(text, backslashEscapes).list(), schema, name, table);
                }
            }
        }
        return text;
    }

    private static boolean readsPort(List<Token> tokens, int index) {
        return index > 0
                && namesPort(tokens.get(index), Token.Kind.SYSTEM_VARIABLE)
                && !tokens.get(index - 1).isWord("SET");
    }

    private static boolean namesPort(Token token, Token.Kind kind) {
        return token.kind() == kind && PORT.matcher(token.text()).matches();
    }

    /**
     * Makes each read of a tracking variable return the client's value, because the engine's includes the proxy's
     * items. DDL is not changed, nor is a read after a statement that assigns the variable.
     *
     * @param expressions returns the expression for a lower-case name, or empty if that is not a tracking variable
     */
    public static String withTrackers(
            String sql, boolean backslashEscapes, Function<String, Optional<String>> expressions) {
        List<Token> tokens = Tokenizer.tokenize(sql, backslashEscapes).list();
        if (tokens.stream().anyMatch(SessionReferences::isDdlKeyword)) {
            return sql;
        }
        Set<Integer> reads = new HashSet<>(); // The offsets in the text.
        Set<String> assigned = new HashSet<>();
        for (List<Token> statement : StatementClassifier.split(tokens)) {
            Map<Integer, String> targets = assignedTrackers(statement);
            for (Token token : statement) {
                if (token.kind() == Token.Kind.SYSTEM_VARIABLE
                        && expressions.apply(lowerCase(token.text())).isPresent()
                        && !targets.containsKey(token.begin())
                        && !assigned.contains(lowerCase(token.text()))) {
                    reads.add(token.begin());
                }
            }
            assigned.addAll(targets.values());
        }
        // The variable stays in the expression, so that the engine still determines the type and checks the name.
        return replace(sql, tokens, i -> reads.contains(tokens.get(i).begin()), 1, written -> {
            String name = lowerCase(SystemVariableNames.normalize(written.substring("@@".length())));
            return "(IF(TRUE, " + expressions.apply(name).orElseThrow() + ", " + written + "))";
        });
    }

    /** Returns the names of the tracking variables that a {@code SET} assigns, by their offset in the text. */
    static Map<Integer, String> assignedTrackers(List<Token> statement) {
        if (!statement.get(0).isWord("SET")) {
            return Map.of();
        }
        Map<Integer, String> targets = new HashMap<>();
        for (int i = 1; i + 1 < statement.size(); i = SetRules.endOfValue(statement, i) + 1) {
            Token target = statement.get(SetRules.isSessionScope(statement.get(i)) ? i + 1 : i);
            if (SetRules.isTracker(target)) {
                targets.put(target.begin(), lowerCase(target.text()));
            }
        }
        return Collections.unmodifiableMap(targets);
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /** Returns whether the {@code SHOW} statement {@code sql} has the scope {@code GLOBAL}. */
    public static boolean showsGlobalValues(String sql, boolean backslashEscapes) {
        SqlTokens cursor = new SqlTokens(sql, backslashEscapes);
        cursor.advance();
        cursor.advance();
        return cursor.is("GLOBAL");
    }

    /** Returns whether {@code sql} is a single {@code SHOW VARIABLES} statement. */
    public static boolean isShowVariables(String sql, boolean backslashEscapes) {
        SqlTokens cursor = new SqlTokens(sql, backslashEscapes);
        cursor.advance();
        List<Token> tokens =
                cursor.is("SHOW") ? Tokenizer.tokenize(sql, backslashEscapes).list() : List.of();
        return tokens.stream().limit(3).anyMatch(token -> token.isWord("VARIABLES"))
                && StatementClassifier.split(tokens).size() == 1;
    }

    /** Replaces each expression of {@code length} tokens whose first index matches, and keeps its column's name. */
    private static String replace(
            String sql, List<Token> tokens, IntPredicate matches, int length, UnaryOperator<String> replacement) {
        StringBuilder text = new StringBuilder(sql.length() + 32);
        int copied = 0;
        int depth = 0;
        boolean inSelectList = false;
        for (int i = 0; i < tokens.size() && text.length() < MAX_REWRITTEN_LENGTH; i++) {
            Token token = tokens.get(i);
            depth += token.isSymbol("(") ? 1 : token.isSymbol(")") ? -1 : 0;
            if (depth == 0 && token.kind() == Token.Kind.WORD) {
                inSelectList = token.isWord("SELECT") || (inSelectList && !AFTER_SELECT_LIST.contains(token.text()));
            }
            if (!matches.test(i)) {
                continue;
            }
            int start = token.begin();
            int end = tokens.get(i + length - 1).end();
            text.append(sql, copied, start).append(replacement.apply(sql.substring(start, end)));
            if (inSelectList && depth == 0 && isWholeColumn(tokens, i, i + length - 1)) {
                text.append(" AS `")
                        .append(sql.substring(start, end).replace("`", "``"))
                        .append('`');
            }
            copied = end;
        }
        return copied == 0 ? sql : text.append(sql, copied, sql.length()).toString();
    }

    /** Returns whether {@link #withLockOwners} changes {@code sql}. */
    public static boolean readsLockOwner(String sql, boolean backslashEscapes) {
        return !withLockOwners(sql, backslashEscapes, Map.of()).equals(sql);
    }

    /**
     * Makes each {@code IS_USED_LOCK(name)} return the id of a session. An owner that is not a known session, such as
     * an event, appears as 1.
     *
     * @param sessions the id of each session, by the id of its connection to the leader's engine
     */
    public static String withLockOwners(String sql, boolean backslashEscapes, Map<Long, Long> sessions) {
        List<Token> tokens = Tokenizer.tokenize(sql, backslashEscapes).list();
        if (tokens.stream().anyMatch(token -> isDdlKeyword(token) || isEngineIdTable(token))) {
            return sql;
        }
        StringBuilder cases = new StringBuilder(", 0) WHEN 0 THEN NULL");
        sessions.forEach((connection, session) -> cases.append(" WHEN " + connection + " THEN " + session));
        StringBuilder text = new StringBuilder();
        int copied = 0;
        int depth = 0;
        boolean inSelectList = false;
        for (int i = 0; i + 1 < tokens.size() && text.length() < MAX_REWRITTEN_LENGTH; i++) {
            Token token = tokens.get(i);
            depth += token.isSymbol("(") ? 1 : token.isSymbol(")") ? -1 : 0;
            if (depth == 0 && token.kind() == Token.Kind.WORD) {
                inSelectList = token.isWord("SELECT") || (inSelectList && !AFTER_SELECT_LIST.contains(token.text()));
            }
            if (!token.isWord(IS_USED_LOCK)
                    || !tokens.get(i + 1).isSymbol("(")
                    || (i > 0 && tokens.get(i - 1).isSymbol("."))) {
                continue;
            }
            int last = closingParenthesis(tokens, i + 1);
            if (last < 0) {
                break;
            }
            String call = sql.substring(token.begin(), tokens.get(last).begin() + 1);
            text.append(sql, copied, token.begin())
                    .append("CASE IFNULL(" + call)
                    .append(cases)
                    .append(" ELSE 1 END");
            if (inSelectList && depth == 0 && isWholeColumn(tokens, i, last) && call.length() <= MAX_ALIAS_LENGTH) {
                text.append(" AS `").append(call.replace("`", "``")).append('`');
            }
            copied = token.begin() + call.length();
            i = last;
        }
        return copied == 0 ? sql : text.append(sql, copied, sql.length()).toString();
    }

    /** Returns the index of the parenthesis that closes the one at {@code open}, or -1. */
    static int closingParenthesis(List<Token> tokens, int open) {
        int depth = 0;
        for (int i = open; i < tokens.size(); i++) {
            depth += tokens.get(i).isSymbol("(") ? 1 : tokens.get(i).isSymbol(")") ? -1 : 0;
            if (depth == 0) {
                return i;
            }
        }
        return -1;
    }

    static boolean isDdlKeyword(Token token) {
        return token.isWord("CREATE") || token.isWord("ALTER");
    }

    private static boolean isEngineIdTable(Token token) {
        return token.isName()
                && ENGINE_ID_TABLES.contains(Token.word(token.text()).text());
    }

    static boolean isCall(List<Token> tokens, int index, String function) {
        return tokens.get(index).isWord(function)
                && index + 2 < tokens.size()
                && tokens.get(index + 1).isSymbol("(")
                && tokens.get(index + 2).isSymbol(")")
                && (index == 0 || !tokens.get(index - 1).isSymbol("."));
    }

    private static boolean isWholeColumn(List<Token> tokens, int index, int last) {
        boolean startsColumn = index > 0
                && (tokens.get(index - 1).isWord("SELECT")
                        || tokens.get(index - 1).isSymbol(","));
        if (last + 1 >= tokens.size()) {
            return startsColumn;
        }
        Token next = tokens.get(last + 1);
        return startsColumn
                && (next.isSymbol(",") || next.isSymbol(";") || next.isWord("FROM") || next.isWord("LIMIT"));
    }

    /** Qualifies the table {@code PROCESSLIST}, for a session whose default database is {@code information_schema}. */
    public static String withQualifiedProcessList(String sql, boolean backslashEscapes) {
        Tokenizer.Tokens tokenized = Tokenizer.tokenize(sql, backslashEscapes);
        StringBuilder text = new StringBuilder(sql);
        for (int i = tokenized.list().size() - 1; i > 0; i--) {
            Token before = tokenized.list().get(i - 1);
            if (hasName(tokenized.list().get(i), PROCESSLIST) && (before.isWord("FROM") || before.isWord("JOIN"))) {
                text.insert(tokenized.list().get(i).begin(), " information_schema.");
            }
        }
        return text.toString();
    }

    /** Returns whether {@code sql} reads {@code information_schema.PROCESSLIST}. */
    public static boolean readsProcessList(String sql, boolean backslashEscapes) {
        return !withProcessList(sql, backslashEscapes, "").equals(sql);
    }

    /** Replaces {@code information_schema.PROCESSLIST} in a query with the table expression {@code table}. */
    public static String withProcessList(String sql, boolean backslashEscapes, String table) {
        List<Token> tokens = Tokenizer.tokenize(sql, backslashEscapes).list();
        return tokens.stream().anyMatch(SessionReferences::isEngineIdTable)
                ? sql
                : withTable(sql, tokens, "INFORMATION_SCHEMA", PROCESSLIST, table);
    }

    private static String withTable(String sql, List<Token> tokens, String schema, String tableName, String table) {
        boolean query = tokens.stream()
                .filter(token -> !token.isSymbol("("))
                .findFirst()
                .filter(first ->
                        first.isWord("SELECT") || first.isWord("WITH") || first.isWord("SET") || first.isWord("INSERT"))
                .isPresent();
        if (!query) {
            return sql;
        }
        StringBuilder text = new StringBuilder(sql.length() + table.length() + 32);
        int copied = 0;
        for (int i = 0;
                i + 2 < tokens.size() && !isDdlKeyword(tokens.get(i)) && text.length() < MAX_REWRITTEN_LENGTH;
                i++) {
            if (!hasName(tokens.get(i), schema)
                    || !tokens.get(i + 1).isSymbol(".")
                    || !hasName(tokens.get(i + 2), tableName)) {
                continue;
            }
            int name = tokens.get(i + 2).begin();
            int end = tokens.get(i + 2).end();
            Token next = i + 3 < tokens.size() ? tokens.get(i + 3) : Token.word("WHERE");
            text.append(sql, copied, tokens.get(i).begin());
            if (next.isSymbol(".")) {
                text.append(sql, name, end); // The name qualifies a column.
            } else {
                text.append(table);
                boolean alias = next.isName() && (next.kind() != Token.Kind.WORD || !AFTER_TABLE.contains(next.text()));
                if (!alias) {
                    text.append(" AS ").append(sql, name, end);
                }
            }
            copied = end;
        }
        return copied == 0 ? sql : text.append(sql, copied, sql.length()).toString();
    }

    private static boolean hasName(Token token, String name) {
        return token.isName() && token.text().equalsIgnoreCase(name);
    }

    /**
     * A {@code KILL} in a multi-statement query.
     *
     * @param start the offset of its first character
     * @param end the offset after its last character
     */
    public record Kill(KillStatement statement, int start, int end) {}

    /**
     * Returns the {@code KILL} statements of a multi-statement query in order, or an empty list for a single statement.
     */
    public static List<Kill> findKills(String sql, boolean backslashEscapes) {
        Tokenizer.Tokens tokenized = Tokenizer.tokenize(sql, backslashEscapes);
        List<Token> tokens = tokenized.list();
        List<Kill> found = new ArrayList<>(0);
        if (tokens.isEmpty()
                || isDdlKeyword(tokens.get(0))
                || tokens.stream().noneMatch(token -> token.isSymbol(";"))) {
            return found;
        }
        int first = 0;
        for (int i = 0; i <= tokens.size(); i++) {
            if (i < tokens.size() && !tokens.get(i).isSymbol(";")) {
                continue;
            }
            if (i > first && tokens.get(first).isWord(KILL)) {
                int start = tokenized.list().get(first).begin();
                int end = i < tokens.size() ? tokenized.list().get(i).begin() : sql.length();
                Optional<KillStatement> kill = KillStatement.parse(sql.substring(start, end));
                kill.ifPresent(statement -> found.add(new Kill(statement, start, end)));
            }
            first = i + 1;
        }
        return found;
    }
}
