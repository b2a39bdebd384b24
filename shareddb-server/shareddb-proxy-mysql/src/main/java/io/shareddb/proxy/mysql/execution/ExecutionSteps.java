package io.shareddb.proxy.mysql.execution;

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
import java.util.function.BiFunction;
import java.util.function.Predicate;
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
    private final List<Step> steps;
    private boolean stepRunning;

    private interface Step {
        StepResult run(Pass pass);
    }

    /** A step that concerns only a client's command, on the backend that will execute it. */
    private interface CommandStep {
        StepResult run(Execution execution, ClientCommand command, Backend backend);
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
        SessionSync sync = new SessionSync(session, readGate);
        ProgramSteps programs = new ProgramSteps(session);
        this.steps = List.of(
                // Choose a backend.
                this::leaveFormerLeader,
                pass -> lossHandler.reportLostState(pass.execution),
                pass -> lossHandler.reportLostBackend(pass.execution),
                this::selectRole,
                this::readDeferredValues,
                this::awaitRole,
                this::fetchReadIndex,
                this::checkRefusals,
                this::openBackend,
                // Give it the session's state.
                unlessContinuation(sync::sendPreamble),
                unlessContinuation(sync::awaitWrites),
                unlessContinuation(sync::replaySettings),
                unlessContinuation(sync::selectDatabase),
                unlessContinuation(sync::prepareStatement),
                // Give it the session's transaction.
                onWriter(continuity::proveReadOnly),
                onWriter(continuity::sendDeferredBegin),
                onWriter(continuity::replay),
                whenForwarding(continuity.wrapper()::begin),
                onAny((execution, command, backend) -> Diagnostics.clearWarnings(session, command, backend)),
                // Check the command.
                onReader(programs::checkRead),
                whenForwarding(programs::awaitDefinitions),
                whenForwarding(programs::reportMissingCounts),
                onLeadersEngine((execution, command, backend) -> HazardStep.run(session, command, backend)),
                onLeadersEngine((execution, command, backend) -> DdlRewriter.run(session, execution, command, backend)),
                onLeadersEngine(programs::requireDefinitions),
                onLeadersEngine(programs::predictEffects),
                onLeadersEngine(programs::proveLostValues),
                onLeadersEngine(enginePath::writeMarker),
                this::send);
    }

    /** Skips {@code step} for a fetch or a reset, which continues an execution on the same backend. */
    private static Step unlessContinuation(BiFunction<Execution, Backend, StepResult> step) {
        return pass -> pass.execution.request().isContinuation() ? NEXT : step.apply(pass.execution, pass.backend());
    }

    private static Step onAny(CommandStep step) {
        return on(route -> true, step);
    }

    private static Step onReader(CommandStep step) {
        return on(route -> route.role() == ConnectionRole.READER, step);
    }

    private static Step onWriter(CommandStep step) {
        return on(route -> route.role() == ConnectionRole.WRITER, step);
    }

    private static Step onLeadersEngine(CommandStep step) {
        return on(route -> route.role() == ConnectionRole.WRITER && route.local(), step);
    }

    private static Step whenForwarding(CommandStep step) {
        return on(route -> !route.local(), step);
    }

    private static Step on(Predicate<Backend.Route> applies, CommandStep step) {
        return pass -> pass.execution.request() instanceof ClientCommand command
                        && applies.test(pass.backend().route())
                ? step.run(pass.execution, command, pass.backend())
                : NEXT;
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
            StepResult result = step.run(pass);
            if (!(result instanceof StepResult.Next)) {
                return result;
            }
        }
        throw new IllegalStateException("no step has sent the command");
    }

    /** Acts on the outcome of a step, and then runs {@code done}. {@code owner} is null for a step between commands. */
    private void await(@Nullable Execution owner, Pending step, Runnable done) {
        var unused = step.outcome()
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

    /** Fetches the read index for a read that must see all committed transactions. */
    private StepResult fetchReadIndex(Pass pass) {
        if (!readGate.needsReadIndex(pass.execution, session.state(), pass.view.writable(), session.isPeer())) {
            return NEXT;
        }
        startTimer(pass.execution);
        if (pass.view.writable()) {
            return readGate.requestLocalReadIndex(pass.execution);
        }
        Backend writer = backends.get(ConnectionRole.WRITER);
        return writer == null
                ? opener.open(ConnectionRole.WRITER, pass.view, pass.execution)
                : readGate.requestRemoteReadIndex(writer, pass.execution);
    }

    private StepResult checkRefusals(Pass pass) {
        Optional<ErrPacket> refusal = pass.role() == ConnectionRole.READER
                ? readGate.staleReadError(pass.execution, session.state())
                : writeRefusal(pass);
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
        return new Pending(InternalQuery.run(backend, query.text())
                .thenApply(result -> new End(() -> {
                    active.cancel();
                    query.callback().accept(result);
                })));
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

    /** Runs the deferred reads as a step of their own, and then {@code done}. Does nothing while a backend is in use. */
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
