package io.shareddb.proxy.mysql.execution;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionSettings;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a backend up to date before a command runs on it. It replays the session's settings, prepares the statement,
 * and waits for the transactions that a read must see. Runs one step at a time. Event loop only.
 */
final class SessionSync {
    private static final Logger log = LoggerFactory.getLogger(SessionSync.class);

    private final ReadWait reads;
    private final DefinitionRewriter definitions;
    private final Runnable done;
    private final Consumer<ErrPacket> refused;

    /**
     * Creates the synchronizer for one session.
     *
     * @param reads delays reads until they satisfy their consistency level
     * @param definitions rewrites DDL statements
     * @param done called after each step that {@link #begin} started
     * @param refused called instead of {@code done} if the engine rejects a required step or is lost during it
     */
    SessionSync(ReadWait reads, DefinitionRewriter definitions, Runnable done, Consumer<ErrPacket> refused) {
        this.reads = reads;
        this.definitions = definitions;
        this.done = done;
        this.refused = refused;
    }

    /** Starts the next step, or returns false if no step is left. */
    boolean begin(Backend backend, Request request, SessionState state) {
        if (request.continues()) {
            return false;
        }
        SessionSettings journal = state.journal();
        boolean writer = backend.route().link() == ConnectionRole.WRITER;
        List<SessionSettings.Entry> missing = journal.after(backend.journalVersion(), writer);
        String database = missingDatabase(backend, request, journal);
        boolean aboutLast =
                request.statement().target() == Target.LAST; // An internal query would become the last statement.
        boolean noTables = request.statement().target() == Target.NO_TABLES
                || request.statement().kind() == Kind.SET;
        boolean waits = (!database.isEmpty() && !noTables) || (request.reads() && !aboutLast);
        if (!writer && waits && reads.begin(backend, request, state)) {
            return true;
        }
        if (!missing.isEmpty()) {
            repeat(backend, request, state, missing.get(0));
            return true;
        }
        backend.journalVersion(journal.version());
        if (!database.isEmpty()) {
            choose(backend, request, database, journal);
            return true;
        }
        if (writer && definitions.begin(backend, request, state)) {
            return true;
        }
        PreparedStatement prepared = request.prepared();
        return prepared != null && begin(backend, request, prepared);
    }

    /**
     * Returns the database that the backend must select first, or an empty string for none. This is the session's
     * default database or, to prepare a statement, the default database at the time when the client prepared it.
     */
    private static String missingDatabase(Backend backend, Request request, SessionSettings journal) {
        if (request.isWithoutDatabase() && backend.database().isEmpty()) {
            return "";
        }
        PreparedStatement prepared = request.prepared();
        String own = prepared == null || backend.installed(prepared.id()) != null ? "" : prepared.database();
        String wanted = own.isEmpty() ? journal.database() : own;
        boolean there = wanted.equals(backend.database()) || request.statement().kind() == Kind.USE;
        return there ? "" : wanted;
    }

    /**
     * Selects the database. Unlike other settings, this can fail because the database has not been replicated to the
     * engine yet.
     */
    private void choose(Backend backend, Request request, String database, SessionSettings journal) {
        if (journal.database().isEmpty()) {
            refused.accept(ProxyErrors.noDatabase()); // A selected database cannot be deselected.
            return;
        }
        InternalQuery.use(backend, database).thenAccept(answer -> {
            if (answer.error().isEmpty()) {
                backend.database(database);
                done.run();
            } else if (backend.route().link() == ConnectionRole.WRITER
                    && backend.database().isEmpty()
                    && request.command() >= 0
                    && ProxyErrors.isDatabaseUnavailable(answer.error().get())) {
                request.withoutDatabase();
                done.run();
            } else {
                failed(backend, request, answer);
            }
        });
    }

    /** Handles a failed step. If a reader rejected the step, the request is rerouted to the leader. */
    private void failed(Backend backend, Request request, InternalQuery.Answer answer) {
        if (endedEngine(answer)) {
            return;
        }
        if (!answer.isLost() && backend.route().link() == ConnectionRole.WRITER) {
            refused.accept(answer.error().orElseThrow());
            return;
        }
        if (!answer.isLost()) {
            request.forLeader(true); // The object may not be replicated here yet. The next command tries locally again.
        }
        done.run();
    }

    /**
     * Fails the command if the connection was lost during a step. The replayed statement may have crashed the engine,
     * so it must not be sent to another one.
     *
     * @return whether the client receives an error
     */
    private boolean endedEngine(InternalQuery.Answer answer) {
        boolean ended = answer.error().filter(ProxyErrors::isConnectionLost).isPresent();
        if (ended) {
            refused.accept(ProxyErrors.connectionLost());
        }
        return ended;
    }

    private boolean begin(Backend backend, Request request, PreparedStatement prepared) {
        Backend.Installed installed = backend.installed(prepared.id());
        if (installed == null) {
            byte[] sql = prepared.sql();
            if (sql == null) {
                throw new IllegalStateException("a long prepared statement outlived its connection");
            }
            InternalQuery.prepare(backend, sql).thenAccept(answer -> {
                if (answer.error().isEmpty()) {
                    backend.install(prepared.id(), answer.statementId());
                    done.run();
                } else {
                    failed(backend, request, answer);
                }
            });
            return true;
        }
        if (prepared.hasHeld() && request.longDataSentTo() != backend && request.command() != CommandCode.STMT_RESET) {
            prepared.sendHeld(backend, installed.id());
            request.longDataSentTo(backend);
        }
        return false;
    }

    /** Replays a session setting on a backend that lacks it. No command runs on that backend without the setting. */
    private void repeat(Backend backend, Request request, SessionState state, SessionSettings.Entry entry) {
        InternalQuery.run(backend, entry.sql()).thenAccept(answer -> {
            if (endedEngine(answer)) {
                return;
            }
            ErrPacket error = answer.error().orElse(null);
            // With an expired password, the session can only change its password.
            if (error == null || ProxyErrors.isPasswordExpired(error)) {
                backend.journalVersion(entry.version());
            } else if (answer.isLost() || ProxyErrors.isNotLeading(error)) {
                var unused = backend.channel().close();
            } else if (backend.route().link() == ConnectionRole.READER) {
                request.forLeader(true);
            } else {
                log.info(
                        "closing a session, because its variable {} cannot be restored: {}",
                        entry.names(),
                        error.message());
                state.lost().settingLost();
            }
            done.run();
        });
    }
}
