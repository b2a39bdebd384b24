package io.shareddb.proxy.mysql.sql;

import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Decides which {@code SET} statements can be replayed on another connection with the same effect. */
final class SetRules {
    /** Variables that act as commands rather than settings, or that belong to one engine session. */
    private static final Set<String> NOT_REPEATABLE = Set.of(
            "INSERT_ID",
            "LAST_INSERT_ID",
            "IDENTITY",
            "PSEUDO_THREAD_ID",
            "TIMESTAMP",
            "RAND_SEED1",
            "RAND_SEED2",
            "PROFILING");

    /** Variables of which an assignment changes only a part, so that only the engine knows the complete value. */
    private static final Set<String> IN_PARTS =
            Set.of("OPTIMIZER_SWITCH", "OPTIMIZER_TRACE", "OPTIMIZER_TRACE_FEATURES", "DEBUG", "DEBUG_DBUG");

    /** The variables in {@link #NOT_REPEATABLE} that can be switched off again. */
    private static final Set<String> CAN_END = Set.of("TIMESTAMP", "PROFILING");

    /** Variables that apply to the next transaction only if they are written with {@code @@} and no scope. */
    private static final Set<String> OF_NEXT_TRANSACTION =
            Set.of("TRANSACTION_ISOLATION", "TX_ISOLATION", "TRANSACTION_READ_ONLY", "TX_READ_ONLY");

    /**
     * Transaction settings. They apply only to the connection to the leader, because the local connection stays
     * read-only.
     */
    private static final Set<String> LEADER_ONLY =
            Set.of("AUTOCOMMIT", "TX_READ_ONLY", "TRANSACTION_READ_ONLY", "SQL_LOG_BIN");

    /**
     * The prefix of the session tracking variables. The proxy depends on them too, so it reads their values back from
     * the engine.
     */
    private static final String TRACKERS = "SESSION_TRACK_";

    private SetRules() {}

    /** Returns whether {@code name} is a session tracking variable. */
    static boolean isTracker(Token name) {
        return name.text().toUpperCase(Locale.ROOT).startsWith(TRACKERS);
    }

    static Statement set(List<Token> tokens) {
        List<Token> rest = tokens.subList(1, tokens.size());
        boolean session = !rest.isEmpty() && isScope(rest.get(0));
        if (session && rest.size() > 1 && rest.get(1).isWord("TRANSACTION")) {
            boolean access = rest.stream().anyMatch(token -> token.isWord("READ") || token.isWord("WRITE"))
                    && rest.stream().anyMatch(token -> token.isWord("ONLY") || token.isWord("WRITE"));
            if (rest.stream().anyMatch(token -> token.isSymbol(","))) {
                return Statement.of(Kind.OTHER, Target.LEADER).about("TX,TX ACCESS"); // A reader needs only the first.
            }
            return Statement.of(Kind.SET, access ? Target.LEADER : Target.ANY).about(access ? "TX ACCESS" : "TX");
        }
        if (rest.size() > 1 && rest.get(0).isWord("GLOBAL") && rest.get(1).isWord("TRANSACTION")) {
            return Statement.of(Kind.OTHER, Target.LEADER).about(Statement.GLOBALS);
        }
        if (rest.isEmpty() || rest.get(0).isWord("TRANSACTION")) {
            return Statement.of(Kind.OTHER, Target.LEADER).leaving(SessionPin.Reason.NEXT_TRANSACTION);
        }
        boolean ofAccount = rest.get(0).isWord("PASSWORD")
                || (rest.get(0).isWord("DEFAULT")
                        && rest.size() > 1
                        && rest.get(1).isWord("ROLE"));
        if (ofAccount) {
            return Statement.of(Kind.OTHER, Target.LEADER).leaving(SessionMarks.of(rest));
        }
        if (rest.get(0).isWord("ROLE") || rest.get(0).isWord("RESOURCE")) {
            return Statement.of(Kind.OTHER, Target.LEADER).leaving(SessionPin.Reason.SETTING);
        }
        return assignments(rest);
    }

    /** Returns whether a {@code NAMES} or {@code CHARACTER SET} clause starts at index {@code at}. */
    private static boolean isNames(List<Token> tokens, int at) {
        if (at + 1 >= tokens.size() || tokens.get(at + 1).isSymbol("=")) {
            return false;
        }
        return tokens.get(at).isWord("NAMES")
                || tokens.get(at).isWord("CHARSET")
                || (tokens.get(at).isWord("CHARACTER") && tokens.get(at + 1).isWord("SET"))
                || (tokens.get(at).isWord("CHAR") && tokens.get(at + 1).isWord("SET"));
    }

    private static boolean isScope(Token token) {
        return token.isWord("SESSION") || token.isWord("LOCAL");
    }

    private static Statement assignments(List<Token> tokens) {
        List<String> names = new ArrayList<>(2);
        Set<SessionPin> leaves = new HashSet<>(SessionMarks.of(tokens));
        Target target = Target.ANY;
        boolean computed = ReadRules.callsUnknown(tokens);
        boolean others = false;
        boolean globalScope = false; // A scope applies until the next scope keyword.
        int at = 0;
        while (at < tokens.size()) {
            if (isNames(tokens, at)) {
                names.add("NAMES");
                computed |= !tokens.get(at).isWord("NAMES") // The default database also affects the result.
                        || tokens.get(at + 1).isWord("DEFAULT");
                at = endOfValue(tokens, at) + 1;
                continue;
            }
            boolean global = SystemVariableNames.isGlobalScope(tokens.get(at).text())
                    && tokens.get(at).kind() == Token.Kind.WORD;
            if (global || isScope(tokens.get(at))) {
                globalScope = global;
                at++;
            }
            if (at + 2 >= tokens.size()) {
                return Statement.UNKNOWN;
            }
            Token name = tokens.get(at);
            boolean assigned =
                    tokens.get(at + 1).isSymbol("=") || tokens.get(at + 1).isSymbol(":=");
            boolean user = name.kind() == Token.Kind.USER_VARIABLE;
            if (!assigned || !(user || name.isName() || name.kind() == Token.Kind.SYSTEM_VARIABLE)) {
                return Statement.UNKNOWN;
            }
            String variable = name.text().toUpperCase(Locale.ROOT);
            List<Token> value = tokens.subList(at + 2, endOfValue(tokens, at + 2));
            at += 3 + value.size();
            if (value.isEmpty()) {
                return Statement.UNKNOWN;
            } else if (user) {
                leaves.add(SessionPin.of(SessionPin.Reason.USER_VARIABLE));
            } else if (NOT_REPEATABLE.contains(variable)) {
                boolean ends = tokens.size() == 3 && CAN_END.contains(variable) && isEnd(value.get(0));
                if (ends) {
                    return Statement.of(Kind.OTHER, Target.LEADER)
                            .clearing(new SessionPin(SessionPin.Reason.SETTING, variable));
                }
                leaves.add(new SessionPin(SessionPin.Reason.SETTING, variable));
            } else if (name.kind() == Token.Kind.SYSTEM_VARIABLE
                    && !name.scoped()
                    && OF_NEXT_TRANSACTION.contains(variable)) {
                leaves.add(SessionPin.of(SessionPin.Reason.NEXT_TRANSACTION));
            } else if ((globalScope && name.isName()) || SystemVariableNames.isGlobal(variable)) {
                others = true;
                if (!names.contains(Statement.GLOBALS)) {
                    names.add(Statement.GLOBALS);
                }
            } else {
                names.add(variable);
                computed |= !isConstant(value) || variable.startsWith(TRACKERS) || IN_PARTS.contains(variable);
                boolean on = variable.equals("AUTOCOMMIT") && value.size() == 1 && isOn(value.get(0));
                boolean leadersDefault = value.get(0).isWord("DEFAULT") && ReadRules.differsOnFollowers(variable);
                target = (LEADER_ONLY.contains(variable) && !on) || leadersDefault ? Target.LEADER : target;
            }
        }
        String detail = String.join(",", names);
        if (others || !leaves.isEmpty()) {
            return Statement.of(Kind.OTHER, Target.LEADER).leaving(leaves).about(detail);
        }
        boolean mixed = target == Target.LEADER && names.size() > 1; // A reader needs only some of these settings.
        if (computed || mixed) {
            return Statement.of(Kind.OTHER, ReadRules.worse(target, targetOfValues(tokens)))
                    .about(detail);
        }
        return Statement.of(Kind.SET, target).about(detail);
    }

    /** Returns the target on which all inputs of the assigned values are correct. */
    private static Target targetOfValues(List<Token> tokens) {
        Statement read = ReadRules.read(tokens);
        return read.kind() == Kind.READ ? read.target() : Target.LEADER;
    }

    /** Returns the index of the comma after the value, or the number of tokens. */
    private static int endOfValue(List<Token> tokens, int start) {
        int depth = 0;
        for (int i = start; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            depth += token.isSymbol("(") ? 1 : token.isSymbol(")") ? -1 : 0;
            if (depth == 0 && token.isSymbol(",")) {
                return i;
            }
        }
        return tokens.size();
    }

    /**
     * Returns whether the value means "on". Drivers enable autocommit after each login, and it is already enabled on
     * every connection unless the session is pinned to the leader.
     */
    private static boolean isOn(Token value) {
        return value.text().equals("1") || value.isWord("ON") || value.isWord("TRUE");
    }

    /**
     * Returns whether the value resets the variable, as in {@code SET timestamp = DEFAULT} or {@code SET profiling =
     * 0}.
     */
    private static boolean isEnd(Token value) {
        return value.isWord("DEFAULT") || value.isWord("OFF") || value.text().equals("0");
    }

    /**
     * Returns whether the value is a word, a string or a number with an optional sign. {@code DEFAULT} is not a
     * constant, because its meaning can change.
     */
    private static boolean isConstant(List<Token> value) {
        if (value.get(0).isWord("DEFAULT")) {
            return false;
        }
        int first = value.get(0).isSymbol("-") || value.get(0).isSymbol("+") ? 1 : 0;
        if (first == value.size()) {
            return false;
        }
        boolean number = value.get(first).kind() == Token.Kind.NUMBER;
        boolean one =
                switch (value.get(first).kind()) {
                    case WORD, STRING, NUMBER, QUOTED_NAME -> true;
                    case USER_VARIABLE, SYSTEM_VARIABLE, SYMBOL -> false;
                };
        List<Token> tail = value.subList(first + 1, value.size()); // This is the fraction of a number such as 0.5.
        return one && (tail.isEmpty() || (number && tail.stream().allMatch(SetRules::isNumberTail)));
    }

    /** Returns whether the token can be part of the fraction of a number such as {@code 0.5}. */
    private static boolean isNumberTail(Token token) {
        return token.isSymbol(".") || token.kind() == Token.Kind.NUMBER;
    }
}
