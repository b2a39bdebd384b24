package io.shareddb.proxy.mysql.sql;

import io.shareddb.proxy.core.SwitchoverHold;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The classification of one query text, which is often a single statement. Immutable.
 *
 * @param kind what the statement does
 * @param target where it may run while no transaction is open
 * @param addsPins the state that it may leave in its engine session and that cannot be recreated on another connection
 * @param removesPins the state that it removes if it succeeds
 * @param variables the session variables that it assigns by name, in lower case and in order
 * @param effects its other effects on settings
 */
public record Statement(
        Kind kind,
        Target target,
        Set<SessionPin> addsPins,
        Set<SessionPin> removesPins,
        List<String> variables,
        Set<Effect> effects) {
    /** The category of a statement. */
    public enum Kind {
        /** Returns rows, and neither changes nor commits anything. */
        READ,
        /**
         * An {@code INSERT}, {@code UPDATE}, {@code DELETE} or {@code REPLACE}, which commits only outside a
         * transaction.
         */
        DML,
        /**
         * A {@code LOAD DATA}. It behaves like {@link #DML}, but its response does not contain the new
         * {@code LAST_INSERT_ID()}.
         */
        LOAD,
        /** Opens a transaction, and commits any transaction that was open. */
        BEGIN,
        COMMIT,
        ROLLBACK,
        /** A savepoint statement, which commits nothing. */
        SAVEPOINT,
        /** Sets session variables to constants, so it can be replayed on another connection with the same effect. */
        SET,
        /** Selects the default database. */
        USE,
        /** A {@code KILL}, which {@link KillStatement} parses. */
        KILL,
        /**
         * Frees disk space or changes no data, like {@code DROP}, {@code TRUNCATE}, {@code UNLOCK} and some forms of
         * {@code SET}. It may commit at any time.
         */
        MAINTENANCE,
        /** Any other statement. It may commit at any time. */
        OTHER
    }

    /** An effect on settings other than an assignment to a named session variable. */
    public enum Effect {
        /** {@code SET NAMES} or {@code SET CHARACTER SET}. */
        SETS_CHARSET,
        /** {@code SET SESSION TRANSACTION ISOLATION LEVEL}. */
        SETS_ISOLATION,
        /** {@code SET SESSION TRANSACTION READ ONLY} or {@code READ WRITE}. */
        SETS_ACCESS_MODE,
        /** {@code SET TRANSACTION} without a scope. */
        SETS_NEXT_TRANSACTION,
        SETS_GLOBALS,
        /** The statement creates, alters or drops an event. */
        CHANGES_EVENTS,
        /** {@code SET STATEMENT … FOR}, whose settings apply only while the statement runs. */
        OWN_SETTINGS
    }

    /** The engines on which a statement may run while no transaction is open. */
    public enum Target {
        /** Any engine, regardless of its lag, because the statement reads no table. */
        NO_TABLES,
        /** Any engine that has applied the session's writes. */
        ANY,
        /** This node's engine, regardless of its lag, because the statement reports that engine's work. */
        NODE,
        /** The engine that ran the previous statement, because this statement refers to it. */
        LAST,
        /** The leader's engine. */
        LEADER
    }

    /** The classification of a text that the proxy does not recognize. */
    public static final Statement UNKNOWN = of(Kind.OTHER, Target.LEADER).addingPins(StateKind.UNKNOWN_STATEMENT);

    public Statement {
        addsPins = Set.copyOf(addsPins);
        removesPins = Set.copyOf(removesPins);
        variables = List.copyOf(variables);
        effects = Set.copyOf(effects);
    }

    /** Returns a statement that neither adds nor removes pins. */
    public static Statement of(Kind kind, Target target) {
        return new Statement(kind, target, Set.of(), Set.of(), List.of(), Set.of());
    }

    /** Returns a copy that also adds a pin for {@code reason}. */
    public Statement addingPins(StateKind reason) {
        return addingPins(Set.of(SessionPin.of(reason)));
    }

    Statement addingPins(Set<SessionPin> added) {
        if (added.isEmpty()) {
            return this;
        }
        Set<SessionPin> all = new HashSet<>(addsPins);
        all.addAll(added);
        return new Statement(kind, target, all, removesPins, variables, effects);
    }

    /** Returns a copy that is known to need no disk space. */
    Statement asMaintenance() {
        return new Statement(Kind.MAINTENANCE, target, addsPins, removesPins, variables, effects);
    }

    /** Returns a copy that removes {@code pin} if it succeeds. */
    public Statement removingPins(SessionPin pin) {
        return removingPins(Set.of(pin));
    }

    Statement removingPins(Set<SessionPin> removed) {
        return new Statement(kind, target, addsPins, removed, variables, effects);
    }

    /** Returns the classification of this statement inside {@code SET STATEMENT … FOR}. */
    Statement withOwnSettings() {
        return hasEffects() ? this : with(Effect.OWN_SETTINGS);
    }

    /**
     * Returns whether the statement has per-statement settings from {@code SET STATEMENT}. The engine reports them as a
     * session change, although they no longer apply to the next statement.
     */
    public boolean hasOwnSettings() {
        return has(Effect.OWN_SETTINGS) && effects.size() == 1 && variables.isEmpty();
    }

    /** Returns a copy that has {@code effect} too. */
    Statement with(Effect effect) {
        Set<Effect> all = EnumSet.of(effect);
        all.addAll(effects);
        return with(variables, all);
    }

    Statement with(List<String> newVariables, Set<Effect> newEffects) {
        return new Statement(kind, target, addsPins, removesPins, newVariables, newEffects);
    }

    public boolean has(Effect effect) {
        return effects.contains(effect);
    }

    /** Returns whether the statement assigns a variable or has any other {@link Effect}. */
    boolean hasEffects() {
        return !variables.isEmpty() || !effects.isEmpty();
    }

    /** Returns whether the statement may pin the session to the connection that executes it. */
    public boolean mayPin() {
        return !addsPins.isEmpty();
    }

    /** Returns whether the statement sets variables to values that only the engine knows. */
    public boolean setsComputedValues() {
        return kind == Kind.OTHER && setsVariables();
    }

    /** Returns whether the statement sets session variables or global variables. */
    public boolean setsVariables() {
        return setsSessionVariables() || has(Effect.SETS_GLOBALS);
    }

    boolean setsSessionVariables() {
        return !variables.isEmpty()
                || has(Effect.SETS_CHARSET)
                || has(Effect.SETS_ISOLATION)
                || has(Effect.SETS_ACCESS_MODE);
    }

    /** Returns whether the text is a single {@code SET TRANSACTION}, which affects nothing but its connection. */
    public boolean isSetTransaction() {
        return kind == Kind.MAINTENANCE && has(Effect.SETS_NEXT_TRANSACTION);
    }

    /** Returns whether the statement changes rows, and may therefore fire triggers. */
    public boolean changesRows() {
        return kind == Kind.DML || kind == Kind.LOAD;
    }

    /** Returns whether the statement calls a procedure or an unknown function. */
    public boolean callsRoutine() {
        return mayPin() && addsPins.stream().anyMatch(pin -> pin.reason() == StateKind.ROUTINE);
    }

    /** Returns whether {@link #callsRoutine} has a cause other than a built-in function with session state. */
    public boolean callsStoredRoutine() {
        return mayPin() && addsPins.contains(SessionPin.of(StateKind.ROUTINE));
    }

    /** Returns whether any engine can run the statement, and it uses no table. */
    public boolean needsNoData() {
        return target == Target.NO_TABLES || (target == Target.ANY && kind != Kind.READ);
    }

    /** Returns whether the statement may need disk space. */
    public boolean needsDiskSpace() {
        return changesRows() || (kind == Kind.OTHER && !setsComputedValues());
    }

    /**
     * Classifies the statement for a switchover, in a session without a transaction or a recent lock.
     *
     * @param autocommit false if the session's next use of a table begins a transaction
     */
    public SwitchoverHold.Kind holdKind(boolean autocommit) {
        SwitchoverHold.Kind withoutTables = mayPin() ? SwitchoverHold.Kind.OPENING : SwitchoverHold.Kind.BRIEF;
        SwitchoverHold.Kind withTables = autocommit ? withoutTables : SwitchoverHold.Kind.OPENING;
        return switch (kind) {
            case SET, USE, COMMIT, ROLLBACK, SAVEPOINT, KILL -> withoutTables;
            case READ, DML -> target == Target.NO_TABLES ? withoutTables : withTables;
            case BEGIN -> SwitchoverHold.Kind.OPENING;
            case LOAD -> SwitchoverHold.Kind.LENGTHY;
            case MAINTENANCE, OTHER -> {
                if (target != Target.LEADER) {
                    yield withTables; // The statement sets variables to computed values, as drivers do at a login.
                }
                yield mayPin() || setsVariables() ? SwitchoverHold.Kind.OPENING : SwitchoverHold.Kind.LENGTHY;
            }
        };
    }

    /** Returns the names of the variables and the effects. Two statements with equal lists set the same things. */
    public List<String> settingNames() {
        return Stream.concat(variables.stream(), effects.stream().sorted().map(Effect::name))
                .toList();
    }

    /** Returns whether the text may commit several transactions, as a procedure, DDL or a multi-statement can. */
    public boolean mayCommitRepeatedly() {
        return kind == Kind.MAINTENANCE || kind == Kind.OTHER;
    }

    /**
     * Returns whether the engine may commit while it executes this statement. If it cannot, a lost connection implies a
     * rollback.
     *
     * @param inTransaction whether a transaction was open before the statement
     */
    public boolean mayCommit(boolean inTransaction) {
        return switch (kind) {
            case READ, ROLLBACK, SAVEPOINT, USE, KILL -> false;
            case DML, LOAD -> !inTransaction;
            case BEGIN, SET -> inTransaction;
            case COMMIT, MAINTENANCE, OTHER -> true;
        };
    }
}
