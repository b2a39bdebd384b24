package io.shareddb.proxy.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.engine.mysql.sql.TokenIndex;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import java.util.AbstractList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Parses a statement just far enough to determine its effect on the session. Stateless and thread-safe. */
public final class StatementClassifier {
    private static final Set<String> BODIES = Set.of("PROCEDURE", "FUNCTION", "TRIGGER", "EVENT", "PACKAGE");

    /** Beyond this number, the session stays pinned, because comparing all pins takes quadratic time. */
    private static final int MAX_CLEARED = 1_000;

    private StatementClassifier() {}

    /**
     * Classifies one statement, or several separated by semicolons. Several statements always run on the leader.
     *
     * @param sql the client's text, either decoded or as UTF-8 bytes read as Latin-1
     */
    public static Statement classify(CharSequence sql) {
        return classify(sql, true);
    }

    /**
     * Classifies a text like {@link #classify(CharSequence)}, with the given escape mode.
     *
     * @param backslashEscapes false if the session's {@code sql_mode} has {@code NO_BACKSLASH_ESCAPES}
     */
    public static Statement classify(CharSequence sql, boolean backslashEscapes) {
        Tokenizer.Tokens tokens = Tokenizer.tokenize(sql, backslashEscapes);
        List<List<Token>> statements = split(tokens.list());
        Statement statement = classify(tokens, statements);
        if (backslashEscapes && statement.kind() != Kind.OTHER && isSeveralWithAnsiQuotes(sql.toString())) {
            statement = together(List.of(statement));
        }
        for (List<Token> one : statements) {
            if (changesEvent(one)) {
                return statement.about(
                        statement.detail().isEmpty() ? Statement.EVENTS : statement.detail() + "," + Statement.EVENTS);
            }
        }
        return statement;
    }

    /**
     * Classifies a text that is too long for a token index. The result is conservative: it pins the session, and it
     * reports a change of global variables or events whenever the text contains the keyword.
     *
     * @param multiStatements whether the engine would execute further statements after the first one
     */
    public static Statement classifyLong(CharSequence sql, boolean backslashEscapes, boolean multiStatements) {
        SqlTokens tokens = new SqlTokens(sql, backslashEscapes);
        tokens.advance();
        boolean change = tokens.is("INSERT") || tokens.is("UPDATE") || tokens.is("DELETE") || tokens.is("REPLACE");
        if (change && !multiStatements && !tokens.sawExecutableComment()) {
            return Statement.of(Kind.CHANGE, Target.LEADER).leaving(SessionPin.Reason.LONG_STATEMENT);
        }
        Set<String> changed = new LinkedHashSet<>();
        while (tokens.advance() != SqlTokens.Kind.END) {
            if (tokens.is("GLOBAL") || tokens.is("PERSIST") || tokens.is("PERSIST_ONLY")) {
                changed.add(Statement.GLOBALS);
            } else if (tokens.is("EVENT")) {
                changed.add(Statement.EVENTS);
            }
        }
        return Statement.of(Kind.OTHER, Target.LEADER)
                .leaving(SessionPin.Reason.LONG_STATEMENT)
                .about(String.join(",", changed));
    }

    /**
     * Returns whether the text has several statements under {@code ANSI_QUOTES}. MySQL's responses do not show whether
     * a session has that mode, and a hidden statement may be a {@code COMMIT}.
     */
    private static boolean isSeveralWithAnsiQuotes(String sql) {
        return sql.contains("\\\"")
                && sql.indexOf(';') >= 0
                && split(Tokenizer.tokenizeWithAnsiQuotes(sql).list()).size() > 1;
    }

    private static Statement classify(Tokenizer.Tokens tokens, List<List<Token>> statements) {
        if (statements.isEmpty()) {
            return Statement.of(Kind.READ, Target.NO_TABLES); // The engine responds to an empty query itself.
        }
        if (statements.size() > 1 && definesRoutine(statements.get(0))) {
            List<Token> last = statements.get(statements.size() - 1);
            Statement definition = Statement.of(Kind.OTHER, Target.LEADER);
            boolean whole = last.get(0).isWord("END"); // Otherwise, further statements may follow the body.
            return whole ? definition : definition.leaving(SessionMarks.of(tokens.list()));
        }
        if (isBlock(statements.get(0))) {
            return Statement.of(Kind.OTHER, Target.LEADER)
                    .leaving(SessionMarks.of(tokens.list()))
                    .leaving(SessionPin.Reason.ROUTINE);
        }
        if (statements.size() > 1) {
            Iterable<Statement> each =
                    () -> statements.stream().map(StatementClassifier::one).iterator();
            return tokens.executableComments() ? together(each) : together(each).clearing(clearedInTheEnd(each));
        }
        Statement statement = one(statements.get(0));
        if (tokens.executableComments() && statement.kind() != Kind.OTHER) {
            return Statement.of(Kind.OTHER, Target.LEADER)
                    .leaving(statement.leaves())
                    .about(statement.detail());
        }
        return statement;
    }

    /**
     * Combines the statements of one text. The proxy reads their settings back from the engine afterwards, because some
     * of the statements may not be executed.
     */
    private static Statement together(Iterable<Statement> statements) {
        Set<SessionPin> leaves = new HashSet<>();
        Set<String> settings = new LinkedHashSet<>();
        for (Statement statement : statements) {
            leaves.addAll(statement.leaves());
            if (!statement.detail().isEmpty()) {
                settings.add(statement.detail());
            }
        }
        return Statement.of(Kind.OTHER, Target.LEADER).leaving(leaves).about(String.join(",", settings));
    }

    /**
     * Returns the pins that are removed once all statements have succeeded. Returns none if the text contains
     * {@code USE} or unknown SQL, which make the result uncertain.
     */
    private static Set<SessionPin> clearedInTheEnd(Iterable<Statement> statements) {
        Set<SessionPin> cleared = new HashSet<>();
        for (Statement statement : statements) {
            if (statement.kind() == Kind.USE || statement.equals(Statement.UNKNOWN) || cleared.size() > MAX_CLEARED) {
                return Set.of();
            }
            cleared.addAll(statement.clears());
            statement.leaves().forEach(left -> cleared.removeIf(pin -> pin.mayClear(left)));
        }
        return cleared;
    }

    /** Returns views of the statements that are not empty. */
    static List<List<Token>> split(List<Token> tokens) {
        TokenIndex ranges = new TokenIndex(tokens.size());
        int start = 0;
        for (int i = 0; i <= tokens.size(); i++) {
            if (i == tokens.size() || tokens.get(i).isSymbol(";")) {
                if (i > start) {
                    ranges.add(0, start, i);
                }
                start = i + 1;
            }
        }
        return new AbstractList<>() {
            @Override
            public List<Token> get(int index) {
                return tokens.subList(ranges.begin(index), ranges.end(index));
            }

            @Override
            public int size() {
                return ranges.size();
            }
        };
    }

    private static Statement one(List<Token> tokens) {
        int first = 0;
        while (first < tokens.size() && tokens.get(first).isSymbol("(")) {
            first++; // (SELECT …) UNION (SELECT …)
        }
        if (first == tokens.size() || tokens.get(first).kind() != Token.Kind.WORD) {
            return Statement.UNKNOWN;
        }
        Token second = first + 1 < tokens.size() ? tokens.get(first + 1) : Token.word("");
        return switch (tokens.get(first).text()) {
            case "SELECT", "WITH", "EXPLAIN", "DESCRIBE", "DESC" -> ReadRules.read(tokens);
            case "SHOW" -> ReadRules.show(tokens);
            case "INSERT", "UPDATE", "DELETE", "REPLACE" -> leader(Kind.CHANGE, tokens);
            case "LOAD" -> load(tokens, second);
            case "DO" -> ReadRules.read(tokens);
            case "BEGIN" -> Statement.of(Kind.BEGIN, Target.LEADER);
            case "START" -> Statement.of(second.isWord("TRANSACTION") ? Kind.BEGIN : Kind.OTHER, Target.LEADER);
            case "COMMIT" -> ended(Statement.of(Kind.COMMIT, Target.LEADER));
            case "ROLLBACK" -> rollback(tokens);
            case "SAVEPOINT" -> Statement.of(Kind.SAVEPOINT, Target.LEADER);
            case "RELEASE" -> Statement.of(second.isWord("SAVEPOINT") ? Kind.SAVEPOINT : Kind.OTHER, Target.LEADER);
            case "SET" -> set(tokens, second);
            case "USE" -> use(tokens, second);
            case "KILL" -> Statement.of(Kind.KILL, Target.LEADER);
            case "HELP" -> Statement.of(Kind.READ, Target.LEADER);
            case "TABLE", "VALUES" -> leader(Kind.READ, tokens);
            case "SIGNAL", "CACHE" -> Statement.of(Kind.OTHER, Target.LEADER);
            case "RESET" ->
                Statement.of(Kind.OTHER, Target.LEADER).about(second.isWord("PERSIST") ? Statement.GLOBALS : "");
            case "XA" -> StateRules.xa(second);
            case "DROP", "TRUNCATE", "CHECKSUM", "LOCK", "UNLOCK", "FLUSH", "PREPARE", "DEALLOCATE" ->
                StateRules.other(tokens).asUpkeep();
            case "CREATE",
                    "ALTER",
                    "RENAME",
                    "GRANT",
                    "REVOKE",
                    "ANALYZE",
                    "OPTIMIZE",
                    "REPAIR",
                    "CHECK",
                    "EXECUTE",
                    "CALL" -> StateRules.other(tokens);
            default -> Statement.UNKNOWN;
        };
    }

    /**
     * Returns whether the statement creates a stored program, whose body may contain semicolons and is not executed
     * now.
     */
    static boolean definesRoutine(List<Token> statement) {
        return statement.get(0).isWord("CREATE") && BODIES.contains(objectKind(statement));
    }

    private static boolean changesEvent(List<Token> statement) {
        Token verb = statement.get(0);
        return (verb.isWord("CREATE") || verb.isWord("ALTER") || verb.isWord("DROP"))
                && objectKind(statement).equals("EVENT");
    }

    /** Returns the keyword for the kind of object that is created, altered or dropped, or an empty string. */
    private static String objectKind(List<Token> statement) {
        int at = 1;
        while (at < statement.size() && isBeforeKind(statement.get(at))) {
            at += statement.get(at).isWord("DEFINER") ? 3 : 1; // This also skips the = and the user.
        }
        return at < statement.size() && statement.get(at).kind() == Token.Kind.WORD
                ? statement.get(at).text()
                : "";
    }

    /**
     * Returns whether the token may appear between {@code CREATE} and the object kind. This includes the definer's
     * host.
     */
    private static boolean isBeforeKind(Token token) {
        return token.isWord("OR")
                || token.isWord("REPLACE")
                || token.isWord("AGGREGATE")
                || token.isWord("DEFINER")
                || token.kind() == Token.Kind.USER_VARIABLE
                || token.isSymbol("(")
                || token.isSymbol(")");
    }

    /** Detects {@code BEGIN NOT ATOMIC … END}, whose session changes are reported like those of a routine. */
    private static boolean isBlock(List<Token> statement) {
        return statement.size() > 2
                && statement.get(0).isWord("BEGIN")
                && statement.get(1).isWord("NOT")
                && statement.get(2).isWord("ATOMIC");
    }

    private static Statement set(List<Token> tokens, Token second) {
        if (second.isWord("STATEMENT")) {
            return setStatement(tokens);
        }
        Statement set = SetRules.set(tokens);
        boolean ofSession = set.computes() && !set.detail().equals(Statement.GLOBALS);
        return set.kind() == Kind.OTHER && !ofSession ? set.asUpkeep() : set;
    }

    /**
     * Classifies {@code SET STATEMENT variable = value, … FOR statement}, whose settings do not outlast the statement.
     */
    private static Statement setStatement(List<Token> tokens) {
        int depth = 0;
        for (int i = 2; i < tokens.size() - 1; i++) {
            depth += tokens.get(i).isSymbol("(") ? 1 : tokens.get(i).isSymbol(")") ? -1 : 0;
            if (depth == 0 && tokens.get(i).isWord("FOR")) {
                List<Token> values = tokens.subList(2, i);
                // Nesting would let a client choose the depth of this recursion.
                boolean nested = tokens.subList(i, tokens.size()).stream().anyMatch(token -> token.isWord("STATEMENT"));
                if (nested || values.stream().anyMatch(SetRules::isTracker)) {
                    return Statement.UNKNOWN;
                }
                Statement executed = one(tokens.subList(i + 1, tokens.size()));
                if (ReadRules.callsUnknown(values)) {
                    executed = executed.leaving(SessionPin.Reason.ROUTINE);
                }
                return executed.leaving(SessionMarks.of(values)).withOwnSettings();
            }
        }
        return Statement.UNKNOWN;
    }

    private static Statement load(List<Token> tokens, Token second) {
        boolean variables = tokens.stream().anyMatch(token -> token.kind() == Token.Kind.USER_VARIABLE);
        Statement load = leader(second.isWord("DATA") ? Kind.LOAD : Kind.OTHER, tokens);
        return variables ? load.leaving(SessionPin.Reason.USER_VARIABLE) : load;
    }

    private static Statement ended(Statement end) {
        return end.clearing(SessionPin.of(SessionPin.Reason.NEXT_TRANSACTION));
    }

    private static Statement rollback(List<Token> tokens) {
        if (tokens.stream().anyMatch(token -> token.isWord("TO"))) {
            return Statement.of(Kind.SAVEPOINT, Target.LEADER);
        }
        return ended(Statement.of(tokens.size() > 2 ? Kind.OTHER : Kind.ROLLBACK, Target.LEADER));
    }

    private static Statement leader(Kind kind, List<Token> tokens) {
        return Statement.of(kind, Target.LEADER).leaving(SessionMarks.of(tokens));
    }

    private static Statement use(List<Token> tokens, Token name) {
        boolean plain = tokens.size() == 2 && name.isName();
        return plain ? Statement.of(Kind.USE, Target.ANY) : Statement.UNKNOWN;
    }
}
