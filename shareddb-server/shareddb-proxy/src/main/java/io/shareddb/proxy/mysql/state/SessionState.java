package io.shareddb.proxy.mysql.state;

import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.proxy.config.ProxyMetrics;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.cluster.SessionDefaults;
import io.shareddb.proxy.mysql.programs.ProgramState;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.SessionPin.Reason;
import io.shareddb.proxy.mysql.sql.Statement;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What the proxy remembers of a session between two commands. Event loop only. */
public final class SessionState {
    private final SessionSettings journal = new SessionSettings();
    private final PreparedStatements prepared = new PreparedStatements();
    private final TrackedChanges tracked = new TrackedChanges();
    private final ProgramState programs = new ProgramState();
    private final TransactionState transaction = new TransactionState();
    private final Pins pins = new Pins(journal);
    private final ReadPosition position = new ReadPosition();
    private final LostState lost = new LostState();
    private ClientCharset charset = ClientCharset.PLAIN;
    private boolean unseen;
    private boolean settingUnseen;
    private boolean diagnosed;
    private boolean insertIdUnknown;
    private BinlogSettings binlog = BinlogSettings.NONE;
    private @Nullable ConnectionRole lastLink;
    private boolean selectedLocally;

    /** Drivers escape strings as the flags say, from the answer to their login on. */
    public void begin(SessionDefaults defaults) {
        if (!defaults.backslashEscapes()) {
            transaction.disableBackslashEscapes();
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

    public Pins pins() {
        return pins;
    }

    public ReadPosition position() {
        return position;
    }

    public LostState lost() {
        return lost;
    }

    /** Notes the status flags of a response on the connection {@code link}. */
    public void answered(ConnectionRole link, ServerStatus status) {
        transaction.answered(link, status);
    }

    /** Returns the {@link System#nanoTime} at which the open transaction began. */
    public long transactionNanos() {
        return transaction.transactionNanos();
    }

    public ServerStatus lastStatus() {
        return transaction.lastStatus();
    }

    /** Tells whether a transaction is open at the leader. */
    public boolean inTransaction() {
        return transaction.inTransaction();
    }

    /** Every statement has to go to the leader's connection. */
    public boolean tied() {
        return !pins.isEmpty()
                || programs.isHeld()
                || journal.isLong()
                || journal.autoIsNull()
                || inTransaction()
                || !transaction.isAutocommit();
    }

    /** The leader's connection cannot be replaced by another one. */
    boolean irreplaceable() {
        return journal.overflowed() || programs.isHeld() || pins.isIrreplaceable();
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
        lost.insertIdReplaced();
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

    /** What ties the session to the leader now, for people. */
    public Set<String> ties() {
        Set<String> reasons = new TreeSet<>();
        pins.addLabelsTo(reasons);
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
        if (!transaction.isAutocommit()) {
            reasons.add("autocommit_off");
        }
        return reasons;
    }

    /** Executing {@code statement} begins: it leaves its marks even if it fails half-way. */
    public void mark(Statement statement, ProxyMetrics metrics) {
        pins.beginStatement();
        if (statement.changesRows() || statement.callsRoutine()) {
            lost.sequenceValuesReplaced();
        }
        for (SessionPin mark : statement.leaves()) {
            if (mark.reason() == Reason.ROUTINE) {
                unseen = true;
            } else {
                pins.mark(mark, metrics);
            }
        }
    }

    /** Whether a backslash in a string escapes what follows. */
    public boolean backslashEscapes() {
        return !lastStatus().has(StatusFlag.NO_BACKSLASH_ESCAPES);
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
        return prepared.retainedBytes() + journal.retainedBytes() + pins.retainedBytes();
    }

    /** The session is over, or starts over. */
    public void discard() {
        prepared.clear();
    }

    /** The leader's connection is gone while no command was under way on it. */
    public void writerLost() {
        lost.add(inTransaction(), irreplaceable(), unseen, insertIdUnknown);
        if (insertIdUnknown) {
            insertIdUnknown = false;

            journal.forgetInsertId();
        }
        transaction.transactionEnded();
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
