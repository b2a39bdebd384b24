package io.shareddb.engine.postgresql.replication;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.postgresql.wal.TimelineHistory;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.Message;
import io.shareddb.engine.postgresql.wire.MessageWriter;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the commands of one WAL receiver and reads its status reports. A {@link WalSender} supplies the WAL on a
 * second thread. The receiver never asks for a history file, because the sender stores each one in advance.
 */
final class RelaySession implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(RelaySession.class);
    private static final Pattern START_REPLICATION = Pattern.compile("START_REPLICATION (\\S+) TIMELINE (\\d+)");

    private final Standby standby;
    private final MessageSocket socket;
    private final Consumer<String> onFailure;
    private @Nullable TimelineHistory streamed;

    /** Takes ownership of {@code socket}. {@code onFailure} receives problems that a new connection cannot solve. */
    RelaySession(Standby standby, MessageSocket socket, Consumer<String> onFailure) {
        this.standby = standby;
        this.socket = socket;
        this.onFailure = onFailure;
    }

    @Override
    public void run() {
        try (socket) {
            socket.readStartup();
            socket.send(out -> {
                BackendMessages.authenticationOk(out);
                BackendMessages.parameterStatus(
                        out, "server_version", standby.version().toString(), StandardCharsets.UTF_8);
                TransactionStatus.IDLE.write(out);
            });
            while (true) {
                handle(socket.read());
            }
        } catch (IOException e) { // The engine reconnects unless it is stopping.
            log.debug("the WAL receiver disconnected: {}", FailureText.of(e));
        } catch (RuntimeException e) {
            onFailure.accept(FailureText.of(e));
        }
    }

    private void handle(Message message) throws IOException {
        switch (message.type()) {
            case FrontendMessages.QUERY -> execute(Fields.string(message.body()));
            case FrontendMessages.COPY_DATA -> readStatus(message.body());
            case FrontendMessages.COPY_DONE -> announceNextTimeline();
            default -> throw new EOFException("the WAL receiver ended the connection");
        }
    }

    private void execute(String command) throws IOException {
        Matcher start = START_REPLICATION.matcher(command);
        if (command.equals("IDENTIFY_SYSTEM")) {
            identifySystem();
        } else if (start.matches()) {
            TimelineHistory history = standby.wal().history(Integer.parseInt(start.group(2)));
            streamed = history;
            socket.send(out -> MessageWriter.begin(out, BackendMessages.COPY_BOTH_RESPONSE)
                    .int8(0)
                    .int16(0)
                    .end());
            DaemonThreads.start(
                    standby.threadName(),
                    new WalSender(standby, socket, history, WalPosition.parseLsn(start.group(1)), onFailure));
        } else {
            throw new EngineException("the relay does not support the command " + command);
        }
    }

    /** Reports the newest timeline that the engine has, and the largest LSN, because a receiver waits for its LSN. */
    private void identifySystem() throws IOException {
        int timeline = standby.progress().position().timeline().number();
        while (!standby.wal().history(timeline + 1).text().isEmpty()) {
            timeline++;
        }
        sendResult(
                List.of("systemid", "timeline", "xlogpos", "dbname"),
                List.of(
                        Long.toUnsignedString(standby.systemId()),
                        String.valueOf(timeline),
                        WalPosition.formatLsn(Long.MAX_VALUE),
                        ""),
                "IDENTIFY_SYSTEM");
    }

    private void announceNextTimeline() throws IOException {
        int next = Objects.requireNonNull(streamed).timeline().number() + 1;
        String fork = WalPosition.formatLsn(standby.wal().history(next).fork().lsn());
        sendResult(
                List.of("next_tli", "next_tli_startpos"),
                List.of(String.valueOf(next), fork),
                "START_STREAMING",
                "START_REPLICATION");
    }

    private void sendResult(List<String> columns, List<String> row, String... tags) throws IOException {
        socket.send(out -> {
            BackendMessages.rowDescription(out, columns);
            BackendMessages.dataRow(out, row);
            for (String tag : tags) {
                BackendMessages.commandComplete(out, tag);
            }
            TransactionStatus.IDLE.write(out);
        });
    }

    private void readStatus(ByteBuf body) {
        if (Fields.int8(body) == StreamMessages.STANDBY_STATUS) {
            long replayedLsn = Fields.int64(body.skipBytes(2 * Long.BYTES));
            standby.progress().advance(Objects.requireNonNull(streamed).positionAt(replayedLsn));
        }
    }
}
