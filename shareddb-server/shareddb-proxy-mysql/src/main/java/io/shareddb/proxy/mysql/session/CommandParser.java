package io.shareddb.proxy.mysql.session;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.relay.CommandStream;
import io.shareddb.protocol.relay.ProtocolErrors;
import io.shareddb.protocol.relay.ResponseStream.ResponseType;
import io.shareddb.protocol.relay.StatementText;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.core.ReadHint;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.LongStatementCheck;
import io.shareddb.proxy.mysql.execution.StatementRecorder;
import io.shareddb.proxy.mysql.local.BinlogStatements;
import io.shareddb.proxy.mysql.local.KillHandler;
import io.shareddb.proxy.mysql.local.ProxyStatements;
import io.shareddb.proxy.mysql.local.SessionQueries;
import io.shareddb.proxy.mysql.sql.BinlogStatement;
import io.shareddb.proxy.mysql.sql.ClassificationCache;
import io.shareddb.proxy.mysql.sql.DumpedClusterTables;
import io.shareddb.proxy.mysql.sql.KillStatement;
import io.shareddb.proxy.mysql.sql.ProxyStatement;
import io.shareddb.proxy.mysql.sql.ReadOnlyRules;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.SessionReferences;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import io.shareddb.proxy.mysql.sql.StatementClassifier;
import io.shareddb.proxy.mysql.sql.TracedCommit;
import io.shareddb.proxy.mysql.sql.TrackerChange;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns a client command into a {@link Plan} without writing to the client. Event loop only. */
final class CommandParser {
    private static final Logger log = LoggerFactory.getLogger(CommandParser.class);
    private static final Statement READ_ANYWHERE = Statement.of(Kind.READ, Target.ANY);
    private static final Statement NO_TABLES = Statement.of(Kind.READ, Target.NO_TABLES);
    private static final Statement READ_ON_LEADER = Statement.of(Kind.READ, Target.LEADER);
    private static final Statement OPTION_CHANGED = READ_ON_LEADER.addingPins(StateKind.PROTOCOL_OPTION);
    private static final Statement OPTION_RESTORED =
            READ_ON_LEADER.removingPins(SessionPin.of(StateKind.PROTOCOL_OPTION));
    private static final Statement FLUSH = Statement.of(Kind.OTHER, Target.LEADER);
    /** The flags {@code REFRESH_REPLICA} and {@code REFRESH_MASTER}. */
    private static final int REPLICATION_RESET_FLAGS = 64 | 128;
    /** The flags of {@code COM_STMT_EXECUTE} that open a cursor. */
    private static final int CURSOR_FLAGS = 1 | 2 | 4;

    private static final String[] REJECTED_COMMANDS = new String[256];

    static {
        REJECTED_COMMANDS[CommandCode.SHUTDOWN] = "COM_SHUTDOWN";
        REJECTED_COMMANDS[CommandCode.DEBUG] = "COM_DEBUG";
        REJECTED_COMMANDS[CommandCode.TABLE_DUMP] = "COM_TABLE_DUMP";
        REJECTED_COMMANDS[CommandCode.CONNECT_OUT] = "COM_CONNECT_OUT";
        REJECTED_COMMANDS[CommandCode.CLONE] = "COM_CLONE";
        REJECTED_COMMANDS[CommandCode.SUBSCRIBE_GROUP_REPLICATION_STREAM] = "COM_SUBSCRIBE_GROUP_REPLICATION_STREAM";
    }

    private final Session session;
    private final ClassificationCache classifications;
    private final StatementRecorder recorder;
    private final ResultReporter results;
    private final ProxyStatements proxyStatements;
    private final KillHandler killHandler;
    private final SessionQueries sessionQueries;
    private final BinlogStatements binlogStatements;

    CommandParser(
            Session session,
            ClassificationCache classifications,
            StatementRecorder recorder,
            ResultReporter results,
            KillHandler killHandler,
            ProxyStatements proxyStatements,
            SessionQueries sessionQueries,
            BinlogStatements binlogStatements) {
        this.session = session;
        this.classifications = classifications;
        this.recorder = recorder;
        this.results = results;
        this.killHandler = killHandler;
        this.proxyStatements = proxyStatements;
        this.sessionQueries = sessionQueries;
        this.binlogStatements = binlogStatements;
    }

    /** Parses a complete command. This method takes ownership of {@code packet}. */
    Plan parse(int command, ByteBuf packet) {
        return switch (command) {
            case CommandCode.QUERY -> askListener(packet, false, this::query);
            case CommandCode.STMT_PREPARE -> {
                session.state().prepared().clearLast();
                yield askListener(packet, true, this::prepare);
            }
            case CommandCode.STMT_EXECUTE, CommandCode.STMT_BULK_EXECUTE -> execute(command, packet);
            case CommandCode.STMT_FETCH -> fetch(packet);
            case CommandCode.STMT_RESET -> resetStatement(packet);
            case CommandCode.SET_OPTION -> forward(command, classifyOption(packet), ResponseType.RESULTS, packet);
            case CommandCode.STMT_SEND_LONG_DATA -> longData(packet);
            case CommandCode.STMT_CLOSE -> closeStatement(packet);
            case CommandCode.INIT_DB ->
                forward(command, Statement.of(Kind.USE, Target.ANY), ResponseType.RESULTS, packet);
            case CommandCode.FIELD_LIST -> forward(command, READ_ANYWHERE, ResponseType.ROWS, packet);
            case CommandCode.STATISTICS -> forward(command, NO_TABLES, ResponseType.TEXT, packet);
            case CommandCode.PROCESS_INFO -> {
                packet.release();
                yield session.engine().supportsProcessInfo()
                        ? Plan.replyWith(proxyStatements.showProcessList("", false))
                        : Plan.reject(ProxyErrors.unknownCommand(command));
            }
            case CommandCode.REFRESH -> refresh(packet);
            case CommandCode.PROCESS_KILL -> {
                long id = packet.readableBytes() < HEADER_BYTES + 5
                        ? 0
                        : packet.getUnsignedIntLE(packet.readerIndex() + HEADER_BYTES + 1);
                packet.release();
                yield Plan.replyWith(killHandler.kill(new KillStatement(id, false)));
            }
            default -> {
                packet.release();
                String commandName = REJECTED_COMMANDS[command];
                yield Plan.reject(
                        commandName == null
                                ? ProxyErrors.unknownCommand(command)
                                : ProxyErrors.refusedCommand(commandName));
            }
        };
    }

    /** Applies the decision of an embedder's listener, and lets {@code planner} take the resulting packet. */
    private Plan askListener(ByteBuf packet, boolean prepared, Function<ByteBuf, Plan> planner) {
        Optional<ListenerCall> call = results.begin();
        Optional<String> text = call.flatMap(any -> StatementText.of(packet, HEADER_BYTES, session.capabilities()));
        if (text.isEmpty()) {
            return planner.apply(packet);
        }
        String decided;
        try {
            decided = call.get().decide(text.get(), prepared);
        } catch (SqlException e) {
            return reject(packet, e.error());
        }
        return planner.apply(StatementText.replace(packet, text.get(), decided));
    }

    private static Plan reject(ByteBuf packet, ErrPacket error) {
        packet.release();
        return Plan.reject(error);
    }

    private Plan forward(int command, Statement statement, ResponseType responseType, ByteBuf packet) {
        return new Plan.Forward(new ClientCommand(command, statement, responseType, packet));
    }

    /**
     * Classifies {@code COM_SET_OPTION}, which switches multi-statement queries on or off. The session is pinned while
     * the option differs from its value at login.
     */
    private Statement classifyOption(ByteBuf packet) {
        int offset = packet.readerIndex() + HEADER_BYTES + 1;
        boolean enabled = packet.writerIndex() >= offset + 2 && packet.getUnsignedShortLE(offset) == 0;
        return enabled == session.capabilities().has(Capability.MULTI_STATEMENTS) ? OPTION_RESTORED : OPTION_CHANGED;
    }

    /**
     * Plans {@code COM_REFRESH}, which works like {@code FLUSH}. Rejects the flags that would reset the replication
     * state on which the cluster depends.
     */
    private Plan refresh(ByteBuf packet) {
        int offset = packet.readerIndex() + HEADER_BYTES + 1;
        if (packet.writerIndex() > offset && (packet.getUnsignedByte(offset) & REPLICATION_RESET_FLAGS) != 0) {
            return reject(packet, ProxyErrors.refusedCommand("COM_REFRESH of binlog or replica"));
        } else {
            return forward(CommandCode.REFRESH, FLUSH, ResponseType.RESULTS, packet);
        }
    }

    private Plan query(ByteBuf packet) {
        Optional<String> text = StatementText.of(packet, HEADER_BYTES, session.capabilities());
        if (text.isEmpty()) {
            packet.release();
            return Plan.fatal(ProtocolErrors.malformed("query attributes"));
        }
        String sql = session.state().charset().hideTrailingBytes(text.get());
        if (session.isReadOnly() && !ReadOnlyRules.isAllowed(sql, backslashEscapes())) {
            return reject(packet, ProxyErrors.readOnlySession());
        }
        Optional<TracedCommit> traced = session.isPeer() ? TracedCommit.parse(sql) : Optional.empty();
        if (traced.isPresent()) {
            Plan plan = query(StatementText.replace(packet, text.get(), "COMMIT"));
            return plan instanceof Plan.Forward commit
                    ? new Plan.Forward(commit.command().tracedBy(traced.get()))
                    : plan;
        }
        if (DumpedClusterTables.matches(sql, session.state().variables().database())) {
            return query(StatementText.replace(packet, text.get(), DumpedClusterTables.REPLACEMENT));
        }
        Optional<String> normalizedSql = backslashEscapes() ? ClassificationCache.normalize(sql) : Optional.empty();
        Optional<Statement> cached = normalizedSql.flatMap(classifications::find);
        if (cached.isPresent()) {
            return new Plan.Forward(new ClientCommand(CommandCode.QUERY, cached.get(), ResponseType.RESULTS, packet)
                    .withText(sql)
                    .withNormalizedText(normalizedSql.get())
                    .countedBy(recorder.counter(normalizedSql.get(), sql)));
        }
        Optional<BinlogStatement> binlog = normalizedSql.isEmpty() ? BinlogStatement.parse(sql) : Optional.empty();
        Optional<Plan> listing =
                binlog.filter(any -> binlogStatements.answersListings()).flatMap(this::planListing);
        if (listing.isPresent()) {
            packet.release();
            return listing.get();
        } else if (sessionQueries.mayNeedRewrite(sql)) {
            return planSessionQuery(text.get(), packet);
        } else if (binlog.isPresent()) {
            // The copy needs no release if it is never sent.
            ByteBuf copy = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(packet));
            packet.release();
            return new Plan.Deferred(binlogStatements
                    .execute(binlog.get())
                    .thenApply(result -> result.<Plan>map(Plan.Local::new)
                            .orElseGet(() -> query(sql, text.get(), normalizedSql, copy))));
        } else {
            return query(sql, text.get(), normalizedSql, packet);
        }
    }

    /** Plans a list of replicas or events. The engine runs such a statement first, and so checks the privilege. */
    private Optional<Plan> planListing(BinlogStatement statement) {
        if (statement instanceof BinlogStatement.Replicas replicas) {
            Plan list = new Plan.Ask(
                    "SELECT @@server_id LIMIT 1",
                    id -> Plan.replyWith(
                            binlogStatements.replicas(replicas, id.value().orElse("0"))));
            return Optional.of(new Plan.Ask(replicas.sql(), allowed -> list));
        }
        return statement instanceof BinlogStatement.Events events
                ? Optional.of(new Plan.Ask(
                        "SHOW BINLOG EVENTS LIMIT 1",
                        allowed -> Plan.replyWith(binlogStatements.events(events.listing()))))
                : Optional.empty();
    }

    private Plan planSessionQuery(String text, ByteBuf packet) {
        return new Plan.Deferred(sessionQueries.rewrite(text).thenApply(resolved -> {
            if (session.isClosed()) {
                packet.release();
                return Plan.SILENT;
            }
            String sql = session.state().charset().hideTrailingBytes(resolved);
            return query(sql, resolved, Optional.empty(), StatementText.replace(packet, text, resolved));
        }));
    }

    /**
     * Plans a query.
     *
     * @param sql the text to parse
     * @param text the text as it is sent
     * @param normalizedSql the normalized SQL under which the classification is cached, or empty if it must not be
     *     cached
     */
    private Plan query(String sql, String text, Optional<String> normalizedSql, ByteBuf packet) {
        Optional<KillStatement> kill = KillStatement.parse(sql);
        if (kill.isPresent()) {
            packet.release();
            return Plan.replyWith(killHandler.kill(kill.get()));
        }
        Optional<KillStatement.Computed> computed = KillStatement.Computed.parse(sql);
        if (computed.isPresent()) {
            packet.release();
            return new Plan.ComputeKill(computed.get());
        }
        Optional<ErrPacket> refusal = checkPolicy(sql);
        if (refusal.isPresent()) {
            Optional<String> rest = skipClusterObjects(text);
            if (rest.isPresent()) {
                return query(StatementText.replace(packet, text, rest.get()));
            } else {
                return reject(packet, refusal.get());
            }
        }
        boolean mayConcernProxy =
                ProxyStatement.mayConcernProxy(sql) || (normalizedSql.isEmpty() && SessionReferences.mayOccurIn(sql));
        Optional<Plan> local = mayConcernProxy ? planProxyStatement(sql, text, packet) : Optional.empty();
        if (local.isPresent()) {
            return local.get();
        }
        Statement statement = classify(sql);
        if (session.engine().lastKnown().isPresent()) {
            normalizedSql.ifPresent(found -> classifications.put(found, statement));
        }
        log.trace("session {}: {}: {}", session.id(), statement, sql);
        String replaySql = statement.kind() == Kind.SET ? text : "";
        ClientCommand request = new ClientCommand(CommandCode.QUERY, statement, ResponseType.RESULTS, packet)
                .withReplaySql(replaySql)
                .showing(sessionQueries.shownValues(statement, () -> sql))
                .withText(sql)
                .countedBy(recorder.counter(normalizedSql.orElse(sql), sql));
        return new Plan.Forward(mayConcernProxy ? request.withHint(ReadHint.of(sql)) : request);
    }

    /**
     * Removes the cluster's own objects from a statement of a dump. Returns empty if the statement must still be
     * rejected.
     */
    private Optional<String> skipClusterObjects(String sql) {
        return session.engine()
                .lastKnown()
                .flatMap(engine -> engine.flavor()
                        .statements()
                        .skipReservedStatements(
                                sql,
                                backslashEscapes(),
                                session.state().variables().database()));
    }

    /** Returns the plan for a statement about the proxy itself. A returned plan takes ownership of {@code packet}. */
    private Optional<Plan> planProxyStatement(String sql, String text, ByteBuf packet) {
        Optional<Plan> result = ProxyStatement.parse(sql)
                .flatMap(statement -> proxyStatements.execute(statement, text))
                .map(Plan::replyWith);
        if (result.isPresent()) {
            packet.release();
        }
        return result;
    }

    private Statement classify(String sql) {
        return StatementClassifier.classify(sql, backslashEscapes());
    }

    private boolean backslashEscapes() {
        return session.state().backslashEscapes();
    }

    private Optional<ErrPacket> checkPolicy(String sql) {
        if (isRowReplay(sql)) {
            return Optional.empty();
        }
        Optional<LocalEngine> engine = session.engine().lastKnown();
        if (engine.isEmpty()) {
            return Optional.empty(); // The node that executes the statement checks it again.
        }
        boolean backslashEscapes = backslashEscapes();
        if (TrackerChange.isNamedIn(sql, backslashEscapes)
                && (!preservesTracking(classify(sql))
                        || (session.engine().isMariaDb() && TrackerChange.precedesWrite(sql, backslashEscapes)))) {
            return Optional.of(ProxyErrors.refused(TrackerChange.REFUSAL));
        }
        return engine.get()
                .flavor()
                .statements()
                .findRefusal(sql, backslashEscapes)
                .map(ProxyErrors::refused);
    }

    /**
     * Returns whether the statement leaves session tracking unchanged, or changes it in a way that the proxy detects
     * and repairs.
     */
    private static boolean preservesTracking(Statement statement) {
        return statement.kind() == Kind.READ || statement.setsComputedValues();
    }

    private Plan prepare(ByteBuf received) {
        Optional<String> text = StatementText.of(received, HEADER_BYTES, session.capabilities());
        if (text.isEmpty()) {
            received.release();
            return Plan.fatal(ProtocolErrors.malformed("query attributes"));
        }
        if (!sessionQueries.mayChangeId(text.get())) {
            return prepare(received, text.get());
        }
        return new Plan.Deferred(sessionQueries.chooseId().thenApply(chosen -> {
            if (session.isClosed()) {
                received.release();
                return Plan.SILENT;
            }
            return prepare(received, text.get());
        }));
    }

    private Plan prepare(ByteBuf received, String text) {
        SessionQueries.Preparation preparation = sessionQueries.prepare(text);
        ByteBuf packet = StatementText.replace(received, text, preparation.sql());
        String sql = session.state().charset().hideTrailingBytes(preparation.sql());
        Optional<ErrPacket> refusal = session.isReadOnly()
                        && !ReadOnlyRules.isAllowed(
                                session.state().charset().hideTrailingBytes(text), backslashEscapes())
                ? Optional.of(ProxyErrors.readOnlySession())
                : checkPolicy(sql);
        if (refusal.isPresent()) {
            return reject(packet, refusal.get());
        }
        Statement found = classify(sql);
        return new Plan.Forward(
                new ClientCommand(CommandCode.STMT_PREPARE, preparation(found), ResponseType.PREPARED, packet)
                        .preparing(found)
                        .withText(preparation.template())
                        .withHint(ReadHint.of(sql)));
    }

    /** Returns the classification of the prepare step, which executes nothing but needs the statement's tables. */
    private static Statement preparation(Statement prepared) {
        return prepared.needsNoData() ? NO_TABLES : Statement.of(Kind.READ, prepared.target());
    }

    private Plan execute(int command, ByteBuf packet) {
        long id = statementId(packet, HEADER_BYTES + 1);
        PreparedStatement prepared = session.state().prepared().find(id);
        if (prepared == null) {
            return reject(packet, ProxyErrors.unknownPrepared(id, "mysqld_stmt_execute"));
        }
        results.begin().ifPresent(call -> call.reportExecution(prepared.text()));
        trackCursor(command, packet, HEADER_BYTES);
        boolean includesTypes = prepared.recordTypes(command, packet, HEADER_BYTES);
        ClientCommand request = new ClientCommand(
                        command, prepared.statementFor(packet), ResponseType.EXECUTION, packet)
                .withPrepared(prepared)
                .showing(sessionQueries.shownValues(prepared.statement(), prepared::text))
                .withReplaySql(prepared.statement().kind() == Kind.SET ? prepared.text() : "")
                .countedBy(recorder.counter(prepared))
                .withHint(prepared.hint())
                .withTypesIncluded(includesTypes);
        Backend longDataBackend = prepared.longDataBackend();
        if (longDataBackend == null && !prepared.template().isEmpty()) {
            return executeTemplate(prepared, request, packet);
        }
        return new Plan.Forward(request.withRequiredBackend(longDataBackend));
    }

    private Plan executeTemplate(PreparedStatement prepared, ClientCommand request, ByteBuf packet) {
        Optional<KillStatement.Computed> kill = SessionQueries.asKill(prepared, packet);
        if (kill.isPresent()) {
            request.release();
            return new Plan.ComputeKill(kill.get());
        }
        return new Plan.Deferred(sessionQueries.refresh(prepared).thenApply(done -> new Plan.Forward(request)));
    }

    /**
     * Prevents the backend from being released if the execution opens a cursor, because a cursor exists only on the
     * connection that opened it.
     */
    private void trackCursor(int command, ByteBuf packet, int headerBytes) {
        int flags = packet.readerIndex() + headerBytes + 1 + 4;
        if (command == CommandCode.STMT_EXECUTE
                && packet.writerIndex() > flags
                && (packet.getByte(flags) & CURSOR_FLAGS) != 0) {
            session.state().markHiddenState();
        }
    }

    private Plan fetch(ByteBuf packet) {
        long id = statementId(packet, HEADER_BYTES + 1);
        PreparedStatement prepared = session.state().prepared().find(id);
        if (prepared == null) {
            return reject(packet, ProxyErrors.unknownPrepared(id, "mysqld_stmt_fetch"));
        }
        Backend backend = prepared.lastBackend();
        if (backend == null) {
            return reject(packet, ProxyErrors.noCursor(prepared.id()));
        }
        return new Plan.Forward(new ClientCommand(CommandCode.STMT_FETCH, READ_ON_LEADER, ResponseType.ROWS, packet)
                .withPrepared(prepared)
                .withRequiredBackend(backend));
    }

    private Plan resetStatement(ByteBuf packet) {
        long id = statementId(packet, HEADER_BYTES + 1);
        PreparedStatement prepared = session.state().prepared().find(id);
        if (prepared == null) {
            return reject(packet, ProxyErrors.unknownPrepared(id, "mysqld_stmt_reset"));
        }
        Backend backend = prepared.longDataBackend() == null ? prepared.lastBackend() : prepared.longDataBackend();
        prepared.clearLongData();
        if (backend == null || !session.backends().contains(backend)) {
            packet.release();
            return Plan.OK;
        }
        return new Plan.Forward(new ClientCommand(CommandCode.STMT_RESET, READ_ON_LEADER, ResponseType.RESULTS, packet)
                .withPrepared(prepared)
                .withRequiredBackend(backend));
    }

    /**
     * Plans {@code COM_STMT_SEND_LONG_DATA}, which has no response. An unknown statement id is reported only when the
     * client executes it.
     */
    private Plan longData(ByteBuf packet) {
        PreparedStatement prepared = session.state().prepared().find(statementId(packet, HEADER_BYTES + 1));
        if (prepared == null) {
            packet.release();
            return Plan.SILENT;
        } else if (session.memory()
                        .checkRetainLimit(
                                packet.readableBytes() + (long) PreparedStatement.OVERHEAD_BYTES,
                                ProxyErrors::sessionMemoryFull)
                        .isEmpty()
                && prepared.bufferLongData(packet)) {
            session.state().prepared().recount(prepared);
            return Plan.SILENT;
        } else {
            return new Plan.Forward(longData(prepared, packet));
        }
    }

    private static ClientCommand longData(PreparedStatement prepared, @Nullable ByteBuf packet) {
        ClientCommand request =
                new ClientCommand(CommandCode.STMT_SEND_LONG_DATA, READ_ON_LEADER, null, packet).withPrepared(prepared);
        return request.withRequiredBackend(prepared.longDataBackend());
    }

    private Plan closeStatement(ByteBuf packet) {
        PreparedStatement prepared = session.state().prepared().find(statementId(packet, HEADER_BYTES + 1));
        packet.release();
        if (prepared != null) {
            session.state().prepared().remove(prepared);
            session.backends().all().forEach(backend -> backend.closeStatement(prepared.id()));
        }
        return Plan.SILENT;
    }

    private static long statementId(ByteBuf packet, int offset) {
        return packet.readableBytes() < offset + 4 ? -1 : packet.getUnsignedIntLE(packet.readerIndex() + offset);
    }

    /** Parses a command that is too long for one buffer. The caller keeps ownership of {@code head}. */
    Plan parseLarge(ByteBuf head) {
        int command = head.getUnsignedByte(head.readerIndex());
        return switch (command) {
            case CommandCode.QUERY, CommandCode.STMT_PREPARE -> longStatement(command, head);
            case CommandCode.STMT_EXECUTE, CommandCode.STMT_BULK_EXECUTE -> {
                PreparedStatement prepared = session.state().prepared().find(statementId(head, 1));
                if (prepared == null || prepared.isLongDataLost()) {
                    // A driver may send the execution before it learns that the preparation has failed.
                    yield new Plan.Reject(
                            ProxyErrors.unknownPrepared(statementId(head, 1), "mysqld_stmt_execute"),
                            prepared == null ? Plan.Reject.Mode.WHEN_RECEIVED : Plan.Reject.Mode.AND_CLOSE);
                }
                results.begin().ifPresent(call -> call.reportExecution(prepared.text()));
                trackCursor(command, head, 0);
                ClientCommand request = new ClientCommand(command, prepared.statement(), ResponseType.EXECUTION, null)
                        .withPrepared(prepared)
                        .withTypesIncluded(prepared.recordTypes(command, head, 0));
                yield new Plan.Forward(request.withRequiredBackend(prepared.longDataBackend()));
            }
            case CommandCode.STMT_SEND_LONG_DATA -> {
                PreparedStatement prepared = session.state().prepared().find(statementId(head, 1));
                if (prepared == null) {
                    yield Plan.fatal(ProxyErrors.unknownPrepared(statementId(head, 1), "mysql_stmt_send_long_data"));
                }
                yield new Plan.Forward(longData(prepared, null));
            }
            default -> Plan.fatal(ProtocolErrors.tooLarge(CommandStream.MAX_BUFFERED_BYTES));
        };
    }

    private Plan longStatement(int command, ByteBuf head) {
        Optional<String> prefix = StatementText.of(head, 0, session.capabilities());
        if (prefix.isEmpty()) {
            return Plan.fatal(ProtocolErrors.malformed("query attributes"));
        }
        if (command == CommandCode.STMT_PREPARE) {
            session.state().prepared().clearLast();
        }
        if (session.isReadOnly()) { // The read-only rules need all tokens at once.
            return new Plan.Reject(ProxyErrors.readOnlySession(), Plan.Reject.Mode.WHEN_RECEIVED);
        }
        Optional<StatementPolicy> policy = session.engine()
                .lastKnown()
                .filter(any -> !isRowReplay(prefix.get()))
                .map(engine -> engine.flavor().statements());
        Optional<ListenerCall> call = results.begin();
        LongStatementCheck check = new LongStatementCheck(
                policy,
                session.state().characterSet(),
                session.state().variables().database(),
                backslashEscapes(),
                session.capabilities().has(Capability.MULTI_STATEMENTS)
                        || session.state().pins().isPinnedBy(StateKind.PROTOCOL_OPTION),
                text -> call.flatMap(found -> found.checkLong(text, command == CommandCode.STMT_PREPARE)));
        return new Plan.ReceiveLong(command, head.readableBytes() - prefix.get().length(), check);
    }

    private boolean isRowReplay(String sql) {
        return session.replaysRows() && sql.startsWith("BINLOG '");
    }
}
