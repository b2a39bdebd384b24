package io.shareddb.server.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.Credentials;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.command.ComQuery;
import io.shareddb.protocol.command.Command;
import io.shareddb.protocol.command.Command.ComStmtPrepare;
import io.shareddb.protocol.command.SqlText;
import io.shareddb.protocol.command.StatementCommand.ComStmtClose;
import io.shareddb.protocol.command.StatementCommand.ComStmtExecute;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.EofPacket;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.PrepareOk;
import io.shareddb.protocol.packet.SessionChange;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.SequenceCounter;
import io.shareddb.server.proxy.RawClient.ReceivedPacket;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records each response packet of a {@link RawClient} as a line of text. Two servers behave identically if their lines
 * are equal. Not thread-safe.
 */
final class ResponseRecorder implements AutoCloseable {
    /**
     * The key flags of a column (part of a key, unique key, other key). They depend on whether the rows passed through
     * a temporary table.
     */
    private static final int KEY_FLAGS = 0x400c;

    private static final String SEQ_VARIABLE = "shareddb_seq";

    private final RawClient client;
    private @Nullable PrepareOk prepared;
    private boolean warnings;

    /**
     * A statement to send.
     *
     * @param parameters the encoded parameters, which follow the iteration count in COM_STMT_EXECUTE; null for the text
     *     protocol
     */
    record SqlRequest(String sql, @Nullable Bytes parameters) {
        @Override
        public String toString() {
            return parameters == null ? sql : sql + "   with " + parameters;
        }
    }

    /** Logs in without a database. */
    ResponseRecorder(int port, Credentials account, Capabilities requested) throws IOException {
        client = RawClient.connect(port, account, null, requested, Map.of());
    }

    /** Sends {@code sql} as text and returns the response. */
    List<String> query(String sql) throws IOException {
        return request(ComQuery.of(sql));
    }

    /**
     * Prepares, executes and closes {@code request}, and returns the responses. Afterwards, {@link #hasWarnings} refers
     * to the execution.
     */
    List<String> executePrepared(SqlRequest request) throws IOException {
        List<String> response = new ArrayList<>(request(new ComStmtPrepare(SqlText.of(request.sql()))));
        if (prepared == null) {
            return response;
        }
        long id = prepared.statementId();
        Bytes parameters = request.parameters() == null ? Bytes.EMPTY : request.parameters();
        response.addAll(request(new ComStmtExecute(id, 0, 1, parameters)));
        send(new ComStmtClose(id));
        return response;
    }

    /** Returns whether the last response had warnings or an error, which {@code SHOW WARNINGS} would list. */
    boolean hasWarnings() {
        return warnings;
    }

    /** Returns the id from the last response, or 0 unless that response has prepared a statement. */
    long preparedId() {
        return prepared == null ? 0 : prepared.statementId();
    }

    /** Sends a command and returns its response, whose last line reports any disconnect. */
    List<String> request(Command command) throws IOException {
        prepared = null;
        warnings = false;
        List<String> lines = new ArrayList<>();
        try {
            send(command);
            readResponse(command, lines);
        } catch (SocketTimeoutException e) {
            throw new AssertionError("no complete response to " + command + ": " + lines, e);
        } catch (EOFException | SocketException | MalformedPacketException e) {
            if (e instanceof MalformedPacketException) {
                lines.add("exception: " + e);
            }
            lines.add("connection closed");
            client.close();
        }
        return lines;
    }

    /** Sends a command without reading a response. */
    void send(Command command) throws IOException {
        ByteBuf body = Unpooled.buffer();
        command.write(body);
        try {
            if (client.in.available() > 0) {
                client.close(); // Only a server that closes the connection sends an error without a request.
            } else {
                client.send(0, ByteBufUtil.getBytes(body));
            }
        } catch (SocketException e) {
            // The next read reports the disconnect, or the error that has preceded it.
        }
    }

    private void readResponse(Command command, List<String> lines) throws IOException {
        SequenceCounter sequence = new SequenceCounter();
        sequence.set(1);
        ResponseTracker tracker = new ResponseTracker(client.capabilities());
        tracker.begin(command.code());
        while (!tracker.isComplete()) {
            ReceivedPacket packet = client.receive();
            sequence.check(packet.sequence());
            sequence.next();
            lines.add(format(tracker.accept(packet.buffer()), packet.buffer()));
        }
    }

    /**
     * Formats an OK packet. Omits the flags that depend on statistics or speed, and the differences in session
     * tracking that {@code docs/reference/mysql.md} lists.
     */
    private String format(OkPacket ok) {
        List<SessionChange> changes =
                ok.changes().stream().filter(this::isCompared).toList();
        ServerStatus status = ok.status()
                .without(StatusFlag.NO_INDEX_USED)
                .without(StatusFlag.NO_GOOD_INDEX_USED)
                .without(StatusFlag.QUERY_WAS_SLOW);
        return "ok affected=" + ok.affectedRows() + " id=" + ok.lastInsertId() + " status="
                + (changes.isEmpty() ? status.without(StatusFlag.SESSION_STATE_CHANGED) : status).flags()
                + " warnings="
                + ok.warnings() + " info=" + ok.info() + " changes=" + changes;
    }

    private boolean isCompared(SessionChange change) {
        boolean mysql = !client.greeting().serverVersion().contains("MariaDB");
        return !(change instanceof SessionChange.SystemVariable variable
                        && variable.name().equals(SEQ_VARIABLE))
                && !(mysql && change instanceof SessionChange.TransactionState);
    }

    private String format(ResponsePart part, ByteBuf payload) {
        return switch (part) {
            case OK, ROWS_END -> {
                OkPacket ok = OkPacket.readEnd(payload, client.capabilities());
                warnings |= ok.warnings() > 0;
                yield part + " " + format(ok);
            }
            case ERROR -> {
                ErrPacket error = ErrPacket.read(payload);
                warnings = true;
                yield "ERROR " + error.number() + " " + error.sqlState() + " " + error.message();
            }
            case PREPARED -> {
                PrepareOk prepareOk = PrepareOk.read(payload);
                prepared = prepareOk;
                yield "PREPARED columns=" + prepareOk.columns() + " parameters=" + prepareOk.parameters() + " warnings="
                        + prepareOk.warnings();
            }
            case DEFINITION -> {
                ColumnDefinition column = ColumnDefinition.read(payload, client.capabilities());
                String line =
                        column.toString().replace("flags=" + column.flags(), "flags=" + (column.flags() & ~KEY_FLAGS));
                // MySQL returns these names in upper or lower case, depending on earlier queries of other sessions.
                yield column.schema().equals("information_schema")
                        ? line.replace(
                                "originalTable=" + column.originalTable(),
                                "originalTable=" + column.originalTable().toUpperCase(Locale.ROOT))
                        : line;
            }
            case ROW -> "ROW " + escape(payload);
            case DEFINITIONS_END -> {
                // Omits the query plan flags. The engine already sends them here, but the proxy receives them only
                // at the end of the result.
                EofPacket eof = EofPacket.read(payload);
                yield part + " autocommit=" + eof.status().has(StatusFlag.AUTOCOMMIT);
            }
            default -> part + " " + ByteBufUtil.hexDump(payload);
        };
    }

    private static String escape(ByteBuf payload) {
        String text = payload.toString(StandardCharsets.ISO_8859_1);
        StringBuilder out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            out.append(c >= ' ' && c < 127 && c != '\\' ? String.valueOf(c) : String.format("\\%02x", (int) c));
        }
        return out.toString();
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
