package io.shareddb.protocol.packet;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Packets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads small responses into memory: text results, field lists and the status of commands without rows. Event loop
 * only.
 *
 * <pre>Result → (Definitions → (EOF →) Rows →) done, or Result again if the status has MORE_RESULTS</pre>
 */
public final class ResponseCollector {
    private enum Expected {
        NOTHING,
        STATUS,
        FIELDS,
        RESULT,
        DEFINITIONS,
        DEFINITIONS_EOF,
        ROWS
    }

    private final Capabilities capabilities;
    private final int maxBytes;
    private final List<Response.Result> results = new ArrayList<>();
    private final List<ColumnDefinition> columns = new ArrayList<>();
    private final List<TextRow> rows = new ArrayList<>();
    private Expected expected = Expected.NOTHING;
    private int definitionCount;
    private long rowBytes;

    /**
     * Creates a collector for one connection.
     *
     * @param capabilities the capabilities of the connection
     * @param maxBytes the maximum total size of the rows of a response; a larger response is rejected
     */
    public ResponseCollector(Capabilities capabilities, int maxBytes) {
        this.capabilities = capabilities;
        this.maxBytes = maxBytes;
    }

    /**
     * Prepares for the response to a command, and discards the previous response.
     *
     * @param commandCode see {@link CommandCode}
     * @throws IllegalArgumentException if the command's response cannot be represented as a {@link Response}
     */
    public void begin(int commandCode) {
        expected = switch (commandCode) {
            case CommandCode.QUERY, CommandCode.PROCESS_INFO -> Expected.RESULT;
            case CommandCode.FIELD_LIST -> Expected.FIELDS;
            case CommandCode.STMT_PREPARE,
                    CommandCode.STMT_EXECUTE,
                    CommandCode.STMT_BULK_EXECUTE,
                    CommandCode.STMT_FETCH,
                    CommandCode.STATISTICS,
                    CommandCode.CHANGE_USER,
                    CommandCode.BINLOG_DUMP,
                    CommandCode.BINLOG_DUMP_GTID ->
                throw new IllegalArgumentException(
                        "commandCode: " + commandCode + " (expected: a command that returns text results or a status)");
            default -> CommandCode.isSilent(commandCode) ? Expected.NOTHING : Expected.STATUS;
        };
        results.clear();
        columns.clear();
        rows.clear();
        rowBytes = 0;
    }

    /**
     * Processes one payload. The caller retains ownership of the buffer.
     *
     * @return the response if this was its last payload, otherwise empty
     * @throws MalformedPacketException if the payload does not belong to the response, requests a local file or exceeds
     *     the size limit
     */
    public Optional<Response> accept(ByteBuf payload) {
        if (!payload.isReadable()) {
            throw new MalformedPacketException("empty packet in a response");
        }
        int firstByte = payload.getUnsignedByte(payload.readerIndex());
        if (firstByte == ErrPacket.HEADER && expected != Expected.NOTHING) {
            expected = Expected.NOTHING;
            return Optional.of(new Response(results, Optional.of(ErrPacket.read(payload))));
        }
        expected = switch (expected) {
            case NOTHING ->
                throw new MalformedPacketException(
                        "the server sent an unsolicited packet: starts with 0x" + Integer.toHexString(firstByte));
            case STATUS -> {
                addResult(payload);
                yield Expected.NOTHING;
            }
            case FIELDS -> isEnd(payload, firstByte) ? addResult(payload) : addField(payload);
            case RESULT -> beginResult(payload, firstByte);
            case DEFINITIONS -> {
                columns.add(ColumnDefinition.read(payload, capabilities));
                yield nextDefinition();
            }
            case DEFINITIONS_EOF -> {
                EofPacket.read(payload);
                yield Expected.ROWS;
            }
            case ROWS -> isEnd(payload, firstByte) ? addResult(payload) : addRow(payload);
        };
        return expected == Expected.NOTHING ? Optional.of(new Response(results, Optional.empty())) : Optional.empty();
    }

    private Expected beginResult(ByteBuf payload, int firstByte) {
        if (firstByte == OkPacket.HEADER || firstByte == EofPacket.HEADER) {
            return addResult(payload);
        }
        if (firstByte == LocalFileRequest.HEADER) {
            throw new MalformedPacketException("cannot collect a response that requests a local file");
        }
        definitionCount = ResultSetHeader.read(payload, capabilities).definitionCount();
        return nextDefinition();
    }

    private Expected nextDefinition() {
        if (columns.size() < definitionCount) {
            return Expected.DEFINITIONS;
        }
        return capabilities.has(Capability.DEPRECATE_EOF) ? Expected.ROWS : Expected.DEFINITIONS_EOF;
    }

    /**
     * Returns whether {@code payload} terminates the rows. A row can also start with 0xFE, but is then at least 16 MB
     * long.
     */
    private static boolean isEnd(ByteBuf payload, int firstByte) {
        return firstByte == EofPacket.HEADER && payload.readableBytes() < Packets.MAX_BODY_BYTES;
    }

    private Expected addField(ByteBuf payload) {
        columns.add(ColumnDefinition.read(payload, capabilities));
        return Expected.FIELDS;
    }

    private Expected addRow(ByteBuf payload) {
        rowBytes += payload.readableBytes();
        if (rowBytes > maxBytes) {
            throw new MalformedPacketException(
                    MalformedPacketException.Reason.TOO_LARGE, "response of more than " + maxBytes + " bytes");
        }
        rows.add(TextRow.read(payload));
        return Expected.ROWS;
    }

    private Expected addResult(ByteBuf payload) {
        OkPacket ok = OkPacket.readEnd(payload, capabilities);
        results.add(new Response.Result(columns, rows, ok));
        columns.clear();
        rows.clear();
        return ok.status().has(StatusFlag.MORE_RESULTS) ? Expected.RESULT : Expected.NOTHING;
    }
}
