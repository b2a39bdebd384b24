package io.shareddb.proxy.mysql.execution;

import io.shareddb.engine.mysql.flavor.SessionDialect;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.programs.ProgramState;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Effect;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.state.TrackedChanges;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * Records the session variables that a command has set, so that they can be replayed on other backends. The values come
 * from the statement text, from the engine's session tracking, or else from a deferred query. Event loop only.
 */
final class SessionVariableTracker {

    /** The key under which all {@code session_track_*} variables are recorded. */
    private static final List<String> TRACKERS = List.of("session_track");

    private static final Pattern VARIABLE = Pattern.compile("[a-z0-9_]+");

    private static final Pattern SET_ROLE = Pattern.compile("(?i)\\s*+SET\\s++ROLE\\b[^;]*+;?\\s*+");

    private final Session session;
    private final SessionState state;
    private final Backend backend;
    private final Runnable onComplete;
    private final Deque<String> cleanup = new ArrayDeque<>(0);
    private final boolean failed;
    private boolean trackersChanged;

    /**
     * Creates a tracker for one completed command.
     *
     * @param onComplete called when tracking is complete, possibly before {@link #track} returns
     */
    SessionVariableTracker(Session session, ResponseListener response, Runnable onComplete) {
        this.session = session;
        this.state = session.state();
        this.backend = response.backend();
        this.onComplete = onComplete;
        this.failed = response.failed();
    }

    /** Starts tracking the effects of the completed command. */
    void track(ResponseListener response) {
        ClientCommand request = response.request();
        Statement statement = request.statement();
        boolean upToDate = isUpToDate();
        if (response.warned() || response.failed()) {
            state.variables().onWarning();
        }
        if (response.failed()) {
            // These variables were set before the failure.
            response.reported().variables().keySet().forEach(this::scheduleQuery);
            if (statement.setsComputedValues()) { // An earlier statement in the same query may have set them.
                scheduleQueries(statement, Set.of());
            }
        } else if (!request.replaySql().isEmpty()) {
            state.variables().add(statement.settingNames(), request.replaySql(), statement.target() == Target.LEADER);
        } else {
            recordReported(response.reported(), statement);
        }
        markUpToDateIf(upToDate);
        if (!response.failed()) {
            state.pins().removeReleasedBy(statement);
            if (statement.mayPin() && SET_ROLE.matcher(request.executedText()).matches()) {
                state.roleStatement(request.executedText());
            }
        }
        for (String name : state.pins().locksToVerify(statement)) {
            state.deferred()
                    .add(
                            backend,
                            "IS_USED_LOCK('" + name + "') <=> CONNECTION_ID()",
                            result -> result.value()
                                    .filter("0"::equals)
                                    .ifPresent(free -> state.pins().removeLock(name)));
        }
        if (response.interrupted() || (response.failed() && request.cleansUpAfterAnyError())) {
            cleanup.addAll(request.cleanup());
        }
        if (response.failed()
                && backend.route().role() == ConnectionRole.WRITER
                && (state.inTransaction()
                        || !state.lastStatus().has(StatusFlag.AUTOCOMMIT)
                        || (statement.mayCommit(true) && statement.mayPin()))) {
            refreshTransactionStatus(response);
        } else if (response.failed()
                && !backend.route().local()
                && statement.mayCommit(state.inTransaction())
                && session.backends().contains(backend)) {
            // Non-transactional tables keep the writes of a failed statement.
            fetchLeaderSeq().thenRun(() -> refreshProgramState(response));
        } else {
            refreshProgramState(response);
        }
    }

    /**
     * Fetches the status flags, which an error packet lacks. The error number does not show whether a transaction is
     * open.
     */
    private void refreshTransactionStatus(ResponseListener response) {
        if (!session.backends().contains(backend)) {
            onStatusLost(response);
            runNextStep();
            return;
        }
        session.client().recordActivity(); // The backend must not be released in the meantime.
        (backend.route().local() ? InternalQuery.ping(backend) : fetchLeaderSeq()).thenAccept(result -> {
            if (result.error().isPresent()) {
                onStatusLost(response);
            } else {
                state.onResponse(ConnectionRole.WRITER, result.status());
            }
            refreshProgramState(response);
        });
    }

    /**
     * Fetches the leader's sequence number, because later reads must see anything that the statement committed before
     * it failed.
     */
    private CompletionStage<InternalQuery.Result> fetchLeaderSeq() {
        session.client().recordActivity();
        return InternalQuery.askProxy(backend, "SELECT @@" + TrackedChanges.SEQ).thenApply(result -> {
            result.value().map(Long::parseLong).ifPresent(session::recordSeen);
            return result;
        });
    }

    private void refreshProgramState(ResponseListener response) {
        ProgramState programs = state.programs();
        Statement statement = response.request().statement();
        if (backend.route().local() && backend.route().role() == ConnectionRole.WRITER && programs.mayChange()) {
            boolean maySet = response.failed() || response.reported().stateChanged();
            programs.refreshLocally(
                    session.clusterAccess().programs().orElseThrow(),
                    backend.threadId(),
                    backend.channel(),
                    maySet,
                    this::onProgramStateRefreshed);
        } else if (!backend.route().local() && programs.mustQueryLeader(statement, response.failed())) {
            fetchLeaderProgramState();
        } else {
            runNextStep();
        }
    }

    private void fetchLeaderProgramState() {
        state.programs().onChangeAnnounced();
        if (!backend.isOpen()) {
            onProgramStateRefreshed();
            return;
        }
        session.client().recordActivity(); // The backend must not be released in the meantime.
        InternalQuery.askProxy(backend, ProgramState.STATE_QUERY).thenAccept(result -> {
            result.value().ifPresent(state.programs()::onLeaderResponse);
            onProgramStateRefreshed();
        });
    }

    private void onProgramStateRefreshed() {
        if (state.programs().holdsState() && !session.backends().contains(backend)) {
            state.lost().add(StateKind.ROUTINE);
        }
        runNextStep();
    }

    private boolean isUpToDate() {
        return backend.variablesVersion() == state.variables().version();
    }

    private void markUpToDateIf(boolean wasUpToDate) {
        if (wasUpToDate) {
            backend.variablesVersion(state.variables().version());
        }
    }

    private void recordReported(SessionState.ReportedChanges reported, Statement statement) {
        boolean setsVariables = statement.kind() == Kind.SET || statement.setsComputedValues();
        if (!setsVariables && !reported.stateChanged() && reported.variables().isEmpty()) {
            return; // This is the common case.
        }
        Set<String> required = requiredVariables();
        for (Map.Entry<String, String> variable : reported.variables().entrySet()) {
            if (setsVariables
                    && required.contains(variable.getKey())
                    && !TrackedChanges.isTrackingVariable(variable.getKey())) {
                recordValue(variable.getKey(), Optional.of(variable.getValue()), false);
            } else {
                // Query the value: SET STATEMENT reports values that no longer apply, and reports do not say whether a
                // value is numeric.
                scheduleQuery(variable.getKey());
            }
        }
        if (setsVariables) {
            scheduleQueries(statement, reported.variables().keySet());
        }
        boolean byTrigger = statement.changesRows() && !reported.explained();
        // The definitions of the programs decide where the report proves nothing.
        boolean inconclusive = statement.hasOwnSettings()
                || (reported.leftDatabase()
                        && session.clusterAccess().programs().isPresent());
        if (reported.stateChanged() && !inconclusive && (statement.callsRoutine() || byTrigger)) {
            state.pins().add(SessionPin.of(StateKind.ROUTINE), session.metrics());
        }
    }

    /** Schedules queries for the session variables that {@code statement} sets and the engine has not reported. */
    private void scheduleQueries(Statement statement, Set<String> reported) {
        for (String variable : statement.variables()) {
            if (!reported.contains(variable)) {
                scheduleQuery(variable);
            }
        }
        if (statement.has(Effect.SETS_CHARSET)) {
            scheduleQuery("collation_connection"); // The engine reports the character sets, but not the collation.
        }
        if (statement.has(Effect.SETS_ACCESS_MODE)) {
            scheduleQuery(session.engine().isMariaDb() ? "tx_read_only" : "transaction_read_only");
        }
    }

    private void scheduleQuery(String variable) {
        boolean tracker = TrackedChanges.isTrackingVariable(variable);
        if (tracker && session.isPeer()) {
            // The forwarding proxy queries the value later, so this backend must keep it.
            state.markPeerSetting();
        } else if (VARIABLE.matcher(variable).matches()) {
            trackersChanged |= tracker;
            state.deferred().add(backend, "@@SESSION." + variable, result -> onVariableRead(variable, result));
        } else {
            markNotReplayable();
        }
    }

    /** Pins the session to the leader. A setting that a reader has accepted would be missing there, so it is lost. */
    private void markNotReplayable() {
        if (failed || backend.route().role() == ConnectionRole.WRITER) {
            state.pins().add(SessionPin.of(StateKind.SETTING), session.metrics());
        } else {
            state.lost().add(StateKind.SETTING);
        }
    }

    private void recordValue(String variable, Optional<String> value, boolean numeric) {
        if (!state.variables().addValue(variable, value, numeric)) {
            markNotReplayable();
        }
    }

    /** Runs the statements that cannot wait: a cleanup releases locks, and the commit gate needs session tracking. */
    private void runNextStep() {
        if (!cleanup.isEmpty() && backend.isOpen()) {
            state.markHiddenState(); // The backend must not be released in the meantime.
            InternalQuery.run(backend, cleanup.remove()).thenRun(this::runNextStep);
        } else if (trackersChanged) {
            trackersChanged = false;
            state.deferred().readAll().thenRun(this::restoreTracking);
        } else {
            onComplete.run();
        }
    }

    private void onVariableRead(String variable, InternalQuery.Result result) {
        if (result.isLost()) {
            state.lost().add(StateKind.SETTING);
        } else if (result.error().isPresent()) {
            onVariableUnreadable(result.error().get());
        } else if (TrackedChanges.isTrackingVariable(variable)) {
            String value = result.value().orElse("");
            // After a failure, the engine may still have the proxy's value.
            if (!failed || !TrackedChanges.isProxyValue(variable, value, requiredVariables())) {
                state.tracked().set(variable, value);
            }
        } else {
            boolean upToDate = isUpToDate();
            recordValue(variable, result.value(), result.numeric());
            markUpToDateIf(upToDate);
        }
    }

    private void onVariableUnreadable(ErrPacket error) {
        if (ProxyErrors.isPasswordExpired(error)) { // The session must survive, so that it can change its password.
            state.pins().add(SessionPin.of(StateKind.SETTING), session.metrics());
        } else if (!ProxyErrors.isNoSessionVariable(
                error)) { // An executable comment may name another engine's variable.
            markNotReplayable();
        }
    }

    /** Reports a rollback only if the failed statement cannot have committed the transaction. */
    private void onStatusLost(ResponseListener response) {
        state.lost()
                .add(
                        response.request().statement().mayCommit(true)
                                ? StateKind.UNKNOWN_STATEMENT
                                : StateKind.TRANSACTION);
        var _ = backend.channel().close();
    }

    /** Returns the variables that the engine must report for the proxy's own use. */
    private Set<String> requiredVariables() {
        return dialect().map(SessionDialect::trackedVariables).orElse(Set.of());
    }

    private Optional<SessionDialect> dialect() {
        return session.engine().lastKnown().map(engine -> engine.flavor().sessions());
    }

    private void restoreTracking() {
        Optional<SessionDialect> dialect = dialect();
        if (dialect.isEmpty()) {
            markNotReplayable();
            runNextStep();
            return;
        }
        String sql = dialect.get().restoreTracking(state.tracked().variables());
        boolean upToDate = isUpToDate();
        state.variables().add(TRACKERS, sql, false);
        if (!backend.isOpen()) {
            runNextStep();
            return;
        }
        InternalQuery.run(backend, sql).thenAccept(result -> {
            if (result.error().isEmpty()) {
                markUpToDateIf(upToDate);
            }
            runNextStep();
        });
    }
}
