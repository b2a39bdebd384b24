package io.shareddb.proxy.mysql.session;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.execution.CommandExecutor;
import io.shareddb.proxy.mysql.execution.LongStatement;
import io.shareddb.proxy.mysql.execution.Request;
import io.shareddb.proxy.mysql.local.BinlogCommands;
import io.shareddb.proxy.mysql.local.KillHandler;
import io.shareddb.proxy.mysql.sql.KillStatement;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.StatementClassifier;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the commands that concern the connection itself, and the {@link Plan}s of all other commands. Event loop
 * only.
 */
final class CommandHandler {
    private static final Logger log = LoggerFactory.getLogger(CommandHandler.class);

    private final Session session;
    private final CommandExecutor executor;
    private final SessionStarter starter;

    private final CommandParser parser;
    private final KillHandler killHandler;

    private @Nullable ChangeUser changeUser;

    CommandHandler(Session session, CommandExecutor executor, SessionStarter starter) {
        this.session = session;
        this.executor = executor;
        this.starter = starter;

        this.killHandler = new KillHandler(session);
        this.parser = new CommandParser(session, executor.recorder(), killHandler);
    }

    void onCommand(ByteBuf packet) {
        int command = packet.getUnsignedByte(packet.readerIndex() + HEADER_BYTES);
        switch (command) {
            case CommandCode.QUIT -> {
                packet.release();
                session.client().close();
            }

            case CommandCode.REGISTER_REPLICA, CommandCode.BINLOG_DUMP, CommandCode.BINLOG_DUMP_GTID ->
                new BinlogCommands(session, starter::beginDump).execute(packet);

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
                changeUser.start();
            }
            default -> run(parser.parse(command, packet));
        }
    }

    void onLargeCommand(ByteBuf head) {
        run(parser.parseLarge(head));
    }

    private void run(Plan plan) {
        if (plan instanceof Plan.Forward forward) {
            executor.start(forward.request());
        } else if (plan instanceof Plan.Local local) {
            local.reply().sendTo(session);
        } else if (plan instanceof Plan.Silent) {
            session.client().finish();
        } else if (plan instanceof Plan.Deferred deferred) {
            runLater(deferred.plan().toCompletableFuture());
        } else if (plan instanceof Plan.ComputeKill computed) {
            kill(computed.kill());
        } else if (plan instanceof Plan.ReceiveLong text) {
            executor.active()
                    .receive(new LongStatement(
                            session, executor::start, text.command(), text.textOffset(), text.check()));
        } else if (plan instanceof Plan.RejectLong rejected) {
            executor.active().refuseWhenSent(rejected.error());
        } else {
            throw new IllegalStateException("unknown plan: " + plan);
        }
    }

    /**
     * Runs {@code plan} when it completes. A failure closes the session, because the client would otherwise wait
     * forever.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // A failure to close the channel is harmless.
    private void runLater(CompletableFuture<Plan> plan) {
        if (plan.isDone() && !plan.isCompletedExceptionally()) {
            run(plan.join());
            return;
        }
        plan.thenAccept(this::run).whenComplete((done, failure) -> {
            if (failure != null) {
                log.debug("session {} failed: {}", session.id(), failure.toString());
                session.channel().close();
            }
        });
    }

    /**
     * Answers {@code COM_PING}. Also pings the backend of a pinned session, so that it does not reach its
     * {@code wait_timeout}.
     */
    private void ping() {
        Runnable response =
                () -> session.client().reply(OkPacket.of(session.state().lastStatus()));
        Backend writer = session.backends().get(ConnectionRole.WRITER);
        if (writer == null || !session.state().isPinned() || !writer.isIdle()) {
            response.run();
        } else {
            InternalQuery.ping(writer).thenRun(response);
        }
    }

    void onAuthResponse(ByteBuf body) {
        ChangeUser change = changeUser;
        if (change != null) {
            change.onAuthResponse(body);
        }
    }

    private void kill(KillStatement kill) {
        run(Plan.replyWith(killHandler.kill(kill)));
    }

    /** Evaluates the id expression in the client's session, and then kills the session with that id. */
    private void kill(KillStatement.Computed kill) {
        String sql = "SELECT CAST((" + kill.id() + ") AS SIGNED) LIMIT 1";
        Statement query = StatementClassifier.classify(sql, session.state().backslashEscapes());
        if (query.kind() != Statement.Kind.READ || query.mayPin()) {
            session.client()
                    .reply(ProxyErrors.refused(new StatementPolicy.Refusal(
                            "KILL with this expression", "it may have side effects; compute the id first")));
            return;
        }
        executor.start(new Request(CommandCode.QUERY, query, "", ResponseStream.ResponseType.RESULTS, null, false)
                .withText(ClientCharset.unmarkTrailingBytes(sql))
                .withResponseHandler(response -> response.error()
                        .ifPresentOrElse(
                                session.client()::reply,
                                () -> kill(new KillStatement(
                                        response.value()
                                                .filter(id -> id.matches("\\d+"))
                                                .map(Long::parseLong)
                                                .orElse(0L),
                                        kill.queryOnly())))));
    }
}
