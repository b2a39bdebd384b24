package io.shareddb.proxy.mysql.execution;

import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionSettings;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a backend up to date before a command runs on it. It replays the session's settings, prepares the statement,
 * and waits for the transactions that a read must see. Runs one step at a time. Event loop only.
 */
final class SessionSync {
    private static final Logger log = LoggerFactory.getLogger(SessionSync.class);

    private final ReadGate readGate;
    private final Execution.StepListener listener;

    SessionSync(ReadGate readGate, Execution.StepListener listener) {
        this.readGate = readGate;
        this.listener = listener;
    }

    /** Starts the next step, or returns false if no step is left. */
    boolean startNextStep(Backend backend, Execution execution, SessionState state) {
        Request request = execution.request();
        if (request.isContinuation()) {
            return false;
        }
        if (backend.hasPreamble() && !request.allowsPreamble()) {
            InternalQuery.ping(backend).thenAccept(response -> response.error()
                    .ifPresentOrElse(error -> onStepFailed(backend, execution, response), listener::stepCompleted));
            return true;
        }
        SessionSettings settings = state.variables();
        boolean writer = backend.route().role() == ConnectionRole.WRITER;
        List<SessionSettings.Entry> missing = settings.entriesAfter(backend.variablesVersion(), writer);
        String database = missingDatabase(backend, execution, settings);
        // An internal query would become the last statement.
        boolean refersToLastStatement = request.statement().target() == Target.LAST;
        boolean noTables = request.statement().target() == Target.NO_TABLES
                || request.statement().kind() == Kind.SET;
        boolean dependsOnData = request.readsRows() || request.statement().kind() == Kind.USE;
        boolean mustWait = (!database.isEmpty() && !noTables) || (dependsOnData && !refersToLastStatement);
        if (!writer && mustWait && readGate.startNextStep(backend, execution, state)) {
            return true;
        }
        if (!missing.isEmpty()) {
            replay(backend, execution, state, missing.get(0));
            return true;
        }
        backend.variablesVersion(settings.version());
        if (!database.isEmpty()) {
            selectDatabase(backend, execution, database, settings);
            return true;
        }
        PreparedStatement prepared = request.prepared();
        if (prepared != null
                && backend.serverStatement(prepared.id()) == null
                && !prepared.keepsMeaning(settings.parserSettings())) {
            listener.stepFailed(ProxyErrors.mustPrepareAgain());
            return true;
        }
        return prepared != null && startNextStep(backend, execution, prepared);
    }

    /**
     * Returns the database that the backend must select first, or an empty string for none. This is the session's
     * default database or, to prepare a statement, the default database at the time when the client prepared it.
     */
    private static String missingDatabase(Backend backend, Execution execution, SessionSettings settings) {
        Request request = execution.request();
        if (execution.isDatabaseUnavailable() && backend.database().isEmpty()) {
            return "";
        }
        PreparedStatement prepared = request.prepared();
        String preparedDatabase =
                prepared == null || backend.serverStatement(prepared.id()) != null ? "" : prepared.database();
        String required = preparedDatabase.isEmpty() ? settings.database() : preparedDatabase;
        boolean alreadySelected =
                required.equals(backend.database()) || request.statement().kind() == Kind.USE;
        return alreadySelected ? "" : required;
    }

    /**
     * Selects the database. Unlike other settings, this can fail because the database has not been replicated to the
     * engine yet.
     */
    private void selectDatabase(Backend backend, Execution execution, String database, SessionSettings settings) {
        if (settings.database().isEmpty()) {
            listener.stepFailed(ProxyErrors.noDatabase()); // A selected database cannot be deselected.
            return;
        }
        InternalQuery.use(backend, database).thenAccept(response -> {
            if (response.error().isEmpty()) {
                backend.database(database);
                listener.stepCompleted();
            } else if (backend.route().role() == ConnectionRole.WRITER
                    && backend.database().isEmpty()
                    && !(execution.request() instanceof Request.Login)
                    && ProxyErrors.isDatabaseUnavailable(response.error().get())) {
                execution.markDatabaseUnavailable();
                listener.stepCompleted();
            } else {
                onStepFailed(backend, execution, response);
            }
        });
    }

    /** Handles a failed step. If a reader rejected the step, the request is rerouted to the leader. */
    private void onStepFailed(Backend backend, Execution execution, InternalQuery.Result response) {
        if (failIfConnectionLost(response)) {
            return;
        }
        if (!response.isLost() && backend.route().role() == ConnectionRole.WRITER) {
            listener.stepFailed(response.error().orElseThrow());
            return;
        }
        if (!response.isLost()) {
            // The object may not be replicated here yet. The next command tries locally again.
            execution.requireLeader();
        }
        listener.stepCompleted();
    }

    /**
     * Fails the command if the connection was lost during a step. The replayed statement may have crashed the engine,
     * so it must not be sent to another one.
     *
     * @return whether the client receives an error
     */
    private boolean failIfConnectionLost(InternalQuery.Result response) {
        boolean connectionLost =
                response.error().filter(ProxyErrors::isConnectionLost).isPresent();
        if (connectionLost) {
            listener.stepFailed(ProxyErrors.connectionLost());
        }
        return connectionLost;
    }

    private boolean startNextStep(Backend backend, Execution execution, PreparedStatement prepared) {
        Backend.ServerStatement serverStatement = backend.serverStatement(prepared.id());
        if (serverStatement == null) {
            byte[] sql = prepared.sql();
            if (sql == null) {
                throw new IllegalStateException("cannot prepare the statement again: its SQL was too long to retain");
            }
            InternalQuery.prepare(backend, sql).thenAccept(response -> {
                if (response.error().isEmpty()) {
                    backend.addStatement(prepared.id(), response.statementId());
                    listener.stepCompleted();
                } else {
                    onStepFailed(backend, execution, response);
                }
            });
            return true;
        }
        if (prepared.hasBufferedLongData() && execution.longDataSentTo() != backend) {
            prepared.sendBufferedLongData(backend, serverStatement.id());
            execution.longDataSentTo(backend);
        }
        return false;
    }

    /** Replays a session setting on a backend that lacks it. No command runs on that backend without the setting. */
    private void replay(Backend backend, Execution execution, SessionState state, SessionSettings.Entry entry) {
        InternalQuery.run(backend, entry.sql()).thenAccept(response -> {
            if (failIfConnectionLost(response)) {
                return;
            }
            ErrPacket error = response.error().orElse(null);
            // With an expired password, the session can only change its password.
            if (error == null || ProxyErrors.isPasswordExpired(error)) {
                backend.variablesVersion(entry.version());
            } else if (response.isLost()) {
                var unused = backend.channel().close();
            } else if (backend.route().role() == ConnectionRole.READER) {
                execution.requireLeader();
            } else {
                log.info(
                        "closing a session, because its variable {} cannot be restored: {}",
                        String.join(",", entry.names()),
                        error.message());
                state.lost().add(StateKind.SETTING);
            }
            listener.stepCompleted();
        });
    }
}
