package io.shareddb.proxy.mysql.sql;

import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Determines the pins that are added and removed by statements other than reads and DML. */
final class StateRules {
    /** The kinds of pin that a later statement can remove. */
    private static final Set<StateKind> REMOVABLE_PINS = EnumSet.of(
            StateKind.TEMPORARY_TABLE,
            StateKind.TABLE_LOCK,
            StateKind.NAMED_LOCK,
            StateKind.SETTING,
            StateKind.NEXT_TRANSACTION);

    /** Includes {@code SEQUENCE}, because a temporary sequence is a temporary table. */
    private static final List<String> TABLE_WORDS = List.of("TABLE", "TABLES", "SEQUENCE");

    private StateRules() {}

    /** Classifies a statement whose first keyword the classifier has recognized. */
    static Statement classify(List<Token> tokens) {
        Statement base = Statement.of(Kind.OTHER, Target.LEADER).addingPins(PinDetector.detect(tokens));
        Token second = tokens.size() > 1 ? tokens.get(1) : Token.word("");
        return switch (tokens.get(0).text()) {
            case "CREATE" -> classifyCreate(tokens, base);
            case "DROP" -> classifyDrop(tokens, base, second);
            case "ALTER", "RENAME" ->
                renamesTable(tokens, second) ? base.addingPins(Set.of(SessionPin.RENAMED_TABLE)) : base;
            case "LOCK" -> base.addingPins(Set.of(lockPin(second)));
            case "UNLOCK" -> base.removingPins(lockPin(second));
            case "FLUSH" -> {
                boolean locks = tokens.stream().anyMatch(token -> token.isWord("LOCK") || token.isWord("EXPORT"));
                boolean counters = tokens.stream().anyMatch(token -> token.isWord("STATUS"));
                Statement flush = counters ? base.addingPins(StateKind.SESSION_STATUS) : base;
                yield locks ? flush.addingPins(StateKind.TABLE_LOCK) : flush;
            }
            case "PREPARE" -> classifyPrepare(tokens, base, second);
            case "DEALLOCATE" -> base.removingPins(preparedStatementPin(tokens, 2));
            case "EXECUTE" -> second.isWord("IMMEDIATE") ? classifyExecuteImmediate(tokens) : base;
            case "CALL" -> classifyCall(tokens, base);
            default -> base;
        };
    }

    /** Classifies an XA statement. {@code XA START} pins the session until {@code XA COMMIT} or {@code XA ROLLBACK}. */
    static Statement classifyXa(Token second) {
        Statement base = Statement.of(Kind.OTHER, Target.LEADER);
        SessionPin xaPin = new SessionPin(StateKind.UNKNOWN_STATEMENT, "XA");
        return switch (second.text()) {
            case "START", "BEGIN" -> base.addingPins(Set.of(xaPin));
            case "COMMIT", "ROLLBACK" -> base.removingPins(xaPin);
            default -> base;
        };
    }

    /**
     * Returns the pin for a lock. {@code LOCK INSTANCE FOR BACKUP} has a separate pin, because {@code UNLOCK TABLES}
     * does not release it.
     */
    private static SessionPin lockPin(Token second) {
        return new SessionPin(StateKind.TABLE_LOCK, second.isWord("INSTANCE") ? "INSTANCE" : "");
    }

    /** Detects {@code RENAME TABLE a TO b} and {@code ALTER TABLE a RENAME b}. */
    private static boolean renamesTable(List<Token> tokens, Token second) {
        if (tokens.get(0).isWord("RENAME")) {
            return second.isWord("TABLE") || second.isWord("TABLES");
        }
        for (int i = 2; i < tokens.size() - 1; i++) {
            Token next = tokens.get(i + 1);
            if (tokens.get(i).isWord("RENAME")
                    && !next.isWord("COLUMN")
                    && !next.isWord("INDEX")
                    && !next.isWord("KEY")) {
                return true;
            }
        }
        return false;
    }

    /**
     * Classifies a {@code CREATE}, whose longest relevant prefix is {@code CREATE OR REPLACE TEMPORARY TABLE IF NOT
     * EXISTS}.
     */
    private static Statement classifyCreate(List<Token> tokens, Statement base) {
        if (StatementClassifier.definesRoutine(tokens)) {
            return Statement.of(Kind.OTHER, Target.LEADER);
        }
        for (int i = 1; i < Math.min(tokens.size(), 5); i++) {
            if (tokens.get(i).isWord("TEMPORARY")) {
                int index = i + 2;
                while (index < tokens.size()
                        && (tokens.get(index).isWord("IF")
                                || tokens.get(index).isWord("NOT")
                                || tokens.get(index).isWord("EXISTS"))) {
                    index++;
                }
                return base.addingPins(Set.of(new SessionPin(StateKind.TEMPORARY_TABLE, tableName(tokens, index))));
            }
        }
        return base;
    }

    /**
     * Classifies a {@code DROP}. Only {@code DROP [TEMPORARY] TABLE [IF EXISTS] names} and {@code DROP PREPARE name}
     * remove pins.
     */
    private static Statement classifyDrop(List<Token> tokens, Statement base, Token second) {
        if (second.isWord("PREPARE")) {
            return base.removingPins(preparedStatementPin(tokens, 2));
        }
        int index = second.isWord("TEMPORARY") ? 2 : 1;
        if (index >= tokens.size() || TABLE_WORDS.stream().noneMatch(tokens.get(index)::isWord)) {
            return base;
        }
        index++;
        while (index < tokens.size()
                && (tokens.get(index).isWord("IF") || tokens.get(index).isWord("EXISTS"))) {
            index++;
        }
        Set<SessionPin> tables = new HashSet<>();
        for (int i = index; i < tokens.size(); i++) {
            if ((i == index || tokens.get(i - 1).isSymbol(",")) && tokens.get(i).isName()) {
                tables.add(new SessionPin(StateKind.TEMPORARY_TABLE, tableName(tokens, i)));
            }
        }
        return base.removingPins(tables);
    }

    /**
     * Classifies a {@code PREPARE}. The prepared text takes effect at execution, but its pins are added now, because
     * only this statement contains the text.
     */
    private static Statement classifyPrepare(List<Token> tokens, Statement base, Token name) {
        Statement inner =
                tokens.size() == 4 && tokens.get(2).isWord("FROM") ? classifyLiteral(tokens.get(3)) : Statement.UNKNOWN;
        Set<SessionPin> pins = new HashSet<>(inner.addsPins());
        pins.add(preparedStatementPin(tokens, 1));
        boolean hasRemovablePins = inner.addsPins().stream().anyMatch(pin -> REMOVABLE_PINS.contains(pin.reason()));
        if (hasRemovablePins || inner.hasEffects() || name.text().isEmpty()) {
            pins.add(SessionPin.of(StateKind.UNKNOWN_STATEMENT)); // Each execution creates the state again.
        }
        return base.addingPins(pins);
    }

    private static Statement classifyExecuteImmediate(List<Token> tokens) {
        Statement inner = tokens.size() == 3 ? classifyLiteral(tokens.get(2)) : Statement.UNKNOWN;
        return Statement.of(Kind.OTHER, Target.LEADER)
                .addingPins(inner.addsPins())
                .with(inner.variables(), inner.effects());
    }

    /** Classifies the SQL in a string literal. */
    private static Statement classifyLiteral(Token text) {
        boolean literal = text.kind() == Token.Kind.STRING && text.text().indexOf('\\') < 0;
        return literal
                ? StatementClassifier.classify(text.text().replace("''", "'").replace("\"\"", "\""))
                : Statement.UNKNOWN;
    }

    private static Statement classifyCall(List<Token> tokens, Statement base) {
        boolean variables = tokens.stream().anyMatch(token -> token.kind() == Token.Kind.USER_VARIABLE);
        Statement call = base.addingPins(StateKind.ROUTINE);
        return variables ? call.addingPins(StateKind.USER_VARIABLE) : call;
    }

    private static SessionPin preparedStatementPin(List<Token> tokens, int index) {
        String name = index < tokens.size() ? tokens.get(index).text().toLowerCase(Locale.ROOT) : "";
        return new SessionPin(StateKind.SQL_STATEMENT, name);
    }

    /**
     * Returns the table name, qualified if the statement names the database, or an empty string if there is no name.
     */
    private static String tableName(List<Token> tokens, int index) {
        if (index >= tokens.size() || !tokens.get(index).isName()) {
            return "";
        }
        boolean qualified = index + 2 < tokens.size()
                && tokens.get(index + 1).isSymbol(".")
                && tokens.get(index + 2).isName();
        return qualified
                ? tokens.get(index).originalText()
                        + SessionPin.DATABASE_SEPARATOR
                        + tokens.get(index + 2).originalText()
                : tokens.get(index).originalText();
    }
}
