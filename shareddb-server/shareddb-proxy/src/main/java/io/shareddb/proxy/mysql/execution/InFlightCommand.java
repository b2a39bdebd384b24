package io.shareddb.proxy.mysql.execution;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.position.TransactionId;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SessionChange;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.proxy.core.CommitPolicy;
import io.shareddb.proxy.core.FailurePolicy.Outcome;
import io.shareddb.proxy.core.PoisonQueryGuard;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.PeerQueries;
import io.shareddb.proxy.mysql.client.ProxyContext;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.cluster.CommitResolution;
import io.shareddb.proxy.mysql.programs.ProgramState;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.state.TrackedChanges;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.Execution;
import io.shareddb.proxy.stats.Observation;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.SlowStatement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client command that a backend is currently executing. Event loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel; channelInactive handles it.
public final class InFlightCommand implements ResponseStream.Listener {

    private static final Logger log = LoggerFactory.getLogger(InFlightCommand.class);

    /** Receives the response and the events that complete or abort it. */
    interface Listener {
        /** Forwards {@code packets} to the client. This method takes ownership of the buffer. */
        void relay(ByteBuf packets);

        /** Called when the response contains {@code error}. */
        void failed(ErrPacket error);

        /** Called when the response is complete. */
        void completed(InFlightCommand done);

        /** Called when this follower's engine rejected the command without executing it. */
        void needsLeader(InFlightCommand command);

        /** Called when a former leader rejected the command without executing it. */
        void notExecuted(InFlightCommand command);

        /** Called when the response cannot be completed. The listener must report {@code outcome} to the client. */
        void abandon(InFlightCommand command, Outcome outcome);

        /** Called when the command failed and the session must close without an error packet. */
        void disconnect(InFlightCommand command);
    }

    private final Session session;
    private final CommitAttribution attribution;
    private final Listener listener;
    private final Request request;
    private final Backend backend;
    private final ResponseStream stream;
    private @Nullable Map<String, String> variables;
    private boolean stateChanged;
    private boolean stateChangeExplained; // True if the state change has a known cause.
    private boolean hasCommitted;
    private boolean storesGlobals; // True if the current OK is held until the new global settings are replicated.
    private boolean failed;
    private boolean interrupted;
    private boolean hasResult;
    private @Nullable TransactionId heldGtid;
    private boolean resolving;
    private boolean detached;
    private final long startNanos = System.nanoTime();
    private long heldNanos;
    private long rowsChanged;
    private boolean fullScan;
    private @Nullable ObservedWaits observedWaits;

    InFlightCommand(
            Session session,
            CommitAttribution attribution,
            Listener listener,
            Request request,
            Backend backend,
            ResponseStream.ResponseType responseType) {
        this.session = session;
        this.attribution = attribution;
        this.listener = listener;
        this.request = request;
        this.backend = backend;
        this.stream = new ResponseStream(
                responseType,
                backend.handshake().capabilities(),
                session.capabilities(),
                session.state().lastStatus(),
                backend.channel().alloc(),
                this);
    }

    Request request() {
        return request;
    }

    public Backend backend() {
        return backend;
    }

    ResponseStream stream() {
        return stream;
    }

    /** Returns the {@link System#nanoTime} at which the command was sent. May be called from any thread. */
    public long startNanos() {
        return startNanos;
    }

    boolean failed() {
        return failed;
    }

    /**
     * Returns whether the command failed with an error that {@linkplain ProxyErrors#bypassesHandlers bypasses SQL
     * handlers}.
     */
    boolean interrupted() {
        return interrupted;
    }

    /** Returns the statistics of this execution, which took {@code micros} microseconds. */
    public Execution execution(long micros) {
        return new Execution(
                micros, backend.route().role() == ConnectionRole.WRITER, failed, fullScan, stream.rows(), rowsChanged);
    }

    /** Returns the waits that were observed for this command. */
    SlowStatement.Waits waits() {
        ObservedWaits waits = observedWaits == null ? new ObservedWaits(startNanos) : observedWaits;
        return waits.toWaits(startNanos - request.receivedNanos(), heldNanos);
    }

    /** Records a sample of the engine's activity for this command. */
    public void observe(Observation observation) {
        if (observedWaits == null) {
            observedWaits = new ObservedWaits(startNanos);
        }
        observedWaits.add(observation, System.nanoTime());
    }

    private void recordVariable(SessionChange.SystemVariable variable) {
        Map<String, String> current = variables;
        if (current == null) {
            current = new HashMap<>(2);
            variables = current;
        }
        current.put(variable.name(), variable.value());
    }

    /** Returns the session state changes that the engine reported and that are not known from the statement text. */
    SessionState.ReportedChanges reported() {
        Map<String, String> current = variables;
        return current == null && !stateChanged
                ? SessionState.ReportedChanges.NOTHING
                : new SessionState.ReportedChanges(
                        current == null ? Map.of() : current, stateChanged, stateChangeExplained);
    }

    /** Detaches this command from its session. The results of pending waits are then ignored. */
    void detach() {
        detached = true;
    }

    /** Returns whether an OK is being held until its GTID is committed to the Raft log. */
    boolean isHeld() {
        return heldGtid != null;
    }

    @Override
    public void onData(ByteBuf packets) {
        listener.relay(packets);
    }

    @Override
    public boolean onResult(OkPacket ok) {
        session.state().onResponse(backend.route().role(), ok.status());
        stateChangeExplained |= isStateChangeExplained();
        backend.applySessionChanges(ok.changes());
        if (request.statement().hasOwnSettings()) {
            backend.expectSettingsRestore();
        }
        session.state().hasDiagnostics(ok.warnings() > 0);
        rowsChanged += ok.affectedRows();
        fullScan |= ok.status().has(StatusFlag.NO_INDEX_USED) || ok.status().has(StatusFlag.NO_GOOD_INDEX_USED);
        trackInsertId(ok);
        if (ok.endOfRows()) {
            session.state().recordSelect(backend.route().role());
        }
        if (!hasResult && backend.route().local()) {
            attribution.onExecuted(request);
        }
        hasResult = true;
        @Nullable String committed = null;
        long seq = 0;
        for (SessionChange change : ok.changes()) {
            if (change instanceof SessionChange.SystemVariable variable) {
                // This is not a session setting. The value is empty after a pooled connection was reset.
                if (variable.name().equals("last_gtid")) {
                    committed = variable.value().isEmpty() ? committed : variable.value();
                } else if (variable.name().equals(TrackedChanges.SEQ)) {
                    seq = Long.parseLong(variable.value());
                } else if (variable.name().equals(ProgramState.CHANGED)) {
                    session.state().programs().onChangeAnnounced();
                } else if (session.context().engine().isFenced(variable.name(), variable.value())) {
                    abortForPolicyViolation(variable.name());
                    return false;
                } else if (request.sql().isEmpty()) {
                    recordVariable(variable);
                }
                session.state().onVariableChanged(variable.name(), variable.value());
            } else if (change instanceof SessionChange.StateChange state) {
                stateChanged |= state.changed();
            } else if (change instanceof SessionChange.Gtids gtids) {
                committed = gtids.text();
            } else if (change instanceof SessionChange.Schema schema) {
                session.state().variables().database(schema.name());
            } else if (change instanceof SessionChange.TransactionCharacteristics next
                    && next.sql().isEmpty()) {
                session.state().pins().removeNextTransactionPin();
            }
        }
        if (seq > 0) {
            session.recordSeen(seq);
        }
        Statement statement = request.statement();
        if (stateChanged
                && statement.kind() == Statement.Kind.OTHER
                && !statement.mayPin()
                && !statement.setsComputedValues()) {
            backend.expectSettingsRestore(); // The state change comes from DDL that the leader has rewritten.
        }
        storesGlobals = backend.route().local()
                && (statement.has(Statement.Effect.SETS_GLOBALS) || statement.has(Statement.Effect.CHANGES_EVENTS))
                && !ok.status().has(StatusFlag.MORE_RESULTS);
        boolean passes = passesGate(committed, seq);
        if (passes && storesGlobals) {
            replicateVariables();
            return false;
        }
        return passes;
    }

    /** Closes the session before it can cause damage, because a statement has bypassed the statement policy. */
    private void abortForPolicyViolation(String variable) {
        log.warn("session {} changed {} indirectly and is being closed", session.id(), variable);
        if (!detached) {
            session.client()
                    .refuseAndClose(
                            ProxyErrors.refused(new StatementPolicy.Refusal(
                                    "a change of " + variable, "this session's writes would not be replicated")),
                            (stream.lastSequence() + 1) & 0xff);
        }
    }

    /**
     * Returns whether the OK may be sent now, or false if it must be held until the GTID {@code committed} is in the
     * log.
     */
    private boolean passesGate(@Nullable String committed, long seq) {
        Backend.Route route = backend.route();
        CommitPolicy.Check check =
                CommitPolicy.onSuccess(committed != null, route.role() == ConnectionRole.WRITER, route.local());
        if (check == CommitPolicy.Check.NONE) {
            return true;
        }
        String gtid = Objects.requireNonNull(committed);
        hasCommitted = true;
        session.state().position().recordCommit(gtid);
        if (seq > 0) {
            session.state().position().recordCommitSeq(seq);
        }
        if (check == CommitPolicy.Check.DONE_BY_LEADER) {
            return true;
        }
        session.countAsWriter();
        return checkCommittedOrHold(gtid);
    }

    /** Holds the OK of {@code SET GLOBAL} or of a change to scheduled events until the new values are replicated. */
    private void replicateVariables() {
        backend.channel().config().setAutoRead(false);
        session.context()
                .cluster()
                .replicateVariables()
                .thenComposeAsync(
                        recorded -> broadcastVariables(), backend.channel().eventLoop())
                .whenComplete((done, failure) -> backend.channel().eventLoop().execute(() -> {
                    if (detached) {
                        return; // The client or the backend has disconnected.
                    }
                    backend.channel().config().setAutoRead(true);
                    if (failure != null) {
                        log.warn(
                                "global variables were set, but are not yet stored for all engines: {}",
                                FailureText.of(failure));
                    }
                    boolean isLeader = session.context().cluster().role().writable();
                    applyStep(CommitPolicy.onVariablesStored(failure == null, isLeader));
                }));
    }

    /**
     * Asks the other nodes to apply the new global variables, because the client's next session may start on any node.
     * A lagging node applies them later without being asked.
     */
    private CompletionStage<Void> broadcastVariables() {
        if (!request.statement().has(Statement.Effect.SETS_GLOBALS)) {
            return CompletableFuture.completedFuture(null);
        }
        long seq = session.context().cluster().history().committedSeq();
        return PeerQueries.broadcast(session, "SHOW SHAREDDB VARIABLES " + seq, PeerQueries.PEER_TIMEOUT)
                .thenRun(() -> {});
    }

    private void trackInsertId(OkPacket ok) {
        Statement statement = request.statement();
        boolean writes = statement.changesRows() || statement.kind() == Statement.Kind.OTHER;
        boolean insertIdUnreported =
                statement.kind() == Statement.Kind.LOAD || statement.callsRoutine() || ok.endOfRows();
        if (ok.lastInsertId() != 0) {
            session.state().onInsertIdGenerated();
        } else if (backend.route().role() == ConnectionRole.WRITER && writes && insertIdUnreported) {
            session.state().invalidateInsertId();
        }
    }

    /**
     * Returns whether a reported state change has a known cause. MariaDB reports one after a statement was prepared,
     * and when a prepared statement executes in a database other than the session's.
     */
    private boolean isStateChangeExplained() {
        PreparedStatement prepared = request.prepared();
        boolean inOtherDatabase = prepared != null
                && !prepared.database().equals(session.state().variables().database());
        return inOtherDatabase || backend.preparedSinceLastOk() || backend.mayRestoreSettings();
    }

    /**
     * Rewrites the OK so that it contains only the session changes that the client asked for, not those that the proxy
     * tracks. Adds the committed sequence number for peers, and after a commit for clients that requested it.
     */
    @Override
    public Optional<OkPacket> replacement(OkPacket ok) {
        long seq = shouldReportSeq() ? session.context().cluster().history().committedSeq() : 0;
        List<SessionChange> visibleChanges =
                session.isPeer() ? ok.changes() : session.state().tracked().filter(ok.changes());
        boolean announcesPrograms =
                session.isPeer() && session.state().programs().mayChange();
        if (seq == 0
                && !announcesPrograms
                && visibleChanges.size() == ok.changes().size()) {
            return Optional.empty();
        }
        List<SessionChange> changes = new ArrayList<>(visibleChanges);
        if (announcesPrograms) {
            changes.add(new SessionChange.SystemVariable(ProgramState.CHANGED, "1"));
        }
        if (seq > 0) {
            changes.add(new SessionChange.SystemVariable(TrackedChanges.SEQ, Long.toString(seq)));
        }
        return Optional.of(new OkPacket(
                ok.endOfRows(),
                ok.affectedRows(),
                ok.lastInsertId(),
                changes.isEmpty()
                        ? ok.status().without(StatusFlag.SESSION_STATE_CHANGED)
                        : ok.status().with(StatusFlag.SESSION_STATE_CHANGED),
                ok.warnings(),
                ok.info(),
                changes,
                ok.sessionTrack()));
    }

    private boolean shouldReportSeq() {
        boolean requested = session.isPeer()
                || (hasCommitted
                        && session.state().tracked().seq()
                        && session.capabilities().has(Capability.SESSION_TRACK));
        return requested && backend.route().local() && backend.route().role() == ConnectionRole.WRITER;
    }

    /**
     * Returns whether the Raft log has committed the GTID, and otherwise holds the OK until it has. This is the
     * leader's part of the guarantee that no client sees a commit that is missing from the log.
     */
    private boolean checkCommittedOrHold(String text) {
        ProxyContext context = session.context();
        TransactionId gtid = context.engine().parseGtid(text);
        if (context.gate().isCommitted(gtid)) {
            context.metrics().increment(ProxyCounter.PASSED_COMMITS);
            context.metrics().recordGateWait(0);
            attribution.onCommitted(gtid);
            return true;
        }
        long holdStartNanos = System.nanoTime();
        heldGtid = gtid;
        context.metrics().increment(ProxyCounter.HELD_COMMITS);
        backend.channel().config().setAutoRead(false);
        context.gate().whenCommitted(gtid).whenComplete((committed, failure) -> backend.channel()
                .eventLoop()
                .execute(() -> onCommitResult(gtid, holdStartNanos, failure == null && committed)));
        return false;
    }

    private void onCommitResult(TransactionId gtid, long holdStartNanos, boolean committed) {
        if (committed) {
            attribution.onCommitted(gtid);
        }
        heldNanos = System.nanoTime() - holdStartNanos;
        session.context().metrics().recordGateWait(heldNanos);
        if (detached || resolving) {
            return; // The client or the backend has disconnected.
        }
        applyStep(CommitPolicy.onLogResult(committed, storesGlobals));
    }

    private void applyStep(CommitPolicy.Step step) {
        switch (step) {
            case RELEASE -> {
                heldGtid = null;
                backend.channel().config().setAutoRead(true);
                stream.release();
                session.client().flush();
            }
            case STORE_VARIABLES -> {
                heldGtid = null;
                replicateVariables();
            }
            case RESOLVE -> resolve();
            case REPORT_UNKNOWN -> listener.abandon(this, Outcome.UNKNOWN);
        }
    }

    /**
     * Determines the outcome of the held commit from the log. Called when the epoch ended or the engine was lost before
     * the log committed the transaction.
     */
    void resolve() {
        TransactionId gtid = heldGtid;
        if (gtid == null || resolving) {
            return;
        }
        resolving = true;
        ProxyContext context = session.context();
        new CommitResolution(
                        context.gate(),
                        session.channel().eventLoop(),
                        gtid,
                        backend.route().epoch(),
                        context.config().timeouts().leaderWait(),
                        this::onResolved)
                .poll();
    }

    private void onResolved(CommitResolution.Result result) {
        if (detached) {
            stream.cancel(); // The client has disconnected.
            return;
        }
        if (result != CommitResolution.Result.UNKNOWN) {
            session.context().metrics().increment(ProxyCounter.RESOLVED_COMMITS);
        }
        boolean globalsNotStored = storesGlobals && result == CommitResolution.Result.COMMITTED;
        switch (globalsNotStored ? CommitResolution.Result.UNKNOWN : result) {
            case COMMITTED -> {
                heldGtid = null;
                stream.release();
                session.client().flush();
                if (!detached) { // The response had further results, which will never arrive.
                    listener.abandon(this, Outcome.UNKNOWN);
                }
            }
            case DROPPED -> listener.abandon(this, Outcome.ROLLED_BACK);
            case UNKNOWN -> listener.abandon(this, Outcome.UNKNOWN);
        }
    }

    @Override
    public boolean onError(ErrPacket error, boolean untouched) {
        failed = true;
        interrupted = ProxyErrors.bypassesHandlers(error);
        listener.failed(error);
        session.state().hasDiagnostics(true);
        if (session.client().isKilled() && !session.isPeer()) {
            listener.disconnect(this); // Engines also close a killed session without an error packet.
            return false;
        }
        if (backend.route().role() == ConnectionRole.READER && untouched && requiresLeader(error) && !request.large()) {
            backend.endResponse();
            request.refusedLocally(true);
            listener.needsLeader(this);
            return false;
        }
        if (!backend.route().local() && untouched && ProxyErrors.isNotLeader(error)) {
            backend.endResponse();
            listener.notExecuted(this);
            return false;
        }
        if (!backend.route().local() && (ProxyErrors.isOutcomeUnknown(error) || ProxyErrors.isConnectionLost(error))) {
            request.fingerprint().ifPresent(session.context().poisonQueries()::recordCrash);
            session.client().closeAfterCommand();
        }
        if (!backend.route().local() && ProxyErrors.isConnectionLost(error)) {
            listener.disconnect(this); // The client's driver reports the lost connection itself.
            return false;
        }
        // A routine can raise any error after it has changed the session.
        if (untouched
                && error.number() == ProxyErrors.SYNTAX_ERROR
                && !request.statement().callsRoutine()) {
            session.state().pins().undoLastStatement();
        } else if (untouched && !request.statement().callsRoutine()) {
            session.state().pins().undoLastTablePins();
        }

        return true;
    }

    /**
     * Returns whether the command must be retried on the leader: it writes, or the session must first change its
     * expired password, which happens on the leader.
     */
    private static boolean requiresLeader(ErrPacket error) {
        return error.number() == ProxyErrors.READ_ONLY_TRANSACTION
                || error.number() == ProxyErrors.OPTION_PREVENTS
                || ProxyErrors.isPasswordExpired(error);
    }

    @Override
    public void onLocalInfile() {
        session.client().flush();
        session.channel().config().setAutoRead(true);
        session.client().commands().forwardFile(stream.lastSequence(), stream.sequenceOffset());
    }

    @Override
    public long onPrepared(long statementId, int parameters) {
        Statement statement = request.statementToPrepare();
        if (statement == null) {
            return statementId;
        }
        boolean attributes = session.capabilities().has(Capability.QUERY_ATTRIBUTES);
        String database = session.state().variables().database();
        PreparedStatement added =
                session.state().prepared().add(statement, request.body(), database, parameters, attributes);
        added.hint(request.hint());
        added.cleanup(request.cleanup());
        added.template(request.text());
        session.state().prepared().recount(added);
        backend.addStatement(added.id(), statementId);
        return added.id();
    }

    @Override
    public void onComplete() {
        backend.endResponse();
        PoisonQueryGuard suspects = session.context().poisonQueries();
        if (!suspects.isEmpty() && (!failed || backend.route().local())) {
            request.fingerprint().ifPresent(suspects::recordCompletion);
        }
        listener.completed(this);
    }

    @Override
    public void onCancelled() {}
}
