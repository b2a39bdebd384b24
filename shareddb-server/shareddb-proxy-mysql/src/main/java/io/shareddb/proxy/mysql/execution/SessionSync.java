package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;
import static io.shareddb.proxy.mysql.execution.StepResult.RESTART;
import static io.shareddb.proxy.mysql.execution.StepResult.completed;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.execution.StepResult.Fail;
import io.shareddb.proxy.mysql.execution.StepResult.Outcome;
import io.shareddb.proxy.mysql.execution.StepResult.Pending;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionSettings;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps that bring a backend up to date before a request runs on it. They wait for the transactions that a read
 * must see, replay the session's settings, and prepare the statement. Event loop only.
 */
final class SessionSync {
    private static final Logger log = LoggerFactory.getLogger(SessionSync.class);

    private final Session session;
    private final ReadGate readGate;

    SessionSync(Session session, ReadGate readGate) {
        this.session = session;
        this.readGate = readGate;
    }

    /** Sends the backend's preamble with a ping, if the request cannot carry it. */
    StepResult sendPreamble(Execution execution, Backend backend) {
        if (!backend.hasPreamble() || execution.request().allowsPreamble()) {
            return NEXT;
        }
        return new Pending(InternalQuery.ping(backend)
                .thenApply(response -> response.error().isEmpty() ? RESTART : onFailed(backend, execution, response)));
    }

    /** Lets a reader catch up before a request that depends on its data, or on a database that it must select. */
    StepResult awaitWrites(Execution execution, Backend backend) {
        if (backend.route().role() == ConnectionRole.WRITER) {
            return NEXT;
        }
        Statement statement = execution.request().statement();
        // An internal query would become the last statement.
        boolean refersToLastStatement = statement.target() == Target.LAST;
        boolean noTables = statement.target() == Target.NO_TABLES || statement.kind() == Kind.SET;
        boolean dependsOnData = execution.request().readsRows()
                || statement.kind() == Kind.USE
                || (execution.request() instanceof ClientCommand
                        && execution.bound().hasSeq());
        boolean mustWait = (dependsOnData && !refersToLastStatement)
                || (!noTables && !missingDatabase(backend, execution).isEmpty());
        return mustWait ? readGate.awaitWrites(backend, execution, session.state()) : NEXT;
    }

    /** Replays the first setting that the backend lacks. No command runs on that backend without the setting. */
    StepResult replaySettings(Execution execution, Backend backend) {
        SessionState state = session.state();
        boolean writer = backend.route().role() == ConnectionRole.WRITER;
        List<SessionSettings.Entry> missing = state.variables().entriesAfter(backend.variablesVersion(), writer);
        if (missing.isEmpty()) {
            backend.variablesVersion(state.variables().version());
            return NEXT;
        }
        SessionSettings.Entry entry = missing.get(0);
        return new Pending(InternalQuery.run(backend, entry.sql()).thenApply(response -> {
            if (hasLostEngine(response)) {
                return new Fail(ProxyErrors.connectionLost());
            }
            ErrPacket error = response.error().orElse(null);
            // With an expired password, the session can only change its password.
            if (error == null || ProxyErrors.isPasswordExpired(error)) {
                backend.variablesVersion(entry.version());
            } else if (response.isLost()) {
                var _ = backend.channel().close();
            } else if (!writer) {
                execution.requireLeader();
            } else {
                log.info(
                        "closing a session, because its variable {} cannot be restored: {}",
                        String.join(",", entry.names()),
                        error.message());
                state.lost().add(StateKind.SETTING);
            }
            return RESTART;
        }));
    }

    /**
     * Returns the database that the backend must select first, or an empty string for none. This is the session's
     * default database or, to prepare a statement, the default database at the time when the client prepared it.
     */
    private String missingDatabase(Backend backend, Execution execution) {
        SessionSettings settings = session.state().variables();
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
    StepResult selectDatabase(Execution execution, Backend backend) {
        String database = missingDatabase(backend, execution);
        if (database.isEmpty()) {
            return NEXT;
        }
        if (session.state().variables().database().isEmpty()) {
            return new Fail(ProxyErrors.noDatabase()); // A selected database cannot be deselected.
        }
        return new Pending(InternalQuery.use(backend, database).thenCompose(response -> {
            if (response.error().isEmpty()) {
                backend.database(database);
                return completed(RESTART);
            }
            boolean unavailable = backend.route().role() == ConnectionRole.WRITER
                    && !(execution.request() instanceof Request.Login)
                    && ProxyErrors.isDatabaseUnavailable(response.error().get());
            if (unavailable && backend.database().isEmpty()) {
                execution.markDatabaseUnavailable();
                return completed(RESTART);
            }
            return unavailable
                            && database.equals(session.state().variables().database())
                            && session.state().isClean()
                    ? replaceWriter(execution, backend)
                    : completed(onFailed(backend, execution, response));
        }));
    }

    /**
     * Closes a writer that still has the session's former database, although the current one is gone. No statement can
     * deselect a database.
     */
    private CompletionStage<Outcome> replaceWriter(Execution execution, Backend writer) {
        SessionState state = session.state();
        state.deferValues(writer);
        return state.deferred().readAll().thenApply(done -> {
            if (session.backends().contains(writer)) {
                state.onWriterLost(writer);
                session.backends().remove(writer);
                writer.close();
            }
            execution.markDatabaseUnavailable();
            return RESTART;
        });
    }

    /** Prepares the request's statement if the backend lacks it, and sends its buffered long data. */
    StepResult prepareStatement(Execution execution, Backend backend) {
        PreparedStatement prepared = execution.request().prepared();
        if (prepared == null) {
            return NEXT;
        }
        Backend.ServerStatement serverStatement = backend.serverStatement(prepared.id());
        if (serverStatement == null) {
            return prepareAgain(execution, backend, prepared);
        }
        if (prepared.hasBufferedLongData() && execution.longDataSentTo() != backend) {
            prepared.sendBufferedLongData(backend, serverStatement.id());
            execution.longDataSentTo(backend);
        }
        return NEXT;
    }

    private StepResult prepareAgain(Execution execution, Backend backend, PreparedStatement prepared) {
        if (!prepared.keepsMeaning(session.state().variables().parserSettings())) {
            return new Fail(ProxyErrors.mustPrepareAgain());
        }
        byte[] sql = prepared.sql();
        if (sql == null) {
            throw new IllegalStateException("cannot prepare the statement again: its SQL was too long to retain");
        }
        return new Pending(InternalQuery.prepare(backend, sql).thenApply(response -> {
            if (response.error().isPresent()) {
                return onFailed(backend, execution, response);
            }
            backend.addStatement(prepared.id(), response.statementId());
            return RESTART;
        }));
    }

    /** Decides about a query that has failed. If a reader rejected it, the request is rerouted to the leader. */
    private static Outcome onFailed(Backend backend, Execution execution, InternalQuery.Result response) {
        if (hasLostEngine(response)) {
            return new Fail(ProxyErrors.connectionLost());
        }
        if (response.isLost()) {
            return RESTART;
        }
        if (backend.route().role() == ConnectionRole.WRITER) {
            return new Fail(response.error().orElseThrow());
        }
        execution.requireLeader(); // The object may not be replicated here yet. The next command tries locally again.
        return RESTART;
    }

    /** A replayed statement may have crashed the engine, so it must not be sent to another one. */
    private static boolean hasLostEngine(InternalQuery.Result response) {
        return response.error().filter(ProxyErrors::isConnectionLost).isPresent();
    }
}
