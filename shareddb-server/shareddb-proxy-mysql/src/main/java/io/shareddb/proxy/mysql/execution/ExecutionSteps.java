package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.ExecutionSteps.Scope.ALWAYS;
import static io.shareddb.proxy.mysql.execution.ExecutionSteps.Scope.COMMAND;
import static io.shareddb.proxy.mysql.execution.ExecutionSteps.Scope.FORWARDED;
import static io.shareddb.proxy.mysql.execution.ExecutionSteps.Scope.NEW_REQUEST;
import static io.shareddb.proxy.mysql.execution.ExecutionSteps.Scope.ON_LEADER;
import static io.shareddb.proxy.mysql.execution.ExecutionSteps.Scope.ON_READER;
import static io.shareddb.proxy.mysql.execution.ExecutionSteps.Scope.ON_WRITER;
import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;
import static io.shareddb.proxy.mysql.execution.StepResult.RESTART;
import static io.shareddb.proxy.mysql.execution.StepResult.WAIT;

import io.shareddb.engine.backup.RestoreFence;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.io.Failures;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.proxy.mysql.auth.Authentication;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.AppliedWatermark;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.execution.StepResult.End;
import io.shareddb.proxy.mysql.execution.StepResult.Fail;
import io.shareddb.proxy.mysql.execution.StepResult.Pending;
import io.shareddb.proxy.mysql.state.DeferredReads;
import io.shareddb.proxy.mysql.state.SessionConnections;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a session's current command to a backend. The constructor lists all steps in their order, and the last one
 * sends the command. {@link CommandExecutor#start} is the way in. A follower's backend may be the leader's proxy, which
 * then runs the same steps for its own engine. Event loop only.
 *
 * <p>Each pass over the list reads the node's role again, and ends at the first step that has work to do. After that
 * work, another pass begins, so a step must have nothing to do once it has succeeded. Only one step of a session runs
 * at a time. It may outlive its command, and then delays the next one.
 */
final class ExecutionSteps implements Execution.Listener {
    private static final Logger log = LoggerFactory.getLogger(ExecutionSteps.class);

    private final Session session;
    private final CurrentExecution active;
    private final ConnectionLossHandler lossHandler;
    private final Continuity continuity;
    private final BackendPath enginePath;
    private final BackendPath forwardingPath;
    private final BackendOpener opener;
    private final SessionConnections backends;
    private final BackendDrain drain;
    private final BackendSelector selector;
    private final ReadGate readGate;
    private final CurrentReads currentReads;
    private final List<Step> steps;
    private boolean stepRunning;

    private record Step(Scope scope, Function<Pass, StepResult> action) {}

    /** The passes in which a step runs. The last five scopes concern only a client's command. */
    enum Scope {
        ALWAYS,
        /** The request is not a fetch or a reset, which continue an execution on the same backend. */
        NEW_REQUEST,
        COMMAND,
        ON_READER,
        ON_WRITER,
        /** The writer leads to another node's proxy. */
        FORWARDED,
        /** The writer leads to this node's engine. */
        ON_LEADER
    }

    /** One pass over the steps. The first steps choose the role and the backend. */
    private static final class Pass {
        final Execution execution;
        final RoleView view;

        @Nullable
        ConnectionRole role; // Null while the command must wait.

        @Nullable
        Backend backend;

        Pass(Execution execution, RoleView view) {
            this.execution = execution;
            this.view = view;
        }

        ConnectionRole role() {
            return Objects.requireNonNull(role);
        }

        Backend backend() {
            return Objects.requireNonNull(backend);
        }

        ClientCommand command() {
            return (ClientCommand) execution.request();
        }

        boolean isIn(Scope scope) {
            boolean isCommand = execution.request() instanceof ClientCommand;
            return switch (scope) {
                case ALWAYS -> true;
                case NEW_REQUEST -> !execution.request().isContinuation();
                case COMMAND -> isCommand;
                case ON_READER -> isCommand && role == ConnectionRole.READER;
                case ON_WRITER -> isCommand && role == ConnectionRole.WRITER;
                case FORWARDED -> isCommand && !backend().route().local();
                case ON_LEADER ->
                    isCommand
                            && role == ConnectionRole.WRITER
                            && backend().route().local();
            };
        }
    }

    ExecutionSteps(
            Session session,
            CurrentExecution active,
            ConnectionLossHandler lossHandler,
            Continuity continuity,
            EnginePath enginePath,
            ForwardingPath forwardingPath,
            BackendOpener opener,
            AppliedWatermark watermark) {
        this.session = session;
        this.active = active;
        this.lossHandler = lossHandler;
        this.continuity = continuity;
        this.enginePath = enginePath;
        this.forwardingPath = forwardingPath;
        this.opener = opener;
        this.backends = session.backends();
        this.drain = new BackendDrain(session, active, lossHandler);
        this.selector = new BackendSelector(session);
        this.readGate = new ReadGate(session, watermark);
        this.currentReads = new CurrentReads(session, readGate, watermark);
        SessionSync sync = new SessionSync(session, readGate);
        ProgramSteps programs = new ProgramSteps(session);
        BulkInsertGuard bulkInserts = new BulkInsertGuard(session);
        AutocommitWrapper wrapper = continuity.wrapper();
        this.steps = List.of(
                // Choose a backend.
                new Step(ALWAYS, this::leaveFormerLeader),
                new Step(ALWAYS, pass -> lossHandler.reportLostState(pass.execution)),
                new Step(ALWAYS, pass -> lossHandler.reportLostBackend(pass.execution)),
                new Step(ALWAYS, this::selectRole),
                new Step(ALWAYS, this::readDeferredValues),
                new Step(ALWAYS, this::awaitRole),
                new Step(ALWAYS, this::makeCurrent),
                new Step(ALWAYS, this::checkRefusals),
                new Step(ALWAYS, this::openBackend),
                new Step(ON_READER, pass -> currentReads.checkIsolation(pass.execution)),
                // Give it the session's state.
                new Step(NEW_REQUEST, pass -> sync.sendPreamble(pass.execution, pass.backend())),
                new Step(NEW_REQUEST, pass -> sync.awaitWrites(pass.execution, pass.backend())),
                new Step(NEW_REQUEST, pass -> sync.replaySettings(pass.execution, pass.backend())),
                new Step(NEW_REQUEST, pass -> sync.selectDatabase(pass.execution, pass.backend())),
                new Step(NEW_REQUEST, pass -> sync.prepareStatement(pass.execution, pass.backend())),
                // Give it the session's transaction.
                new Step(ON_WRITER, pass -> continuity.proveReadOnly(pass.command(), pass.backend())),
                new Step(ON_WRITER, pass -> continuity.sendDeferredBegin(pass.command(), pass.backend())),
                new Step(ON_WRITER, pass -> continuity.replay(pass.backend())),
                new Step(FORWARDED, pass -> wrapper.begin(pass.execution, pass.command(), pass.backend())),
                new Step(COMMAND, pass -> Diagnostics.clearWarnings(session, pass.command(), pass.backend())),
                // Check the command.
                new Step(ON_READER, pass -> programs.checkRead(pass.execution, pass.command())),
                new Step(FORWARDED, pass -> programs.awaitDefinitions(pass.command())),
                new Step(FORWARDED, pass -> programs.reportCounts(pass.execution, pass.command(), pass.backend())),
                new Step(ON_LEADER, pass -> DatabaseRefresh.run(session, pass.command(), pass.backend())),
                new Step(ON_LEADER, pass -> HazardStep.run(session, pass.command(), pass.backend())),
                new Step(ON_LEADER, pass -> DdlRewriter.run(session, pass.execution, pass.command(), pass.backend())),
                new Step(ON_LEADER, pass -> programs.requireDefinitions(pass.execution, pass.command())),
                new Step(ON_LEADER, pass -> programs.predictEffects(pass.command())),
                new Step(ON_LEADER, pass -> programs.proveValues(pass.execution, pass.command(), pass.backend())),
                new Step(ON_LEADER, pass -> bulkInserts.run(pass.execution, pass.command(), pass.backend())),
                new Step(ON_LEADER, this::announceLocks),
                new Step(ON_LEADER, pass -> enginePath.writeMarker(pass.execution, pass.command(), pass.backend())),
                new Step(ALWAYS, this::send));
    }

    // The loop.

    /** Runs the steps of the current command, if that waits to be sent. Any event of the session may call this. */
    void advance() {
        Execution execution = active.execution();
        if (session.isClosed() || execution == null || !execution.isWaiting()) {
            return;
        }
        if (stepRunning) {
            startTimer(execution); // An earlier command's step may never complete.
            return;
        }
        stepRunning = true;
        try {
            StepResult result = runSteps(new Pass(execution, session.cluster().role()));
            if (result instanceof Pending pending) {
                await(execution, pending, () -> {});
            } else {
                onStepEnded(execution, result);
            }
        } catch (RuntimeException e) {
            abort(e);
        }
    }

    private StepResult runSteps(Pass pass) {
        for (Step step : steps) {
            StepResult result = pass.isIn(step.scope()) ? step.action().apply(pass) : NEXT;
            if (!(result instanceof StepResult.Next)) {
                return result;
            }
        }
        throw new IllegalStateException("no step has sent the command");
    }

    /** Acts on the outcome of a step, and then runs {@code done}. {@code owner} is null for a step between commands. */
    private void await(@Nullable Execution owner, Pending step, Runnable done) {
        var _ = step.outcome()
                .thenAccept(outcome -> {
                    onStepEnded(owner, outcome);
                    done.run();
                })
                .exceptionally(failure -> {
                    abort(Failures.unwrap(failure));
                    return null;
                });
    }

    private void onStepEnded(@Nullable Execution owner, StepResult result) {
        stepRunning = false;
        if (owner == null || !owner.isWaiting() || result instanceof StepResult.Restart) {
            advance();
        } else if (result instanceof Fail failure) {
            lossHandler.failUnsent(owner, failure.error());
        } else if (result instanceof End end) {
            end.action().run();
        } else { // The result is Wait.
            startTimer(owner);
        }
    }

    /** Closes the session after a step has thrown, because its client would otherwise wait forever. Any thread. */
    private void abort(Throwable failure) {
        if (session.channel().isActive()) {
            if (!(failure instanceof MalformedPacketException)) {
                log.warn("closing session {}: its command cannot be handled", session.id(), failure);
            }
            session.channel().pipeline().fireExceptionCaught(failure);
        }
    }

    // The steps that choose a backend. Their waits count toward the command's deadline.

    private StepResult leaveFormerLeader(Pass pass) {
        drain.closeStaleBackends(pass.view);
        return backends.staleWriter(pass.view).isPresent() ? WAIT : NEXT; // Its handover is on the way.
    }

    private StepResult selectRole(Pass pass) {
        Backend required = pass.execution.request().requiredBackend();
        pass.role = required == null
                ? selector.select(pass.view, pass.execution)
                : required.route().role();
        return NEXT;
    }

    /** Reads the values that only a backend knows, unless the command runs there and may ask for its diagnostics. */
    private StepResult readDeferredValues(Pass pass) {
        DeferredReads deferred = session.state().deferred();
        if (deferred.isEmpty()
                || (pass.role != null
                        && deferred.needs(backends.get(pass.role))
                        && !deferred.isFull()
                        && !Diagnostics.allowsQueriesBefore(session, pass.execution.request()))) {
            return NEXT;
        }
        startTimer(pass.execution);
        return StepResult.restartAfter(deferred.readAll());
    }

    private StepResult awaitRole(Pass pass) {
        if (pass.role != null) {
            return NEXT;
        }
        // A forwarding proxy can find the current leader itself.
        return session.isPeer() && !pass.view.switching() ? new Fail(ProxyErrors.notLeader()) : WAIT;
    }

    /** The leader's proxy makes a forwarded request current. */
    private StepResult makeCurrent(Pass pass) {
        if (pass.role() == ConnectionRole.READER) {
            return withDeadline(pass, currentReads.awaitOnFollower(pass.execution));
        }
        return pass.view.writable() ? withDeadline(pass, currentReads.awaitOnLeader(pass.execution)) : NEXT;
    }

    private StepResult announceLocks(Pass pass) {
        return withDeadline(pass, currentReads.announceLocks(pass.execution, pass.command(), pass.backend()));
    }

    private StepResult withDeadline(Pass pass, StepResult result) {
        if (result instanceof Pending) {
            startTimer(pass.execution);
        }
        return result;
    }

    private StepResult checkRefusals(Pass pass) {
        Optional<ErrPacket> refusal =
                pass.role() == ConnectionRole.READER ? readGate.staleReadError(pass.execution) : writeRefusal(pass);
        return refusal.isPresent() ? new Fail(refusal.get()) : NEXT;
    }

    private Optional<ErrPacket> writeRefusal(Pass pass) {
        if (!pass.view.writable() || !(pass.execution.request() instanceof ClientCommand command)) {
            return Optional.empty();
        }
        if (isBlockedByRestore(command)) {
            return Optional.of(ProxyErrors.restoring());
        }
        return command.mayNeedDiskSpace()
                ? session.cluster().writeRefusalReason().map(ProxyErrors::diskFull)
                : Optional.empty();
    }

    /** A restore blocks all writers except the cluster itself, but open transactions may end. */
    private boolean isBlockedByRestore(ClientCommand command) {
        return session.cluster().restoreFence().filter(RestoreFence::isClosed).isPresent()
                && (command.mayWrite() || continuity.isReplayDue())
                && session.account()
                        .filter(account -> account.user().equals(Authentication.CLUSTER_USER))
                        .isEmpty();
    }

    private StepResult openBackend(Pass pass) {
        drain.closeReaderOfDroppedDatabase(pass.role());
        Backend backend = backends.get(pass.role());
        if (backend == null) {
            startTimer(pass.execution);
            return opener.open(pass.role(), pass.view, pass.execution);
        }
        if (!backend.channel().isActive()) { // Nothing was sent yet, so another backend can be used.
            lossHandler.onBackendLost(backend);
            return RESTART;
        }
        pass.backend = backend;
        return NEXT;
    }

    // The last step.

    private StepResult send(Pass pass) {
        Execution execution = pass.execution;
        Backend backend = pass.backend();
        execution.stopTimer();
        if (execution.request() instanceof Request.ProxyQuery query) {
            return runQuery(query, backend);
        }
        opener.onBackendUsed();
        return execution.request() instanceof ClientCommand command
                ? new End(() -> sendCommand(execution, command, backend))
                : new End(() -> completeLogin(backend));
    }

    /** Sends the command, unless it asks for warnings or counts that this backend lacks. */
    private void sendCommand(Execution execution, ClientCommand command, Backend backend) {
        if (!Diagnostics.answer(session, execution, command, backend, active::fail)) {
            BackendPath path = backend.route().local() ? enginePath : forwardingPath;
            path.send(execution, command, backend);
        }
    }

    private StepResult runQuery(Request.ProxyQuery query, Backend backend) {
        backend.diagnostics().clear();
        Optional<String> known = backend.knownAnswer(query.text());
        if (known.isPresent()) {
            return endQuery(
                    query, InternalQuery.Result.of(known.get(), session.state().lastStatus()));
        }
        return new Pending(InternalQuery.run(backend, query.text()).thenApply(result -> endQuery(query, result)));
    }

    private End endQuery(Request.ProxyQuery query, InternalQuery.Result result) {
        return new End(() -> {
            active.cancel();
            query.callback().accept(result);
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

    // The deadline.

    private void startTimer(Execution execution) {
        Duration timeout = execution.request() instanceof Request.Login
                ? session.config().timeouts().handshake().multipliedBy(4).dividedBy(5)
                : session.config().timeouts().leaderWait();
        execution.startTimer(session.channel().eventLoop(), timeout, session.metrics().waitingForLeader, this);
    }

    @Override
    public void poll() {
        advance();
    }

    @Override
    public void expired(Execution execution, Duration waited) {
        session.metrics().increment(ProxyCounter.LEADER_TIMEOUTS);
        lossHandler.failUnsent(execution, opener.timeoutError(execution.request(), waited));
    }

    // The events between commands.

    /** Reacts to a change of the node's role or of the leader. */
    void roleChanged(RoleView view) {
        drain.closeStaleBackends(view);
        opener.roleChanged(view);
        if (session.state().deferred().needs(backends.get(ConnectionRole.READER))) { // The role may end the reader.
            readDeferred(() -> {});
        }
        advance();
    }

    CurrentReads currentReads() {
        return currentReads;
    }

    /** Returns whether neither a command nor a step is using the backends. */
    boolean isIdle() {
        return !stepRunning && active.execution() == null;
    }

    /**
     * Reads all values that only the backends know, and then runs {@code done}. Returns false if there is none. Does
     * nothing while a backend is in use.
     */
    boolean readState(Runnable done) {
        SessionState state = session.state();
        if (!stepRunning) {
            backends.writer().ifPresent(state::deferValues);
        }
        boolean unread = !state.deferred().isEmpty();
        readDeferred(done);
        return unread;
    }

    /** Runs the deferred reads as a step, and then {@code done}. Does nothing while a backend is in use. */
    void readDeferred(Runnable done) {
        DeferredReads deferred = session.state().deferred();
        Execution execution = active.execution();
        if (!stepRunning
                && !deferred.isEmpty()
                && (execution == null || execution.isWaiting())
                && backends.all().stream().noneMatch(Backend::isBusy)) {
            stepRunning = true;
            await(null, StepResult.restartAfter(deferred.readAll()), done);
        }
    }
}
