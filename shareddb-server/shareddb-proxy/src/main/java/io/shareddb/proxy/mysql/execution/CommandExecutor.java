package io.shareddb.proxy.mysql.execution;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.core.FailurePolicy;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.ClientConnection;
import io.shareddb.proxy.mysql.client.ProxyContext;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs those commands of a session that need an engine. It is the entry point to the classes that route, send and track
 * a command, and it receives the events of the session's backends. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, which ends the session.
public final class CommandExecutor implements Backend.Owner {
    private static final Logger log = LoggerFactory.getLogger(CommandExecutor.class);

    private final Session session;
    private final ProxyContext context;
    private final ClientConnection client;
    private final StatementRecorder recorder;
    private final ActiveCommand active;
    private final TransactionTokens tokens;
    private final CommitAttribution attribution;
    private final ConnectionLossHandler lossHandler;
    private final CommandForwarder forwarder;
    private final Dispatcher dispatcher;
    private final Runnable onTracked;

    public CommandExecutor(Session session) {
        this.session = session;
        this.context = session.context();
        this.client = session.client();
        this.onTracked = client::finishWithheld;
        this.recorder = new StatementRecorder(session);
        this.active = new ActiveCommand(session, recorder);
        this.tokens = new TransactionTokens(session, active, this);
        this.attribution = new CommitAttribution(session);
        this.lossHandler = new ConnectionLossHandler(session, active, tokens, recorder);
        this.forwarder = new CommandForwarder(session, active, tokens, attribution, new ResponseListener());
        this.dispatcher = new Dispatcher(session, active, tokens, lossHandler, forwarder, this);
    }

    public ActiveCommand active() {
        return active;
    }

    public StatementRecorder recorder() {
        return recorder;
    }

    /** Returns whether a command is in progress, or the last one still blocks the next. */
    public boolean isBusy() {
        return active.current() != null || client.isBusy();
    }

    /**
     * Returns whether a {@code COMMIT} with a token awaits its response, which is needed even if the client has
     * disconnected.
     */
    public boolean isCommitting() {
        return tokens.isCommitting();
    }

    /** Starts executing {@code request}, which this method owns. */
    public void start(Request request) {
        if (client.isClosed()) {
            request.release();
            return;
        }
        active.begin(request);
        Optional<ErrPacket> refusal = context.poisonQueries().isEmpty() ? Optional.empty() : checkPoisonQuery(request);
        if (refusal.isEmpty()) {
            refusal = session.memory().checkRetainLimit(request.retainedBytes());
        }
        if (refusal.isPresent()) {
            active.fail(refusal.get());
        } else {
            dispatcher.dispatch();
        }
    }

    /** Returns the error for a statement that is suspected of crashing engines. */
    private Optional<ErrPacket> checkPoisonQuery(Request request) {
        OptionalLong fingerprint = request.fingerprint();
        return fingerprint.isEmpty()
                ? Optional.empty()
                : context.poisonQueries().checkBlocked(fingerprint.getAsLong()).map(ProxyErrors::poisonQuery);
    }

    private void retry(Request request) {
        request.restartWaitTimer();
        client.channel().eventLoop().execute(dispatcher::dispatch);
    }

    /** Consumes bytes of a long command or of a file. This method owns {@code bytes}. */
    public void forwardChunk(ByteBuf bytes) {
        active.longStatement()
                .filter(LongStatement::isReceiving)
                .ifPresentOrElse(statement -> statement.receive(bytes), () -> forwarder.forwardChunk(bytes));
    }

    /** Handles the end of a long command or of a file from the client. */
    public void endOfChunks() {
        active.longStatement()
                .filter(LongStatement::isReceiving)
                .ifPresentOrElse(LongStatement::onReceived, forwarder::endOfChunks);
    }

    /** Releases the backends if the session does not depend on them. */
    public void releaseBackends() {
        dispatcher.releaseBackends();
    }

    /** Reacts to a change of the node's role or of the leader. */
    public void roleChanged() {
        if (!client.isClosed()) {
            dispatcher.roleChanged(context.cluster().role());
            session.nextCommand(); // The backend that blocked the next command may be closed now.
        }
    }

    /** Releases the backends and cancels any attempt to open one, because the session is being reset. */
    public void reset() {
        releaseOrCloseBackends(areBackendsReusable());
        dispatcher.reset();
        attribution.reset();
    }

    /** Returns whether the backends are idle and hold no state that would survive a reset. */
    public boolean areBackendsReusable() {
        return active.inFlight() == null
                && !client.isKilled()
                && !client.commands().isForwarding()
                && session.state().isClean();
    }

    /** Cancels the response in flight, and closes the backends or returns them to the pool. */
    public void close(boolean reusable) {
        active.stopTimer();
        InFlightCommand executing = active.inFlight();
        active.endInFlight();
        releaseOrCloseBackends(reusable);
        if (executing != null) {
            executing.stream().cancel();
        }
    }

    private void releaseOrCloseBackends(boolean reusable) {
        tokens.release();
        if (reusable) {
            session.backends().releaseAllTo(context.pool());
        } else {
            session.backends().closeAll();
        }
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
        if (active.current() != null) {
            // The error replaces the response that the client is waiting for.
            client.refuseAndClose(ProxyErrors.killed());
        } else {
            client.refuseAndClose(ProxyErrors.killed(), 0);
        }
    }

    /** Resumes the response if the client's channel is writable again. */
    public void clientWritabilityChanged() {
        boolean writable = client.channel().isWritable();
        if (writable) {
            session.memory().responseDrained();
        }
        InFlightCommand command = active.inFlight();
        if (command != null && writable && !command.isHeld()) { // Data that follows a held OK must stay in the engine.
            command.backend().channel().config().setAutoRead(true);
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
        InFlightCommand command = active.inFlight();
        if (command != null) {
            command.backend().channel().config().setAutoRead(false);
        }
        if (!session.memory().responseStalled()) {
            context.metrics().increment(ProxyCounter.SLOW_READERS_CUT);
            log.warn(
                    "closing session {}: responses for slow clients fill a quarter of the operator's heap",
                    session.id());
            client.channel().close();
        }
    }

    @Override
    public void lost(Backend backend) {
        if (backend.route().role() == ConnectionRole.READER) {
            context.watermark().engineLost();
        }
        lossHandler.onBackendLost(backend);
        dispatcher.dispatch();
        session.nextCommand();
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
        InFlightCommand command = active.inFlight();
        if (backend.channel().isWritable() && command != null && command.backend() == backend) {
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
    private final class ResponseListener implements InFlightCommand.Listener {
        @Override
        public void relay(ByteBuf packets) {
            if (!client.channel().isWritable()) {
                client.flush();
                pauseIfClientIsSlow();
            }
            client.relay(packets);
        }

        @Override
        public void failed(ErrPacket error) {
            tokens.onError(error);
        }

        @Override
        public void completed(InFlightCommand command) {
            recorder.recordCompletion(command);
            if (active.inFlight() != command) {
                return;
            }
            active.endInFlight();
            tokens.onCompleted(command);
            if (active.isPartlySent()) {
                client.close(); // The engine rejected a partly sent long command,
                // so the stream is out of sync.
                return;
            }
            active.beginTracking();
            client.withhold();
            new SessionVariableTracker(session, command, onTracked).track(command);
        }

        @Override
        public void needsLeader(InFlightCommand refused) {
            context.metrics().increment(ProxyCounter.REROUTED_STATEMENTS);
            active.endInFlight();
            refused.request().requiresLeader(true);
            retry(refused.request());
        }

        @Override
        public void notExecuted(InFlightCommand refused) {
            if (lossHandler.notExecuted(refused)) {
                retry(refused.request());
            }
        }

        @Override
        public void abandon(InFlightCommand command, FailurePolicy.Outcome outcome) {
            lossHandler.abort(command, outcome);
        }

        @Override
        public void disconnect(InFlightCommand command) {
            recorder.recordFailure(command.request());
            client.close();
        }
    }
}
