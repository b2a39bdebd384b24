package io.shareddb.proxy.mysql.sql;

import io.shareddb.proxy.mysql.sql.Statement.Effect;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Decides which {@code SET} statements can be replayed on another connection with the same effect. */
final class SetRules {
    /** Variables that act as commands rather than settings, or that belong to one engine session. */
    private static final Set<String> NOT_REPLAYABLE = Set.of(
            "INSERT_ID", "PSEUDO_THREAD_ID", "TIMESTAMP", "RAND_SEED1", "RAND_SEED2", "PROFILING", "OPTIMIZER_TRACE");

    /** Variables whose assignments change only part of the value, so that only the engine knows the complete value. */
    private static final Set<String> PARTIALLY_ASSIGNED =
            Set.of("OPTIMIZER_SWITCH", "OPTIMIZER_TRACE_FEATURES", "DEBUG", "DEBUG_DBUG");

    /** The variables in {@link #NOT_REPLAYABLE} that can be switched off again. */
    private static final Set<String> RESETTABLE = Set.of("TIMESTAMP", "PROFILING", "OPTIMIZER_TRACE");

    /** Variables that apply to the next transaction only if they are written with {@code @@} and no scope. */
    private static final Set<String> NEXT_TRANSACTION_VARIABLES =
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
    private static final String TRACKER_PREFIX = "SESSION_TRACK_";

    private SetRules() {}

    /** Returns whether {@code name} is a session tracking variable. */
    static boolean isTracker(Token name) {
        return name.text().toUpperCase(Locale.ROOT).startsWith(TRACKER_PREFIX);
    }

    static Statement classify(List<Token> tokens) {
        List<Token> rest = tokens.subList(1, tokens.size());
        boolean session = !rest.isEmpty() && isSessionScope(rest.get(0));
        if (session && rest.size() > 1 && rest.get(1).isWord("TRANSACTION")) {
            boolean setsAccessMode = rest.stream().anyMatch(token -> token.isWord("READ") || token.isWord("WRITE"))
                    && rest.stream().anyMatch(token -> token.isWord("ONLY") || token.isWord("WRITE"));
            if (rest.stream().anyMatch(token -> token.isSymbol(","))) {
                return Statement.of(Kind.OTHER, Target.LEADER)
                        .with(Effect.SETS_ISOLATION)
                        .with(Effect.SETS_ACCESS_MODE); // A reader must get only the isolation level.
            }
            return Statement.of(Kind.SET, setsAccessMode ? Target.LEADER : Target.ANY)
                    .with(setsAccessMode ? Effect.SETS_ACCESS_MODE : Effect.SETS_ISOLATION);
        }
        if (rest.size() > 1 && rest.get(0).isWord("GLOBAL") && rest.get(1).isWord("TRANSACTION")) {
            return Statement.of(Kind.OTHER, Target.LEADER).with(Effect.SETS_GLOBALS);
        }
        if (rest.isEmpty() || rest.get(0).isWord("TRANSACTION")) {
            return Statement.of(Kind.OTHER, Target.LEADER)
                    .addingPins(StateKind.NEXT_TRANSACTION)
                    .with(Effect.SETS_NEXT_TRANSACTION);
        }
        boolean changesAccount = rest.get(0).isWord("PASSWORD")
                || (rest.get(0).isWord("DEFAULT")
                        && rest.size() > 1
                        && rest.get(1).isWord("ROLE"));
        if (changesAccount) {
            return Statement.of(Kind.OTHER, Target.LEADER).addingPins(PinDetector.detect(rest));
        }
        if (rest.get(0).isWord("ROLE") || rest.get(0).isWord("RESOURCE")) {
            return Statement.of(Kind.OTHER, Target.LEADER).addingPins(StateKind.SETTING);
        }
        return classifyAssignments(rest);
    }

    /** Returns whether a {@code NAMES} or {@code CHARACTER SET} clause starts at index {@code index}. */
    private static boolean isCharsetClause(List<Token> tokens, int index) {
        if (index + 1 >= tokens.size() || tokens.get(index + 1).isSymbol("=")) {
            return false;
        }
        return tokens.get(index).isWord("NAMES")
                || tokens.get(index).isWord("CHARSET")
                || (tokens.get(index).isWord("CHARACTER")
                        && tokens.get(index + 1).isWord("SET"))
                || (tokens.get(index).isWord("CHAR") && tokens.get(index + 1).isWord("SET"));
    }

    static boolean isSessionScope(Token token) {
        return token.isWord("SESSION") || token.isWord("LOCAL");
    }

    private static Statement classifyAssignments(List<Token> tokens) {
        List<String> names = new ArrayList<>(2);
        Set<SessionPin> pins = new HashSet<>(PinDetector.detect(tokens));
        Target target = Target.ANY;
        boolean computed = ReadRules.callsUnknownFunction(tokens);
        if (computed) { // A stored function can have OUT parameters on MariaDB.
            tokens.stream()
                    .filter(token -> token.kind() == Token.Kind.USER_VARIABLE)
                    .forEach(variable -> pins.add(SessionPin.ofVariable(variable)));
        }
        Set<Effect> effects = EnumSet.noneOf(Effect.class);
        boolean globalScope = false; // A scope applies until the next scope keyword.
        int index = 0;
        while (index < tokens.size()) {
            if (isCharsetClause(tokens, index)) {
                effects.add(Effect.SETS_CHARSET);
                computed |= !tokens.get(index).isWord("NAMES") // The default database also affects the result.
                        || tokens.get(index + 1).isWord("DEFAULT");
                index = endOfValue(tokens, index) + 1;
                continue;
            }
            boolean global = SystemVariableNames.isGlobalScope(tokens.get(index).text())
                    && tokens.get(index).kind() == Token.Kind.WORD;
            if (global || isSessionScope(tokens.get(index))) {
                globalScope = global;
                index++;
            }
            if (index + 2 >= tokens.size()) {
                return Statement.UNKNOWN;
            }
            Token name = tokens.get(index);
            boolean assigned =
                    tokens.get(index + 1).isSymbol("=") || tokens.get(index + 1).isSymbol(":=");
            boolean userVariable = name.kind() == Token.Kind.USER_VARIABLE;
            if (!assigned || !(userVariable || name.isName() || name.kind() == Token.Kind.SYSTEM_VARIABLE)) {
                return Statement.UNKNOWN;
            }
            String variable = name.text().toUpperCase(Locale.ROOT);
            List<Token> value = tokens.subList(index + 2, endOfValue(tokens, index + 2));
            index += 3 + value.size();
            if (value.isEmpty()) {
                return Statement.UNKNOWN;
            } else if (userVariable) {
                pins.add(SessionPin.ofVariable(name));
            } else if (variable.equals("LAST_INSERT_ID") || variable.equals("IDENTITY")) {
                pins.add(SessionPin.of(StateKind.INSERT_ID));
            } else if ((globalScope && name.isName()) || SystemVariableNames.isGlobal(variable)) {
                effects.add(Effect.SETS_GLOBALS);
            } else if (NOT_REPLAYABLE.contains(variable)) {
                boolean resets = tokens.size() == (isSessionScope(tokens.get(0)) ? 4 : 3)
                        && RESETTABLE.contains(variable)
                        && isReset(value.get(0));
                if (resets) {
                    return Statement.of(Kind.OTHER, Target.LEADER)
                            .removingPins(new SessionPin(StateKind.SETTING, variable));
                }
                pins.add(new SessionPin(StateKind.SETTING, variable));
            } else if (name.kind() == Token.Kind.SYSTEM_VARIABLE
                    && !name.hasScope()
                    && NEXT_TRANSACTION_VARIABLES.contains(variable)) {
                pins.add(SessionPin.of(StateKind.NEXT_TRANSACTION));
            } else {
                names.add(variable.toLowerCase(Locale.ROOT));
                computed |= !isConstant(value)
                        || variable.startsWith(TRACKER_PREFIX)
                        || PARTIALLY_ASSIGNED.contains(variable);
                boolean enablesAutocommit = variable.equals("AUTOCOMMIT") && value.size() == 1 && isOn(value.get(0));
                boolean usesLeaderDefault = value.get(0).isWord("DEFAULT") && ReadRules.differsOnFollowers(variable);
                target = (LEADER_ONLY.contains(variable) && !enablesAutocommit) || usesLeaderDefault
                        ? Target.LEADER
                        : target;
            }
        }
        if (effects.contains(Effect.SETS_GLOBALS) || !pins.isEmpty()) {
            return Statement.of(Kind.OTHER, Target.LEADER).addingPins(pins).with(names, effects);
        }
        // A reader must get only some of these settings, so the text cannot be replayed.
        boolean mixed = target == Target.LEADER && names.size() + effects.size() > 1;
        if (computed || mixed) {
            return Statement.of(Kind.OTHER, ReadRules.stricter(target, targetOfValues(tokens)))
                    .with(names, effects);
        }
        return Statement.of(Kind.SET, target).with(names, effects);
    }

    /** Returns the target on which the assigned expressions evaluate correctly. */
    private static Target targetOfValues(List<Token> tokens) {
        Statement read = ReadRules.classifyRead(tokens);
        return read.kind() == Kind.READ && !ReadRules.namesTable(tokens) ? read.target() : Target.LEADER;
    }

    /** Returns the index of the comma after the value, or the number of tokens. */
    static int endOfValue(List<Token> tokens, int start) {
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
    private static boolean isReset(Token value) {
        return value.isWord("DEFAULT") || value.isWord("OFF") || value.text().matches("(?i)0|enabled=off");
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
        boolean literal = switch (value.get(first).kind()) {
            case WORD, STRING, NUMBER, QUOTED_NAME -> true;
            case USER_VARIABLE, SYSTEM_VARIABLE, SYMBOL -> false;
        };
        List<Token> tail = value.subList(first + 1, value.size()); // This is the fraction of a number such as 0.5.
        return literal && (tail.isEmpty() || (number && tail.stream().allMatch(SetRules::isNumberTail)));
    }

    /** Returns whether the token can be part of the fraction of a number such as {@code 0.5}. */
    private static boolean isNumberTail(Token token) {
        return token.isSymbol(".") || token.kind() == Token.Kind.NUMBER;
    }
}
