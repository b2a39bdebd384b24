package io.shareddb.proxy.mysql.execution;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.shareddb.engine.ReadEviction;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.CommitGate;
import io.shareddb.proxy.continuity.OutcomeResolver;
import io.shareddb.proxy.core.NodeMemory;
import io.shareddb.proxy.core.PoisonQueryGuard;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.BackendPool;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.EngineConnector;
import io.shareddb.proxy.mysql.client.AppliedWatermark;
import io.shareddb.proxy.mysql.client.ClientConnection;
import io.shareddb.proxy.mysql.client.CommitAttribution;
import io.shareddb.proxy.mysql.client.IdleReaper;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.LongStatement;
import io.shareddb.proxy.mysql.command.LongStatementCheck;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.policy.FailurePolicy;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.StatementStatistics;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs those commands of a session that need an engine. Each command becomes an {@link Execution}. This class wires up
 * the {@link ExecutionSteps}, and receives the events of the response and of the session's backends. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, which ends the session.
public final class CommandExecutor implements Backend.Owner {
    private static final Logger log = LoggerFactory.getLogger(CommandExecutor.class);

    /** The time in which a client or a node usually sends the question that belongs to its last command. */
    private static final Duration FOLLOW_UP = Duration.ofMillis(70);

    private final Session session;
    private final ClientConnection client;
    private final StatementRecorder recorder;
    private final CurrentExecution active;
    private final CommitAttribution attribution;
    private final ChangeNotice notice;
    private final Continuity continuity;
    private final ConnectionLossHandler lossHandler;
    private final BackendOpener opener;
    private final ExecutionSteps steps;
    private final Shared shared;
    private boolean expectsFollowUp;

    /**
     * The objects that the executors of one proxy share.
     *
     * @param checkExecutor checks long statements outside the event loops
     */
    public record Shared(
            CommitGate gate,
            AppliedWatermark watermark,
            BackendPool pool,
            IdleReaper idleReaper,
            EngineConnector connector,
            OneShotQueries queries,
            PoisonQueryGuard poisonQueries,
            OutcomeResolver outcomes,
            StatementStatistics statistics,
            NodeMemory memory,
            Executor checkExecutor) {}

    public CommandExecutor(Session session, Shared shared) {
        this.session = session;
        this.shared = shared;
        this.client = session.client();
        this.recorder = new StatementRecorder(session, shared.statistics());
        this.active = new CurrentExecution(session, recorder);
        this.attribution = new CommitAttribution(session);
        this.notice = new ChangeNotice(session, shared.queries());
        this.continuity = new Continuity(session, shared.outcomes(), this);
        this.lossHandler =
                new ConnectionLossHandler(session, shared.poisonQueries(), active, recorder, continuity, this::retry);
        ResponseEvents events = new ResponseEvents();
        BackendFactory factory =
                new BackendFactory(session, shared.pool(), shared.idleReaper(), shared.connector(), this);
        this.opener = new BackendOpener(session, factory, shared.pool(), shared.idleReaper());
        this.steps = new ExecutionSteps(
                session,
                active,
                lossHandler,
                continuity,
                new EnginePath(session, active, events, attribution, shared.gate(), shared.queries()),
                new ForwardingPath(session, active, events, shared.poisonQueries()),
                opener,
                shared.watermark());
    }

    public CurrentExecution active() {
        return active;
    }

    public StatementRecorder recorder() {
        return recorder;
    }

    /** Returns whether a command is in progress, or the last one still blocks the next. */
    public boolean isBusy() {
        return active.current() != null || client.isBusy();
    }

    /** Ends the current command, whose response is complete, and frees its memory. */
    public void commandAnswered() {
        active.finish();
        continuity.onAnswered();
        session.memory().commandEnded(session.state().retainedBytes() + continuity.retainedBytes());
    }

    /** Starts executing {@code request}, which this method owns. */
    public void start(Request request) {
        if (client.isClosed()) {
            request.release();
            return;
        }
        active.begin(request);
        Optional<ErrPacket> refusal =
                request instanceof ClientCommand command ? checkAdmission(command) : Optional.empty();
        if (refusal.isPresent()) {
            active.fail(refusal.get());
        } else {
            steps.advance();
        }
    }

    /** Returns an error if the command is suspected of crashing engines, or would retain too much memory. */
    private Optional<ErrPacket> checkAdmission(ClientCommand command) {
        PoisonQueryGuard guard = shared.poisonQueries();
        OptionalLong fingerprint = guard.isEmpty() ? OptionalLong.empty() : command.fingerprint();
        Optional<Duration> blocked =
                fingerprint.isEmpty() ? Optional.empty() : guard.checkBlocked(fingerprint.getAsLong());
        return blocked.isPresent()
                ? blocked.map(ProxyErrors::poisonQuery)
                : session.memory().checkRetainLimit(command.retainedBytes(), ProxyErrors::sessionMemoryFull);
    }

    /** Receives and checks the long statement that is waiting in the command stream, and then executes it. */
    public void receiveLong(int command, int textOffset, LongStatementCheck check) {
        active.receive(new LongStatement(
                session,
                shared.memory().longStatements(),
                shared.checkExecutor(),
                this::start,
                command,
                textOffset,
                check));
    }

    private void retry(Execution execution) {
        execution.restartWaitTimer();
        client.channel().eventLoop().execute(steps::advance);
    }

    /** Consumes bytes of a long command or of a file. This method owns {@code bytes}. */
    public void forwardChunk(ByteBuf bytes) {
        active.longStatement()
                .filter(LongStatement::isReceiving)
                .ifPresentOrElse(statement -> statement.receive(bytes), () -> streamChunk(bytes));
    }

    /** Handles the end of a long command or of a file from the client. */
    public void endOfChunks() {
        active.longStatement()
                .filter(LongStatement::isReceiving)
                .ifPresentOrElse(LongStatement::onReceived, this::endOfStream);
    }

    private void streamChunk(ByteBuf bytes) {
        ResponseListener response = active.inFlight();
        if (response == null) {
            bytes.release();
            return;
        }
        Channel engine = response.backend().channel();
        response.backend().write(bytes);
        if (!engine.isWritable()) {
            session.channel().config().setAutoRead(false);
        }
    }

    private void endOfStream() {
        client.updateAutoRead();
        ResponseListener response = active.inFlight();
        Request request = active.current();
        if (response == null) {
            ErrPacket error = active.takeRefusal();
            if (error != null) {
                if (request != null && !request.hasResponse()) {
                    client.finish();
                } else {
                    client.reply(error);
                }
            }
        } else if (!response.request().hasResponse()) {
            active.endInFlight();
            client.finish();
        } else {
            response.stream().setRequestSequence(client.commands().lastSequence());
        }
    }

    /** Releases the backends if no command is in progress and they hold no state that the session needs. */
    public void releaseBackends() {
        SessionState state = session.state();
        if (!steps.isIdle() || session.backends().all().isEmpty()) {
            return;
        }
        boolean reading =
                (state.isMultiplexable() || !state.deferred().isEmpty()) && steps.readState(this::releaseBackends);
        if (!reading && state.isMultiplexable()) {
            session.metrics().increment(ProxyCounter.ENGINE_CONNECTIONS_GIVEN_BACK);
            session.backends().writer().ifPresent(state::onWriterLost);
            session.backends().releaseAllTo(shared.pool(), state.variables(), /* mayHoldLocks= */ false);
        }
    }

    /** Runs the deferred reads of a session that has been idle for long, so that a crash does not end it. */
    public void readDeferred() {
        steps.readDeferred(() -> {});
    }

    /** Reads the session's values from this leader's engine before a switchover. Returns true until that is done. */
    public boolean prepareHandover(Backend writer) {
        if (!session.cluster().role().switching()) {
            return false;
        }
        boolean recent =
                active.current() == null && session.nanoTime() - client.lastActivityNanos() < FOLLOW_UP.toNanos();
        if (recent
                && (expectsFollowUp
                        || session.backends().counting() != null
                        || session.state().inTransaction()
                        || session.state().pins().hasRecentLock())) {
            return true; // A query of the proxy would replace the counts that the next command may read.
        }
        session.state().deferWarnings(writer);
        return steps.readState(() -> {}) || writer.isBusy();
    }

    /** Runs the command that a switchover holds, if its kind allows that. */
    public void admitStatement(boolean nested) {
        Execution held = active.execution();
        if (held != null && held.isWaiting() && held.hold().admit(held.holdKind(session.state()), nested)) {
            steps.advance();
        }
    }

    /** Reacts to a change of the node's role or of the leader. */
    public void roleChanged() {
        if (!client.isClosed()) {
            steps.roleChanged(session.cluster().role());
            lossHandler.dismissIdlePeer();
            session.nextCommand(); // The backend that blocked the next command may be closed now.
        }
    }

    /** Releases the backends and cancels any attempt to open one, because the session is being reset. */
    public void reset() {
        releaseOrCloseBackends(areBackendsReusable());
        opener.reset();
        attribution.reset();
    }

    /** Returns whether the backends are idle and hold no state that would survive a reset. */
    public boolean areBackendsReusable() {
        return active.inFlight() == null
                && !client.isKilled()
                && !session.state().lost().transactionLost()
                && !client.commands().isForwarding()
                && session.state().isResettable();
    }

    /** Cancels the response in flight, and closes the backends or returns them to the pool. */
    public void close(boolean reusable) {
        active.stopTimer();
        ResponseListener executing = active.inFlight();
        active.endInFlight();
        releaseOrCloseBackends(reusable);
        if (executing != null) {
            executing.stream().cancel();
        }
    }

    private void releaseOrCloseBackends(boolean reusable) {
        continuity.reset();
        if (reusable) {
            session.backends()
                    .releaseAllTo(
                            shared.pool(),
                            session.state().variables(),
                            !session.state().pins().isEmpty());
        } else {
            session.backends().closeAll();
        }
    }

    /** Fails a command that no backend has received yet, as {@code KILL QUERY} asks. */
    public void interruptWaiting() {
        client.onError(ProxyErrors.interrupted()); // The command may still be behind its preamble.
        Execution execution = active.execution();
        if (execution != null && execution.isWaiting() && execution.request() instanceof ClientCommand) {
            lossHandler.failUnsent(execution, ProxyErrors.interrupted());
        }
    }

    /** Abandons the read that {@code backend} runs on this node's engine. Returns false if the read must continue. */
    public boolean evictRead(Backend backend, ReadEviction eviction) {
        ResponseListener read = active.inFlight();
        if (read == null || read.backend() != backend) {
            return backend.isBusy() && eviction != ReadEviction.REPEATABLE; // A lost internal query is repeated.
        }
        if (!lossHandler.evict(read, eviction)) {
            return false;
        }
        session.metrics().increment(ProxyCounter.EVICTED_READS);
        lossHandler.dismissIdlePeer();
        session.nextCommand();
        return true;
    }

    /** Kills the session. If a backend is executing a command, the session closes when the command completes. */
    public void kill() {
        if (client.isClosed()) {
            return;
        }
        client.markKilled();
        if (active.inFlight() != null) {
            return;
        }
        Execution execution = active.execution();
        if (execution == null) {
            client.refuseAndClose(ProxyErrors.killed(), 0);
        } else if (!execution.wasSent() && !continuity.wrapper().isActive()) {
            client.refuseAndClose(ProxyErrors.killed()); // The error replaces the response that the client awaits.
        } else {
            client.close(); // An error would deny any effect of a command that has reached a backend.
        }
    }

    /** Resumes the response if the client's channel is writable again. */
    public void clientWritabilityChanged() {
        boolean writable = client.channel().isWritable();
        if (writable) {
            session.memory().responseDrained();
        }
        ResponseListener response = active.inFlight();
        if (response != null
                && writable
                && !response.isHeld()) { // Data that follows a held OK must stay in the engine.
            response.backend().channel().config().setAutoRead(true);
        }
        session.nextCommand();
    }

    /**
     * Pauses reading the response while the client's channel is not writable. The buffered bytes count against a
     * budget.
     */
    private void pauseIfClientIsSlow() {
        if (client.channel().isWritable() || !client.channel().isActive()) {
            return;
        }
        ResponseListener response = active.inFlight();
        if (response != null) {
            response.backend().channel().config().setAutoRead(false);
        }
        if (!session.memory().responseStalled()) {
            session.metrics().increment(ProxyCounter.SLOW_READERS_CUT);
            log.warn(
                    "closing session {}: responses for slow clients fill a quarter of the operator's heap",
                    session.id());
            client.channel().close();
        }
    }

    @Override
    public void lost(Backend backend) {
        if (backend.route().role() == ConnectionRole.READER) {
            shared.watermark().engineLost();
        }
        lossHandler.onBackendLost(backend);
        steps.advance();
        lossHandler.dismissIdlePeer();
        session.nextCommand();
    }

    @Override
    public void responding(Backend backend) {
        ResponseListener read = active.inFlight();
        if (read != null
                && read.backend() == backend
                && backend.route().role() == ConnectionRole.READER
                && steps.currentReads().isOvertakenByLock(read.execution())) {
            lossHandler.evict(read, ReadEviction.REPEATABLE);
        }
    }

    @Override
    public void readComplete(Backend backend) {
        client.flush();
        if (!client.isWithholding()) {
            pauseIfClientIsSlow();
        }
    }

    @Override
    public void writabilityChanged(Backend backend) {
        ResponseListener response = active.inFlight();
        if (backend.channel().isWritable() && response != null && response.backend() == backend) {
            if (client.commands().isForwarding()) {
                client.channel().config().setAutoRead(true);
            }
            active.longStatement().filter(LongStatement::isSending).ifPresent(statement -> statement.sendTo(backend));
        }
        session.nextCommand();
    }

    @Override
    public void killed(Backend backend) {
        kill();
    }

    /** Handles the events of the response in flight. */
    private final class ResponseEvents implements ResponseListener.Events {
        @Override
        public void sending(ResponseListener response) {
            continuity.onSending(response);
            notice.onSending(response);
        }

        @Override
        public void relay(ByteBuf packets) {
            if (continuity.wrapper().isCommitting()) {
                ResponseListener response = active.inFlight();
                if (response == null || !response.failed()) {
                    packets.release(); // The held response replaces the OK of the proxy's own commit.
                    return;
                }
                client.discardHeld();
            }
            if (!client.channel().isWritable()) {
                client.flush();
                pauseIfClientIsSlow();
            }
            client.relay(packets);
        }

        @Override
        public void failed(ErrPacket error) {
            client.onError(error);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // The question is whether it is still the same object.
        public void completed(ResponseListener response) {
            PoisonQueryGuard guard = shared.poisonQueries();
            if (!guard.isEmpty()
                    && (!response.failed() || response.backend().route().local())) {
                response.request().fingerprint().ifPresent(guard::recordCompletion);
            }
            recorder.recordCompletion(response);
            Statement statement = response.request().statement();
            if (response.backend().route().local()
                    && (statement.has(Statement.Effect.SETS_GLOBALS) || statement.callsStoredRoutine())) {
                session.engine().onGlobalsChanged();
            }
            if (active.inFlight() != response) {
                return;
            }
            active.endInFlight();
            expectsFollowUp = session.isPeer()
                    && (response.failed() || !session.state().programs().isCurrent());
            if (continuity.wrapper().isCommitting() && !response.failed()) {
                response.backend().onInternalCommand(CommandCode.QUERY, false);
            } else {
                Diagnostics.onCompleted(session, response);
            }
            continuity.onCompleted(response);
            if (active.isPartlySent()) {
                // The engine rejected a partly sent long command, so the stream is out of sync.
                client.close();
                return;
            }
            active.beginTracking();
            client.withhold();
            Runnable finish = () -> notice.send(response, () -> onTracked(response));
            if (response.mayHaveChangedSession()) {
                new SessionVariableTracker(session, response, finish).track(response);
            } else {
                finish.run();
            }
        }

        private void onTracked(ResponseListener response) {
            steps.currentReads().onCompleted(response);
            AutocommitWrapper wrapper = continuity.wrapper();
            boolean open =
                    session.state().inTransaction() || session.state().lost().transactionLost();
            if (wrapper.isActive() && !wrapper.isCommitting() && (open || !response.failed())) {
                active.finish();
                client.stopWithholding();
                start(wrapper.commit());
                return;
            }
            if (wrapper.isActive() && !open) {
                wrapper.acknowledge();
            }
            client.finishWithheld();
        }

        @Override
        public void untraceable(ResponseListener refused) {
            active.endInFlight();
            refused.execution().tracing(Execution.Tracing.REFUSED);
            retry(refused.execution());
        }

        @Override
        public boolean interrupted(ResponseListener response) {
            return lossHandler.onInterrupted(response);
        }

        @Override
        public void needsLeader(ResponseListener refused) {
            session.metrics().increment(ProxyCounter.REROUTED_STATEMENTS);
            active.endInFlight();
            refused.execution().markRefusedLocally();
            retry(refused.execution());
        }

        @Override
        public void notExecuted(ResponseListener refused) {
            if (lossHandler.notExecuted(refused)) {
                retry(refused.execution());
            }
        }

        @Override
        public void abandon(ResponseListener response, FailurePolicy.Outcome outcome) {
            lossHandler.abort(response, outcome);
        }

        @Override
        public void disconnect(ResponseListener response) {
            recorder.recordFailure(response.request());
            client.close();
        }
    }
}
