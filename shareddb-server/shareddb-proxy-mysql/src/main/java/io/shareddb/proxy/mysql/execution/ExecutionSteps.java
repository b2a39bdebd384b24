package io.shareddb.proxy.mysql.execution;

import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.Request;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.shareddb.engine.backup.RestoreFence;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.proxy.mysql.auth.Authentication;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.BackendPool;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.AppliedWatermark;
import io.shareddb.proxy.mysql.client.IdleReaper;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.state.DeferredReads;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionConnections;
import io.shareddb.proxy.mysql.state.SessionSettings;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps that take the current {@link Execution} to a backend: routing, connecting, synchronizing the backend with
 * the session, and sending on a {@link BackendPath}. {@link #advance} runs after each event until the
 * command is sent, and reads the node's role again each time. Event loop only.
 */
final class ExecutionSteps implements BackendFactory.Listener, Execution.Listener, Execution.StepListener {
    private static final Logger log = LoggerFactory.getLogger(ExecutionSteps.class);
    private static final long RETRY_MILLIS = 50;
    private static final int MAX_RETRY_FACTOR = 4;

    /**
     * How long a former leader may take to report the outcome of a forwarded write. In a switchover, a follower can
     * learn of the new leader before the former one has responded that it did not execute the write.
     */
    private static final Duration FORMER_LEADER_GRACE = Duration.ofSeconds(1);

    private final Session session;
    private final CurrentExecution active;
    private final ConnectionLossHandler lossHandler;
    private final Continuity continuity;
    private final BackendPath enginePath;
    private final BackendPath forwardingPath;
    private final BackendPool pool;
    private final IdleReaper idleReaper;
    private final SessionConnections backends;
    private final EventLoop loop;
    private final BackendSelector backendSelector;
    private final BackendFactory backendFactory;

    private final ReadGate readGate;
    private final SessionSync sessionSync;
    private @Nullable ScheduledFuture<?> retryTimer;
    private @Nullable Execution stepExecution; // The command whose step is in progress.
    private int connectFailures;
    private @Nullable Throwable engineFailure; // The last of those failures, if it was at the local engine.
    private @Nullable ErrPacket connectionLimitError; // Set while the server has no free connection.
    private boolean stepPending; // A pending operation will call advance again.

    /**
     * Creates the steps of a session.
     *
     * @param newBackendFactory creates the session's factory, which reports to the given listener
     */
    ExecutionSteps(
            Session session,
            CurrentExecution active,
            ConnectionLossHandler lossHandler,
            Continuity continuity,
            BackendPath enginePath,
            BackendPath forwardingPath,
            Function<BackendFactory.Listener, BackendFactory> newBackendFactory,
            BackendPool pool,
            IdleReaper idleReaper,
            AppliedWatermark watermark) {
        this.session = session;
        this.active = active;
        this.lossHandler = lossHandler;
        this.continuity = continuity;
        this.enginePath = enginePath;
        this.forwardingPath = forwardingPath;
        this.pool = pool;
        this.idleReaper = idleReaper;
        this.backends = session.backends();
        this.loop = session.channel().eventLoop();
        this.backendSelector = new BackendSelector(session);
        this.backendFactory = newBackendFactory.apply(this);
        this.readGate = new ReadGate(session, watermark, this::stepCompleted);
        this.sessionSync = new SessionSync(readGate, this);
    }

    /** Takes the next step toward sending the current command. */
    void advance() {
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
        RoleView view = session.cluster().role();
        closeStaleBackends(view);
        if (backends.staleWriter(view).isPresent()) { // Its handover is on the way.
            startTimer(execution);
            return;
        }
        if (lossHandler.hasLostState() && lossHandler.reportLostState(execution)) {
            return;
        }
        Backend requiredBackend = request.requiredBackend();
        PreparedStatement prepared = request.prepared();
        if ((requiredBackend != null && !backends.contains(requiredBackend))
                || (prepared != null && prepared.isLongDataLost())) {
            lossHandler.rollBack(execution); // A cursor or long data was lost with the backend.
            return;
        }
        ConnectionRole role = requiredBackend == null
                ? backendSelector.select(view, execution)
                : requiredBackend.route().role();
        DeferredReads deferred = session.state().deferred();
        if (!deferred.isEmpty()
                && (role == null
                        || !deferred.needs(backends.get(role))
                        || deferred.isFull()
                        || Diagnostics.allowsQueriesBefore(session, request))) {
            stepPending = true;
            startTimer(execution);
            deferred.readAll(this::stepCompleted);
            return;
        }
        Backend backend = role == null ? null : closeIfDatabaseDropped(backends.get(role));
        if (role == null) {
            if (session.isPeer() && !view.switching()) {
                active.fail(ProxyErrors.notLeader()); // The forwarding proxy can find the current leader.
            } else {
                startTimer(execution);
            }
            return;
        }
        if (readGate.needsReadIndex(execution, session.state(), view.writable(), session.isPeer())) {
            fetchReadIndex(view, execution);
            return;
        }
        // Check only once, because a second call could return a different result.
        Optional<ErrPacket> refusal = checkRefusal(role, view, execution);
        if (refusal.isPresent()) {
            lossHandler.failUnsent(execution, refusal.get());
        } else if (backend == null) {
            openBackend(role, view, execution);
        } else if (!backend.channel().isActive()) { // Nothing was sent yet, so another backend can be used.
            lossHandler.onBackendLost(backend);
            advance();
        } else {
            syncAndSend(execution, backend);
        }
    }

    /**
     * Closes a reader backend and returns null if the session's default database was dropped. A connection cannot
     * deselect its database, so it must be replaced.
     */
    private @Nullable Backend closeIfDatabaseDropped(@Nullable Backend backend) {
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

    /** Begins the first step that has work to do on {@code backend}. If there is none, the request itself runs. */
    private void syncAndSend(Execution execution, Backend backend) {
        stepPending = true;
        stepExecution = execution;
        execution.enterPhase(Execution.Phase.SYNCING);
        if (sessionSync.startNextStep(backend, execution, session.state())) {
            return;
        }
        Request request = execution.request();
        if (request instanceof ClientCommand command) {
            BackendPath path = backend.route().local() ? enginePath : forwardingPath;
            if (!continuity.beginStep(execution, command, backend, this)
                    && !Diagnostics.beginStep(session, command, backend, this::stepCompleted)
                    && !path.beginStep(execution, command, backend, this)) {
                endSteps(execution);
                if (!Diagnostics.answer(session, execution, command, backend, active::fail)) {
                    path.send(execution, command, backend);
                }
            }
        } else if (request instanceof Request.ProxyQuery query) {
            runQuery(execution, query, backend);
        } else {
            endSteps(execution);
            completeLogin(backend);
        }
    }

    private void endSteps(Execution execution) {
        stepPending = false;
        stepExecution = null;
        execution.stopTimer();
        connectFailures = 0;
    }

    private void runQuery(Execution execution, Request.ProxyQuery query, Backend backend) {
        execution.stopTimer();
        backend.diagnostics().clear();
        InternalQuery.run(backend, query.text()).thenAccept(result -> {
            stepPending = false;
            if (execution.isWaiting()) {
                active.cancel();
                query.callback().accept(result);
            } else {
                advance();
            }
        });
    }

    /** Completes a login or a change of user, which only needed a backend. */
    private void completeLogin(Backend backend) {
        active.cancel();
        if (session.client().isLoggingIn()) {
            OkPacket ok = backend.handshake().ok();
            // The flags from the login of a pooled backend may be out of date.
            session.client()
                    .completeLogin(
                            ok.status().sessionFlags().equals(session.state().lastStatus())
                                    ? ok
                                    : OkPacket.of(session.state().lastStatus()));
        }
    }

    /** Returns an error if the command must not be executed now. */
    private Optional<ErrPacket> checkRefusal(ConnectionRole role, RoleView view, Execution execution) {
        if (role == ConnectionRole.READER) {
            return readGate.staleReadError(execution, session.state());
        }
        if (!view.writable() || !(execution.request() instanceof ClientCommand request)) {
            return Optional.empty();
        }
        if (isBlockedByRestore(request)) {
            return Optional.of(ProxyErrors.restoring());
        }
        return request.mayNeedDiskSpace()
                ? session.cluster().writeRefusalReason().map(ProxyErrors::diskFull)
                : Optional.empty();
    }

    /**
     * Returns whether a restore blocks the request. A restore blocks all writers except the cluster itself, but open
     * transactions may end.
     */
    private boolean isBlockedByRestore(ClientCommand request) {
        return session.cluster().restoreFence().filter(RestoreFence::isClosed).isPresent()
                && (request.mayWrite() || continuity.isReplayDue())
                && session.login()
                        .filter(login -> login.principal().account().user().equals(Authentication.CLUSTER_USER))
                        .isEmpty();
    }

    /** Fetches the read index for a read that must see all committed transactions. */
    private void fetchReadIndex(RoleView view, Execution execution) {
        startTimer(execution);
        Backend writer = backends.get(ConnectionRole.WRITER);
        if (view.writable()) {
            stepPending = true;
            readGate.requestLocalReadIndex(execution);
        } else if (writer != null) {
            stepPending = true;
            readGate.requestRemoteReadIndex(writer, execution);
        } else if (session.cluster().leaderAddress().isPresent()) {
            openBackend(ConnectionRole.WRITER, view, execution);
        }
    }

    /**
     * Handles a failed step. A step can outlive its command's timeout, and its error must not fail the next command.
     */
    @Override
    public void stepFailed(ErrPacket error) {
        if (stepExecution != null && stepExecution.isWaiting()) {
            stepExecution = null;
            setupRejected(error);
        } else {
            stepCompleted();
        }
    }

    @Override
    public void stepCompleted() {
        stepPending = false;
        stepExecution = null;
        advance();
    }

    /** Releases the backends if no command is in progress and they hold no state that the session needs. */
    void releaseBackends() {
        SessionState state = session.state();
        if (stepPending || active.execution() != null || backends.all().isEmpty()) {
            return;
        }
        boolean reading = (state.isMultiplexable() || !state.deferred().isEmpty()) && readState(this::releaseBackends);
        if (!reading && state.isMultiplexable()) {
            session.metrics().increment(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK);
            backends.writer().ifPresent(state::onWriterLost);
            backends.releaseAllTo(pool, state.variables());
        }
    }

    /**
     * Reads all values that only the backends know, and then runs {@code done}. Returns false if there is none. Does
     * nothing while a backend is in use.
     */
    boolean readState(Runnable done) {
        SessionState state = session.state();
        if (!stepPending) {
            backends.writer().ifPresent(state::deferValues);
        }
        boolean unread = !state.deferred().isEmpty();
        readDeferred(done);
        return unread;
    }

    void readDeferred(Runnable done) {
        DeferredReads deferred = session.state().deferred();
        Execution execution = active.execution();
        if (!stepPending
                && !deferred.isEmpty()
                && (execution == null || execution.isWaiting())
                && backends.all().stream().noneMatch(Backend::isBusy)) {
            stepPending = true;
            deferred.readAll(() -> {
                stepCompleted();
                done.run();
            });
        }
    }

    private Duration timeoutFor(Request request) {
        return request instanceof Request.Login
                ? session.config().timeouts().handshake().multipliedBy(4).dividedBy(5)
                : session.config().timeouts().leaderWait();
    }

    private void openBackend(ConnectionRole role, RoleView view, Execution execution) {
        Request request = execution.request();
        execution.enterPhase(Execution.Phase.CONNECTING);
        startTimer(execution);
        Optional<SessionLogin> login = session.login();
        SessionSettings variables = session.state().variables();
        boolean skipDatabase =
                // The default database may no longer exist.
                request.statement().kind() == Kind.USE || execution.isDatabaseUnavailable();
        String database = skipDatabase ? "" : variables.database();
        stepPending = true;
        if (login.isEmpty() || !backendFactory.open(role, view, login.get(), database, variables.initialStatement())) {
            stepPending = false;
        }
    }

    /** Closes backends that no longer match the role. A former leader may first respond to the command in flight. */
    private void closeStaleBackends(RoleView view) {
        backends.staleWriter(view).ifPresent(writer -> {
            switch (lossHandler.drainPolicy(writer)) {
                case FINISH -> {
                    if (!writer.route().local()) {
                        scheduleClose(writer, session.config().timeouts().leaderWait());
                    }
                }
                case AWAIT_OUTCOME -> scheduleClose(writer, FORMER_LEADER_GRACE);
                case CLOSE -> {
                    if (expectsHandover(writer)) {
                        scheduleClose(writer, FORMER_LEADER_GRACE);
                    } else {
                        lossHandler.onBackendLost(writer);
                    }
                }
            }
        });
        if (!session.state().deferred().needs(backends.get(ConnectionRole.READER))) {
            backends.closeStaleReader(view);
        }
    }

    private boolean expectsHandover(Backend writer) {
        return !writer.route().local()
                && session.state().needsHandover(writer)
                && writer.route()
                        .leader()
                        .filter(session.cluster()::isReachable)
                        .isPresent();
    }

    /** Bounds the wait for a former leader, which may be unreachable. */
    private void scheduleClose(Backend writer, Duration delay) {
        ResponseListener pendingResponse = active.inFlight();
        var unused = loop.schedule(
                () -> closeIfStillPending(writer, pendingResponse), delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void closeIfStillPending(Backend writer, @Nullable ResponseListener pendingResponse) {
        if (active.inFlight() == pendingResponse && backends.contains(writer)) {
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
        if (session.state().deferred().needs(backends.get(ConnectionRole.READER))) { // The role may end the reader.
            readDeferred(() -> {});
        }
        advance();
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
        execution.startTimer(loop, timeoutFor(execution.request()), session.metrics().waitingForLeader, this);
    }

    @Override
    public void opened(Backend backend) {
        connectionLimitError = null;
        if (backend.route().role() == ConnectionRole.READER) {
            session.state().position().onReaderOpened();
        }
        if (session.isPeer()) {
            session.state().invalidateInsertId(); // Each handover must have it.
        }
        Execution execution = active.execution();
        if (execution != null) {
            execution.provenValues().clear();
        }
        if (execution != null
                && execution.request() instanceof Request.Login
                && session.state().holdsLeaderConnection()
                && session.cluster().leaderAddress().isPresent()) {
            execution.requireLeader(); // Only the leader's engine sees all sessions of the account.
        }
        stepCompleted();
    }

    @Override
    public void lostWhileOpening() {
        stepCompleted();
    }

    private void setupRejected(ErrPacket error) {
        stepPending = false;
        Request request = active.current();
        if (request == null) {
            return;
        }
        if (!ProxyErrors.isConnectionLost(error)) {
            lossHandler.failUnsent(Objects.requireNonNull(active.execution()), error);
        } else if (request.large() || !request.hasResponse()) {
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
            idleReaper.evictNow();
        } else if (failure instanceof SqlException refused
                && ProxyErrors.isAccountLimit(refused.error())
                && connectFailures == 0) {
            pool.clear(); // Pooled backends count toward the account's limit.
        } else if (failure instanceof SqlException refused && !ProxyErrors.isNotLeader(refused.error())) {
            boolean expired = ProxyErrors.isPasswordExpired(refused.error());
            loginRefused(role, expired ? ProxyErrors.passwordExpired() : refused.error());
            return;
        }
        log.debug("session {}: no connection to {}: {}", session.id(), address, failure.toString());
        engineFailure = address instanceof MemberAddress ? null : failure;
        connectFailures = Math.min(connectFailures + 1, MAX_RETRY_FACTOR);
        retryTimer = loop.schedule(
                () -> {
                    retryTimer = null;
                    stepCompleted();
                },
                RETRY_MILLIS * connectFailures,
                TimeUnit.MILLISECONDS);
    }

    private void loginRefused(ConnectionRole role, ErrPacket error) {
        Execution execution = active.current() == null ? null : active.execution();
        if (execution != null && role == ConnectionRole.READER) {
            execution.requireLeader(); // This node may not have applied what the login needs, such as the database.
            stepCompleted();
        } else if (execution == null || execution.request() instanceof Request.Login) {
            setupRejected(error);
        } else if (ProxyErrors.isDatabaseUnavailable(error) && !execution.isDatabaseUnavailable()) {
            execution.markDatabaseUnavailable();
            stepCompleted();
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
            advance();
        }
    }

    @Override
    public void expired(Execution execution, Duration waited) {
        session.metrics().increment(ProxyCounter.LEADER_TIMEOUTS);
        lossHandler.failUnsent(
                execution,
                connectionLimitError == null ? unavailableError(execution.request(), waited) : connectionLimitError);
    }

    private ErrPacket unavailableError(Request request, Duration waited) {
        RoleView view = session.cluster().role();
        if (connectFailures > 0 && engineFailure != null && (session.isPeer() ? view.writable() : view.readable())) {
            return ProxyErrors.engineUnreachable(view.writable(), waited, FailureText.of(engineFailure));
        }
        if (session.isPeer()) {
            return ProxyErrors.notLeader();
        }
        return request.readsRows() && !view.readable()
                ? ProxyErrors.noEngineForRead(waited, view.state())
                : ProxyErrors.noLeader(waited);
    }
}
