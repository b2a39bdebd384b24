package io.shareddb.proxy.mysql.state;

import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The state on the leader's connection that pins a session to it, such as locks and temporary tables. Event loop only.
 */
public final class Pins {
    private static final int MAX_VARIABLES = 32;
    private static final Set<StateKind> USUALLY_BRIEF =
            Set.of(StateKind.NAMED_LOCK, StateKind.TABLE_LOCK, StateKind.NEXT_TRANSACTION);
    private static final Duration BRIEF = Duration.ofSeconds(10);

    private final SessionSettings settings;
    private final Set<SessionPin> pins = new HashSet<>(0);
    private final Set<SessionPin> addedByLastStatement = new HashSet<>(0);
    private long lockedSinceNanos;

    /** @param settings supplies the default database, which qualifies the names of temporary tables */
    Pins(SessionSettings settings) {
        this.settings = settings;
    }

    public boolean isEmpty() {
        return pins.isEmpty();
    }

    /** Returns whether each pin is a lock from {@code GET_LOCK}, which the session may have released already. */
    boolean areOnlyNamedLocks() {
        return pins.stream().allMatch(pin -> pin.reason() == StateKind.NAMED_LOCK);
    }

    /** Returns whether the session has a lock or a {@code SET TRANSACTION} that will probably end soon. */
    public boolean hasRecentLock() {
        return hasLock() && System.nanoTime() - lockedSinceNanos < BRIEF.toNanos();
    }

    private boolean hasLock() {
        return USUALLY_BRIEF.stream().anyMatch(this::isPinnedBy);
    }

    /** Adds the state that no handover can carry. */
    void addKindsTo(LostState lost) {
        pins.stream().filter(pin -> !isNamedVariable(pin)).forEach(pin -> lost.add(pin.reason()));
    }

    /** Returns the names of the user variables that the session may have assigned. */
    List<String> variables() {
        return pins.stream().filter(Pins::isNamedVariable).map(SessionPin::name).toList();
    }

    private static boolean isNamedVariable(SessionPin pin) {
        return pin.reason() == StateKind.USER_VARIABLE && !pin.name().isEmpty();
    }

    void addLabelsTo(Set<String> labels) {
        pins.forEach(pin -> labels.add(pin.reason().label()));
    }

    long retainedBytes() {
        return pins.isEmpty() ? 0 : SessionPin.retainedBytes(pins);
    }

    /** Begins a statement, whose pins {@link #undoLastStatement} can remove again. */
    void beginStatement() {
        addedByLastStatement.clear();
    }

    public void add(SessionPin pin, ProxyMetrics metrics) {
        if (isNamedVariable(pin) && !pins.contains(pin) && variables().size() == MAX_VARIABLES) {
            add(SessionPin.of(StateKind.USER_VARIABLE), metrics);
            return;
        }
        if (pins.isEmpty()) {
            metrics.recordPin(pin.reason().label());
        }
        if (USUALLY_BRIEF.contains(pin.reason()) && !hasLock()) {
            lockedSinceNanos = System.nanoTime();
        }
        if (pins.add(qualified(pin))) {
            addedByLastStatement.add(qualified(pin));
        }
    }

    /** Removes the pins of the last statement, of which the engine has executed nothing. */
    public void undoLastStatement() {
        pins.removeAll(addedByLastStatement);
    }

    /** Removes the table pins of the last statement, which failed and therefore neither created nor locked a table. */
    public void undoLastTablePins() {
        pins.removeIf(pin -> addedByLastStatement.contains(pin)
                && (pin.reason() == StateKind.TEMPORARY_TABLE || pin.reason() == StateKind.TABLE_LOCK));
    }

    /**
     * Removes the pins that {@code statement} has released by succeeding. Locks with a known name are kept, because
     * they may still be held; see {@link #locksToVerify}.
     */
    public void removeReleasedBy(Statement statement) {
        for (SessionPin cleared : statement.removesPins()) {
            if (!cleared.isLockWithName()) {
                pins.removeIf(qualified(cleared)::clears);
            }
        }
    }

    /**
     * Returns the session's named locks if {@code statement} acquires or releases any. The caller must check them with
     * the engine, because a lock may be acquired several times or belong to another session.
     */
    public List<String> locksToVerify(Statement statement) {
        if (statement.addsPins().isEmpty() && statement.removesPins().isEmpty()) {
            return List.of(); // This is by far the most common case.
        }
        boolean usesLocks = Stream.concat(statement.addsPins().stream(), statement.removesPins().stream())
                .anyMatch(pin -> pin.reason() == StateKind.NAMED_LOCK);
        return usesLocks
                ? pins.stream()
                        .filter(SessionPin::isLockWithName)
                        .map(SessionPin::name)
                        .toList()
                : List.of();
    }

    /** Records that the session does not hold the lock {@code name}. */
    public void removeLock(String name) {
        pins.remove(new SessionPin(StateKind.NAMED_LOCK, name));
    }

    /** Removes the pin of {@code SET TRANSACTION} after its characteristics were used or reset. */
    public void removeNextTransactionPin() {
        pins.remove(SessionPin.of(StateKind.NEXT_TRANSACTION));
    }

    /**
     * Qualifies a temporary table with the default database, because {@code USE} changes the meaning of an unqualified
     * name.
     */
    private SessionPin qualified(SessionPin pin) {
        boolean unqualified = pin.reason() == StateKind.TEMPORARY_TABLE
                && !pin.equals(SessionPin.RENAMED_TABLE)
                && pin.name().indexOf(SessionPin.DATABASE_SEPARATOR) < 0;
        return unqualified
                ? new SessionPin(pin.reason(), settings.database() + SessionPin.DATABASE_SEPARATOR + pin.name())
                : pin;
    }

    /**
     * Returns whether the session may have a temporary table of this name, because it has created or renamed one.
     *
     * @param name the name in upper case, qualified if the statement names the database
     */
    public boolean isTemporaryTable(String name) {
        String qualifiedName = qualified(
                        new SessionPin(StateKind.TEMPORARY_TABLE, name.replace('.', SessionPin.DATABASE_SEPARATOR)))
                .name();
        return pins.contains(SessionPin.RENAMED_TABLE)
                || pins.stream()
                        .anyMatch(pin -> pin.reason() == StateKind.TEMPORARY_TABLE
                                && pin.name().equalsIgnoreCase(qualifiedName));
    }

    /** Returns whether {@code sql}, which is empty if it is unknown, may name a temporary table of the session. */
    boolean mayNameTemporaryTable(String sql) {
        return pins.stream()
                .filter(pin -> pin.reason() == StateKind.TEMPORARY_TABLE)
                .map(pin -> pin.name().substring(pin.name().indexOf(SessionPin.DATABASE_SEPARATOR) + 1))
                .anyMatch(name -> sql.isEmpty()
                        || !name.matches("\\w+")
                        || Pattern.compile("(?i)\\b" + name + "\\b")
                                .matcher(sql)
                                .find());
    }

    public boolean isPinnedBy(StateKind reason) {
        return pins.stream().anyMatch(pin -> pin.reason() == reason);
    }
}
