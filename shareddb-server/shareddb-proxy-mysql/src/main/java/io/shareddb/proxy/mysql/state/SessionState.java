package io.shareddb.proxy.mysql.state;

import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.engine.spi.AccountLimits;
import io.shareddb.protocol.capability.CharacterSet;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.programs.ProgramState;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state that the proxy keeps for a session between commands. Event loop only. */
public final class SessionState {
    private static final String INSERT_ID = "CAST(LAST_INSERT_ID() AS BINARY)";
    private static final String USER_VARIABLES = "@";
    private static final String SHOW_WARNINGS = "SHOW WARNINGS";

    private final SessionSettings variables = new SessionSettings();
    private final PreparedStatements prepared = new PreparedStatements();
    private final TrackedChanges tracked = new TrackedChanges();
    private final ProgramState programs = new ProgramState();
    private final TransactionState transaction = new TransactionState();
    private final Pins pins = new Pins(variables);
    private final DeferredBegin deferredBegin = new DeferredBegin(variables);
    private final ReadPosition position = new ReadPosition();
    private final LostState lost = new LostState();
    private final DeferredReads deferred = new DeferredReads();
    private final Set<StateKind> quotedReads = EnumSet.noneOf(StateKind.class);
    private @Nullable TextRow warnings;
    private @Nullable List<TextRow> savedWarnings; // Null until they are read, and empty if that has failed.
    private CharacterSet characterSet = CharacterSet.UTF8;
    private ClientCharset charset = ClientCharset.PLAIN;
    private AccountLimits limits = AccountLimits.NONE;
    private Optional<String> roleStatement = Optional.empty();
    private boolean mayLoadInBulk;
    private boolean hiddenState;
    private boolean knowsConnectionId;
    private boolean showsEngineId;
    private boolean peerSetting;
    private boolean writerRequested;
    private boolean insertIdUnknown;
    private boolean userVariablesUnknown;
    private boolean userVariablesLost; // Matters only once the connection is gone.
    private BinlogSettings binlog = BinlogSettings.NONE;
    private @Nullable ConnectionRole lastRole;
    private @Nullable LoginDefaults loginDefaults;
    private @Nullable Boolean transactionReplay;

    /** Keeps the escape mode of {@code former} after a reset, because drivers escape strings by the status flags. */
    public void assumeDefaults(LoginDefaults former) {
        if (former.sqlMode().contains("NO_BACKSLASH_ESCAPES")) {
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
        tracked.adoptDefaults(defaults);
        ServerStatus flags = defaults.autocommit() ? status : status.without(StatusFlag.AUTOCOMMIT);
        transaction.onResponse(ConnectionRole.WRITER, flags.without(StatusFlag.IN_TRANSACTION));
        if (defaults.value("sql_auto_is_null").matches("1|ON")) {
            variables.addValue("sql_auto_is_null", Optional.of("1"), true);
        }
    }

    /** Records an attempt to open a connection to the leader, and returns whether it is the session's first. */
    public boolean onWriterRequested() {
        boolean first = !writerRequested;
        writerRequested = true;
        return first;
    }

    /** Returns whether the session must occupy one of its account's limited connections on the leader. */
    public boolean holdsLeaderConnection() {
        return limits.concernsLogins() || (loginDefaults != null && loginDefaults.limitsConnections());
    }

    /** Returns whether the account has limits per hour. Only one engine can count the whole cluster's use. */
    public boolean isMetered() {
        return limits == AccountLimits.HOURLY;
    }

    public void limits(AccountLimits ofAccount) {
        limits = ofAccount;
    }

    /** Returns the last {@code SET ROLE} that has succeeded, one character per byte. */
    public Optional<String> roleStatement() {
        return roleStatement;
    }

    public void roleStatement(String sql) {
        roleStatement = Optional.of(sql);
    }

    /** Returns whether a statement that {@link #variables} does not record may have assigned {@code unique_checks}. */
    public boolean mayLoadInBulk() {
        return mayLoadInBulk;
    }

    public void markMayLoadInBulk() {
        mayLoadInBulk = true;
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

    /** Returns whether the session's isolation level is {@code READ UNCOMMITTED}. */
    public boolean readsUncommitted() {
        Boolean chosen = variables.readsUncommitted();
        return chosen != null ? chosen : loginDefaults != null && loginDefaults.readsUncommitted();
    }

    /** Returns whether {@code COMMIT} certainly neither starts another transaction nor ends the session. */
    public boolean commitsPlainly() {
        return isUnchanged("completion_type", "NO_CHAIN");
    }

    /** Returns whether the engine may roll back a transaction because it is idle. */
    public boolean mayExpireTransactions() {
        return !LoginDefaults.TRANSACTION_TIMEOUTS.stream().allMatch(timeout -> isUnchanged(timeout, "0"));
    }

    private boolean isUnchanged(String variable, String usual) {
        return loginDefaults != null
                && (!loginDefaults.variables().contains(variable)
                        || loginDefaults.value(variable).equals(usual))
                && variables.entriesAfter(0, true).stream()
                        .noneMatch(entry -> entry.names().contains(variable));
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
        return !pins.isEmpty() || hasOtherLeaderState();
    }

    private boolean hasOtherLeaderState() {
        return programs.holdsState()
                || variables.isNearlyFull()
                || variables.autoIsNull()
                || inTransaction()
                || !transaction.isAutocommit();
    }

    /**
     * Returns whether the backends hold no state that this session needs, apart from its last insert
     * id. Stored procedures and functions may leave state that the proxy cannot detect.
     */
    public boolean isMultiplexable() {
        return isClean() && !peerSetting && !prepared.hasLongDataAtEngine();
    }

    /** Returns whether the backends hold neither locks nor other state that only they know. */
    public boolean isClean() {
        return pins.isEmpty() && isResettable();
    }

    /** Returns whether the backends can be reused after the session ends, because a reset clears all their state. */
    public boolean isResettable() {
        return pins.areOnlyNamedLocks()
                && !hasOtherLeaderState()
                && !hiddenState
                && !knowsConnectionId // A reset keeps the ID, under which the client may have stored rows.
                && !holdsLeaderConnection();
    }

    /** Returns whether SQL knows this session by the ID of its connection to the leader's engine. */
    public boolean showsEngineId() {
        return showsEngineId;
    }

    /** Makes {@link #showsEngineId} true. The session then ends when it loses that connection. */
    public void showEngineId() {
        showsEngineId = true;
        knowsConnectionId = true;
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

    /** Returns null if the session has no warnings, and otherwise the row that stands for them once they are lost. */
    public @Nullable TextRow warnings() {
        return warnings;
    }

    public void warnings(@Nullable TextRow substitute) {
        warnings = substitute;
        savedWarnings = null;
        deferred.invalidate(SHOW_WARNINGS);
    }

    /** Returns the current warnings if a switchover has saved them, and otherwise an empty list. */
    public List<TextRow> savedWarnings() {
        return savedWarnings == null ? List.of() : savedWarnings;
    }

    /** Adds the warnings to the deferred reads, unless another read would run first and replace them. */
    public void deferWarnings(Backend writer) {
        boolean held = writer.diagnostics().contains(StateKind.WARNINGS) && deferred.isEmpty();
        if (warnings != null && savedWarnings == null && held) {
            deferred.add(
                    writer,
                    SHOW_WARNINGS,
                    () -> InternalQuery.run(writer, SHOW_WARNINGS, SavedWarnings::encode),
                    result -> savedWarnings =
                            result.value().map(SavedWarnings::decode).orElse(List.of()));
        }
    }

    /** Returns the mutable set of the diagnostics that an {@code EXECUTE} of this session may read. */
    public Set<StateKind> quotedReads() {
        return quotedReads;
    }

    public DeferredBegin deferredBegin() {
        return deferredBegin;
    }

    /** Ends a transaction that no engine has opened, as if it had been lost with its connection. */
    public void abandonDeferredBegin() {
        if (deferredBegin.isPending()) {
            deferredBegin.clear();
            lost.add(StateKind.TRANSACTION);
            transaction.onTransactionEnded();
        }
    }

    public DeferredReads deferred() {
        return deferred;
    }

    /** Records that the engine may have changed {@code LAST_INSERT_ID()}. The id in an OK packet need not be it. */
    public void invalidateInsertId() {
        insertIdUnknown = true;
        deferred.invalidate(INSERT_ID);
    }

    /** Returns whether the session has values that only {@code writer} knows. */
    public boolean needsHandover(Backend writer) {
        return insertIdUnknown || hasUnknownUserVariables() || deferred.needs(writer);
    }

    /** A syntax error removes the pins of its statement, so the flag alone is not enough. */
    private boolean hasUnknownUserVariables() {
        return userVariablesUnknown && !pins.variables().isEmpty();
    }

    /** Adds the insert id and the user variables to the deferred reads, because the session leaves {@code writer}. */
    public void deferValues(Backend writer) {
        if (hasUnknownUserVariables()) {
            deferred.add(writer, USER_VARIABLES, () -> UserVariables.read(writer, pins.variables()), result -> {
                userVariablesUnknown = false;
                // A character set such as UTF-16 garbles the assignments.
                Optional<String> assignments = result.value().filter(text -> text.matches("[ -~]+"));
                userVariablesLost = assignments.isEmpty();
                assignments.ifPresent(variables::userVariables);
            });
        }
        if (insertIdUnknown) {
            deferred.add(writer, INSERT_ID, result -> {
                String id = result.value().filter(text -> text.matches("\\d+")).orElse(null);
                insertIdUnknown = false;
                variables.insertId(id);
                if (id == null) {
                    lost.add(StateKind.INSERT_ID);
                } else if (!id.equals("0")) { // Each new connection starts with 0.
                    lost.values().remove(StateKind.INSERT_ID);
                }
            });
        }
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
    public void beginStatement(Statement statement, Supplier<String> sql, ProxyMetrics metrics) {
        pins.beginStatement();
        for (SessionPin pin : statement.addsPins()) {
            if (pin.equals(SessionPin.CONNECTION_ID)) {
                knowsConnectionId = true;
            } else if (pin.reason() == StateKind.ROUTINE) {
                hiddenState = true;
            } else if (pin.reason() == StateKind.INSERT_ID) {
                invalidateInsertId();
            } else if (!pin.equals(SessionPin.RENAMED_TABLE)) {
                pins.add(pin, metrics);
            }
        }
        if (statement.addsPins().contains(SessionPin.RENAMED_TABLE) && pins.mayNameTemporaryTable(sql.get())) {
            pins.add(SessionPin.RENAMED_TABLE, metrics);
        }
        if (!pins.isEmpty() && !pins.variables().isEmpty()) { // EXECUTE can assign without a name.
            userVariablesUnknown = true;
            deferred.invalidate(USER_VARIABLES);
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
     * @param leftDatabase whether a program has run in another database, which always counts as a state change
     */
    public record ReportedChanges(
            Map<String, String> variables, boolean stateChanged, boolean explained, boolean leftDatabase) {
        public static final ReportedChanges NOTHING = new ReportedChanges(Map.of(), false, false, false);
    }

    public ProgramState programs() {
        return programs;
    }

    public PreparedStatements prepared() {
        return prepared;
    }

    /** Returns an estimate of the heap that the client's statements, settings and names occupy, in bytes. */
    public long retainedBytes() {
        return prepared.retainedBytes() + variables.retainedBytes() + pins.retainedBytes();
    }

    /** Releases the prepared statements when the session is closed or reset. */
    public void discard() {
        prepared.clear();
    }

    /** Records that the session has lost or released its connection to the leader, and the state on it. */
    public void onWriterLost(Backend writer) {
        deferWarnings(writer);
        deferValues(writer);
        deferred.onLost(writer);
        pins.addKindsTo(lost);
        if (userVariablesLost) {
            lost.add(StateKind.USER_VARIABLE);
        }
        if (programs.holdsState() || showsEngineId) {
            lost.add(StateKind.ROUTINE);
        }
        if (variables.overflowed() || variables.autoIsNull()) {
            lost.add(StateKind.SETTING);
        }
        if (inTransaction() && !deferredBegin.isPending()) {
            lost.add(StateKind.TRANSACTION);
        }
        if (writer.isMariaDb() && lastRole != null) { // A column's default can use a sequence, without any sign.
            lost.add(StateKind.SEQUENCE_VALUE);
            lost.add(StateKind.LAST_GTID);
        }
        if (!deferredBegin.isPending()) {
            transaction.onTransactionEnded();
        }
    }

    @Nullable
    public ConnectionRole lastRole() {
        return lastRole;
    }

    public void lastRole(ConnectionRole role) {
        lastRole = role;
    }

    public BinlogSettings binlog() {
        return binlog;
    }

    public void binlog(BinlogSettings settings) {
        binlog = settings;
    }
}
