package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.continuity.SessionValues;
import io.shareddb.proxy.endpoint.Dismissal;
import io.shareddb.proxy.endpoint.ManagedSession;
import io.shareddb.proxy.endpoint.Pump;
import io.shareddb.proxy.postgresql.link.FatalException;
import io.shareddb.proxy.postgresql.link.Frame;
import io.shareddb.proxy.postgresql.link.LeaderReport;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.sql.Digest;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import io.shareddb.proxy.stats.Observation;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.SessionActivity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The session of a logged-in client or peer. It runs one {@link Batch} at a time, and watches its backend in between.
 * Event loop only, unless noted otherwise.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Timers and cancel requests need no result.
public final class ProxySession {
    /** The time in which a former leader may still answer. */
    private static final Duration STALE_GRACE = Duration.ofMillis(500);

    private final Session session;
    private final SessionState state;
    private final RequestReader reader;
    private final Dismissal dismissal;
    private Batch nextBatch;
    private @Nullable Dispatch opening; // Opens a backend without a request: for the login, or to reconnect.
    private volatile @Nullable Execution execution;
    private volatile long phaseStartNanos = System.nanoTime();
    private @Nullable SqlStatement lastStatement;
    private CompletableFuture<?> cancellation = CompletableFuture.completedFuture(null);
    private boolean reconnectDue = true;
    private boolean shuttingDown;

    /** Creates a session for an authenticated client. {@code pump} calls {@link #advance}. */
    public ProxySession(ProxyNode node, Principal principal, long id, Link client, Pump pump, Dismissal dismissal) {
        this.dismissal = dismissal;
        this.session = new Session(node, principal, id, client, pump);
        this.state = session.state();
        this.reader = new RequestReader(session);
        this.nextBatch = new Batch(session, reader);
    }

    /** Returns the identity of the client. May be called from any thread. */
    public Principal principal() {
        return session.principal();
    }

    /** Returns whether the client was sent {@code key}. May be called from any thread. */
    public boolean hasKey(StartupPacket.CancelRequest key) {
        return key.equals(session.key());
    }

    /**
     * Does all work that is possible without waiting.
     *
     * @throws FatalException if the session must end
     * @throws MalformedMessageException if the client has violated the protocol
     */
    public void advance() {
        Link client = session.client();
        do {
            withBackend(this::watch);
        } while (client.isOpen() && !isWaiting() && step());
        withBackend(backend -> backend.link().flush());
        client.cork(session.isPeer()
                && Optional.ofNullable(session.backend())
                        .filter(Backend::isQuerying)
                        .isPresent());
        client.flush();
        if (client.channel().isWritable()) {
            session.memory().responseDrained();
        } else if (client.isOpen() && !session.memory().responseStalled()) {
            cutSlowReader();
        }
    }

    private void withBackend(Consumer<Backend> action) {
        Backend backend = session.backend();
        if (backend != null) {
            action.accept(backend);
        }
    }

    private boolean isWaiting() {
        Backend backend = session.backend();
        return session.pump().isWaiting() || (backend != null && backend.isQuerying());
    }

    private boolean step() {
        Execution current = execution;
        if (current == null || current.isDispatching()) {
            checkStateExists();
        }
        if (current == null) {
            return session.isGreeted() ? stepIdle() : open();
        }
        if (!current.isDone()) {
            return current.advance();
        }
        lastStatement = current.statement();
        execution = null;
        phaseStartNanos = System.nanoTime();
        return true;
    }

    /** Ends a session whose state was lost with its backend. A peer has the state of its session itself. */
    private void checkStateExists() {
        if (session.backend() != null) {
            return;
        }
        if (session.isPeer() && session.isGreeted()) {
            throw new FatalException(ProxyErrors.NOT_LEADER);
        }
        if (!session.isPeer() && state.isPinned()) {
            throw new FatalException(
                    state.pins().contains(StateKind.LISTENER) ? ProxyErrors.LISTENER_LOST : ProxyErrors.STATE_LOST);
        }
    }

    private boolean stepIdle() {
        if (shuttingDown) {
            throw new FatalException(session.isPeer() ? ProxyErrors.NOT_LEADER : ProxyErrors.SHUTDOWN);
        }
        // A late cancel request must not hit the next batch.
        if (!cancellation.isDone() || !session.client().hasRoom()) {
            return false;
        }
        if (!nextBatch.gather()) {
            return (opening != null || (reconnectDue && session.backend() == null)) && open();
        }
        if (dismissal.refuses(nextBatch.isEmptyQuery()) && !session.isPeer() && !state.inTransaction()) {
            throw new FatalException(ProxyErrors.SHUTDOWN);
        }
        stopOpening();
        phaseStartNanos = System.nanoTime();
        execution = new Execution(session, nextBatch);
        nextBatch = new Batch(session, reader);
        return true;
    }

    private boolean open() {
        if (opening == null) {
            opening = new Dispatch(session, new Batch(session, reader));
        }
        ErrorResponse failure = opening.failure();
        if (failure != null && (failure.isFatal() || !session.isGreeted())) {
            throw new FatalException(failure);
        }
        Backend backend = failure == null ? opening.advance() : null;
        if (failure != null || backend != null) {
            stopOpening();
            reconnectDue = false;
        }
        if (backend != null && !session.isGreeted()) {
            session.greet(backend);
        }
        return true;
    }

    private void stopOpening() {
        if (opening != null) {
            opening.stop();
            opening = null;
        }
    }

    /** Handles the input and the loss of a backend that is not executing a batch. */
    private void watch(Backend backend) {
        if (running() != null) {
            return;
        }
        Link link = backend.link();
        for (Frame frame = link.peek(); frame != null; frame = link.peek()) {
            if (frame.type() == BackendMessages.NOTIFICATION_RESPONSE
                    && !(session.client().hasRoom() && CommitGuard.admitsNotification(session, backend))) {
                return;
            }
            link.consume(frame);
            if (frame.type() == BackendMessages.NOTIFICATION_RESPONSE) {
                session.forwardNotification(backend, frame);
            } else if (frame.type() == LeaderReport.TYPE) {
                session.readReport(backend, frame);
            } else if (frame.type() == BackendMessages.ERROR_RESPONSE
                    && frame.error().isFatal()) {
                onFarewell(backend, frame.error());
            } else {
                backend.onInternalResponse(frame);
            }
        }
        if (!link.isOpen()) {
            session.detach();
            // Other idle sessions let the busy ones reach a new leader first.
            reconnectDue = state.isListening() && !state.inTransaction();
        } else if (awaitsFinalState(backend) && !backend.isQuerying()) {
            backend.query(state.snapshotQuery(), rows -> {
                backend.finalState(rows.map(StateSnapshot::valuesOf).orElse(SessionValues.NONE));
                state.onPins(StateSnapshot.of(backend.finalState()).pins());
                session.reportProgress(backend, Effects.NONE);
            });
        }
    }

    /** Returns whether a switchover still has to read the state, which any statement may have changed unseen. */
    private boolean awaitsFinalState(Backend backend) {
        Execution current = execution;
        return backend.kind() == Backend.Kind.PRIMARY
                && backend.unread() != null
                && backend.status() == TransactionStatus.IDLE
                && (current == null || current.isDispatching())
                && session.node().host().role().switching();
    }

    private void onFarewell(Backend backend, ErrorResponse error) {
        if (session.isEndedBy(backend, error)) {
            throw new FatalException(error);
        }
        backend.link().close();
    }

    private @Nullable Attempt running() {
        Execution current = execution;
        return current == null ? null : current.running();
    }

    private boolean isInUse(Backend backend) {
        return backend.isQuerying() || running() != null;
    }

    /** Gives up a backend that no longer fits the node's role. */
    public void roleChanged() {
        dispatch().ifPresent(Dispatch::abortConnect);
        RoleView role = session.node().host().role();
        withBackend(backend -> {
            if (backend.isStale(role) && !isInUse(backend)) {
                backend.link().close();
            } else if (backend.isStale(role) && backend.kind() != Backend.Kind.STANDBY) {
                closeLater(backend, STALE_GRACE, () -> true);
            } else if (backend.kind() == Backend.Kind.PEER && role.leader().isEmpty()) {
                closeLater(
                        backend,
                        session.timeouts().leaderWait(),
                        () -> session.node().host().role().leader().isEmpty());
            }
        });
    }

    private void closeLater(Backend backend, Duration delay, BooleanSupplier condition) {
        session.loop()
                .schedule(
                        () -> {
                            if (condition.getAsBoolean()) {
                                backend.link().close();
                                session.pump().run();
                            }
                        },
                        delay.toNanos(),
                        TimeUnit.NANOSECONDS);
    }

    /** Cancels the current batch. The result completes once the engine has been signaled. */
    public CompletionStage<?> cancel() {
        Execution current = execution;
        Attempt running = running();
        if (current != null) {
            current.cancel();
        }
        if (running != null && cancellation.isDone() && running.backend().link().isOpen()) {
            Backend backend = running.backend();
            running.guard().onInterrupt();
            cancellation = backend.kind() == Backend.Kind.PEER
                    ? session.node()
                            .connector()
                            .cancel(session.loop(), backend.link().channel().remoteAddress(), backend.key())
                    : session.node().engine().cancel(backend.key().processId());
        }
        return cancellation.whenComplete((signaled, failure) -> session.pump().runLater());
    }

    /** Ends the session after its current batch. */
    public void shutDown() {
        shuttingDown = true;
    }

    /** Returns the last message for a client whose session ends with {@code error}; empty if none can be sent. */
    public Optional<ErrorResponse> farewell(ErrorResponse error) {
        Execution current = execution;
        Attempt running = running();
        if (running != null && running.isWithinMessage()) {
            return Optional.empty();
        }
        boolean unknown = current != null
                && current.mayHaveCommitted()
                && !ProxyErrors.isConnectionLoss(error)
                && !ProxyErrors.isTermination(error)
                && !ProxyErrors.precedesExecution(error);
        return Optional.of(
                unknown
                        ? ErrorResponse.fatal(
                                ProxyErrors.OUTCOME_UNKNOWN.sqlState(),
                                error.message() + "; the outcome of its commit is unknown")
                        : error);
    }

    /**
     * Applies the timeouts, and reconnects an idle session. A connection counts against the limits of its role, and
     * keeps its database from being dropped or renamed.
     *
     * @throws FatalException if the session has been idle for too long
     */
    public void checkIdle(long nowNanos) {
        ProxyConfig.Timeouts timeouts = session.timeouts();
        if (reader.isBuffering() && session.memory().blocksOthersLongerThan(timeouts.slowReader(), nowNanos)) {
            cutSlowReader();
        } else if (execution == null
                && !session.isPeer()
                && !state.isListening()
                && nowNanos - phaseStartNanos > timeouts.idle().toNanos()) {
            session.count(ProxyCounter.IDLE_CUT);
            throw new FatalException(ProxyErrors.IDLE);
        } else if (session.backend() == null
                && !state.inTransaction()
                && session.node().host().role().leader().isPresent()) {
            reconnectDue = true;
            session.pump().runLater();
        }
    }

    private void cutSlowReader() {
        session.count(ProxyCounter.SLOW_READERS_CUT);
        session.client().channel().close();
    }

    /** Returns whether a batch has been running for longer than {@code nanos}. May be called from any thread. */
    public boolean isExecutingLongerThan(long nanos) {
        return execution != null && System.nanoTime() - phaseStartNanos > nanos;
    }

    /** Records what this node's engine reports about the running statement. */
    public void observe(LongFunction<@Nullable Observation> engine) {
        Execution current = execution;
        Attempt running = running();
        if (current != null && running != null && running.backend().kind() != Backend.Kind.PEER) {
            Optional.ofNullable(engine.apply(running.backend().key().processId()))
                    .ifPresent(current.recorder()::observe);
        }
    }

    private Optional<Dispatch> dispatch() {
        Execution current = execution;
        return Optional.ofNullable(current == null ? opening : current.dispatch());
    }

    /** See {@link ManagedSession#admitStatement}. */
    public void admitStatement(boolean nested) {
        dispatch().ifPresent(held -> held.admit(nested));
    }

    public ManagedSession.WorkState workState() {
        if (dispatch().filter(Dispatch::isAdmitted).isPresent()) {
            return ManagedSession.WorkState.BUSY;
        }
        Backend leader = session.backend();
        if (leader == null || leader.kind() != Backend.Kind.PRIMARY) {
            return ManagedSession.WorkState.NONE;
        }
        if (awaitsFinalState(leader) || isInUse(leader) || leader.status() != TransactionStatus.IDLE) {
            return ManagedSession.WorkState.BUSY;
        }
        return state.isBrieflyPinned() ? ManagedSession.WorkState.HOLDS_LOCK : ManagedSession.WorkState.NONE;
    }

    /** Describes the session for the management API. */
    public SessionActivity activity() {
        Execution current = execution;
        Backend backend = session.backend();
        SqlStatement statement = current == null ? lastStatement : current.statement();
        long now = System.nanoTime();
        return new SessionActivity(
                session.id(),
                session.isPeer(),
                session.login().user(),
                session.login().clientAddress(),
                session.setting("application_name"),
                session.login().database(),
                current == null ? SessionActivity.Phase.IDLE : current.activity(),
                TimeUnit.NANOSECONDS.toMillis(now - phaseStartNanos),
                statement == null ? null : Digest.redact(statement.text()),
                session.isPeer()
                        ? List.of()
                        : state.pins().stream().map(StateKind::label).toList(),
                state.inTransaction() ? TimeUnit.NANOSECONDS.toMillis(now - state.transactionStartNanos()) : -1,
                backend == null ? 0 : backend.id(),
                backend != null && backend.kind() != Backend.Kind.PEER);
    }

    /** Closes the backend, and returns the session's memory to the node. */
    public void close() {
        Execution current = execution;
        if (current != null) {
            current.dispatch().stop();
        }
        Optional.ofNullable(running()).ifPresent(attempt -> attempt.guard().onAbandoned());
        execution = null;
        stopOpening();
        session.detach();
        session.memory().commandEnded(0);
        session.memory().responseDrained();
    }
}
