package io.shareddb.proxy.mysql.sql;

import io.shareddb.proxy.mysql.sql.SessionPin.Reason;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Determines which pins a statement adds and removes if it is neither a read nor DML. */
final class StateRules {
    /** The kinds of pin that a later statement can remove. */
    private static final Set<Reason> CAN_END = EnumSet.of(
            Reason.TEMPORARY_TABLE, Reason.TABLE_LOCK, Reason.NAMED_LOCK, Reason.SETTING, Reason.NEXT_TRANSACTION);

    /** Includes {@code SEQUENCE}, because a temporary sequence is a temporary table. */
    private static final List<String> TABLE_WORDS = List.of("TABLE", "TABLES", "SEQUENCE");

    private StateRules() {}

    /** Classifies a statement whose first keyword the classifier has recognized. */
    static Statement other(List<Token> tokens) {
        Statement plain = Statement.of(Kind.OTHER, Target.LEADER).leaving(SessionMarks.of(tokens));
        Token second = tokens.size() > 1 ? tokens.get(1) : Token.word("");
        return switch (tokens.get(0).text()) {
            case "CREATE" -> create(tokens, plain);
            case "DROP" -> drop(tokens, plain, second);
            case "ALTER", "RENAME" ->
                renamesTable(tokens, second) ? plain.leaving(Set.of(SessionPin.RENAMED_TABLE)) : plain;
            case "LOCK" -> plain.leaving(Set.of(lockMark(second)));
            case "UNLOCK" -> plain.clearing(lockMark(second));
            case "FLUSH" -> {
                boolean locks = tokens.stream().anyMatch(token -> token.isWord("LOCK") || token.isWord("EXPORT"));
                boolean counters = tokens.stream().anyMatch(token -> token.isWord("STATUS"));
                Statement flush = counters ? plain.leaving(Reason.SESSION_STATUS) : plain;
                yield locks ? flush.leaving(Reason.TABLE_LOCK) : flush;
            }
            case "PREPARE" -> prepare(tokens, plain, second);
            case "DEALLOCATE" -> plain.clearing(statementMark(tokens, 2));
            case "EXECUTE" -> second.isWord("IMMEDIATE") ? immediate(tokens) : plain;
            case "CALL" -> call(tokens, plain);
            default -> plain;
        };
    }

    /** Classifies an XA statement. {@code XA START} pins the session until {@code XA COMMIT} or {@code XA ROLLBACK}. */
    static Statement xa(Token second) {
        Statement plain = Statement.of(Kind.OTHER, Target.LEADER);
        SessionPin open = new SessionPin(Reason.UNKNOWN_STATEMENT, "XA");
        return switch (second.text()) {
            case "START", "BEGIN" -> plain.leaving(Set.of(open));
            case "COMMIT", "ROLLBACK" -> plain.clearing(open);
            default -> plain;
        };
    }

    /**
     * Returns the pin for a lock. {@code LOCK INSTANCE FOR BACKUP} has its own, because {@code UNLOCK TABLES} does not
     * release it.
     */
    private static SessionPin lockMark(Token second) {
        return new SessionPin(Reason.TABLE_LOCK, second.isWord("INSTANCE") ? "INSTANCE" : "");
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
    private static Statement create(List<Token> tokens, Statement plain) {
        if (StatementClassifier.definesRoutine(tokens)) {
            return Statement.of(Kind.OTHER, Target.LEADER);
        }
        for (int i = 1; i < Math.min(tokens.size(), 5); i++) {
            if (tokens.get(i).isWord("TEMPORARY")) {
                int at = i + 2;
                while (at < tokens.size()
                        && (tokens.get(at).isWord("IF")
                                || tokens.get(at).isWord("NOT")
                                || tokens.get(at).isWord("EXISTS"))) {
                    at++;
                }
                return plain.leaving(Set.of(new SessionPin(Reason.TEMPORARY_TABLE, name(tokens, at))));
            }
        }
        return plain;
    }

    /**
     * Classifies a {@code DROP}. Only {@code DROP [TEMPORARY] TABLE [IF EXISTS] names} and {@code DROP PREPARE name}
     * remove pins.
     */
    private static Statement drop(List<Token> tokens, Statement plain, Token second) {
        if (second.isWord("PREPARE")) {
            return plain.clearing(statementMark(tokens, 2));
        }
        int at = second.isWord("TEMPORARY") ? 2 : 1;
        if (at >= tokens.size() || TABLE_WORDS.stream().noneMatch(tokens.get(at)::isWord)) {
            return plain;
        }
        at++;
        while (at < tokens.size()
                && (tokens.get(at).isWord("IF") || tokens.get(at).isWord("EXISTS"))) {
            at++;
        }
        Set<SessionPin> tables = new HashSet<>();
        for (int i = at; i < tokens.size(); i++) {
            if ((i == at || tokens.get(i - 1).isSymbol(",")) && tokens.get(i).isName()) {
                tables.add(new SessionPin(Reason.TEMPORARY_TABLE, name(tokens, i)));
            }
        }
        return plain.clearing(tables);
    }

    /**
     * Classifies a {@code PREPARE}. The prepared text takes effect at execution, but its pins are added now, because
     * only this statement contains the text.
     */
    private static Statement prepare(List<Token> tokens, Statement plain, Token name) {
        Statement meaning =
                tokens.size() == 4 && tokens.get(2).isWord("FROM") ? meaningOf(tokens.get(3)) : Statement.UNKNOWN;
        Set<SessionPin> leaves = new HashSet<>(meaning.leaves());
        leaves.add(statementMark(tokens, 1));
        boolean endsOtherwise = meaning.leaves().stream().anyMatch(mark -> CAN_END.contains(mark.reason()));
        if (endsOtherwise || !meaning.detail().isEmpty() || name.text().isEmpty()) {
            leaves.add(SessionPin.of(Reason.UNKNOWN_STATEMENT)); // Each execution creates the state again.
        }
        return plain.leaving(leaves);
    }

    private static Statement immediate(List<Token> tokens) {
        Statement meaning = tokens.size() == 3 ? meaningOf(tokens.get(2)) : Statement.UNKNOWN;
        return Statement.of(Kind.OTHER, Target.LEADER).leaving(meaning.leaves()).about(meaning.detail());
    }

    /** Classifies the SQL in a string literal. */
    private static Statement meaningOf(Token text) {
        boolean literal = text.kind() == Token.Kind.STRING && text.text().indexOf('\\') < 0;
        return literal
                ? StatementClassifier.classify(text.text().replace("''", "'").replace("\"\"", "\""))
                : Statement.UNKNOWN;
    }

    private static Statement call(List<Token> tokens, Statement plain) {
        boolean variables = tokens.stream().anyMatch(token -> token.kind() == Token.Kind.USER_VARIABLE);
        Statement call = plain.leaving(Reason.ROUTINE);
        return variables ? call.leaving(Reason.USER_VARIABLE) : call;
    }

    private static SessionPin statementMark(List<Token> tokens, int at) {
        String name = at < tokens.size() ? tokens.get(at).text().toLowerCase(Locale.ROOT) : "";
        return new SessionPin(Reason.SQL_STATEMENT, name);
    }

    /**
     * Returns the table name, qualified if the statement names the database, or an empty string if there is no name.
     */
    private static String name(List<Token> tokens, int at) {
        if (at >= tokens.size() || !tokens.get(at).isName()) {
            return "";
        }
        boolean qualified = at + 2 < tokens.size()
                && tokens.get(at + 1).isSymbol(".")
                && tokens.get(at + 2).isName();
        return qualified
                ? tokens.get(at).written()
                        + SessionPin.IN_DATABASE
                        + tokens.get(at + 2).written()
                : tokens.get(at).written();
    }
}
