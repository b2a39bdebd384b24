package io.shareddb.proxy.mysql.session;

import io.netty.channel.EventLoop;
import io.shareddb.engine.ReadEviction;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.ProcessEntry;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.client.SessionHandle;
import io.shareddb.proxy.mysql.command.DisplayedStatement;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.execution.CommandExecutor;
import io.shareddb.proxy.mysql.execution.CurrentExecution;
import io.shareddb.proxy.mysql.execution.Execution;
import io.shareddb.proxy.mysql.execution.ResponseListener;
import io.shareddb.proxy.mysql.local.KillHandler;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.Observation;
import io.shareddb.proxy.stats.SessionActivity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The {@link SessionHandle} of a session of this proxy. */
final class RegisteredSession implements SessionHandle {
    private final Session session;
    private final KillHandler killHandler;
    private final CommandExecutor executor;
    private final CurrentExecution active;
    private final IdleTimeout idleTimeout;

    RegisteredSession(Session session, KillHandler killHandler, CommandExecutor executor, IdleTimeout idleTimeout) {
        this.session = session;
        this.killHandler = killHandler;
        this.executor = executor;
        this.active = executor.active();
        this.idleTimeout = idleTimeout;
    }

    @Override
    public long id() {
        return session.id();
    }

    @Override
    public EventLoop eventLoop() {
        return session.channel().eventLoop();
    }

    @Override
    public boolean isPeer() {
        return session.isPeer();
    }

    @Override
    public Optional<TextRow> replica() {
        return session.replica();
    }

    @Override
    public long engineId() {
        return session.engineId();
    }

    @Override
    public Optional<Accounts.Account> account() {
        return session.account();
    }

    @Override
    public Optional<Long> writerId() {
        return session.backends().writer().map(Backend::threadId);
    }

    @Override
    public boolean showsEngineId() {
        return session.state().showsEngineId();
    }

    @Override
    public void checkIdle(long nowNanos, boolean underPressure) {
        idleTimeout.check(nowNanos, underPressure);
    }

    @Override
    public void roleChanged() {
        executor.roleChanged();
    }

    @Override
    public boolean isExecutingLongerThan(long nanos) {
        ResponseListener inFlight = active.inFlight();
        return inFlight != null && System.nanoTime() - inFlight.startNanos() > nanos;
    }

    @Override
    public void observe(LongFunction<@Nullable Observation> engine) {
        ResponseListener inFlight = active.inFlight();
        Observation observation =
                inFlight == null || !inFlight.backend().route().local()
                        ? null
                        : engine.apply(inFlight.backend().threadId());
        if (inFlight != null && observation != null) {
            inFlight.observe(observation);
        }
    }

    @Override
    public Optional<ProcessEntry> processEntry() {
        Request request = active.current();
        Optional<Backend> executing = executingBackend();
        String database = session.state().variables().database();
        return session.account()
                .filter(account -> !session.isClosed())
                .map(account -> new ProcessEntry(
                        session.id(),
                        session.isPeer(),
                        account.user(),
                        session.clientAddress(),
                        database.isEmpty() ? null : database,
                        session.client().isDumping() ? "Binlog Dump" : request == null ? "Sleep" : "Query",
                        millisInState(),
                        request == null || executing.isPresent() ? "" : "Waiting for a node that can execute it",
                        request == null ? null : DisplayedStatement.fullText(request),
                        executing.map(Backend::threadId).orElse(0L)));
    }

    @Override
    public Optional<SessionActivity> activity() {
        Request request = active.current();
        SessionState state = session.state();
        Backend backend = executingBackend().orElse(session.backends().get(ConnectionRole.WRITER));
        String database = state.variables().database();
        long transactionMillis = state.inTransaction()
                ? Duration.ofNanos(System.nanoTime() - state.transactionStartNanos())
                        .toMillis()
                : -1;
        return session.login()
                .filter(login -> !session.isClosed())
                .map(login -> new SessionActivity(
                        session.id(),
                        session.isPeer(),
                        login.principal().account().user(),
                        session.isPeer() ? login.principal().address().getHostAddress() : session.clientAddress(),
                        login.program(),
                        database.isEmpty() ? null : database,
                        phase(),
                        millisInState(),
                        (request == null ? active.lastStatement() : DisplayedStatement.of(request)).summary(),
                        List.copyOf(state.pinReasons()),
                        transactionMillis,
                        backend == null ? 0 : backend.threadId(),
                        backend != null && backend.route().local()));
    }

    private SessionActivity.Phase phase() {
        Execution execution = active.execution();
        return execution == null ? SessionActivity.Phase.IDLE : execution.activity();
    }

    /** Returns how long the session has been processing its current command, or has been idle. */
    private long millisInState() {
        Execution execution = active.execution();
        long since = execution == null || active.current() == null
                ? session.client().lastActivityNanos()
                : execution.startNanos();
        return TimeUnit.NANOSECONDS.toMillis(session.nanoTime() - since);
    }

    private Optional<Backend> executingBackend() {
        return Optional.ofNullable(active.inFlight()).map(ResponseListener::backend);
    }

    @Override
    public void admitStatement(boolean nested) {
        executor.admitStatement(nested);
    }

    @Override
    public WorkState workState() {
        Execution execution = active.execution();
        if (execution != null && execution.isAdmitted()) {
            return WorkState.BUSY;
        }
        Backend writer = session.backends().get(ConnectionRole.WRITER);
        if (session.isClosed() || writer == null || !writer.route().local()) {
            return WorkState.NONE;
        }
        ResponseListener inFlight = active.inFlight();
        boolean executing = inFlight == null
                ? executor.prepareHandover(writer)
                : inFlight.backend() == writer && !inFlight.isOnlyThrottled();
        if (executing || session.state().inTransaction()) {
            return WorkState.BUSY;
        }
        return session.state().pins().hasRecentLock() ? WorkState.HOLDS_LOCK : WorkState.NONE;
    }

    @Override
    public CompletionStage<Optional<ErrPacket>> kill(boolean queryOnly) {
        Optional<Backend> executing = executingBackend();
        Optional<SessionLogin> login = session.login();
        if (queryOnly) {
            executor.interruptWaiting();
        } else {
            executor.kill();
        }
        return executing.isEmpty() || login.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : killHandler.interrupt(executing.get(), login.get(), queryOnly);
    }

    @Override
    public Optional<Long> evictRead(Set<Long> connections, ReadEviction eviction) {
        return session.backends().all().stream()
                .filter(backend -> backend.route().local() && connections.contains(backend.threadId()))
                .filter(backend -> !executor.evictRead(backend, eviction))
                .map(Backend::threadId)
                .findFirst();
    }

    @Override
    public void shutDown() {
        if (active.current() == null && !session.client().isLoggingIn()) {
            session.client().refuseAndClose(ProxyErrors.shutdown(), 0);
        } else {
            session.client().closeAfterCommand();
        }
    }
}
