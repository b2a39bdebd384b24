package io.shareddb.proxy.mysql.session;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.relay.CommandStream;
import io.shareddb.protocol.relay.ProtocolErrors;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.protocol.relay.ResponseStream.Form;
import io.shareddb.protocol.relay.StatementText;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.execution.CommandExecutor;
import io.shareddb.proxy.mysql.execution.LongStatement;
import io.shareddb.proxy.mysql.execution.LongStatementCheck;
import io.shareddb.proxy.mysql.execution.Request;
import io.shareddb.proxy.mysql.execution.SessionTokens;
import io.shareddb.proxy.mysql.local.BinlogCommands;
import io.shareddb.proxy.mysql.local.BinlogStatements;
import io.shareddb.proxy.mysql.local.KillHandler;
import io.shareddb.proxy.mysql.local.ProxyStatements;
import io.shareddb.proxy.mysql.local.Reply;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What each of a client's commands means: refused, answered here, or a {@link Request} for an engine. Event loop only.
 */
final class CommandHandler {
    private static final Logger log = LoggerFactory.getLogger(CommandHandler.class);
    private static final Statement READ_ANYWHERE = Statement.of(Kind.READ, Target.ANY);
    private static final Statement NO_TABLES = Statement.of(Kind.READ, Target.NO_TABLES);
    private static final Statement AT_LEADER = Statement.of(Kind.READ, Target.LEADER);
    private static final Statement OPTION_CHANGED = AT_LEADER.leaving(SessionPin.Reason.PROTOCOL_OPTION);
    private static final Statement OPTION_AS_AT_LOGIN =
            AT_LEADER.clearing(SessionPin.of(SessionPin.Reason.PROTOCOL_OPTION));
    private static final Statement FLUSH = Statement.of(Kind.OTHER, Target.LEADER);

    /** {@code REFRESH_REPLICA} and {@code REFRESH_MASTER}. */
    private static final int RESETS_REPLICATION = 64 | 128;

    /** Of the flags of an execution: it opens a cursor. */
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
    private final CommandExecutor executor;
    private final SessionStarter starter;

    private final ProxyStatements statements;
    private final KillHandler kills;
    private final SessionQueries sessions;
    private @Nullable ChangeUser changeUser;

    CommandHandler(Session session, CommandExecutor executor, SessionStarter starter) {
        this.session = session;
        this.executor = executor;
        this.starter = starter;
        this.statements = new ProxyStatements(session);
        this.kills = new KillHandler(session);
        this.sessions = new SessionQueries(session, kills);
    }

    void command(ByteBuf packet) {
        int command = packet.getUnsignedByte(packet.readerIndex() + HEADER_BYTES);
        switch (command) {
            case CommandCode.QUIT -> {
                packet.release();
                session.client().close();
            }
            case CommandCode.QUERY -> query(packet);
            case CommandCode.STMT_PREPARE -> prepare(packet);
            case CommandCode.STMT_EXECUTE, CommandCode.STMT_BULK_EXECUTE -> execute(command, packet);
            case CommandCode.STMT_FETCH -> fetch(packet);
            case CommandCode.STMT_RESET -> resetStatement(packet);
            case CommandCode.SET_OPTION -> engine(command, option(packet), Form.RESULTS, packet);
            case CommandCode.STMT_SEND_LONG_DATA -> longData(packet);
            case CommandCode.STMT_CLOSE -> closeStatement(packet);
            case CommandCode.INIT_DB -> {
                engine(command, Statement.of(Kind.USE, Target.ANY), Form.RESULTS, packet);
            }
            case CommandCode.FIELD_LIST -> engine(command, READ_ANYWHERE, Form.ROWS, packet);
            case CommandCode.STATISTICS -> engine(command, NO_TABLES, Form.TEXT, packet);
            case CommandCode.PROCESS_INFO -> {
                packet.release();
                if (session.context().engine().knowsProcessInfo()) {
                    reply(statements.showProcessList("", false));
                } else {
                    session.client().reply(ProxyErrors.unknownCommand(command));
                }
            }
            case CommandCode.REFRESH -> refresh(packet);
            case CommandCode.REGISTER_REPLICA, CommandCode.BINLOG_DUMP, CommandCode.BINLOG_DUMP_GTID ->
                new BinlogCommands(session, starter::beginDump).execute(packet);
            case CommandCode.PROCESS_KILL -> {
                long id = packet.readableBytes() < HEADER_BYTES + 5
                        ? 0
                        : packet.getUnsignedIntLE(packet.readerIndex() + HEADER_BYTES + 1);
                packet.release();
                kill(new KillStatement(id, false));
            }
            case CommandCode.PING -> {
                packet.release();
                ping();
            }
            case CommandCode.RESET_CONNECTION -> {
                packet.release();
                starter.reset();
                session.client().reply(OkPacket.of(session.state().lastStatus()));
            }
            case CommandCode.CHANGE_USER -> {
                try {
                    changeUser = ChangeUser.read(session, starter, packet);
                } finally {
                    packet.release();
                }
                changeUser.begin();
            }
            default -> {
                packet.release();
                String refused = REFUSED[command];
                session.client()
                        .reply(
                                refused == null
                                        ? ProxyErrors.unknownCommand(command)
                                        : ProxyErrors.refusedCommand(refused));
            }
        }
    }

    /** A connection that the session cannot do without must not reach its {@code wait_timeout} either. */
    private void ping() {
        Runnable answer =
                () -> session.client().reply(OkPacket.of(session.state().lastStatus()));
        Backend writer = session.links().at(ConnectionRole.WRITER);
        if (writer == null || !session.state().tied() || !writer.isIdle()) {
            answer.run();
        } else {
            InternalQuery.ping(writer).thenRun(answer);
        }
    }

    private void engine(int command, Statement statement, Form form, ByteBuf packet) {
        executor.start(new Request(command, statement, "", form, packet, false));
    }

    /**
     * Several statements in one query: on or off, which ties the session to its connection unless it is as the login
     * had it.
     */
    private Statement option(ByteBuf packet) {
        int at = packet.readerIndex() + HEADER_BYTES + 1;
        boolean on = packet.writerIndex() >= at + 2 && packet.getUnsignedShortLE(at) == 0;
        return on == session.capabilities().has(Capability.MULTI_STATEMENTS) ? OPTION_AS_AT_LOGIN : OPTION_CHANGED;
    }

    /** Flushes this and that, as {@code FLUSH} does, and could reset what the cluster rests on. */
    private void refresh(ByteBuf packet) {
        int at = packet.readerIndex() + HEADER_BYTES + 1;
        if (packet.writerIndex() > at && (packet.getUnsignedByte(at) & RESETS_REPLICATION) != 0) {
            packet.release();
            session.client().reply(ProxyErrors.refusedCommand("COM_REFRESH of binlog or replica"));
        } else {
            engine(CommandCode.REFRESH, FLUSH, Form.RESULTS, packet);
        }
    }

    private void query(ByteBuf packet) {
        Optional<String> text = text(packet);
        if (text.isEmpty()) {
            return;
        }
        String sql = session.state().charset().hideTrailingBytes(text.get());
        if (session.isReadOnly() && !ReadOnlyRules.allow(sql, backslashEscapes())) {
            packet.release();
            session.client().reply(ProxyErrors.readOnlySession());
            return;
        }
        if (DumpedClusterTables.matches(sql, session.state().journal().database())) {
            query(StatementText.replaced(packet, text.get(), DumpedClusterTables.REPLACEMENT));
            return;
        }
        Optional<String> shape = backslashEscapes() ? StatementShapes.of(sql) : Optional.empty();
        Optional<Statement> known = shape.flatMap(session.context().shapes()::find);
        if (known.isPresent()) {
            executor.start(new Request(CommandCode.QUERY, known.get(), "", Form.RESULTS, packet, false)
                    .showing(sql)
                    .countedBy(executor.recorder().counter(shape.get(), sql)));
            return;
        }
        Optional<BinlogStatement> binlog = shape.isEmpty() ? BinlogStatement.parse(sql) : Optional.empty();
        if (sessions.mayConcern(sql)) {
            aboutSessions(text.get(), packet);
        } else if (binlog.isPresent()) {
            ByteBuf copy = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(packet)); // needs no release if it is not sent
            packet.release();
            whenDone(
                    new BinlogStatements(session).execute(binlog.get()),
                    answer -> answer.ifPresentOrElse(
                            reply -> reply.sendTo(session), () -> query(sql, text.get(), shape, copy)));
        } else {
            query(sql, text.get(), shape, packet);
        }
    }

    private void aboutSessions(String text, ByteBuf packet) {
        sessions.resolve(text).thenAccept(resolved -> {
            if (session.isClosed()) {
                packet.release();
                return;
            }
            String sql = session.state().charset().hideTrailingBytes(resolved);
            query(sql, resolved, Optional.empty(), StatementText.replaced(packet, text, resolved));
        });
    }

    /**
     * Executes a statement.
     *
     * @param sql to be read for its grammar
     * @param text as it is sent
     * @param shape to be remembered with what the statement means; empty if it must be looked at each time
     */
    private void query(String sql, String text, Optional<String> shape, ByteBuf packet) {
        Optional<KillStatement> kill = KillStatement.parse(sql);
        if (kill.isPresent()) {
            packet.release();
            kill(kill.get());
            return;
        }
        Optional<KillStatement.Computed> computed = KillStatement.Computed.parse(sql);
        if (computed.isPresent()) {
            packet.release();
            kill(computed.get());
            return;
        }
        Optional<ErrPacket> refusal = refuse(sql);
        if (refusal.isPresent()) {
            Optional<String> rest = passOver(text);
            if (rest.isPresent()) {
                query(StatementText.replaced(packet, text, rest.get()));
            } else {
                packet.release();
                session.client().reply(refusal.get());
            }
            return;
        }
        boolean aboutProxy = ProxyStatement.mayConcernProxy(sql) || (shape.isEmpty() && SessionReferences.mayBeIn(sql));
        if (aboutProxy && executeHere(sql, text, packet)) {
            return;
        }
        Statement statement = classify(sql);
        if (session.context().engine().last().isPresent()) {
            shape.ifPresent(found -> session.context().shapes().learn(found, statement));
        }
        log.trace("session {}: {}: {}", session.id(), statement, sql);
        String repeated = statement.kind() == Kind.SET ? text : "";
        Request request = new Request(CommandCode.QUERY, statement, repeated, Form.RESULTS, packet, false)
                .showing(sql)
                .countedBy(executor.recorder().counter(shape.orElse(sql), sql));
        executor.start(aboutProxy ? request.with(ReadHint.of(sql)) : request);
    }

    /** The text without what a dump holds of the cluster's own; empty if it stays refused. */
    private Optional<String> passOver(String sql) {
        return session.context().engine().last().flatMap(engine -> engine.family()
                .statements()
                .passOver(sql, backslashEscapes(), session.state().journal().database()));
    }

    /** What is about the proxy itself; {@code packet} is owned by this method if it was. */
    private boolean executeHere(String sql, String text, ByteBuf packet) {
        Optional<ProxyStatement> own = ProxyStatement.parse(sql);
        if (own.isPresent() && SessionTokens.answers(own.get())) {
            executor.start(new Request(CommandCode.QUERY, AT_LEADER, "", Form.RESULTS, packet, false)
                    .forLeadersProxy(own.get()));
            return true;
        }
        Optional<CompletionStage<Reply>> answer = own.flatMap(statement -> statements.execute(statement, text));
        if (answer.isEmpty()) {
            return false;
        }
        packet.release();
        reply(answer.get());
        return true;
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
            return Optional.empty(); // whoever executes it looks again
        }
        boolean backslashEscapes = backslashEscapes();
        if (TrackerChange.isNamedIn(sql, backslashEscapes) && !leavesTrackers(classify(sql))) {
            return Optional.of(ProxyErrors.refused(TrackerChange.REFUSAL));
        }
        return engine.get().family().statements().refuse(sql, backslashEscapes).map(ProxyErrors::refused);
    }

    /** It does not change what the engine reports, or in a way that is noticed and mended. */
    private static boolean leavesTrackers(Statement statement) {
        return statement.kind() == Kind.READ || statement.computes();
    }

    private void prepare(ByteBuf received) {
        session.state().prepared().forgetLast();
        Optional<String> text = text(received);
        if (text.isEmpty()) {
            return;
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
            session.client().reply(refusal.get());
            return;
        }
        Statement found = classify(sql);
        executor.start(new Request(CommandCode.STMT_PREPARE, preparation(found), "", Form.PREPARED, packet, false)
                .preparing(found)
                .showing(changed.template())
                .with(ReadHint.of(sql)));
    }

    /** Preparing executes nothing, but it asks for the tables. */
    private static Statement preparation(Statement prepared) {
        return Statement.of(Kind.READ, prepared.target());
    }

    private void execute(int command, ByteBuf packet) {
        PreparedStatement prepared = prepared(packet, HEADER_BYTES + 1, "mysqld_stmt_execute");
        if (prepared == null) {
            packet.release();
            return;
        }
        if (prepared.isLongDataLost()) {
            packet.release();
            prepared.forgetLongData();
            session.client().reply(ProxyErrors.rolledBack());
            return;
        }
        noteCursor(command, packet, HEADER_BYTES);
        boolean bringsTypes = prepared.noteTypes(command, packet, HEADER_BYTES);
        Request request = new Request(command, prepared.statementFor(packet), "", Form.EXECUTION, packet, false)
                .about(prepared)
                .countedBy(executor.recorder().counter(prepared))
                .with(prepared.hint())
                .bringingTypes(bringsTypes);
        Backend bound = prepared.longDataAt();
        if (bound == null && !prepared.template().isEmpty()) {
            executeTemplate(prepared, request, packet);
            return;
        }
        executor.start(bound == null ? request : request.onlyOn(bound));
    }

    private void executeTemplate(PreparedStatement prepared, Request request, ByteBuf packet) {
        Optional<KillStatement.Computed> kill = SessionQueries.asKill(prepared, packet);
        if (kill.isPresent()) {
            request.release();
            kill(kill.get());
        } else {
            sessions.refresh(prepared).thenRun(() -> executor.start(request));
        }
    }

    /** A cursor lives on the connection that opened it. */
    private void noteCursor(int command, ByteBuf packet, int header) {
        int flags = packet.readerIndex() + header + 1 + 4;
        if (command == CommandCode.STMT_EXECUTE
                && packet.writerIndex() > flags
                && (packet.getByte(flags) & CURSORS) != 0) {
            session.state().leavesUnseen();
        }
    }

    /** The statement that a command names; null, and the client was told, if there is none. */
    private @Nullable PreparedStatement prepared(ByteBuf packet, int offset, String caller) {
        long id = statementId(packet, offset);
        PreparedStatement found = session.state().prepared().find(id);
        if (found == null) {
            session.client().reply(ProxyErrors.unknownPrepared(id, caller));
        }
        return found;
    }

    private void fetch(ByteBuf packet) {
        PreparedStatement prepared = prepared(packet, HEADER_BYTES + 1, "mysqld_stmt_fetch");
        if (prepared == null) {
            packet.release();
            return;
        }
        Backend backend = prepared.executedAt();
        if (backend == null) {
            packet.release();
            session.client().reply(ProxyErrors.noCursor(prepared.id()));
            return;
        }
        executor.start(new Request(CommandCode.STMT_FETCH, AT_LEADER, "", Form.ROWS, packet, false)
                .about(prepared)
                .onlyOn(backend));
    }

    private void resetStatement(ByteBuf packet) {
        PreparedStatement prepared = prepared(packet, HEADER_BYTES + 1, "mysqld_stmt_reset");
        if (prepared == null) {
            packet.release();
            return;
        }
        Backend backend = prepared.longDataAt() == null ? prepared.executedAt() : prepared.longDataAt();
        prepared.forgetLongData();
        if (backend == null || !session.links().has(backend)) {
            packet.release();
            session.client().reply(OkPacket.of(session.state().lastStatus()));
            return;
        }
        executor.start(new Request(CommandCode.STMT_RESET, AT_LEADER, "", Form.RESULTS, packet, false)
                .about(prepared)
                .onlyOn(backend));
    }

    /** Never answered: a statement that is unknown stays so until somebody executes it. */
    private void longData(ByteBuf packet) {
        PreparedStatement prepared = session.state().prepared().find(statementId(packet, HEADER_BYTES + 1));
        if (prepared == null) {
            packet.release();
            session.client().finish();
        } else if (session.memory()
                        .refuseToRetain(packet.readableBytes() + (long) PreparedStatement.OVERHEAD_BYTES)
                        .isEmpty()
                && prepared.hold(packet)) {
            session.state().prepared().recount(prepared);
            session.client().finish();
        } else {
            executor.start(longData(prepared, packet));
        }
    }

    private static Request longData(PreparedStatement prepared, @Nullable ByteBuf packet) {
        Request request = new Request(CommandCode.STMT_SEND_LONG_DATA, AT_LEADER, "", null, packet, packet == null)
                .about(prepared);
        Backend bound = prepared.longDataAt();
        return bound == null ? request : request.onlyOn(bound);
    }

    private void closeStatement(ByteBuf packet) {
        PreparedStatement prepared = session.state().prepared().find(statementId(packet, HEADER_BYTES + 1));
        packet.release();
        if (prepared != null) {
            session.state().prepared().remove(prepared);
            session.links().open().forEach(backend -> backend.uninstall(prepared.id()));
        }
        session.client().finish();
    }

    private static long statementId(ByteBuf packet, int offset) {
        return packet.readableBytes() < offset + 4 ? -1 : packet.getUnsignedIntLE(packet.readerIndex() + offset);
    }

    /**
     * The statement, one character for each byte; empty, and the packet is released and the client hung up on, if it is
     * not to be found.
     */
    private Optional<String> text(ByteBuf packet) {
        Optional<String> text = StatementText.of(packet, HEADER_BYTES, session.capabilities());
        if (text.isEmpty()) {
            packet.release();
            session.client().refuseAndClose(ProtocolErrors.malformed("query attributes"));
        }
        return text;
    }

    void largeCommand(ByteBuf head) {
        int command = head.getUnsignedByte(head.readerIndex());
        switch (command) {
            case CommandCode.QUERY, CommandCode.STMT_PREPARE -> longStatement(command, head);
            case CommandCode.STMT_EXECUTE, CommandCode.STMT_BULK_EXECUTE -> {
                PreparedStatement prepared = session.state().prepared().find(statementId(head, 1));
                if (prepared == null || prepared.isLongDataLost()) {
                    session.client()
                            .refuseAndClose(ProxyErrors.unknownPrepared(statementId(head, 1), "mysqld_stmt_execute"));
                    return;
                }
                noteCursor(command, head, 0);
                Request request = new Request(command, prepared.statement(), "", Form.EXECUTION, null, true)
                        .about(prepared)
                        .bringingTypes(prepared.noteTypes(command, head, 0));
                Backend bound = prepared.longDataAt();
                executor.start(bound == null ? request : request.onlyOn(bound));
            }
            case CommandCode.STMT_SEND_LONG_DATA -> {
                PreparedStatement prepared = session.state().prepared().find(statementId(head, 1));
                if (prepared == null) {
                    session.client()
                            .refuseAndClose(
                                    ProxyErrors.unknownPrepared(statementId(head, 1), "mysql_stmt_send_long_data"));
                    return;
                }
                executor.start(longData(prepared, null));
            }
            default -> session.client().refuseAndClose(ProtocolErrors.tooLarge(CommandStream.WHOLE_BYTES));
        }
    }

    private void longStatement(int command, ByteBuf head) {
        Optional<String> beginning = StatementText.of(head, 0, session.capabilities());
        if (beginning.isEmpty()) {
            session.client().refuseAndClose(ProtocolErrors.malformed("query attributes"));
            return;
        }
        if (command == CommandCode.STMT_PREPARE) {
            session.state().prepared().forgetLast();
        }
        if (session.isReadOnly()) { // its rules need all tokens at once
            executor.active().refuseWhenSent(ProxyErrors.readOnlySession());
            return;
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
                        || session.state().isTiedBy(SessionPin.Reason.PROTOCOL_OPTION));
        executor.active()
                .receive(new LongStatement(
                        session,
                        executor::start,
                        command,
                        head.readableBytes() - beginning.get().length(),
                        check));
    }

    private boolean isReplayOfRows(String sql) {
        return session.replaysRows() && sql.startsWith("BINLOG '");
    }

    void answer(ByteBuf body) {
        ChangeUser change = changeUser;
        if (change != null) {
            change.onAnswer(body);
        }
    }

    private void kill(KillStatement kill) {
        reply(kills.kill(kill));
    }

    /** Lets the engine compute the id in the client's session, and then kills that session. */
    private void kill(KillStatement.Computed kill) {
        String sql = "SELECT CAST((" + kill.id() + ") AS SIGNED) LIMIT 1";
        Statement query = StatementClassifier.classify(sql, session.state().backslashEscapes());
        if (query.kind() != Statement.Kind.READ || query.pins()) {
            session.client()
                    .reply(ProxyErrors.refused(new StatementPolicy.Refusal(
                            "KILL with this expression", "it may have side effects; compute the id first")));
            return;
        }
        executor.start(new Request(CommandCode.QUERY, query, "", ResponseStream.Form.RESULTS, null, false)
                .showing(ClientCharset.unmarkTrailingBytes(sql))
                .askedBy(answer -> answer.error()
                        .ifPresentOrElse(
                                session.client()::reply,
                                () -> kill(new KillStatement(
                                        answer.value()
                                                .filter(id -> id.matches("\\d+"))
                                                .map(Long::parseLong)
                                                .orElse(0L),
                                        kill.queryOnly())))));
    }

    private void reply(CompletionStage<Reply> answer) {
        whenDone(answer, reply -> reply.sendTo(session));
    }

    /**
     * Passes on a result that is already there outside the future, which would swallow exceptions of {@code action}.
     */
    private static <T> void whenDone(CompletionStage<T> stage, Consumer<T> action) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        if (result.isDone() && !result.isCompletedExceptionally()) {
            action.accept(result.join());
        } else {
            stage.thenAccept(action);
        }
    }
}
