package io.shareddb.proxy.mysql.execution;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.shareddb.engine.backup.RestoreFence;
import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.engine.role.RoleView;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.auth.ApiLogin;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.ProxyContext;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.programs.StoredPrograms;
import io.shareddb.proxy.mysql.sql.SessionReferences;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionConnections;
import io.shareddb.proxy.mysql.state.SessionSettings;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes the current command and prepares its backend, one step at a time. {@link #dispatch} runs after each event
 * until the command is sent, and reads the node's role again each time. Event loop only.
 */
final class Dispatcher implements BackendFactory.Listener, Execution.Listener {
    private static final Logger log = LoggerFactory.getLogger(Dispatcher.class);
    private static final long RETRY_MILLIS = 50;
    private static final int MAX_RETRY_FACTOR = 4;

    /**
     * How long a former leader may take to report the outcome of a forwarded write. In a switchover, a follower can
     * learn of the new leader before the former one has responded that it did not execute the write.
     */
    private static final Duration FORMER_LEADER_GRACE = Duration.ofSeconds(1);

    /** Work that a backend may have to do before it receives a command. */
    private interface Step {
        /** Begins the work and returns true, or returns false immediately if there is none. */
        boolean begin(Dispatcher dispatcher, Execution execution, Backend backend);
    }

    /** The steps for a backend that connects to the leader's proxy. That proxy performs the other steps. */
    private static final List<Step> PEER_STEPS =
            List.of(Dispatcher::syncSession, Dispatcher::sendInternalQuery, Dispatcher::transferFoundRows);

    /** The steps for a backend on this node's engine. */
    private static final List<Step> ENGINE_STEPS = List.of(
            Dispatcher::syncSession,
            Dispatcher::sendInternalQuery,
            Dispatcher::transferFoundRows,
            Dispatcher::loadStoredPrograms,
            Dispatcher::prepareToken);

    private final Session session;
    private final ActiveCommand active;
    private final TransactionTokens tokens;
    private final ConnectionLossHandler lossHandler;
    private final CommandForwarder forwarder;
    private final ProxyContext context;
    private final SessionConnections backends;
    private final EventLoop loop;
    private final BackendSelector backendSelector;
    private final BackendFactory backendFactory;

    private final ReadGate readGate;
    private final SessionSync sessionSync;
    private @Nullable ScheduledFuture<?> retryTimer;
    private @Nullable Execution stepExecution; // The command whose step is in progress.
    private int connectFailures;
    private @Nullable ErrPacket connectionLimitError; // Set while the server has no free connection.
    private boolean stepPending; // A pending operation will call dispatch again.

    /**
     * Creates the dispatcher of a session.
     *
     * @param owner receives the events of the backends that are opened
     */
    Dispatcher(
            Session session,
            ActiveCommand active,
            TransactionTokens tokens,
            ConnectionLossHandler lossHandler,
            CommandForwarder forwarder,
            Backend.Owner owner) {
        this.session = session;
        this.active = active;
        this.tokens = tokens;
        this.lossHandler = lossHandler;
        this.forwarder = forwarder;
        this.context = session.context();
        this.backends = session.backends();
        this.loop = session.channel().eventLoop();
        this.backendSelector = new BackendSelector(session);
        this.backendFactory = new BackendFactory(context, session.channel(), backends, owner, this);

        this.readGate = new ReadGate(context, loop, this::onStepCompleted);
        this.sessionSync = new SessionSync(
                readGate,
                new DdlRewriter(context.engine(), this::onStepCompleted, this::onStepFailed),
                this::onStepCompleted,
                this::onStepFailed);
    }

    /** Takes the next step toward sending the current command. */
    void dispatch() {
        Execution execution = active.execution();
        if (session.isClosed() || execution == null || !execution.isWaiting()) {
            return;
        }
        Request request = execution.request();
        if (stepPending) {
            startTimer(execution); // An earlier command's step may never complete.
            return;
        }
        execution.enterPhase(Execution.Phase.ROUTING);
        RoleView view = context.cluster().role();
        closeStaleBackends(view);
        if (lossHandler.reportLostState(request)) {
            return;
        }
        Backend requiredBackend = request.requiredBackend();
        if (requiredBackend != null && !backends.contains(requiredBackend)) {
            active.fail(ProxyErrors.rolledBack()); // A cursor or long data was lost with the backend.
            return;
        }
        ConnectionRole role = requiredBackend == null
                ? backendSelector.select(view, request)
                : requiredBackend.route().role();
        Backend backend = role == null ? null : withoutDroppedDatabase(backends.get(role));
        if (role == null) {
            if (session.isPeer() && !view.switching()) {
                active.fail(ProxyErrors.notLeader()); // The forwarding proxy can find the current leader.
            } else {
                startTimer(execution);
            }
            return;
        }
        if (readGate.needsReadIndex(request, session.state(), view.writable(), session.isPeer())) {
            fetchReadIndex(view, execution);
            return;
        }
        // Check only once, because a second call could return a different result.
        Optional<ErrPacket> refusal = checkRefusal(role, view, request);
        if (refusal.isPresent()) {
            active.fail(refusal.get());
        } else if (backend == null) {
            openBackend(role, view, execution);
        } else if (!backend.channel().isActive()) { // Nothing was sent yet, so another backend can be used.
            lossHandler.onBackendLost(backend);
            dispatch();
        } else {
            stepPending = true;
            stepExecution = execution;
            execution.enterPhase(Execution.Phase.SYNCING);
            if (!beginStep(execution, backend)) {
                stepPending = false;
                stepExecution = null;
                execution.stopTimer();
                connectFailures = 0;
                forwarder.send(execution, backend);
            }
        }
    }

    /**
     * Closes a reader backend and returns null if the session's default database was dropped. A connection cannot
     * deselect its database, so it must be replaced.
     */
    private @Nullable Backend withoutDroppedDatabase(@Nullable Backend backend) {
        if (backend != null
                && backend.route().role() == ConnectionRole.READER
                && !backend.database().isEmpty()
                && session.state().variables().database().isEmpty()) {
            backends.remove(backend);
            backend.close();
            return null;
        }
        return backend;
    }

    /** Begins the first step that has work to do. Returns false if the command can be sent. */
    private boolean beginStep(Execution execution, Backend backend) {
        List<Step> steps = backend.route().local() ? ENGINE_STEPS : PEER_STEPS;
        for (int i = 0; i < steps.size(); i++) { // An iterator would be allocated for each command.
            if (steps.get(i).begin(this, execution, backend)) {
                return true;
            }
        }
        return false;
    }

    private boolean syncSession(Execution execution, Backend backend) {
        return sessionSync.startNextStep(backend, execution.request(), session.state());
    }

    private boolean prepareToken(Execution execution, Backend backend) {
        return tokens.prepare(execution.request(), backend, this::onStepCompleted);
    }

    /** Returns an error if the command must not be executed now. */
    private Optional<ErrPacket> checkRefusal(ConnectionRole role, RoleView view, Request request) {
        if (role == ConnectionRole.READER) {
            return readGate.staleReadError(request, session.state());
        }
        if (view.writable() && isFenced(request)) {
            return Optional.of(ProxyErrors.restoring());
        }
        return view.writable() && request.mayNeedDiskSpace()
                ? context.cluster().writeRefusalReason().map(ProxyErrors::diskFull)
                : Optional.empty();
    }

    /**
     * Returns whether a restore blocks the request. A restore blocks all writers except the cluster itself, but open
     * transactions may end.
     */
    private boolean isFenced(Request request) {
        return context.cluster().restoreFence().filter(RestoreFence::isClosed).isPresent()
                && request.mayWrite()
                && session.login()
                        .filter(login -> login.principal().account().user().equals(ApiLogin.CLUSTER_USER))
                        .isEmpty();
    }

    /** Fetches the read index for a read that must see all committed transactions. */
    private void fetchReadIndex(RoleView view, Execution execution) {
        Request request = execution.request();
        startTimer(execution);
        Backend writer = backends.get(ConnectionRole.WRITER);
        if (view.writable()) {
            stepPending = true;
            readGate.requestLocalReadIndex(request);
        } else if (writer != null) {
            stepPending = true;
            readGate.requestRemoteReadIndex(writer, request);
        } else if (context.cluster().leaderEndpoint().isPresent()) {
            openBackend(ConnectionRole.WRITER, view, execution);
        }
    }

    /** Sends the request if it is one of the proxy's own queries. Returns false for a client's command. */
    private boolean sendInternalQuery(Execution execution, Backend backend) {
        Request request = execution.request();
        Consumer<InternalQuery.Result> callback = request.responseHandler();
        if (callback == null) {
            return false;
        }
        execution.stopTimer();
        InternalQuery.run(backend, request.text()).thenAccept(result -> {
            stepPending = false;
            if (execution.isWaiting()) {
                active.cancel();
                callback.accept(result);
            } else {
                dispatch();
            }
        });
        return true;
    }

    /**
     * Fetches {@code FOUND_ROWS()} from this follower's engine and inlines it in a statement that goes to the leader.
     */
    private boolean transferFoundRows(Execution execution, Backend backend) {
        Request request = execution.request();
        Backend reader = backends.get(ConnectionRole.READER);
        SessionState state = session.state();
        String sql = request.text();
        if (reader == null
                || reader == backend
                || !state.selectedLocally()
                || request.command() != CommandCode.QUERY
                || request.isRewritten()
                || state.charset() != ClientCharset.PLAIN
                || !SessionReferences.usesFoundRows(sql)) {
            return false;
        }
        state.recordSelect(ConnectionRole.WRITER);
        InternalQuery.run(reader, "SELECT BINARY FOUND_ROWS()").thenAccept(result -> {
            if (execution.isWaiting() && result.value().isPresent()) {
                request.rewrite(
                        sql.length(),
                        SessionReferences.withFoundRows(
                                sql,
                                state.backslashEscapes(),
                                Long.parseLong(result.value().get())));
            }
            onStepCompleted();
        });
        return true;
    }

    /**
     * Predicts how the stored programs that the request invokes may change the session state. Returns true if their
     * definitions must be loaded first.
     */
    private boolean loadStoredPrograms(Execution execution, Backend backend) {
        Request request = execution.request();
        Optional<StoredPrograms> programs = context.cluster().programs();
        if (programs.isEmpty() || backend.route().role() != ConnectionRole.WRITER) {
            return false;
        }
        SessionState state = session.state();
        PreparedStatement prepared =
                request.responseType() == ResponseStream.ResponseType.EXECUTION ? request.prepared() : null;
        Optional<CompletionStage<?>> loading = state.programs()
                .predictEffects(
                        programs.get(),
                        request.statement(),
                        prepared == null ? request::text : prepared::text,
                        prepared == null ? state.variables().database() : prepared.database(),
                        state.backslashEscapes());
        loading.ifPresent(stage -> stage.thenRunAsync(this::onStepCompleted, loop));
        return loading.isPresent();
    }

    /**
     * Handles a failed step. A step can outlive its command's timeout, and its error must not fail the next command.
     */
    private void onStepFailed(ErrPacket error) {
        if (stepExecution != null && stepExecution.isWaiting()) {
            stepExecution = null;
            setupRejected(error);
        } else {
            onStepCompleted();
        }
    }

    private void onStepCompleted() {
        stepPending = false;
        stepExecution = null;
        dispatch();
    }

    /** Releases the backends if no command is in progress and they hold no state that the session needs. */
    void releaseBackends() {
        SessionState state = session.state();
        if (stepPending || active.current() != null || backends.all().isEmpty() || !state.isMultiplexable()) {
            return;
        }
        Backend writer = backends.get(ConnectionRole.WRITER);
        if (writer == null || !state.insertIdUnknown()) {
            context.metrics().increment(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK);
            backends.releaseAllTo(context.pool());
            return;
        }
        stepPending = true;
        InternalQuery.run(writer, "SELECT LAST_INSERT_ID()").thenAccept(result -> {
            if (result.value().isPresent() && session.state() == state) {
                state.recordInsertId(result.value().get());
                if (active.current() == null) {
                    context.metrics().increment(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK);
                    backends.releaseAllTo(context.pool());
                }
            }
            onStepCompleted();
        });
    }

    private Duration timeoutFor(Request request) {
        return request.command() < 0
                ? context.config().timeouts().handshake().multipliedBy(4).dividedBy(5)
                : context.config().timeouts().leaderWait();
    }

    private void openBackend(ConnectionRole role, RoleView view, Execution execution) {
        Request request = execution.request();
        execution.enterPhase(Execution.Phase.CONNECTING);
        startTimer(execution);
        Optional<SessionLogin> login = session.login();
        SessionSettings variables = session.state().variables();
        boolean skipDatabase =
                // The default database may no longer exist.
                request.statement().kind() == Kind.USE || request.isDatabaseUnavailable();
        stepPending = login.isPresent()
                && backendFactory.open(
                        role,
                        view,
                        login.get(),
                        skipDatabase ? "" : variables.database(),
                        variables.initialStatement());
    }

    /** Closes backends that no longer match the role. A former leader may first respond to the command in flight. */
    private void closeStaleBackends(RoleView view) {
        backends.staleWriter(view).ifPresent(writer -> {
            switch (lossHandler.drainPolicy(writer)) {
                case FINISH -> {
                    if (!writer.route().local()) {
                        scheduleClose(writer, context.config().timeouts().leaderWait());
                    }
                }
                case AWAIT_OUTCOME -> scheduleClose(writer, FORMER_LEADER_GRACE);
                case CLOSE -> lossHandler.onBackendLost(writer);
            }
        });
        backends.closeStaleReader(view);
    }

    /** Bounds the wait for a former leader, which may be unreachable. */
    private void scheduleClose(Backend writer, Duration delay) {
        InFlightCommand pendingCommand = active.inFlight();
        var unused = loop.schedule(
                () -> closeIfStillPending(writer, pendingCommand), delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void closeIfStillPending(Backend writer, @Nullable InFlightCommand pendingCommand) {
        if (active.inFlight() == pendingCommand && backends.contains(writer)) {
            lossHandler.onBackendLost(writer);
        }
    }

    /** Reacts to a change of the node's role or of the leader. */
    void roleChanged(RoleView view) {
        closeStaleBackends(view);
        if (backendFactory.cancelIfLeaderChanged(view)) {
            stepPending = false;
        }
        resetBackoff();
        dispatch();
    }

    /** Cancels pending connection attempts, because the session is being reset, possibly with another account. */
    void reset() {
        if (backendFactory.cancel()) {
            stepPending = false;
        }
        resetBackoff();
        connectionLimitError = null;
    }

    /** Cancels the retry delay, because earlier failures do not predict the next attempt. */
    private void resetBackoff() {
        ScheduledFuture<?> timer = retryTimer;
        if (timer != null) {
            retryTimer = null;
            timer.cancel(false);
            stepPending = false;
        }
        connectFailures = 0;
    }

    private void startTimer(Execution execution) {
        execution.startTimer(loop, timeoutFor(execution.request()), context.metrics().waitingForLeader, this);
    }

    @Override
    public void opened(Backend backend) {
        connectionLimitError = null;
        if (backend.route().role() == ConnectionRole.READER) {
            session.state().position().onReaderOpened();
        }
        onStepCompleted();
    }

    @Override
    public void lostWhileOpening() {
        onStepCompleted();
    }

    @Override
    public void setupRejected(ErrPacket error) {
        stepPending = false;
        Request request = active.current();
        if (request == null) {
            return;
        }
        if (!ProxyErrors.isConnectionLost(error)) {
            active.fail(error);
        } else if (request.large() || (request.responseType() == null && request.command() >= 0)) {
            session.client().close(); // The client is not waiting for a response.
        } else {
            session.client().refuseAndClose(error);
        }
    }

    @Override
    public void openFailed(ConnectionRole role, SocketAddress address, Throwable failure) {
        connectionLimitError = null;
        if (failure instanceof SqlException refused && ProxyErrors.isTooManyConnections(refused.error())) {
            connectionLimitError = refused.error();
            context.idleReaper().evictNow();
        } else if (failure instanceof SqlException refused
                && ProxyErrors.isAccountLimit(refused.error())
                && connectFailures == 0) {
            context.pool().clear(); // Pooled backends count toward the account's limit.
        } else if (failure instanceof SqlException refused && !ProxyErrors.isNotLeader(refused.error())) {
            loginRefused(role, refused.error());
            return;
        }
        log.debug("session {}: no connection to {}: {}", session.id(), address, failure.toString());
        connectFailures = Math.min(connectFailures + 1, MAX_RETRY_FACTOR);
        retryTimer = loop.schedule(
                () -> {
                    retryTimer = null;
                    onStepCompleted();
                },
                RETRY_MILLIS * connectFailures,
                TimeUnit.MILLISECONDS);
    }

    private void loginRefused(ConnectionRole role, ErrPacket error) {
        Request request = active.current();
        if (request != null && role == ConnectionRole.READER) {
            request.requiresLeader(true); // This node may not have applied what the login needs, such as the database.
            onStepCompleted();
        } else if (request == null || request.command() < 0) {
            setupRejected(error);
        } else if (ProxyErrors.isDatabaseUnavailable(error) && !request.isDatabaseUnavailable()) {
            request.markDatabaseUnavailable();
            onStepCompleted();
        } else if (ProxyErrors.isLoginRefused(error)) {
            session.client().closeAfterCommand();
            setupRejected(ProxyErrors.accountChanged(error));
        } else {
            setupRejected(error);
        }
    }

    @Override
    public void poll(Execution execution) {
        if (stepPending) {
            startTimer(execution);
        } else {
            dispatch();
        }
    }

    @Override
    public void expired(Execution execution, Duration waited) {
        context.metrics().increment(ProxyCounter.LEADER_TIMEOUTS);
        active.fail(
                connectionLimitError == null ? unavailableError(execution.request(), waited) : connectionLimitError);
    }

    private ErrPacket unavailableError(Request request, Duration waited) {
        if (session.isPeer()) {
            return ProxyErrors.notLeader();
        }
        RoleView view = context.cluster().role();
        return request.readsRows() && !view.readable()
                ? ProxyErrors.noReader(waited, view.reason())
                : ProxyErrors.noLeader(waited);
    }
}
