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
 * Notes what a command has set in its session, so that it can be made again on other connections: from its text, from
 * what the engine reported, else by asking the engine. Event loop only.
 */
final class SessionVariableTracker {
    /** {@code SET NAMES} sets these; the engine reports the others. */
    private static final String NAMES = "names";

    private static final String COLLATION = "collation_connection";
    /** {@code SET SESSION TRANSACTION ISOLATION LEVEL}; the engine reports it. */
    private static final String ISOLATION = "tx";
    /** {@code SET SESSION TRANSACTION READ ONLY}, or {@code READ WRITE}. */
    private static final String ACCESS_MODE = "tx access";

    /** {@code SET GLOBAL} leaves nothing in the session. */
    private static final String GLOBALS = "global";

    /** All of {@code session_track_*} in the journal. */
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

    /** @param then called when everything is known, perhaps before {@link #keep} returns */
    SessionVariableTracker(Session session, InFlightCommand done, Runnable then) {
        this.session = session;
        this.state = session.state();
        this.backend = done.backend();
        this.then = then;
    }

    /** Begins. */
    void keep(InFlightCommand done) {
        Request request = done.request();
        Statement statement = request.statement();
        boolean upToDate = isUpToDate();
        if (done.failed()) {
            done.reported().variables().keySet().forEach(this::mustAsk); // set before the part that failed
            if (statement.computes()) { // the first of several may have set it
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
            askLeaderForSeq().thenRun(() -> settlePrograms(done)); // tables without transactions keep what it wrote
        } else {
            settlePrograms(done);
        }
    }

    /** Asks for the status flags, which an error lacks. Its number does not tell whether a transaction is open. */
    private void settleTransaction(InFlightCommand done) {
        if (!session.links().has(backend)) {
            lost();
            next();
            return;
        }
        session.client().active(); // the connection must not be given back meanwhile
        (backend.route().local() ? InternalQuery.ping(backend) : askLeaderForSeq()).thenAccept(answer -> {
            if (answer.error().isPresent()) {
                lost();
            } else {
                state.answered(ConnectionRole.WRITER, answer.status());
            }
            settlePrograms(done);
        });
    }

    /** Reads have to see what a statement committed before it failed. */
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
        session.client().active(); // the connection must not be given back meanwhile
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
            return; // nearly always
        }
        Set<String> needed = needed();
        for (Map.Entry<String, String> variable : reported.variables().entrySet()) {
            if (sets && needed.contains(variable.getKey()) && !TrackedChanges.isAbout(variable.getKey())) {
                note(variable.getKey(), Optional.of(variable.getValue()), false);
            } else {
                // SET STATEMENT reports what has ended with it, and no report says whether a value is a number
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
            state.leavesUnseenSetting(); // its client's proxy asks, and thinks that it stays set here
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

    /** Asks for one more, or makes the engine report again what the proxy needs, or ends. */
    private void next() {
        String variable = unknown.poll();
        String lock = variable == null ? locks.poll() : null;
        if (variable != null) {
            ask(variable);
        } else if (lock != null) {
            askForLock(lock);
        } else if (!cleanup.isEmpty() && session.links().has(backend)) {
            state.leavesUnseen(); // the connection must not be given back meanwhile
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
                next(); // nothing was set: the engine passed over a comment for another one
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
            next(); // it went with the connection, which the session will be told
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

    /** What was set went with the connection before anybody could ask. */
    private void lost() {
        unknown.clear();
        state.lost().settingLost();
    }

    /** What the engine has to report for the proxy itself. */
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
