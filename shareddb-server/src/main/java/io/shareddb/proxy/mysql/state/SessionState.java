package io.shareddb.proxy.mysql.state;

import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.proxy.config.ProxyMetrics;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.cluster.SessionDefaults;
import io.shareddb.proxy.mysql.programs.ProgramState;
import io.shareddb.proxy.mysql.sql.Consistency;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.SessionPin.Reason;
import io.shareddb.proxy.mysql.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the proxy remembers of a session between two commands. Event loop only. */
public final class SessionState {
    private final SessionSettings journal = new SessionSettings();
    private final PreparedStatements prepared = new PreparedStatements();
    private final TrackedChanges tracked = new TrackedChanges();
    private final ProgramState programs = new ProgramState();
    private ServerStatus writerStatus = ServerStatus.AUTOCOMMIT;
    private ServerStatus lastStatus = ServerStatus.AUTOCOMMIT;
    private final Set<SessionPin> marks = new HashSet<>(0);
    private final Set<SessionPin> fresh = new HashSet<>(0);
    private ClientCharset charset = ClientCharset.PLAIN;
    private boolean unseen;
    private boolean settingUnseen;
    private boolean diagnosed;
    private boolean insertIdUnknown;
    private boolean insertIdLost;
    private boolean sequenceValuesLost;
    private boolean transactionLost;
    private boolean stateLost;
    private @Nullable Consistency consistency;
    private BinlogSettings binlog = BinlogSettings.NONE;
    private long transactionNanos;
    private long minSeq;
    private long appliedSeq;
    private @Nullable String lastGtid;
    private @Nullable String appliedGtid;
    private @Nullable ConnectionRole lastLink;
    private boolean selectedLocally;

    /** Drivers escape strings as the flags say, from the answer to their login on. */
    public void begin(SessionDefaults defaults) {
        if (!defaults.backslashEscapes()) {
            lastStatus = lastStatus.with(StatusFlag.NO_BACKSLASH_ESCAPES);
        }
        if (defaults.autoIsNull()) {
            journal.addValue("sql_auto_is_null", Optional.of("1"), true);
        }
    }

    public SessionSettings journal() {
        return journal;
    }

    /** In which the client sends SQL. */
    public ClientCharset charset() {
        return charset;
    }

    public void charset(ClientCharset sent) {
        charset = sent;
    }

    /** The engine reports that {@code variable} has this value now. */
    public void changed(String variable, String value) {
        if (variable.equals("character_set_client")) {
            charset = ClientCharset.of(value);
        }
    }

    public void answered(ConnectionRole link, ServerStatus status) {
        lastStatus = status.ofSession();
        if (link == ConnectionRole.WRITER) {
            boolean begins = !inTransaction() && lastStatus.has(StatusFlag.IN_TRANSACTION);
            writerStatus = lastStatus;
            if (begins) {
                transactionNanos = System.nanoTime();
            }
        }
    }

    /** When the transaction that is open began, as {@link System#nanoTime}. */
    public long transactionNanos() {
        return transactionNanos;
    }

    public ServerStatus lastStatus() {
        return lastStatus;
    }

    /** A transaction is open at the leader. */
    public boolean inTransaction() {
        return writerStatus.has(StatusFlag.IN_TRANSACTION);
    }

    private void transactionEnded() {
        writerStatus = writerStatus.without(StatusFlag.IN_TRANSACTION);
        lastStatus = lastStatus.without(StatusFlag.IN_TRANSACTION);
    }

    /** Every statement has to go to the leader's connection. */
    public boolean tied() {
        return !marks.isEmpty()
                || programs.isHeld()
                || journal.isLong()
                || journal.autoIsNull()
                || inTransaction()
                || !writerStatus.has(StatusFlag.AUTOCOMMIT);
    }

    /** The leader's connection cannot be replaced by another one. */
    boolean irreplaceable() {
        return journal.overflowed()
                || programs.isHeld()
                || marks.stream().anyMatch(mark -> mark.reason() != Reason.SESSION_STATUS);
    }

    /**
     * The engines' connections hold nothing that this session would miss, but for its
     * {@link #insertIdUnknown insert id}. Stored procedures and functions may leave what nobody can see.
     */
    public boolean mayRest() {
        return leavesNothing() && !settingUnseen && !prepared.hasLongDataAtEngine();
    }

    /** Once it has ended, its connections are as good as new when they are reset, and hold nobody up until then. */
    public boolean leavesNothing() {
        return !tied() && !unseen;
    }

    /** It may have left something at the engine that nobody can see. */
    public void leavesUnseen() {
        unseen = true;
    }

    /** A setting was made at the engine that its client's own proxy thinks is there. */
    public void leavesUnseenSetting() {
        settingUnseen = true;
    }

    /** The last statement left an error or warnings to ask for. */
    public boolean diagnosed() {
        return diagnosed;
    }

    public void diagnosed(boolean now) {
        diagnosed = now;
    }

    /** The connection to the leader has a {@code LAST_INSERT_ID()} that is nowhere else. */
    public boolean insertIdUnknown() {
        return insertIdUnknown;
    }

    /** The engine has made one: it may, but need not, be what {@code LAST_INSERT_ID()} is now. */
    public void insertIdMade() {
        insertIdUnknown = true;
        insertIdLost = false;
    }

    /** The engine may have made one and does not say so. */
    public void insertIdMayBeMade() {
        insertIdUnknown = true;
    }

    /** The engine says what it is. */
    public void insertIdKnown(String id) {
        insertIdUnknown = false;
        journal.insertId(id);
    }

    /** It went with a connection, and no other was made since. */
    public boolean insertIdLost() {
        return insertIdLost;
    }

    /** What {@code LASTVAL} tells may have gone with a connection, and nothing since can have used a sequence. */
    public boolean sequenceValuesLost() {
        return sequenceValuesLost;
    }

    /** What ties the session to the leader now, for people. */
    public Set<String> ties() {
        Set<String> reasons = new TreeSet<>();
        marks.forEach(mark -> reasons.add(mark.reason().label()));
        if (programs.isHeld()) {
            reasons.add(Reason.ROUTINE.label());
        }
        if (journal.isLong()) {
            reasons.add("many_settings");
        }
        if (journal.autoIsNull()) {
            reasons.add("sql_auto_is_null");
        }
        if (inTransaction()) {
            reasons.add("transaction");
        }
        if (!writerStatus.has(StatusFlag.AUTOCOMMIT)) {
            reasons.add("autocommit_off");
        }
        return reasons;
    }

    /** Executing {@code statement} begins: it leaves its marks even if it fails half-way. */
    public void mark(Statement statement, ProxyMetrics metrics) {
        fresh.clear();
        sequenceValuesLost = sequenceValuesLost && !statement.changesRows() && !statement.callsRoutine();
        for (SessionPin mark : statement.leaves()) {
            if (mark.reason() == Reason.ROUTINE) {
                unseen = true;
            } else {
                mark(mark, metrics);
            }
        }
    }

    private void mark(SessionPin mark, ProxyMetrics metrics) {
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

    /** Whether a backslash in a string escapes what follows. */
    public boolean backslashEscapes() {
        return !lastStatus.has(StatusFlag.NO_BACKSLASH_ESCAPES);
    }

    /** A setting of the session cannot be made on another connection. */
    public void cannotRepeatSetting(ProxyMetrics metrics) {
        mark(SessionPin.of(Reason.SETTING), metrics);
    }

    /** A routine changed something that cannot be made on another connection. */
    public void changedByRoutine(ProxyMetrics metrics) {
        mark(SessionPin.of(Reason.ROUTINE), metrics);
    }

    /** What the client wants to hear of its session's changes. */
    public TrackedChanges tracked() {
        return tracked;
    }

    /**
     * What an engine said that a command changed in its session.
     *
     * @param variables values by name in lower case
     * @param stateChanged something else changed as well, or one of them
     * @param explained that something need not have been done by what was executed
     */
    public record Reported(Map<String, String> variables, boolean stateChanged, boolean explained) {
        public static final Reported NOTHING = new Reported(Map.of(), false, false);
    }

    public ProgramState programs() {
        return programs;
    }

    public PreparedStatements prepared() {
        return prepared;
    }

    /** Returns an estimate of the heap that the client's statements, settings and names occupy, in bytes. */
    public long retainedBytes() {
        long bytes = prepared.retainedBytes() + journal.retainedBytes();
        return marks.isEmpty() ? bytes : bytes + SessionPin.retainedBytes(marks);
    }

    /** The session is over, or starts over. */
    public void discard() {
        prepared.clear();
    }

    /** The leader's connection is gone while no command was under way on it. */
    public void writerLost() {
        transactionLost |= inTransaction();
        stateLost |= irreplaceable();
        sequenceValuesLost |= unseen;
        if (insertIdUnknown) {
            insertIdUnknown = false;
            insertIdLost = true;
            journal.forgetInsertId();
        }
        transactionEnded();
    }

    /** A setting was on a connection alone, and that is gone. */
    public void settingLost() {
        stateLost = true;
    }

    public boolean transactionLost() {
        return transactionLost;
    }

    public void transactionLossReported() {
        transactionLost = false;
    }

    public boolean stateLost() {
        return stateLost;
    }

    /** Of reads, where the session has set it. */
    public Optional<Consistency> consistency() {
        return Optional.ofNullable(consistency);
    }

    public void consistency(@Nullable Consistency wanted) {
        consistency = wanted;
    }

    /** What the session has written, read at the leader, or was told to see at least. */
    public long minSeq() {
        return minSeq;
    }

    public void seen(long seq) {
        minSeq = Math.max(minSeq, seq);
    }

    /** What the local engine is known to have applied. */
    public long appliedSeq() {
        return appliedSeq;
    }

    public void appliedSeq(long seq) {
        appliedSeq = Math.max(appliedSeq, seq);
    }

    /**
     * A connection to this node's engine, which may have been filled anew meanwhile: nothing is known of what it has
     * applied.
     */
    public void readerOpened() {
        appliedSeq = 0;
        appliedGtid = null;
    }

    public void committed(String gtid) {
        lastGtid = gtid;
    }

    /** The last write that the local engine must have applied before it serves a read; null if it has. */
    @Nullable
    public String awaitedGtid() {
        return lastGtid != null && lastGtid.equals(appliedGtid) ? null : lastGtid;
    }

    /** The leader has said which seq the last commit is in. */
    public void committedIn(long seq) {
        lastGtid = null;
        seen(seq);
    }

    public void applied(String gtid) {
        appliedGtid = gtid;
    }

    @Nullable
    public ConnectionRole lastLink() {
        return lastLink;
    }

    public void lastLink(ConnectionRole link) {
        lastLink = link;
    }

    /** The last result came from this follower's engine, which alone knows its {@code FOUND_ROWS()}. */
    public boolean selectedLocally() {
        return selectedLocally;
    }

    public void selectedAt(ConnectionRole link) {
        selectedLocally = link == ConnectionRole.READER;
    }

    public BinlogSettings binlog() {
        return binlog;
    }

    public void binlog(BinlogSettings settings) {
        binlog = settings;
    }
}
