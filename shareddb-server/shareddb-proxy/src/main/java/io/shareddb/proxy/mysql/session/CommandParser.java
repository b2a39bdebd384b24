package io.shareddb.proxy.mysql.session;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.relay.CommandStream;
import io.shareddb.protocol.relay.ProtocolErrors;
import io.shareddb.protocol.relay.ResponseStream.Form;
import io.shareddb.protocol.relay.StatementText;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.execution.LongStatementCheck;
import io.shareddb.proxy.mysql.execution.Request;
import io.shareddb.proxy.mysql.execution.SessionTokens;
import io.shareddb.proxy.mysql.execution.StatementRecorder;
import io.shareddb.proxy.mysql.local.BinlogStatements;
import io.shareddb.proxy.mysql.local.KillHandler;
import io.shareddb.proxy.mysql.local.ProxyStatements;
import io.shareddb.proxy.mysql.local.SessionQueries;
import io.shareddb.proxy.mysql.sql.BinlogStatement;
import io.shareddb.proxy.mysql.sql.DumpedClusterTables;
import io.shareddb.proxy.mysql.sql.KillStatement;
import io.shareddb.proxy.mysql.sql.ProxyStatement;
import io.shareddb.proxy.mysql.sql.ReadHint;
import io.shareddb.proxy.mysql.sql.ReadOnlyRules;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.SessionReferences;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import io.shareddb.proxy.mysql.sql.StatementClassifier;
import io.shareddb.proxy.mysql.sql.StatementShapes;
import io.shareddb.proxy.mysql.sql.TrackerChange;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns a client command into a {@link Plan} without writing to the client. Event loop only. */
final class CommandParser {
    private static final Logger log = LoggerFactory.getLogger(CommandParser.class);
    private static final Statement READ_ANYWHERE = Statement.of(Kind.READ, Target.ANY);
    private static final Statement NO_TABLES = Statement.of(Kind.READ, Target.NO_TABLES);
    private static final Statement AT_LEADER = Statement.of(Kind.READ, Target.LEADER);
    private static final Statement OPTION_CHANGED = AT_LEADER.leaving(SessionPin.Reason.PROTOCOL_OPTION);
    private static final Statement OPTION_AS_AT_LOGIN =
            AT_LEADER.clearing(SessionPin.of(SessionPin.Reason.PROTOCOL_OPTION));
    private static final Statement FLUSH = Statement.of(Kind.OTHER, Target.LEADER);
    /** The flags {@code REFRESH_REPLICA} and {@code REFRESH_MASTER}. */
    private static final int RESETS_REPLICATION = 64 | 128;
    /** The flags of {@code COM_STMT_EXECUTE} that open a cursor. */
    private static final int CURSORS = 1 | 2 | 4;

    private static final String[] REFUSED = new String[256];

    static {
        REFUSED[CommandCode.SHUTDOWN] = "COM_SHUTDOWN";
        REFUSED[CommandCode.DEBUG] = "COM_DEBUG";
        REFUSED[CommandCode.TABLE_DUMP] = "COM_TABLE_DUMP";
        REFUSED[CommandCode.CONNECT_OUT] = "COM_CONNECT_OUT";
        REFUSED[CommandCode.CLONE] = "COM_CLONE";
        REFUSED[CommandCode.SUBSCRIBE_GROUP_REPLICATION_STREAM] = "COM_SUBSCRIBE_GROUP_REPLICATION_STREAM";
    }

    private final Session session;
    private final StatementRecorder recorder;
    private final ProxyStatements statements;
    private final KillHandler kills;
    private final SessionQueries sessions;

    CommandParser(Session session, StatementRecorder recorder, KillHandler kills) {
        this.session = session;
        this.recorder = recorder;
        this.statements = new ProxyStatements(session);
        this.kills = kills;
        this.sessions = new SessionQueries(session, kills);
    }

    /** Parses a complete command. This method takes ownership of {@code packet}. */
    Plan parse(int command, ByteBuf packet) {
        return switch (command) {
            case CommandCode.QUERY -> query(packet);
            case CommandCode.STMT_PREPARE -> prepare(packet);
            case CommandCode.STMT_EXECUTE, CommandCode.STMT_BULK_EXECUTE -> execute(command, packet);
            case CommandCode.STMT_FETCH -> fetch(packet);
            case CommandCode.STMT_RESET -> resetStatement(packet);
            case CommandCode.SET_OPTION -> engine(command, option(packet), Form.RESULTS, packet);
            case CommandCode.STMT_SEND_LONG_DATA -> longData(packet);
            case CommandCode.STMT_CLOSE -> closeStatement(packet);
            case CommandCode.INIT_DB -> engine(command, Statement.of(Kind.USE, Target.ANY), Form.RESULTS, packet);
            case CommandCode.FIELD_LIST -> engine(command, READ_ANYWHERE, Form.ROWS, packet);
            case CommandCode.STATISTICS -> engine(command, NO_TABLES, Form.TEXT, packet);
            case CommandCode.PROCESS_INFO -> {
                packet.release();
                yield session.context().engine().knowsProcessInfo()
                        ? Plan.answer(statements.showProcessList("", false))
                        : Plan.reject(ProxyErrors.unknownCommand(command));
            }
            case CommandCode.REFRESH -> refresh(packet);
            case CommandCode.PROCESS_KILL -> {
                long id = packet.readableBytes() < HEADER_BYTES + 5
                        ? 0
                        : packet.getUnsignedIntLE(packet.readerIndex() + HEADER_BYTES + 1);
                packet.release();
                yield Plan.answer(kills.kill(new KillStatement(id, false)));
            }
            default -> {
                packet.release();
                String refused = REFUSED[command];
                yield Plan.reject(
                        refused == null ? ProxyErrors.unknownCommand(command) : ProxyErrors.refusedCommand(refused));
            }
        };
    }

    private Plan engine(int command, Statement statement, Form form, ByteBuf packet) {
        return new Plan.Forward(new Request(command, statement, "", form, packet, false));
    }

    /**
     * Classifies {@code COM_SET_OPTION}, which switches multi-statement queries on or off. The session is pinned while
     * the option differs from its value at login.
     */
    private Statement option(ByteBuf packet) {
        int at = packet.readerIndex() + HEADER_BYTES + 1;
        boolean on = packet.writerIndex() >= at + 2 && packet.getUnsignedShortLE(at) == 0;
        return on == session.capabilities().has(Capability.MULTI_STATEMENTS) ? OPTION_AS_AT_LOGIN : OPTION_CHANGED;
    }

    /**
     * Plans {@code COM_REFRESH}, which works like {@code FLUSH}. Rejects the flags that would reset the replication
     * state on which the cluster depends.
     */
    private Plan refresh(ByteBuf packet) {
        int at = packet.readerIndex() + HEADER_BYTES + 1;
        if (packet.writerIndex() > at && (packet.getUnsignedByte(at) & RESETS_REPLICATION) != 0) {
            packet.release();
            return Plan.reject(ProxyErrors.refusedCommand("COM_REFRESH of binlog or replica"));
        } else {
            return engine(CommandCode.REFRESH, FLUSH, Form.RESULTS, packet);
        }
    }

    private Plan query(ByteBuf packet) {
        Optional<String> text = StatementText.of(packet, HEADER_BYTES, session.capabilities());
        if (text.isEmpty()) {
            packet.release();
            return Plan.fatal(ProtocolErrors.malformed("query attributes"));
        }
        String sql = session.state().charset().hideTrailingBytes(text.get());
        if (session.isReadOnly() && !ReadOnlyRules.allow(sql, backslashEscapes())) {
            packet.release();
            return Plan.reject(ProxyErrors.readOnlySession());
        }
        if (DumpedClusterTables.matches(sql, session.state().journal().database())) {
            return query(StatementText.replaced(packet, text.get(), DumpedClusterTables.REPLACEMENT));
        }
        Optional<String> shape = backslashEscapes() ? StatementShapes.of(sql) : Optional.empty();
        Optional<Statement> known = shape.flatMap(session.context().shapes()::find);
        if (known.isPresent()) {
            return new Plan.Forward(new Request(CommandCode.QUERY, known.get(), "", Form.RESULTS, packet, false)
                    .showing(sql)
                    .countedBy(recorder.counter(shape.get(), sql)));
        }
        Optional<BinlogStatement> binlog = shape.isEmpty() ? BinlogStatement.parse(sql) : Optional.empty();
        if (sessions.mayConcern(sql)) {
            return aboutSessions(text.get(), packet);
        } else if (binlog.isPresent()) {
            // The copy needs no release if it is never sent.
            ByteBuf copy = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(packet));
            packet.release();
            return new Plan.Deferred(
                    new BinlogStatements(session).execute(binlog.get()).thenApply(answer -> answer.<Plan>map(
                                    Plan.Local::new)
                            .orElseGet(() -> query(sql, text.get(), shape, copy))));
        } else {
            return query(sql, text.get(), shape, packet);
        }
    }

    private Plan aboutSessions(String text, ByteBuf packet) {
        return new Plan.Deferred(sessions.resolve(text).thenApply(resolved -> {
            if (session.isClosed()) {
                packet.release();
                return Plan.SILENT;
            }
            String sql = session.state().charset().hideTrailingBytes(resolved);
            return query(sql, resolved, Optional.empty(), StatementText.replaced(packet, text, resolved));
        }));
    }

    /**
     * Plans a query.
     *
     * @param sql the text to parse
     * @param text the text as it is sent
     * @param shape the normalized SQL under which the classification is cached, or empty if it must not be cached
     */
    private Plan query(String sql, String text, Optional<String> shape, ByteBuf packet) {
        Optional<KillStatement> kill = KillStatement.parse(sql);
        if (kill.isPresent()) {
            packet.release();
            return Plan.answer(kills.kill(kill.get()));
        }
        Optional<KillStatement.Computed> computed = KillStatement.Computed.parse(sql);
        if (computed.isPresent()) {
            packet.release();
            return new Plan.ComputeKill(computed.get());
        }
        Optional<ErrPacket> refusal = refuse(sql);
        if (refusal.isPresent()) {
            Optional<String> rest = passOver(text);
            if (rest.isPresent()) {
                return query(StatementText.replaced(packet, text, rest.get()));
            } else {
                packet.release();
                return Plan.reject(refusal.get());
            }
        }
        boolean aboutProxy = ProxyStatement.mayConcernProxy(sql) || (shape.isEmpty() && SessionReferences.mayBeIn(sql));
        Optional<Plan> own = aboutProxy ? aboutProxy(sql, text, packet) : Optional.empty();
        if (own.isPresent()) {
            return own.get();
        }
        Statement statement = classify(sql);
        if (session.context().engine().last().isPresent()) {
            shape.ifPresent(found -> session.context().shapes().learn(found, statement));
        }
        log.trace("session {}: {}: {}", session.id(), statement, sql);
        String repeated = statement.kind() == Kind.SET ? text : "";
        Request request = new Request(CommandCode.QUERY, statement, repeated, Form.RESULTS, packet, false)
                .showing(sql)
                .countedBy(recorder.counter(shape.orElse(sql), sql));
        return new Plan.Forward(aboutProxy ? request.with(ReadHint.of(sql)) : request);
    }

    /**
     * Removes the cluster's own objects from a statement of a dump. Returns empty if the statement must still be
     * rejected.
     */
    private Optional<String> passOver(String sql) {
        return session.context().engine().last().flatMap(engine -> engine.family()
                .statements()
                .passOver(sql, backslashEscapes(), session.state().journal().database()));
    }

    /** Returns the plan for a statement about the proxy itself. A returned plan takes ownership of {@code packet}. */
    private Optional<Plan> aboutProxy(String sql, String text, ByteBuf packet) {
        Optional<ProxyStatement> own = ProxyStatement.parse(sql);
        if (own.isPresent() && SessionTokens.answers(own.get())) {
            return Optional.of(
                    new Plan.Forward(new Request(CommandCode.QUERY, AT_LEADER, "", Form.RESULTS, packet, false)
                            .forLeadersProxy(own.get())));
        }
        Optional<Plan> answer =
                own.flatMap(statement -> statements.execute(statement, text)).map(Plan::answer);
        if (answer.isPresent()) {
            packet.release();
        }
        return answer;
    }

    private Statement classify(String sql) {
        return StatementClassifier.classify(sql, backslashEscapes());
    }

    private boolean backslashEscapes() {
        return !session.state().lastStatus().has(StatusFlag.NO_BACKSLASH_ESCAPES);
    }

    private Optional<ErrPacket> refuse(String sql) {
        if (isReplayOfRows(sql)) {
            return Optional.empty();
        }
        Optional<LocalEngine> engine = session.context().engine().last();
        if (engine.isEmpty()) {
            return Optional.empty(); // The node that executes the statement checks it again.
        }
        boolean backslashEscapes = backslashEscapes();
        if (TrackerChange.isNamedIn(sql, backslashEscapes) && !leavesTrackers(classify(sql))) {
            return Optional.of(ProxyErrors.refused(TrackerChange.REFUSAL));
        }
        return engine.get().family().statements().refuse(sql, backslashEscapes).map(ProxyErrors::refused);
    }

    /**
     * Returns whether the statement leaves session tracking unchanged, or changes it in a way that the proxy detects
     * and repairs.
     */
    private static boolean leavesTrackers(Statement statement) {
        return statement.kind() == Kind.READ || statement.computes();
    }

    private Plan prepare(ByteBuf received) {
        session.state().prepared().forgetLast();
        Optional<String> text = StatementText.of(received, HEADER_BYTES, session.capabilities());
        if (text.isEmpty()) {
            received.release();
            return Plan.fatal(ProtocolErrors.malformed("query attributes"));
        }
        SessionQueries.Preparation changed = sessions.prepare(text.get());
        ByteBuf packet = StatementText.replaced(received, text.get(), changed.sql());
        String sql = session.state().charset().hideTrailingBytes(changed.sql());
        Optional<ErrPacket> refusal = session.isReadOnly()
                        && !ReadOnlyRules.allow(
                                session.state().charset().hideTrailingBytes(text.get()), backslashEscapes())
                ? Optional.of(ProxyErrors.readOnlySession())
                : refuse(sql);
        if (refusal.isPresent()) {
            packet.release();
            return Plan.reject(refusal.get());
        }
        Statement found = classify(sql);
        return new Plan.Forward(
                new Request(CommandCode.STMT_PREPARE, preparation(found), "", Form.PREPARED, packet, false)
                        .preparing(found)
                        .showing(changed.template())
                        .with(ReadHint.of(sql)));
    }

    /** Returns the classification of the prepare step, which executes nothing but needs the statement's tables. */
    private static Statement preparation(Statement prepared) {
        return Statement.of(Kind.READ, prepared.target());
    }

    private Plan execute(int command, ByteBuf packet) {
        long id = statementId(packet, HEADER_BYTES + 1);
        PreparedStatement prepared = session.state().prepared().find(id);
        if (prepared == null) {
            packet.release();
            return Plan.reject(ProxyErrors.unknownPrepared(id, "mysqld_stmt_execute"));
        }
        if (prepared.isLongDataLost()) {
            packet.release();
            prepared.forgetLongData();
            return Plan.reject(ProxyErrors.rolledBack());
        }
        noteCursor(command, packet, HEADER_BYTES);
        boolean bringsTypes = prepared.noteTypes(command, packet, HEADER_BYTES);
        Request request = new Request(command, prepared.statementFor(packet), "", Form.EXECUTION, packet, false)
                .about(prepared)
                .countedBy(recorder.counter(prepared))
                .with(prepared.hint())
                .bringingTypes(bringsTypes);
        Backend bound = prepared.longDataAt();
        if (bound == null && !prepared.template().isEmpty()) {
            return executeTemplate(prepared, request, packet);
        }
        return new Plan.Forward(bound == null ? request : request.onlyOn(bound));
    }

    private Plan executeTemplate(PreparedStatement prepared, Request request, ByteBuf packet) {
        Optional<KillStatement.Computed> kill = SessionQueries.asKill(prepared, packet);
        if (kill.isPresent()) {
            request.release();
            return new Plan.ComputeKill(kill.get());
        }
        return new Plan.Deferred(sessions.refresh(prepared).thenApply(done -> new Plan.Forward(request)));
    }

    /**
     * Keeps the backend if the execution opens a cursor, because a cursor exists only on the connection that opened it.
     */
    private void noteCursor(int command, ByteBuf packet, int header) {
        int flags = packet.readerIndex() + header + 1 + 4;
        if (command == CommandCode.STMT_EXECUTE
                && packet.writerIndex() > flags
                && (packet.getByte(flags) & CURSORS) != 0) {
            session.state().leavesUnseen();
        }
    }

    private Plan fetch(ByteBuf packet) {
        long id = statementId(packet, HEADER_BYTES + 1);
        PreparedStatement prepared = session.state().prepared().find(id);
        if (prepared == null) {
            packet.release();
            return Plan.reject(ProxyErrors.unknownPrepared(id, "mysqld_stmt_fetch"));
        }
        Backend backend = prepared.executedAt();
        if (backend == null) {
            packet.release();
            return Plan.reject(ProxyErrors.noCursor(prepared.id()));
        }
        return new Plan.Forward(new Request(CommandCode.STMT_FETCH, AT_LEADER, "", Form.ROWS, packet, false)
                .about(prepared)
                .onlyOn(backend));
    }

    private Plan resetStatement(ByteBuf packet) {
        long id = statementId(packet, HEADER_BYTES + 1);
        PreparedStatement prepared = session.state().prepared().find(id);
        if (prepared == null) {
            packet.release();
            return Plan.reject(ProxyErrors.unknownPrepared(id, "mysqld_stmt_reset"));
        }
        Backend backend = prepared.longDataAt() == null ? prepared.executedAt() : prepared.longDataAt();
        prepared.forgetLongData();
        if (backend == null || !session.links().has(backend)) {
            packet.release();
            return Plan.OK;
        }
        return new Plan.Forward(new Request(CommandCode.STMT_RESET, AT_LEADER, "", Form.RESULTS, packet, false)
                .about(prepared)
                .onlyOn(backend));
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
                        .refuseToRetain(packet.readableBytes() + (long) PreparedStatement.OVERHEAD_BYTES)
                        .isEmpty()
                && prepared.hold(packet)) {
            session.state().prepared().recount(prepared);
            return Plan.SILENT;
        } else {
            return new Plan.Forward(longData(prepared, packet));
        }
    }

    private static Request longData(PreparedStatement prepared, @Nullable ByteBuf packet) {
        Request request = new Request(CommandCode.STMT_SEND_LONG_DATA, AT_LEADER, "", null, packet, packet == null)
                .about(prepared);
        Backend bound = prepared.longDataAt();
        return bound == null ? request : request.onlyOn(bound);
    }

    private Plan closeStatement(ByteBuf packet) {
        PreparedStatement prepared = session.state().prepared().find(statementId(packet, HEADER_BYTES + 1));
        packet.release();
        if (prepared != null) {
            session.state().prepared().remove(prepared);
            session.links().open().forEach(backend -> backend.uninstall(prepared.id()));
        }
        return Plan.SILENT;
    }

    private static long statementId(ByteBuf packet, int offset) {
        return packet.readableBytes() < offset + 4 ? -1 : packet.getUnsignedIntLE(packet.readerIndex() + offset);
    }

    /** Parses a command that is too long for one buffer. The caller keeps ownership of {@code head}. */
    Plan parseLarge(ByteBuf head) {
        int command = head.getUnsignedByte(head.readerIndex());
        switch (command) {
            case CommandCode.QUERY, CommandCode.STMT_PREPARE -> {
                return longStatement(command, head);
            }
            case CommandCode.STMT_EXECUTE, CommandCode.STMT_BULK_EXECUTE -> {
                PreparedStatement prepared = session.state().prepared().find(statementId(head, 1));
                if (prepared == null || prepared.isLongDataLost()) {
                    return Plan.fatal(ProxyErrors.unknownPrepared(statementId(head, 1), "mysqld_stmt_execute"));
                }
                noteCursor(command, head, 0);
                Request request = new Request(command, prepared.statement(), "", Form.EXECUTION, null, true)
                        .about(prepared)
                        .bringingTypes(prepared.noteTypes(command, head, 0));
                Backend bound = prepared.longDataAt();
                return new Plan.Forward(bound == null ? request : request.onlyOn(bound));
            }
            case CommandCode.STMT_SEND_LONG_DATA -> {
                PreparedStatement prepared = session.state().prepared().find(statementId(head, 1));
                if (prepared == null) {
                    return Plan.fatal(ProxyErrors.unknownPrepared(statementId(head, 1), "mysql_stmt_send_long_data"));
                }
                return new Plan.Forward(longData(prepared, null));
            }
            default -> {
                return Plan.fatal(ProtocolErrors.tooLarge(CommandStream.WHOLE_BYTES));
            }
        }
    }

    private Plan longStatement(int command, ByteBuf head) {
        Optional<String> beginning = StatementText.of(head, 0, session.capabilities());
        if (beginning.isEmpty()) {
            return Plan.fatal(ProtocolErrors.malformed("query attributes"));
        }
        if (command == CommandCode.STMT_PREPARE) {
            session.state().prepared().forgetLast();
        }
        if (session.isReadOnly()) { // The read-only rules need all tokens at once.
            return new Plan.RejectLong(ProxyErrors.readOnlySession());
        }
        Optional<StatementPolicy> policy = session.context()
                .engine()
                .last()
                .filter(any -> !isReplayOfRows(beginning.get()))
                .map(engine -> engine.family().statements());
        LongStatementCheck check = new LongStatementCheck(
                policy,
                session.state().charset(),
                backslashEscapes(),
                session.capabilities().has(Capability.MULTI_STATEMENTS)
                        || session.state().pins().isTiedBy(SessionPin.Reason.PROTOCOL_OPTION));
        return new Plan.ReceiveLong(
                command, head.readableBytes() - beginning.get().length(), check);
    }

    private boolean isReplayOfRows(String sql) {
        return session.replaysRows() && sql.startsWith("BINLOG '");
    }
}
