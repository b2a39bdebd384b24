package io.shareddb.proxy.mysql.execution;

import io.shareddb.engine.mysql.flavor.SessionDialect;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.programs.ProgramState;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.state.TrackedChanges;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * Records the session variables that a command has set, so that they can be replayed on other backends. The values come
 * from the statement text, from the engine's session tracking, or else from a query. Event loop only.
 */
final class SessionVariableTracker {
    /** The setting name of {@code SET NAMES}. The engine reports all variables that it sets except the collation. */
    private static final String NAMES = "names";

    private static final String COLLATION = "collation_connection";
    /** The setting name of {@code SET SESSION TRANSACTION ISOLATION LEVEL}. The engine reports the value. */
    private static final String ISOLATION = "tx";
    /** The setting name of {@code SET SESSION TRANSACTION READ ONLY} and {@code READ WRITE}. */
    private static final String ACCESS_MODE = "tx access";

    /** The setting name of {@code SET GLOBAL}, which does not change the session. */
    private static final String GLOBALS = "global";

    /** The key under which all {@code session_track_*} variables are recorded. */
    private static final String TRACKERS = "SESSION_TRACK";

    private static final Pattern VARIABLE = Pattern.compile("(?!tx$)[a-z0-9_]+");

    private final Session session;
    private final SessionState state;
    private final Backend backend;
    private final Runnable then;
    private final Deque<String> unknown = new ArrayDeque<>(2);
    private final Deque<String> locks = new ArrayDeque<>(0);
    private final Deque<String> cleanup = new ArrayDeque<>(0);
    private boolean trackersChanged;

    /**
     * Creates a tracker for one completed command.
     *
     * @param then called when tracking is complete, possibly before {@link #keep} returns
     */
    SessionVariableTracker(Session session, InFlightCommand done, Runnable then) {
        this.session = session;
        this.state = session.state();
        this.backend = done.backend();
        this.then = then;
    }

    /** Starts tracking the effects of the completed command. */
    void keep(InFlightCommand done) {
        Request request = done.request();
        Statement statement = request.statement();
        boolean upToDate = isUpToDate();
        if (done.failed()) {
            done.reported().variables().keySet().forEach(this::mustAsk); // These variables were set before the failure.
            if (statement.computes()) { // An earlier statement in the same query may have set them.
                statement.settings().forEach(this::mustAsk);
            }
        } else if (!request.sql().isEmpty()) {
            state.journal().add(statement.detail(), request.sql(), statement.target() == Target.LEADER);
        } else {
            noteReported(done.reported(), statement);
        }
        staysUpToDate(upToDate);
        if (!done.failed()) {
            state.pins().clear(statement);
        }
        locks.addAll(state.pins().locksAfter(statement));
        if (done.interrupted()) {
            cleanup.addAll(request.cleanup());
        }
        if (done.failed()
                && backend.route().link() == ConnectionRole.WRITER
                && (state.inTransaction()
                        || !state.lastStatus().has(StatusFlag.AUTOCOMMIT)
                        || (statement.mayCommit(true) && statement.pins()))) {
            settleTransaction(done);
        } else if (done.failed()
                && !backend.route().local()
                && statement.mayCommit(state.inTransaction())
                && session.links().has(backend)) {
            // Non-transactional tables keep the writes of a failed statement.
            askLeaderForSeq().thenRun(() -> settlePrograms(done));
        } else {
            settlePrograms(done);
        }
    }

    /**
     * Fetches the status flags, which an error packet lacks. The error number does not show whether a transaction is
     * open.
     */
    private void settleTransaction(InFlightCommand done) {
        if (!session.links().has(backend)) {
            lost();
            next();
            return;
        }
        session.client().active(); // The backend must not be released in the meantime.
        (backend.route().local() ? InternalQuery.ping(backend) : askLeaderForSeq()).thenAccept(answer -> {
            if (answer.error().isPresent()) {
                lost();
            } else {
                state.answered(ConnectionRole.WRITER, answer.status());
            }
            settlePrograms(done);
        });
    }

    /**
     * Fetches the leader's sequence number, because later reads must see anything that the statement committed before
     * it failed.
     */
    private CompletionStage<InternalQuery.Answer> askLeaderForSeq() {
        session.client().active();
        return InternalQuery.run(backend, "SELECT @@" + TrackedChanges.SEQ).thenApply(answer -> {
            answer.value().map(Long::parseLong).ifPresent(session::seen);
            return answer;
        });
    }

    private void settlePrograms(InFlightCommand done) {
        ProgramState programs = state.programs();
        Statement statement = done.request().statement();
        if (backend.route().local() && backend.route().link() == ConnectionRole.WRITER && programs.mayChange()) {
            boolean maySet = done.failed() || done.reported().stateChanged();
            programs.settleHere(
                    session.context().cluster().programs().orElseThrow(),
                    backend.threadId(),
                    backend.channel(),
                    maySet,
                    this::settled);
        } else if (!backend.route().local() && programs.mustAsk(statement, done.failed())) {
            askLeaderForPrograms();
        } else {
            next();
        }
    }

    private void askLeaderForPrograms() {
        if (!session.links().has(backend)) {
            settled();
            return;
        }
        session.client().active(); // The backend must not be released in the meantime.
        InternalQuery.run(backend, ProgramState.QUESTION).thenAccept(answer -> {
            answer.value().ifPresent(state.programs()::told);
            settled();
        });
    }

    private void settled() {
        if (state.programs().isHeld() && !session.links().has(backend)) {
            lost();
        }
        next();
    }

    private boolean isUpToDate() {
        return backend.journalVersion() == state.journal().version();
    }

    private void staysUpToDate(boolean was) {
        if (was) {
            backend.journalVersion(state.journal().version());
        }
    }

    private void noteReported(SessionState.Reported reported, Statement statement) {
        boolean sets = statement.kind() == Kind.SET || statement.computes();
        if (!sets && !reported.stateChanged() && reported.variables().isEmpty()) {
            return; // This is the common case.
        }
        Set<String> needed = needed();
        for (Map.Entry<String, String> variable : reported.variables().entrySet()) {
            if (sets && needed.contains(variable.getKey()) && !TrackedChanges.isAbout(variable.getKey())) {
                note(variable.getKey(), Optional.of(variable.getValue()), false);
            } else {
                // Query the value: SET STATEMENT reports values that no longer apply, and reports do not say whether a
                // value is numeric.
                mustAsk(variable.getKey());
            }
        }
        if (sets) {
            for (String name : statement.settings()) {
                if (!reported.variables().containsKey(name)) {
                    mustAsk(name);
                }
            }
        }
        boolean byTrigger = statement.changesRows() && !reported.explained();
        if (reported.stateChanged() && !statement.hasOwnSettings() && (statement.callsRoutine() || byTrigger)) {
            state.pins().changedByRoutine(session.context().metrics());
        }
    }

    private void mustAsk(String setting) {
        if (setting.equals(GLOBALS)) {
            return;
        }
        if (session.isPeer()) {
            // The forwarding proxy queries the value and relies on it staying set on this backend.
            state.leavesUnseenSetting();
            return;
        }
        if (setting.equals(NAMES)) {
            unknown.add(COLLATION);
        } else if (setting.equals(ACCESS_MODE)) {
            unknown.add(session.context().engine().isMariaDb() ? "tx_read_only" : "transaction_read_only");
        } else if (VARIABLE.matcher(setting).matches()) {
            unknown.add(setting);
        } else if (!setting.equals(ISOLATION)) {
            cannotRepeat();
        }
    }

    private void cannotRepeat() {
        state.pins().cannotRepeatSetting(session.context().metrics());
    }

    private void note(String variable, Optional<String> value, boolean number) {
        if (!state.journal().addValue(variable, value, number)) {
            cannotRepeat();
        }
    }

    /**
     * Runs the next pending step: queries a variable or a lock, runs a cleanup statement, restores session tracking, or
     * finishes.
     */
    private void next() {
        String variable = unknown.poll();
        String lock = variable == null ? locks.poll() : null;
        if (variable != null) {
            ask(variable);
        } else if (lock != null) {
            askForLock(lock);
        } else if (!cleanup.isEmpty() && session.links().has(backend)) {
            state.leavesUnseen(); // The backend must not be released in the meantime.
            InternalQuery.run(backend, cleanup.remove()).thenRun(this::next);
        } else if (trackersChanged) {
            trackersChanged = false;
            trackAgain();
        } else {
            then.run();
        }
    }

    private void ask(String variable) {
        if (!session.links().has(backend)) {
            lost();
            next();
            return;
        }
        InternalQuery.run(backend, "SELECT @@SESSION." + variable + " LIMIT 1").thenAccept(answer -> {
            if (answer.isLost()) {
                lost();
            } else if (answer.error().filter(ProxyErrors::isNoSessionVariable).isPresent()) {
                next(); // Nothing was set: the engine skipped an executable comment meant for another engine.
                return;
            } else if (answer.error().isPresent()) {
                cannotRepeat();
            } else if (TrackedChanges.isAbout(variable)) {
                trackersChanged = true;
                state.tracked().set(variable, answer.value().orElse(""), needed());
            } else {
                boolean upToDate = isUpToDate();
                note(variable, answer.value(), answer.number());
                staysUpToDate(upToDate);
            }
            next();
        });
    }

    private void askForLock(String name) {
        if (!session.links().has(backend)) {
            next(); // The lock was lost with the backend, and the session will be notified of that.
            return;
        }
        InternalQuery.run(backend, "SELECT IS_USED_LOCK('" + name + "') <=> CONNECTION_ID()")
                .thenAccept(answer -> {
                    if (answer.value().filter("0"::equals).isPresent()) {
                        state.pins().lockIsFree(name);
                    }
                    next();
                });
    }

    /** Records that the backend was lost before the new values could be read. */
    private void lost() {
        unknown.clear();
        state.lost().settingLost();
    }

    /** Returns the variables that the engine must report for the proxy's own use. */
    private Set<String> needed() {
        return dialect().map(SessionDialect::trackedVariables).orElse(Set.of());
    }

    private Optional<SessionDialect> dialect() {
        return session.context().engine().last().map(engine -> engine.family().sessions());
    }

    private void trackAgain() {
        Optional<SessionDialect> dialect = dialect();
        if (dialect.isEmpty()) {
            cannotRepeat();
            next();
            return;
        }
        String sql = dialect.get().setup(state.tracked().variables());
        boolean upToDate = isUpToDate();
        state.journal().add(TRACKERS, sql, false);
        if (!session.links().has(backend)) {
            next();
            return;
        }
        InternalQuery.run(backend, sql).thenAccept(answer -> {
            if (answer.error().isEmpty()) {
                staysUpToDate(upToDate);
            }
            next();
        });
    }
}
