package io.shareddb.proxy.mysql.state;

import io.shareddb.proxy.config.ProxyMetrics;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.SessionPin.Reason;
import io.shareddb.proxy.mysql.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state on the leader's connection that pins a session to it, such as locks and temporary tables. Event loop only.
 */
public final class Pins {
    private final SessionSettings journal;
    private final Set<SessionPin> marks = new HashSet<>(0);
    private final Set<SessionPin> fresh = new HashSet<>(0);

    /** @param journal supplies the default database, which qualifies the names of temporary tables */
    Pins(SessionSettings journal) {
        this.journal = journal;
    }

    boolean isEmpty() {
        return marks.isEmpty();
    }

    /** Returns whether any pin represents state that would be lost with its connection. */
    boolean isIrreplaceable() {
        return marks.stream().anyMatch(mark -> mark.reason() != Reason.SESSION_STATUS);
    }

    void addLabelsTo(Set<String> labels) {
        marks.forEach(mark -> labels.add(mark.reason().label()));
    }

    long retainedBytes() {
        return marks.isEmpty() ? 0 : SessionPin.retainedBytes(marks);
    }

    /** Begins a statement, whose pins {@link #unmark} can remove again. */
    void beginStatement() {
        fresh.clear();
    }

    void mark(SessionPin mark, ProxyMetrics metrics) {
        if (mark.equals(SessionPin.RENAMED_TABLE)
                && marks.stream().noneMatch(other -> other.reason() == mark.reason())) {
            return; // The session has no temporary table to rename.
        }
        if (marks.isEmpty()) {
            metrics.tied(mark.reason());
        }
        if (marks.add(qualified(mark))) {
            fresh.add(qualified(mark));
        }
    }

    /** Removes the pins of the last statement, after the engine failed to parse it and executed nothing. */
    public void unmark() {
        marks.removeAll(fresh);
    }

    /** Removes the table pins of the last statement, which failed and therefore neither created nor locked a table. */
    public void unmarkTables() {
        marks.removeIf(mark -> fresh.contains(mark)
                && (mark.reason() == Reason.TEMPORARY_TABLE || mark.reason() == Reason.TABLE_LOCK));
    }

    /**
     * Removes the pins that {@code statement} has released by succeeding. Locks with a known name are kept, because
     * they may still be held; see {@link #locksAfter}.
     */
    public void clear(Statement statement) {
        for (SessionPin cleared : statement.clears()) {
            if (!cleared.isLockWithName()) {
                marks.removeIf(qualified(cleared)::clears);
            }
        }
    }

    /**
     * Returns the session's named locks if {@code statement} acquires or releases any. The caller must check them with
     * the engine, because a lock may be acquired several times or belong to another session.
     */
    public List<String> locksAfter(Statement statement) {
        if (statement.leaves().isEmpty() && statement.clears().isEmpty()) {
            return List.of(); // This is by far the most common case.
        }
        boolean about = Stream.concat(statement.leaves().stream(), statement.clears().stream())
                .anyMatch(mark -> mark.reason() == Reason.NAMED_LOCK);
        return about
                ? marks.stream()
                        .filter(SessionPin::isLockWithName)
                        .map(SessionPin::name)
                        .toList()
                : List.of();
    }

    /** Records that the session does not hold the lock {@code name}. */
    public void lockIsFree(String name) {
        marks.remove(new SessionPin(Reason.NAMED_LOCK, name));
    }

    /** Removes the pin of {@code SET TRANSACTION} after its characteristics were used or reset. */
    public void nextTransactionIsAsAny() {
        marks.remove(SessionPin.of(Reason.NEXT_TRANSACTION));
    }

    /**
     * Qualifies a temporary table with the default database, because {@code USE} changes the meaning of an unqualified
     * name.
     */
    private SessionPin qualified(SessionPin mark) {
        boolean plain = mark.reason() == Reason.TEMPORARY_TABLE
                && !mark.equals(SessionPin.RENAMED_TABLE)
                && mark.name().indexOf(SessionPin.IN_DATABASE) < 0;
        return plain ? new SessionPin(mark.reason(), journal.database() + SessionPin.IN_DATABASE + mark.name()) : mark;
    }

    /**
     * Returns whether the session may have a temporary table of this name, because it has created or renamed one.
     *
     * @param name the name in upper case, qualified if the statement names the database
     */
    public boolean isTemporaryTable(String name) {
        String full = qualified(new SessionPin(Reason.TEMPORARY_TABLE, name.replace('.', SessionPin.IN_DATABASE)))
                .name();
        return marks.contains(SessionPin.RENAMED_TABLE)
                || marks.stream()
                        .anyMatch(mark -> mark.reason() == Reason.TEMPORARY_TABLE
                                && mark.name().equalsIgnoreCase(full));
    }

    public boolean isTiedBy(Reason reason) {
        return marks.stream().anyMatch(mark -> mark.reason() == reason);
    }

    /** Pins the session because one of its settings cannot be replayed on another connection. */
    public void cannotRepeatSetting(ProxyMetrics metrics) {
        mark(SessionPin.of(Reason.SETTING), metrics);
    }

    /** Pins the session because a routine changed state that cannot be recreated on another connection. */
    public void changedByRoutine(ProxyMetrics metrics) {
        mark(SessionPin.of(Reason.ROUTINE), metrics);
    }
}
