package io.shareddb.proxy.mysql.execution;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.shareddb.engine.mysql.restore.RestoreFence;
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
final class Dispatcher implements LinkOpener.Listener, Execution.Listener {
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

    /** The steps for a backend on the leader's proxy, which performs the remaining steps itself. */
    private static final List<Step> PEER_STEPS =
            List.of(Dispatcher::synchronizes, Dispatcher::asks, Dispatcher::carriesFoundRows);

    /** The steps for a backend on this node's engine. */
    private static final List<Step> ENGINE_STEPS = List.of(
            Dispatcher::synchronizes,
            Dispatcher::asks,
            Dispatcher::carriesFoundRows,
            Dispatcher::awaitsPrograms,
            Dispatcher::preparesToken);

    private final Session session;
    private final ActiveCommand active;
    private final SessionTokens tokens;
    private final ConnectionLossHandler losses;
    private final CommandForwarder forwarder;
    private final ProxyContext context;
    private final SessionConnections links;
    private final EventLoop loop;
    private final LinkChoice choice;
    private final LinkOpener opener;

    private final ReadWait reads;
    private final SessionSync preparation;
    private @Nullable ScheduledFuture<?> pause;
    private @Nullable Execution preparing; // The command whose step is in progress.
    private int failures;
    private @Nullable ErrPacket full; // Set while the server has no free connection.
    private boolean stepping; // A pending operation will call dispatch again.

    /**
     * Creates the dispatcher of a session.
     *
     * @param owner receives the events of the backends that are opened
     */
    Dispatcher(
            Session session,
            ActiveCommand active,
            SessionTokens tokens,
            ConnectionLossHandler losses,
            CommandForwarder forwarder,
            Backend.Owner owner) {
        this.session = session;
        this.active = active;
        this.tokens = tokens;
        this.losses = losses;
        this.forwarder = forwarder;
        this.context = session.context();
        this.links = session.links();
        this.loop = session.channel().eventLoop();
        this.choice = new LinkChoice(session);
        this.opener = new LinkOpener(context, session.channel(), links, owner, this);

        this.reads = new ReadWait(context, loop, this::stepped);
        this.preparation = new SessionSync(
                reads,
                new DefinitionRewriter(context.engine(), this::stepped, this::stepFailed),
                this::stepped,
                this::stepFailed);
    }

    /** Takes the next step toward sending the current command. */
    void dispatch() {
        Execution execution = active.execution();
        if (session.isClosed() || execution == null || !execution.isWaiting()) {
            return;
        }
        Request request = execution.request();
        if (stepping) {
            startTimer(execution); // An earlier command's step may never complete.
            return;
        }
        execution.prepare(Execution.Phase.ROUTING);
        RoleView view = context.cluster().role();
        closeUnfit(view);
        if (losses.report(request)) {
            return;
        }
        Backend only = request.only();
        if (only != null && !links.has(only)) {
            active.fail(ProxyErrors.rolledBack()); // A cursor or long data was lost with the backend.
            return;
        }
        ConnectionRole link =
                only == null ? choice.choose(view, request) : only.route().link();
        Backend backend = link == null ? null : withoutDroppedDatabase(links.at(link));
        if (link == null) {
            if (session.isPeer() && !view.switching()) {
                active.fail(ProxyErrors.notLeading()); // The forwarding proxy can find the current leader.
            } else {
                startTimer(execution);
            }
            return;
        }
        if (reads.needsBarrier(request, session.state(), view.writable(), session.isPeer())) {
            barrier(view, execution);
            return;
        }
        Optional<ErrPacket> refusal = refusal(link, view, request); // Evaluate once, because the result can change.
        if (refusal.isPresent()) {
            active.fail(refusal.get());
        } else if (backend == null) {
            open(link, view, execution);
        } else if (!backend.channel().isActive()) { // Nothing was sent yet, so another backend can be used.
            losses.lose(backend);
            dispatch();
        } else {
            stepping = true;
            preparing = execution;
            execution.prepare(Execution.Phase.SYNCING);
            if (!beginStep(execution, backend)) {
                stepping = false;
                preparing = null;
                execution.stopTimer();
                failures = 0;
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
                && backend.route().link() == ConnectionRole.READER
                && !backend.database().isEmpty()
                && session.state().journal().database().isEmpty()) {
            links.forget(backend);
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

    private boolean synchronizes(Execution execution, Backend backend) {
        return preparation.begin(backend, execution.request(), session.state());
    }

    private boolean preparesToken(Execution execution, Backend backend) {
        return tokens.prepare(execution.request(), backend, this::stepped);
    }

    /** Returns an error if the command must not be executed now. */
    private Optional<ErrPacket> refusal(ConnectionRole link, RoleView view, Request request) {
        if (link == ConnectionRole.READER) {
            return reads.staleRefusal(request, session.state());
        }
        if (view.writable() && isFenced(request)) {
            return Optional.of(ProxyErrors.restoring());
        }
        return view.writable() && request.grows()
                ? context.cluster().writesRefused().map(ProxyErrors::diskFull)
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
                        .filter(login -> login.holder().account().user().equals(ApiLogin.CLUSTER))
                        .isEmpty();
    }

    /** Fetches the read index for a read that must see all committed transactions. */
    private void barrier(RoleView view, Execution execution) {
        Request request = execution.request();
        startTimer(execution);
        Backend writer = links.at(ConnectionRole.WRITER);
        if (view.writable()) {
            stepping = true;
            reads.barrierHere(request);
        } else if (writer != null) {
            stepping = true;
            reads.barrierAt(writer, request);
        } else if (context.cluster().leaderEndpoint().isPresent()) {
            open(ConnectionRole.WRITER, view, execution);
        }
    }

    /** Sends the request if it is one of the proxy's own queries. Returns false for a client's command. */
    private boolean asks(Execution execution, Backend backend) {
        Request request = execution.request();
        Consumer<InternalQuery.Answer> asker = request.asker();
        if (asker == null) {
            return false;
        }
        execution.stopTimer();
        InternalQuery.run(backend, request.text()).thenAccept(answer -> {
            stepping = false;
            if (execution.isWaiting()) {
                active.cancel();
                asker.accept(answer);
            } else {
                dispatch();
            }
        });
        return true;
    }

    /**
     * Fetches {@code FOUND_ROWS()} from this follower's engine and inlines it in a statement that goes to the leader.
     */
    private boolean carriesFoundRows(Execution execution, Backend backend) {
        Request request = execution.request();
        Backend reader = links.at(ConnectionRole.READER);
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
        state.selectedAt(ConnectionRole.WRITER);
        InternalQuery.run(reader, "SELECT BINARY FOUND_ROWS()").thenAccept(answer -> {
            if (execution.isWaiting() && answer.value().isPresent()) {
                request.rewrite(
                        sql.length(),
                        SessionReferences.withFoundRows(
                                sql,
                                state.backslashEscapes(),
                                Long.parseLong(answer.value().get())));
            }
            stepped();
        });
        return true;
    }

    /** Records the session state that stored programs may create. Returns true if the programs must be loaded first. */
    private boolean awaitsPrograms(Execution execution, Backend backend) {
        Request request = execution.request();
        Optional<StoredPrograms> programs = context.cluster().programs();
        if (programs.isEmpty() || backend.route().link() != ConnectionRole.WRITER) {
            return false;
        }
        SessionState state = session.state();
        PreparedStatement prepared = request.form() == ResponseStream.Form.EXECUTION ? request.prepared() : null;
        Optional<CompletionStage<?>> reading = state.programs()
                .expect(
                        programs.get(),
                        request.statement(),
                        prepared == null ? request::text : prepared::text,
                        prepared == null ? state.journal().database() : prepared.database(),
                        state.backslashEscapes());
        reading.ifPresent(read -> read.thenRunAsync(this::stepped, loop));
        return reading.isPresent();
    }

    /**
     * Handles a failed step. A step can outlive its command's timeout, and its error must not fail the next command.
     */
    private void stepFailed(ErrPacket error) {
        if (preparing != null && preparing.isWaiting()) {
            preparing = null;
            refused(error);
        } else {
            stepped();
        }
    }

    private void stepped() {
        stepping = false;
        preparing = null;
        dispatch();
    }

    /** Releases the backends if no command is in progress and they hold no state that the session needs. */
    void rest() {
        SessionState state = session.state();
        if (stepping || active.current() != null || links.open().isEmpty() || !state.mayRest()) {
            return;
        }
        Backend writer = links.at(ConnectionRole.WRITER);
        if (writer == null || !state.insertIdUnknown()) {
            context.metrics().rests.increment();
            links.giveAllTo(context.pool());
            return;
        }
        stepping = true;
        InternalQuery.run(writer, "SELECT LAST_INSERT_ID()").thenAccept(answer -> {
            if (answer.value().isPresent() && session.state() == state) {
                state.insertIdKnown(answer.value().get());
                if (active.current() == null) {
                    context.metrics().rests.increment();
                    links.giveAllTo(context.pool());
                }
            }
            stepped();
        });
    }

    private Duration limit(Request request) {
        return request.command() < 0
                ? context.config().times().handshake().multipliedBy(4).dividedBy(5)
                : context.config().times().leaderWait();
    }

    private void open(ConnectionRole link, RoleView view, Execution execution) {
        Request request = execution.request();
        execution.prepare(Execution.Phase.CONNECTING);
        startTimer(execution);
        Optional<SessionLogin> login = session.login();
        SessionSettings journal = session.state().journal();
        boolean leaves =
                // The default database may no longer exist.
                request.statement().kind() == Kind.USE || request.isWithoutDatabase();
        stepping = login.isPresent()
                && opener.open(link, view, login.get(), leaves ? "" : journal.database(), journal.first());
    }

    /** Closes backends that no longer match the role. A former leader may first respond to the command in flight. */
    private void closeUnfit(RoleView view) {
        links.unfitWriter(view).ifPresent(writer -> {
            switch (losses.drain(writer)) {
                case FINISH -> {
                    if (!writer.route().local()) {
                        giveUpLater(writer, context.config().times().leaderWait());
                    }
                }
                case AWAIT_OUTCOME -> giveUpLater(writer, FORMER_LEADER_GRACE);
                case CLOSE -> losses.lose(writer);
            }
        });
        links.closeUnfitReader(view);
    }

    /** Bounds the wait for a former leader, which may be unreachable. */
    private void giveUpLater(Backend writer, Duration delay) {
        InFlightCommand last = active.inFlight();
        var unused = loop.schedule(() -> giveUp(writer, last), delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void giveUp(Backend writer, @Nullable InFlightCommand last) {
        if (active.inFlight() == last && links.has(writer)) {
            losses.lose(writer);
        }
    }

    /** Reacts to a change of the node's role or of the leader. */
    void roleChanged(RoleView view) {
        closeUnfit(view);
        if (opener.giveUpIfUnfit(view)) {
            stepping = false;
        }
        tryAtOnce();
        dispatch();
    }

    /** Cancels pending connection attempts, because the session is being reset, possibly with another account. */
    void startOver() {
        if (opener.giveUp()) {
            stepping = false;
        }
        tryAtOnce();
        full = null;
    }

    /** Cancels the retry delay, because earlier failures do not predict the next attempt. */
    private void tryAtOnce() {
        ScheduledFuture<?> paused = pause;
        if (paused != null) {
            pause = null;
            paused.cancel(false);
            stepping = false;
        }
        failures = 0;
    }

    private void startTimer(Execution execution) {
        execution.startTimer(loop, limit(execution.request()), context.metrics().waitingForLeader, this);
    }

    @Override
    public void opened(Backend backend) {
        full = null;
        if (backend.route().link() == ConnectionRole.READER) {
            session.state().position().readerOpened();
        }
        stepped();
    }

    @Override
    public void lostWhileOpening() {
        stepped();
    }

    @Override
    public void refused(ErrPacket error) {
        stepping = false;
        Request request = active.current();
        if (request == null) {
            return;
        }
        if (!ProxyErrors.isConnectionLost(error)) {
            active.fail(error);
        } else if (request.large() || (request.form() == null && request.command() >= 0)) {
            session.client().close(); // The client is not waiting for a response.
        } else {
            session.client().refuseAndClose(error);
        }
    }

    @Override
    public void notOpened(ConnectionRole link, SocketAddress address, Throwable failure) {
        full = null;
        if (failure instanceof SqlException refused && ProxyErrors.isTooManyConnections(refused.error())) {
            full = refused.error();
            context.idle().press();
        } else if (failure instanceof SqlException refused
                && ProxyErrors.isAccountLimit(refused.error())
                && failures == 0) {
            context.pool().clear(); // Pooled backends count toward the account's limit.
        } else if (failure instanceof SqlException refused && !ProxyErrors.isNotLeading(refused.error())) {
            loginRefused(link, refused.error());
            return;
        }
        log.debug("session {}: no connection to {}: {}", session.id(), address, failure.toString());
        failures = Math.min(failures + 1, MAX_RETRY_FACTOR);
        pause = loop.schedule(
                () -> {
                    pause = null;
                    stepped();
                },
                RETRY_MILLIS * failures,
                TimeUnit.MILLISECONDS);
    }

    private void loginRefused(ConnectionRole link, ErrPacket error) {
        Request request = active.current();
        if (request != null && link == ConnectionRole.READER) {
            request.forLeader(true); // This node may not have applied what the login needs, such as the database.
            stepped();
        } else if (request == null || request.command() < 0) {
            refused(error);
        } else if (ProxyErrors.isDatabaseUnavailable(error) && !request.isWithoutDatabase()) {
            request.withoutDatabase();
            stepped();
        } else if (ProxyErrors.isLoginRefused(error)) {
            session.client().endAfterCommand();
            refused(ProxyErrors.accountChanged(error));
        } else {
            refused(error);
        }
    }

    @Override
    public void poll(Execution execution) {
        if (stepping) {
            startTimer(execution);
        } else {
            dispatch();
        }
    }

    @Override
    public void expired(Execution execution, Duration waited) {
        context.metrics().leaderTimeouts.increment();
        active.fail(full == null ? nobody(execution.request(), waited) : full);
    }

    private ErrPacket nobody(Request request, Duration waited) {
        if (session.isPeer()) {
            return ProxyErrors.notLeading();
        }
        RoleView view = context.cluster().role();
        return request.readsRows() && !view.readable()
                ? ProxyErrors.noReader(waited, view.reason())
                : ProxyErrors.noLeader(waited);
    }
}
