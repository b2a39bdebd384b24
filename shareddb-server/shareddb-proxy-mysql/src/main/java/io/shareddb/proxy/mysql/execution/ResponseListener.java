package io.shareddb.proxy.mysql.execution;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SessionChange;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.policy.CommitPolicy;
import io.shareddb.proxy.mysql.policy.FailurePolicy.Outcome;
import io.shareddb.proxy.mysql.programs.ProgramState;
import io.shareddb.proxy.mysql.replay.ResponseDigest;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.TracedCommit;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.state.TrackedChanges;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.Observation;
import io.shareddb.proxy.stats.ObservedWaits;
import io.shareddb.proxy.stats.SlowStatement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the response to the command of an {@link Execution}, and records its effects on the session. There is one
 * subclass for each {@link BackendPath}. Event loop only.
 */
public abstract class ResponseListener implements ResponseStream.Listener {

    private static final Logger log = LoggerFactory.getLogger(ResponseListener.class);

    /** Receives the response and the events that complete or abort it. */
    interface Events {
        /** Called just before the command is sent. */
        void sending(ResponseListener response);

        /** Forwards {@code packets} to the client. This method takes ownership of the buffer. */
        void relay(ByteBuf packets);

        /** Called when the response contains {@code error}. */
        void failed(ErrPacket error);

        /** Called when the response is complete. */
        void completed(ResponseListener done);

        /** Called when this follower's engine rejected the command without executing it. */
        void needsLeader(ResponseListener response);

        /** Called when a former leader rejected the command without executing it. */
        void notExecuted(ResponseListener response);

        /** Called when the leader asks for a commit without a trace. */
        void untraceable(ResponseListener response);

        /**
         * Called when the leader has lost its engine or its leadership during the command. Returns false if the client
         * must get the leader's error.
         */
        boolean interrupted(ResponseListener response);

        /**
         * Called when the response cannot be completed. The implementation must report {@code outcome} to the client.
         */
        void abandon(ResponseListener response, Outcome outcome);

        /** Called when the command failed and the session must close without an error packet. */
        void disconnect(ResponseListener response);
    }

    final Session session;
    final Events events;
    final ClientCommand request;
    final Backend backend;
    final boolean carriesBegin; // The command travels with the BEGIN of its transaction.
    private final Execution execution;
    private final ResponseStream stream;
    private final String initialDatabase;
    private @Nullable Map<String, String> variables;
    private boolean stateChanged;
    private boolean stateChangeExplained; // True if the state change has a known cause.
    private boolean leftDatabase;
    private boolean failed;
    private boolean warned;
    private boolean returnedRows;
    private boolean interrupted;
    private boolean detached;
    private final long startNanos = System.nanoTime();
    private long rowsChanged;
    private boolean fullScan;
    private @Nullable ObservedWaits observedWaits;
    private @Nullable ResponseDigest digest;

    ResponseListener(Session session, Events events, Execution execution, ClientCommand request, Backend backend) {
        this.session = session;
        this.events = events;
        this.execution = execution;
        this.request = request;
        this.backend = backend;
        this.initialDatabase = backend.database();
        this.carriesBegin = session.state().deferredBegin().isPendingOn(backend);
        this.stream = new ResponseStream(
                Objects.requireNonNullElse(request.responseType(), ResponseStream.ResponseType.RESULTS),
                backend.handshake().capabilities(),
                session.capabilities(),
                session.state().lastStatus(),
                backend.channel().alloc(),
                this);
    }

    Execution execution() {
        return execution;
    }

    ClientCommand request() {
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

    /** Returns the traced commit that is sent in place of the request, or null. */
    @Nullable
    TracedCommit trace() {
        return null;
    }

    /** Sends the command, or its first part. This method owns {@code packet}. */
    void send(@Nullable ByteBuf packet) {
        backend.send(packet, stream);
    }

    /** Starts to compute the digest of this response. */
    void startDigest() {
        digest = new ResponseDigest(stream);
    }

    @Nullable
    ResponseDigest digest() {
        return digest;
    }

    boolean warned() {
        return warned;
    }

    boolean returnedRows() {
        return returnedRows;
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

    boolean usedFullScan() {
        return fullScan;
    }

    long rowsChanged() {
        return rowsChanged;
    }

    /** Returns the waits that were observed for this command. */
    SlowStatement.Waits waits() {
        ObservedWaits waits = observedWaits == null ? new ObservedWaits(startNanos) : observedWaits;
        return waits.toWaits(startNanos - request.receivedNanos(), heldNanos());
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
                        current == null ? Map.of() : current, stateChanged, stateChangeExplained, leftDatabase);
    }

    /** Returns whether the {@link SessionVariableTracker} has anything to record after the response. */
    boolean mayHaveChangedSession() {
        Statement statement = request.statement();
        return failed
                || stateChanged
                || variables != null
                || statement.kind() == Statement.Kind.SET
                || statement.setsVariables()
                || statement.mayPin()
                || (!statement.removesPins().isEmpty()
                        && !session.state().pins().isEmpty())
                || !session.state().programs().isCurrent();
    }

    /** Detaches this listener from its session. The results of pending waits are then ignored. */
    void detach() {
        detached = true;
    }

    /** Returns whether an OK is being held until its GTID is committed to the Raft log. */
    boolean isHeld() {
        return false;
    }

    /** Returns how long the last OK was held. */
    long heldNanos() {
        return 0;
    }

    /** Determines the outcome of a {@linkplain #isHeld held} commit from the log. */
    void resolve() {}

    boolean isDetached() {
        return detached;
    }

    /**
     * Returns whether {@code ok} may be sent to the client now. Otherwise the response stream holds it.
     *
     * @param gtid the transaction that the OK reports as committed, or null
     * @param seq the sequence number that the leader's proxy reported, or 0
     */
    abstract boolean mayRelease(OkPacket ok, @Nullable String gtid, long seq);

    /**
     * Returns true if {@code error} was handled here, so that the client must not receive it.
     *
     * @param nothingForwarded whether no part of the response has been sent to the client
     */
    abstract boolean interceptError(ErrPacket error, boolean nothingForwarded);

    /** Returns whether the command has committed and ended on the engine, and only flow control delays its OK. */
    public boolean isOnlyThrottled() {
        return false;
    }

    /** Records a commit on the leader, so that later reads see it. Returns the check that its OK needs. */
    CommitPolicy.Check recordCommit(String gtid, long seq) {
        Backend.Route route = backend.route();
        CommitPolicy.Check check = CommitPolicy.onSuccess(true, route.role() == ConnectionRole.WRITER, route.local());
        if (check != CommitPolicy.Check.NONE) {
            session.state().position().recordCommit(gtid);
            if (seq > 0) {
                session.state().position().recordCommitSeq(seq);
            }
        }
        return check;
    }

    @Override
    public void onData(ByteBuf packets) {
        events.relay(packets);
    }

    @Override
    public boolean onResult(OkPacket ok) {
        if (digest != null) {
            digest.add(ok);
        }
        if (!request.isContinuation()) {
            session.state().onResponse(backend.route().role(), ok.status());
        }
        stateChangeExplained |= isStateChangeExplained();
        // An engine reports its return from the database of a trigger or a routine as a change of state.
        leftDatabase |= !ok.changes().isEmpty() && ok.changes().contains(new SessionChange.Schema(initialDatabase));
        backend.applySessionChanges(ok.changes());
        if (request.statement().hasOwnSettings()) {
            backend.expectSettingsRestore();
        }
        // MySQL answers other commands, such as COM_INIT_DB, with the count of the previous statement.
        warned |= ok.warnings() > 0 && (request.runsStatement() || request.command() == CommandCode.STMT_FETCH);
        returnedRows |= ok.endOfRows();
        rowsChanged += ok.affectedRows();
        fullScan |= ok.status().has(StatusFlag.NO_INDEX_USED) || ok.status().has(StatusFlag.NO_GOOD_INDEX_USED);
        trackInsertId(ok.lastInsertId() != 0, ok.endOfRows());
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
                } else if (session.engine().isForbiddenAssignment(variable.name(), variable.value())) {
                    abortForPolicyViolation(variable.name());
                    return false;
                } else if (request.replaySql().isEmpty()) {
                    recordVariable(variable);
                }
                session.state().onVariableChanged(variable.name(), variable.value());
            } else if (change instanceof SessionChange.StateChange state) {
                stateChanged |= state.changed();
            } else if (change instanceof SessionChange.Gtids gtids) {
                committed = gtids.text();
            } else if (change instanceof SessionChange.Schema schema) {
                session.state().variables().database(schema.name());
            } else if (change instanceof SessionChange.TransactionCharacteristics next) {
                if (next.sql().isEmpty()) {
                    session.state().pins().removeNextTransactionPin();
                } else if (!ok.status().has(StatusFlag.IN_TRANSACTION)) {
                    session.state().pins().add(SessionPin.of(StateKind.NEXT_TRANSACTION), session.metrics());
                }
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
        return mayRelease(ok, committed, seq);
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

    /** Only the plain OK of a single DML statement proves, by its lack of an id, that the value has not changed. */
    private void trackInsertId(boolean hasId, boolean lacksOk) {
        Statement statement = request.statement();
        boolean unreported = statement.kind() == Statement.Kind.DML ? lacksOk : ProgramState.mayRunPrograms(statement);
        if (backend.route().role() == ConnectionRole.WRITER
                && (hasId
                        || unreported
                        || !request.readsInPrograms(session, Set.of(StateKind.INSERT_ID))
                                .isEmpty())) {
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
        long seq = seqToReport();
        if (seq == 0 && ok.changes().isEmpty() && !session.isPeer()) {
            return Optional.empty();
        }
        List<SessionChange> visibleChanges =
                session.isPeer() ? ok.changes() : session.state().tracked().filter(ok.changes());
        boolean announcesPrograms =
                session.isPeer() && session.state().programs().mustAnnounce();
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

    /** Returns the sequence number to add to the current OK, or 0 for none. */
    long seqToReport() {
        return 0;
    }

    @Override
    public boolean onError(ErrPacket error, boolean nothingForwarded) {
        if (digest != null) {
            digest.add(error);
        }
        failed = true;
        interrupted = ProxyErrors.bypassesHandlers(error);
        events.failed(error);

        if (session.client().isKilled() && !session.isPeer()) {
            events.disconnect(this); // Engines also close a killed session without an error packet.
            return false;
        }
        if (interceptError(error, nothingForwarded)) {
            backend.spoilDiagnostics();
            return false;
        }
        session.client().onErrorRelayed(error);
        trackInsertId(false, true);
        // A routine or a block can raise any error after it has changed the session.
        if (nothingForwarded
                && error.number() == ProxyErrors.SYNTAX_ERROR
                && !request.executedText().matches("(?s).*;\\s*+\\S.*")
                && !request.statement().callsRoutine()) {
            session.state().pins().undoLastStatement();
        } else if (nothingForwarded && !request.statement().callsRoutine()) {
            session.state().pins().undoLastTablePins();
        }
        return true;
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
        added.parserSettings(session.state().variables().parserSettings());
        added.cleanup(request.cleanup());
        added.template(request.text());
        added.mentions(request.mentioned(), request.footprints());
        session.state().prepared().recount(added);
        backend.addStatement(added.id(), statementId);
        return added.id();
    }

    @Override
    public void onComplete() {
        backend.endResponse();
        events.completed(this);
    }

    @Override
    public void onCancelled() {}
}
