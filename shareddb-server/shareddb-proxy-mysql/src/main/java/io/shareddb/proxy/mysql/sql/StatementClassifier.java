package io.shareddb.proxy.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.engine.mysql.sql.TokenIndex;
import io.shareddb.proxy.mysql.sql.Statement.Effect;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import java.util.AbstractList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Parses a statement just far enough to determine its effect on the session. Stateless and thread-safe. */
public final class StatementClassifier {
    private static final Set<String> STORED_PROGRAM_KINDS =
            Set.of("PROCEDURE", "FUNCTION", "TRIGGER", "EVENT", "PACKAGE");

    /**
     * If a text removes more pins than this, the session stays pinned, because comparing all pins takes quadratic time.
     */
    private static final int MAX_REMOVED_PINS = 1_000;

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
        if (backslashEscapes && statement.kind() != Kind.OTHER && isMultiStatementWithAnsiQuotes(sql.toString())) {
            statement = combine(List.of(statement));
        }
        for (List<Token> statementTokens : statements) {
            if (changesEvent(statementTokens)) {
                return statement.with(Effect.CHANGES_EVENTS);
            }
        }
        return statement;
    }

    /**
     * Classifies a text that is too long for a token index. The result is conservative: all but plain DML pins the
     * session, and counts as a change of global variables or events if it contains the keyword.
     *
     * @param multiStatements whether the engine would execute further statements after the first one
     */
    public static Statement classifyLong(CharSequence sql, boolean backslashEscapes, boolean multiStatements) {
        SqlTokens tokens = new SqlTokens(sql, backslashEscapes);
        tokens.advance();
        boolean dml = tokens.is("INSERT") || tokens.is("UPDATE") || tokens.is("DELETE") || tokens.is("REPLACE");
        dml &= !tokens.sawExecutableComment();
        boolean plain = true;
        Set<Effect> effects = EnumSet.noneOf(Effect.class);
        for (boolean ended = false; tokens.advance() != SqlTokens.Kind.END; ended = tokens.isSymbol(';')) {
            plain &= !ended && "@\"".indexOf(sql.charAt(tokens.begin())) < 0 && !tokens.is("GET_LOCK");
            if (tokens.is("GLOBAL") || tokens.is("PERSIST") || tokens.is("PERSIST_ONLY")) {
                effects.add(Effect.SETS_GLOBALS);
            } else if (tokens.is("EVENT")) {
                effects.add(Effect.CHANGES_EVENTS);
            }
        }
        plain &= !tokens.sawExecutableComment();
        if (dml && (plain || !multiStatements)) {
            return Statement.of(Kind.DML, Target.LEADER)
                    .addingPins(plain ? StateKind.INSERT_ID : StateKind.LONG_STATEMENT);
        }
        return Statement.of(Kind.OTHER, Target.LEADER)
                .addingPins(StateKind.LONG_STATEMENT)
                .with(List.of(), effects);
    }

    /**
     * Returns whether the text has several statements under {@code ANSI_QUOTES}. MySQL's responses do not show whether
     * a session has that mode, and a hidden statement may be a {@code COMMIT}.
     */
    private static boolean isMultiStatementWithAnsiQuotes(String sql) {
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
            Statement ddl = Statement.of(Kind.OTHER, Target.LEADER);
            boolean endsWithBody = last.get(0).isWord("END"); // Otherwise, further statements may follow the body.
            return endsWithBody ? ddl : Statement.UNKNOWN.addingPins(PinDetector.detect(tokens.list()));
        }
        if (isBlock(statements.get(0))) {
            return Statement.UNKNOWN.addingPins(StateKind.ROUTINE);
        }
        if (statements.size() > 1) {
            Iterable<Statement> classified = () ->
                    statements.stream().map(StatementClassifier::classifySingle).iterator();
            return tokens.executableComments()
                    ? combine(classified)
                    : combine(classified).removingPins(pinsRemovedByAll(classified));
        }
        Statement statement = classifySingle(statements.get(0));
        // Monitors put GLOBAL into an executable comment. No selection of these three words has an effect.
        boolean plainStatus =
                statement.target() == Target.NODE && statements.get(0).size() == 3;
        if (tokens.executableComments() && statement.kind() != Kind.OTHER && !plainStatus) {
            return Statement.of(Kind.OTHER, Target.LEADER)
                    .addingPins(statement.addsPins())
                    .with(statement.variables(), statement.effects());
        }
        return statement;
    }

    /**
     * Combines the statements of one text. The proxy reads their settings back from the engine afterwards, because some
     * of the statements may not be executed.
     */
    private static Statement combine(Iterable<Statement> statements) {
        Set<SessionPin> pins = new HashSet<>();
        Set<String> variables = new LinkedHashSet<>();
        Set<Effect> effects = EnumSet.noneOf(Effect.class);
        for (Statement statement : statements) {
            pins.addAll(statement.addsPins());
            variables.addAll(statement.variables());
            effects.addAll(statement.effects());
        }
        return Statement.of(Kind.OTHER, Target.LEADER).addingPins(pins).with(List.copyOf(variables), effects);
    }

    /**
     * Returns the pins that are removed once all statements have succeeded. Returns none if the text contains
     * {@code USE} or unknown SQL, which make the result uncertain.
     */
    private static Set<SessionPin> pinsRemovedByAll(Iterable<Statement> statements) {
        Set<SessionPin> cleared = new HashSet<>();
        for (Statement statement : statements) {
            if (statement.kind() == Kind.USE
                    || statement.equals(Statement.UNKNOWN)
                    || cleared.size() > MAX_REMOVED_PINS) {
                return Set.of();
            }
            cleared.addAll(statement.removesPins());
            statement.addsPins().forEach(added -> cleared.removeIf(pin -> pin.mayClear(added)));
        }
        return Collections.unmodifiableSet(cleared);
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

    static Statement classifySingle(List<Token> tokens) {
        int first = 0;
        while (first < tokens.size() && tokens.get(first).isSymbol("(")) {
            first++; // (SELECT …) UNION (SELECT …)
        }
        if (first == tokens.size() || tokens.get(first).kind() != Token.Kind.WORD) {
            return Statement.UNKNOWN;
        }
        Token second = first + 1 < tokens.size() ? tokens.get(first + 1) : Token.word("");
        return switch (tokens.get(first).text()) {
            case "SELECT", "WITH", "EXPLAIN", "DESCRIBE", "DESC" -> ReadRules.classifyRead(tokens);
            case "SHOW" -> ReadRules.classifyShow(tokens);
            case "INSERT", "UPDATE", "DELETE", "REPLACE" -> onLeader(Kind.DML, tokens);
            case "LOAD" -> classifyLoad(tokens, second);
            case "DO" -> ReadRules.classifyRead(tokens);
            case "BEGIN" -> Statement.of(Kind.BEGIN, Target.LEADER);
            case "START" -> Statement.of(second.isWord("TRANSACTION") ? Kind.BEGIN : Kind.OTHER, Target.LEADER);
            case "COMMIT" -> endingTransaction(Statement.of(Kind.COMMIT, Target.LEADER));
            case "ROLLBACK" -> classifyRollback(tokens);
            case "SAVEPOINT" -> Statement.of(Kind.SAVEPOINT, Target.LEADER);
            case "RELEASE" -> Statement.of(second.isWord("SAVEPOINT") ? Kind.SAVEPOINT : Kind.OTHER, Target.LEADER);
            case "SET" -> classifySet(tokens, second);
            case "USE" -> classifyUse(tokens, second);
            case "KILL" -> Statement.of(Kind.KILL, Target.LEADER);
            case "HELP" -> Statement.of(Kind.READ, Target.LEADER);
            case "TABLE", "VALUES" -> onLeader(Kind.READ, tokens);
            case "SIGNAL", "CACHE" -> Statement.of(Kind.OTHER, Target.LEADER);
            case "RESET" ->
                Statement.of(Kind.OTHER, Target.LEADER)
                        .with(List.of(), second.isWord("PERSIST") ? Set.of(Effect.SETS_GLOBALS) : Set.of());
            case "XA" -> StateRules.classifyXa(second);
            case "DROP", "TRUNCATE", "CHECKSUM", "LOCK", "UNLOCK", "FLUSH", "PREPARE", "DEALLOCATE" ->
                StateRules.classify(tokens).asMaintenance();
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
                    "CALL" -> StateRules.classify(tokens);
            default -> Statement.UNKNOWN;
        };
    }

    /**
     * Returns whether the statement creates a stored program, whose body may contain semicolons and is not executed
     * now.
     */
    static boolean definesRoutine(List<Token> statement) {
        return statement.get(0).isWord("CREATE") && STORED_PROGRAM_KINDS.contains(objectKind(statement));
    }

    private static boolean changesEvent(List<Token> statement) {
        Token verb = statement.get(0);
        return (verb.isWord("CREATE") || verb.isWord("ALTER") || verb.isWord("DROP"))
                && objectKind(statement).equals("EVENT");
    }

    /** Returns the keyword for the kind of object that is created, altered or dropped, or an empty string. */
    private static String objectKind(List<Token> statement) {
        int index = 1;
        while (index < statement.size() && mayPrecedeObjectKind(statement.get(index))) {
            index += statement.get(index).isWord("DEFINER") ? 3 : 1; // This also skips the = and the user.
        }
        return index < statement.size() && statement.get(index).kind() == Token.Kind.WORD
                ? statement.get(index).text()
                : "";
    }

    /**
     * Returns whether the token may appear between {@code CREATE} and the object kind. This includes the definer's
     * host.
     */
    private static boolean mayPrecedeObjectKind(Token token) {
        return token.isWord("OR")
                || token.isWord("REPLACE")
                || token.isWord("AGGREGATE")
                || token.isWord("DEFINER")
                || token.kind() == Token.Kind.USER_VARIABLE
                || token.isSymbol("(")
                || token.isSymbol(")");
    }

    /** Detects {@code BEGIN NOT ATOMIC … END}, for which the engine does not report all changes. */
    private static boolean isBlock(List<Token> statement) {
        return statement.size() > 2
                && statement.get(0).isWord("BEGIN")
                && statement.get(1).isWord("NOT")
                && statement.get(2).isWord("ATOMIC");
    }

    private static Statement classifySet(List<Token> tokens, Token second) {
        if (second.isWord("STATEMENT")) {
            return classifySetStatement(tokens);
        }
        Statement set = SetRules.classify(tokens);
        return set.kind() == Kind.OTHER && !set.setsSessionVariables() ? set.asMaintenance() : set;
    }

    /**
     * Classifies {@code SET STATEMENT variable = value, … FOR statement}, whose settings do not outlast the statement.
     */
    private static Statement classifySetStatement(List<Token> tokens) {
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
                Statement executed = classifySingle(tokens.subList(i + 1, tokens.size()));
                if (ReadRules.callsUnknownFunction(values)) {
                    executed = executed.addingPins(StateKind.ROUTINE);
                }
                return executed.addingPins(PinDetector.detect(values)).withOwnSettings();
            }
        }
        return Statement.UNKNOWN;
    }

    private static Statement classifyLoad(List<Token> tokens, Token second) {
        boolean variables = tokens.stream().anyMatch(token -> token.kind() == Token.Kind.USER_VARIABLE);
        Statement load = onLeader(second.isWord("DATA") ? Kind.LOAD : Kind.OTHER, tokens);
        return variables ? load.addingPins(StateKind.USER_VARIABLE) : load;
    }

    private static Statement endingTransaction(Statement end) {
        return end.removingPins(SessionPin.of(StateKind.NEXT_TRANSACTION));
    }

    private static Statement classifyRollback(List<Token> tokens) {
        if (tokens.stream().anyMatch(token -> token.isWord("TO"))) {
            return Statement.of(Kind.SAVEPOINT, Target.LEADER);
        }
        boolean plain =
                tokens.size() == 1 || (tokens.size() == 2 && tokens.get(1).isWord("WORK"));
        return endingTransaction(Statement.of(plain ? Kind.ROLLBACK : Kind.OTHER, Target.LEADER));
    }

    private static Statement onLeader(Kind kind, List<Token> tokens) {
        return Statement.of(kind, Target.LEADER).addingPins(PinDetector.detect(tokens));
    }

    private static Statement classifyUse(List<Token> tokens, Token name) {
        boolean plain = tokens.size() == 2 && name.isName();
        return plain ? Statement.of(Kind.USE, Target.ANY) : Statement.UNKNOWN;
    }
}
