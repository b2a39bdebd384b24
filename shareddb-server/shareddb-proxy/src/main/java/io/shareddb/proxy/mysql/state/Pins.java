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

    /** Tells whether a pin stands for state that is lost with its connection. */
    boolean isIrreplaceable() {
        return marks.stream().anyMatch(mark -> mark.reason() != Reason.SESSION_STATUS);
    }

    void addLabelsTo(Set<String> labels) {
        marks.forEach(mark -> labels.add(mark.reason().label()));
    }

    long retainedBytes() {
        return marks.isEmpty() ? 0 : SessionPin.retainedBytes(marks);
    }

    /** Begins a statement, whose pins {@link #unmark} can take back. */
    void beginStatement() {
        fresh.clear();
    }

    void mark(SessionPin mark, ProxyMetrics metrics) {
        if (mark.equals(SessionPin.RENAMED_TABLE)
                && marks.stream().noneMatch(other -> other.reason() == mark.reason())) {
            return; // it was none of the session's own
        }
        if (marks.isEmpty()) {
            metrics.tied(mark.reason());
        }
        if (marks.add(qualified(mark))) {
            fresh.add(qualified(mark));
        }
    }

    /** The engine could not make sense of the statement that was marked last, so nothing of it was executed. */
    public void unmark() {
        marks.removeAll(fresh);
    }

    /** The statement that was marked last has failed, so it has neither made nor locked a table. */
    public void unmarkTables() {
        marks.removeIf(mark -> fresh.contains(mark)
                && (mark.reason() == Reason.TEMPORARY_TABLE || mark.reason() == Reason.TABLE_LOCK));
    }

    /** {@code statement} has succeeded. Locks are not always given back: see {@link #locksAfter}. */
    public void clear(Statement statement) {
        for (SessionPin cleared : statement.clears()) {
            if (!cleared.isLockWithName()) {
                marks.removeIf(qualified(cleared)::clears);
            }
        }
    }

    /**
     * The session's locks, if {@code statement} is about some. Whether it holds them only the engine knows: they may be
     * taken several times, or be another session's.
     */
    public List<String> locksAfter(Statement statement) {
        if (statement.leaves().isEmpty() && statement.clears().isEmpty()) {
            return List.of(); // nearly always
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

    /** The session does not hold the lock {@code name}. */
    public void lockIsFree(String name) {
        marks.remove(new SessionPin(Reason.NAMED_LOCK, name));
    }

    /** What {@code SET TRANSACTION} asked for was used, or undone. */
    public void nextTransactionIsAsAny() {
        marks.remove(SessionPin.of(Reason.NEXT_TRANSACTION));
    }

    /** The same name means another table after another {@code USE}. */
    private SessionPin qualified(SessionPin mark) {
        boolean plain = mark.reason() == Reason.TEMPORARY_TABLE
                && !mark.equals(SessionPin.RENAMED_TABLE)
                && mark.name().indexOf(SessionPin.IN_DATABASE) < 0;
        return plain ? new SessionPin(mark.reason(), journal.database() + SessionPin.IN_DATABASE + mark.name()) : mark;
    }

    /**
     * Whether the session may have a temporary table of this name: it has made one, or has given one a new name.
     *
     * @param name in upper case, with its database if the statement names that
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

    /** A setting of the session cannot be made on another connection. */
    public void cannotRepeatSetting(ProxyMetrics metrics) {
        mark(SessionPin.of(Reason.SETTING), metrics);
    }

    /** A routine changed something that cannot be made on another connection. */
    public void changedByRoutine(ProxyMetrics metrics) {
        mark(SessionPin.of(Reason.ROUTINE), metrics);
    }
}
