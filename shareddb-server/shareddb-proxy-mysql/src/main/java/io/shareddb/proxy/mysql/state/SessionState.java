package io.shareddb.proxy.mysql.state;

import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.protocol.capability.CharacterSet;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.programs.ProgramState;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The state that the proxy keeps for a session between commands. Event loop only. */
public final class SessionState {
    private final SessionSettings variables = new SessionSettings();
    private final PreparedStatements prepared = new PreparedStatements();
    private final TrackedChanges tracked = new TrackedChanges();
    private final ProgramState programs = new ProgramState();
    private final TransactionState transaction = new TransactionState();
    private final Pins pins = new Pins(variables);
    private final ReadPosition position = new ReadPosition();
    private final LostState lost = new LostState();
    private final Warnings warnings = new Warnings();
    private CharacterSet characterSet = CharacterSet.UTF8;
    private ClientCharset charset = ClientCharset.PLAIN;
    private boolean hiddenState;
    private boolean peerSetting;
    private boolean insertIdUnknown;
    private BinlogSettings binlog = BinlogSettings.NONE;
    private @Nullable ConnectionRole lastRole;
    private @Nullable ConnectionRole selectRole;
    private boolean rowCountLost;
    private boolean lastSelectLost;
    private @Nullable LoginDefaults loginDefaults;
    private @Nullable Boolean transactionReplay;

    /** Keeps the escape mode of {@code former} after a reset, because drivers escape strings by the status flags. */
    public void assumeDefaults(LoginDefaults former) {
        if (former.value("sql_mode").contains("NO_BACKSLASH_ESCAPES")) {
            transaction.disableBackslashEscapes();
        }
    }

    /** Returns the defaults of the session's first backend, or null if it has had none. */
    public @Nullable LoginDefaults loginDefaults() {
        return loginDefaults;
    }

    /** Adopts the defaults and the status flags of the session's first backend. */
    public void adoptDefaults(LoginDefaults defaults, ServerStatus status) {
        loginDefaults = defaults;
        ServerStatus flags = defaults.autocommit() ? status : status.without(StatusFlag.AUTOCOMMIT);
        transaction.onResponse(ConnectionRole.WRITER, flags.without(StatusFlag.IN_TRANSACTION));
        if (defaults.value("sql_auto_is_null").matches("1|ON")) {
            variables.addValue("sql_auto_is_null", Optional.of("1"), true);
        }
    }

    /** Returns whether the session must occupy one of its account's limited connections on the leader. */
    public boolean holdsLeaderConnection() {
        return loginDefaults != null && loginDefaults.limitsConnections();
    }

    public SessionSettings variables() {
        return variables;
    }

    /** Returns the character set in which the client sends SQL. */
    public ClientCharset charset() {
        return charset;
    }

    /** Returns the character set that {@link #charset} summarizes. */
    public CharacterSet characterSet() {
        return characterSet;
    }

    public void characterSet(CharacterSet newSet) {
        characterSet = newSet;
        charset = ClientCharset.of(newSet.name());
    }

    /** Records the new value that the engine has reported for {@code variable}. */
    public void onVariableChanged(String variable, String value) {
        if (variable.equals("character_set_client")) {
            characterSet(CharacterSet.named(value));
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

    /** Records the status flags of a response on the connection with the role {@code role}. */
    public void onResponse(ConnectionRole role, ServerStatus status) {
        transaction.onResponse(role, status);
    }

    /** Returns the {@link System#nanoTime} at which the open transaction began. */
    public long transactionStartNanos() {
        return transaction.transactionStartNanos();
    }

    /**
     * Returns the status flags for the client. A lost transaction counts as open until it is reported, because some
     * drivers would otherwise skip the {@code COMMIT} and report a success.
     */
    public ServerStatus lastStatus() {
        ServerStatus status = transaction.lastStatus();
        return lost.transactionLost() ? status.with(StatusFlag.IN_TRANSACTION) : status;
    }

    /** Returns whether a transaction is open on the leader. */
    public boolean inTransaction() {
        return transaction.inTransaction();
    }

    public boolean isAutocommit() {
        return transaction.isAutocommit();
    }

    /** Returns whether {@code COMMIT} certainly neither starts another transaction nor ends the session. */
    public boolean commitsPlainly() {
        return loginDefaults != null
                && loginDefaults.value("completion_type").equals("NO_CHAIN")
                && variables.entriesAfter(0, true).stream()
                        .noneMatch(entry -> entry.names().contains("completion_type"));
    }

    /** Returns whether the session wants its interrupted transactions to be replayed. */
    public boolean replaysTransactions(ProxyConfig config) {
        return transactionReplay == null ? config.transactionReplay() : transactionReplay;
    }

    /** Overrides the node's setting, or restores it if {@code enabled} is null. */
    public void transactionReplay(@Nullable Boolean enabled) {
        transactionReplay = enabled;
    }

    /** Returns whether every statement must run on the connection to the leader. */
    public boolean isPinned() {
        return !pins.isEmpty()
                || programs.holdsState()
                || variables.isNearlyFull()
                || variables.autoIsNull()
                || inTransaction()
                || !transaction.isAutocommit();
    }

    /** Returns whether the connection to the leader holds state that cannot be restored on another connection. */
    boolean hasIrreplaceableState() {
        return variables.overflowed() || programs.holdsState() || pins.isIrreplaceable();
    }

    /**
     * Returns whether the backends hold no state that this session needs, apart from its {@link #insertIdUnknown insert
     * id}. Stored procedures and functions may leave state that the proxy cannot detect.
     */
    public boolean isMultiplexable() {
        return isClean() && !peerSetting && !prepared.hasLongDataAtEngine();
    }

    /**
     * Returns whether the backends can be reused after the session ends: a reset clears all their state, and they hold
     * no locks in the meantime.
     */
    public boolean isClean() {
        return !isPinned() && !hiddenState && !holdsLeaderConnection();
    }

    /** Records that the engine may hold session state that the proxy cannot detect. */
    public void markHiddenState() {
        hiddenState = true;
    }

    /**
     * Records that the forwarding proxy relies on a variable set on this backend, so the backend must not be released.
     */
    public void markPeerSetting() {
        peerSetting = true;
    }

    public Warnings warnings() {
        return warnings;
    }

    /** Returns whether only the connection to the leader knows the current {@code LAST_INSERT_ID()}. */
    public boolean insertIdUnknown() {
        return insertIdUnknown;
    }

    /** Records that the engine generated an id, which may or may not be the new {@code LAST_INSERT_ID()}. */
    public void onInsertIdGenerated() {
        insertIdUnknown = true;
        lost.insertIdReplaced();
    }

    /** Records that the engine may have generated an id without reporting it. */
    public void invalidateInsertId() {
        insertIdUnknown = true;
    }

    /** Records the {@code LAST_INSERT_ID()} that the engine has reported. */
    public void recordInsertId(String id) {
        insertIdUnknown = false;
        variables.insertId(id);
    }

    /** Returns readable labels for the reasons that currently pin the session to the leader. */
    public Set<String> pinReasons() {
        Set<String> reasons = new TreeSet<>();
        pins.addLabelsTo(reasons);
        if (programs.holdsState()) {
            reasons.add(StateKind.ROUTINE.label());
        }
        if (variables.isNearlyFull()) {
            reasons.add("many_settings");
        }
        if (variables.autoIsNull()) {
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

    /** Adds the pins of {@code statement} before it runs, because it may leave state even if it fails halfway. */
    public void beginStatement(Statement statement, ProxyMetrics metrics) {
        pins.beginStatement();
        if (statement.changesRows() || statement.callsRoutine()) {
            lost.sequenceValuesReplaced();
        }
        for (SessionPin pin : statement.addsPins()) {
            if (pin.reason() == StateKind.ROUTINE) {
                hiddenState = true;
            } else {
                pins.add(pin, metrics);
            }
        }
    }

    /** Returns whether a backslash in a string escapes the next character. */
    public boolean backslashEscapes() {
        return !lastStatus().has(StatusFlag.NO_BACKSLASH_ESCAPES);
    }

    /** Returns which session changes the client wants to have reported. */
    public TrackedChanges tracked() {
        return tracked;
    }

    /**
     * The session changes that an engine reported for a command.
     *
     * @param variables the new values, by lower-case name
     * @param stateChanged whether the engine reported a state change, which may concern these variables or other state
     * @param explained whether the state change may have a cause other than the executed statement
     */
    public record ReportedChanges(Map<String, String> variables, boolean stateChanged, boolean explained) {
        public static final ReportedChanges NOTHING = new ReportedChanges(Map.of(), false, false);
    }

    public ProgramState programs() {
        return programs;
    }

    public PreparedStatements prepared() {
        return prepared;
    }

    /** Returns an estimate of the heap that the client's statements, settings and names occupy, in bytes. */
    public long retainedBytes() {
        return prepared.retainedBytes() + variables.retainedBytes() + pins.retainedBytes() + warnings.retainedBytes();
    }

    /** Releases the prepared statements when the session is closed or reset. */
    public void discard() {
        prepared.clear();
    }

    /** Records that the connection to the leader was lost, together with the state that only this connection held. */
    public void onWriterLost() {
        lost.add(inTransaction(), hasIrreplaceableState(), hiddenState, insertIdUnknown);
        if (insertIdUnknown) {
            insertIdUnknown = false;

            variables.clearInsertId();
        }
        transaction.onTransactionEnded();
    }

    @Nullable
    public ConnectionRole lastRole() {
        return lastRole;
    }

    /** Records that a command goes to the backend with {@code role}. A prepare does not replace {@code ROW_COUNT()}. */
    public void onCommandSent(ConnectionRole role, boolean prepares) {
        rowCountLost = prepares && !knowsRowCount(role);
        lastRole = role;
    }

    /** Records that the backend with {@code role} is new, or has otherwise lost the results of earlier statements. */
    public void forgetResults(ConnectionRole role) {
        warnings.forget(role);
        forgetCounts(role);
    }

    /** Records that a query of the proxy replaces {@code ROW_COUNT()} and {@code FOUND_ROWS()} on a backend. */
    public void forgetCounts(ConnectionRole role) {
        rowCountLost |= role == lastRole;
        lastSelectLost |= role == selectRole;
    }

    /** Records that the proxy itself has answered a command, so that no backend has its {@code ROW_COUNT()}. */
    public void forgetRowCount() {
        rowCountLost = true;
    }

    /** Returns whether the backend with {@code role} has the {@code ROW_COUNT()} of the session. */
    public boolean knowsRowCount(ConnectionRole role) {
        return (lastRole == null || role == lastRole) && !rowCountLost;
    }

    /** Returns whether the backend with {@code role} has the {@code FOUND_ROWS()} of the session. */
    public boolean knowsLastSelect(ConnectionRole role) {
        return selectRole == null || (role == selectRole && !lastSelectLost);
    }

    /**
     * Returns whether the last result came from this follower's engine, which is the only one that knows its
     * {@code FOUND_ROWS()}.
     */
    public boolean selectedLocally() {
        return selectRole == ConnectionRole.READER && !lastSelectLost;
    }

    public void recordSelect(ConnectionRole role) {
        selectRole = role;
        lastSelectLost = false;
    }

    public BinlogSettings binlog() {
        return binlog;
    }

    public void binlog(BinlogSettings settings) {
        binlog = settings;
    }
}
