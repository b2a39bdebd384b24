package io.shareddb.server.proxy;

import static io.shareddb.protocol.capability.StatusFlag.CURSOR_EXISTS;
import static io.shareddb.protocol.capability.StatusFlag.MORE_RESULTS;
import static io.shareddb.protocol.capability.StatusFlag.OUT_PARAMETERS;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.packet.EofPacket;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.LocalFileRequest;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.PrepareOk;
import io.shareddb.protocol.packet.ResultSetHeader;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Packets;

/**
 * Finds the end of a server's response for the test clients. It shares no state machine with the proxy, so the tests
 * check the proxy's responses independently. Not thread-safe.
 *
 * <pre>
 * QUERY, EXECUTE, …   First → done | File → First | Definitions → (EOF →) Rows → done or, with MORE_RESULTS, First
 * PREPARE             Prepared → Definitions of parameters (→ EOF) → of columns (→ EOF) → done
 * FETCH               Rows → done
 * FIELD_LIST          Definitions up to the end → done
 * others              one packet → done; none for COM_QUIT, COM_STMT_CLOSE, COM_STMT_SEND_LONG_DATA
 * </pre>
 *
 * <p>Call {@link #begin} when a command is sent, and then pass each payload of the server to {@link #accept}.
 */
final class ResponseTracker {
    private static final int MAX_EOF_BYTES = 8;
    private static final int MIN_OK_BYTES = 7;

    /** The kind of packet that must come next. */
    private enum Expected {
        NOTHING,
        FIRST,
        DEFINITIONS,
        DEFINITIONS_EOF,
        ROWS,
        SINGLE,
        TEXT,
        PREPARED,
        FIELDS,
        AUTHENTICATION,
        EVENTS
    }

    private final Capabilities capabilities;
    private final boolean deprecateEof;
    private Expected expected = Expected.NOTHING;
    private int command;
    private boolean outParameters;
    private int definitionsLeft;
    private int columnsAfterParameters;
    private boolean definitionsFollow;
    private ServerStatus status = ServerStatus.AUTOCOMMIT;
    private ResponsePart part = ResponsePart.OK;

    /** Creates a tracker for a connection with the negotiated {@code capabilities}. */
    ResponseTracker(Capabilities capabilities) {
        this.capabilities = capabilities;
        this.deprecateEof = capabilities.has(Capability.DEPRECATE_EOF);
    }

    /**
     * Starts tracking the response to a command, and discards the previous state.
     *
     * @param commandCode see {@link CommandCode}
     */
    void begin(int commandCode) {
        command = commandCode;
        outParameters = false;
        definitionsLeft = 0;
        columnsAfterParameters = 0;
        expected = switch (commandCode) {
            case CommandCode.QUERY, CommandCode.STMT_EXECUTE, CommandCode.STMT_BULK_EXECUTE, CommandCode.PROCESS_INFO ->
                Expected.FIRST;
            case CommandCode.STMT_PREPARE -> Expected.PREPARED;
            case CommandCode.STMT_FETCH -> Expected.ROWS;
            case CommandCode.FIELD_LIST -> Expected.FIELDS;
            case CommandCode.STATISTICS -> Expected.TEXT;
            case CommandCode.CHANGE_USER -> Expected.AUTHENTICATION;
            case CommandCode.BINLOG_DUMP, CommandCode.BINLOG_DUMP_GTID -> Expected.EVENTS;
            default -> CommandCode.isSilent(commandCode) ? Expected.NOTHING : Expected.SINGLE;
        };
    }

    /** Returns whether the complete response has been received. */
    boolean isComplete() {
        return expected == Expected.NOTHING;
    }

    /**
     * Consumes a packet if its length and first byte are enough to classify it. Otherwise the state is unchanged, and
     * {@link #accept} must inspect the body.
     *
     * @param length the length of the body in bytes
     * @param firstByte the first byte of the body, 0 to 255; ignored if {@code length} is 0
     * @return whether the packet was consumed
     */
    private boolean consumeWithoutBody(int length, int firstByte) {
        boolean consumed = switch (expected) {
            case ROWS -> !isEnd(length, firstByte);
            case DEFINITIONS -> length > 0 && firstByte != ErrPacket.HEADER;
            case FIELDS -> length > 0 && firstByte != ErrPacket.HEADER && !isEnd(length, firstByte);
            case EVENTS -> length > 0 && firstByte == OkPacket.HEADER;
            default -> false;
        };
        if (consumed) {
            part = switch (expected) {
                case ROWS -> ResponsePart.ROW;
                case EVENTS -> ResponsePart.EVENT;
                default -> ResponsePart.DEFINITION;
            };
            if (expected == Expected.DEFINITIONS) {
                definitionsLeft--;
                afterDefinition();
            }
        }
        return consumed;
    }

    /**
     * Returns whether a packet among the rows is an end marker or an error. A row that starts with 0xFE is at least 16
     * MB long.
     */
    private boolean isEnd(int length, int firstByte) {
        int maxBytes = deprecateEof ? Packets.MAX_BODY_BYTES - 1 : MAX_EOF_BYTES;
        return length == 0 || firstByte == ErrPacket.HEADER || (firstByte == EofPacket.HEADER && length <= maxBytes);
    }

    /**
     * Advances the state by one payload.
     *
     * @param payload a complete payload, or the first part of a long one; the caller keeps ownership, and its reader
     *     index is unchanged
     * @return the role of the payload in the response
     * @throws MalformedPacketException if the payload cannot be part of the response
     */
    ResponsePart accept(ByteBuf payload) {
        int length = payload.readableBytes();
        int firstByte = length == 0 ? 0 : payload.getUnsignedByte(payload.readerIndex());
        if (consumeWithoutBody(length, firstByte)) {
            return part;
        }
        if (length == 0 && expected != Expected.TEXT) {
            throw new MalformedPacketException("empty packet in the response to command " + command);
        }
        part = inspect(payload.slice(), firstByte);
        return part;
    }

    private ResponsePart inspect(ByteBuf body, int firstByte) {
        if (expected == Expected.NOTHING) {
            throw new MalformedPacketException(
                    "the server sent an unsolicited packet that starts with 0x" + Integer.toHexString(firstByte));
        }
        if (expected == Expected.TEXT) {
            expected = Expected.NOTHING;
            return firstByte == ErrPacket.HEADER ? ResponsePart.ERROR : ResponsePart.TEXT;
        }
        if (firstByte == ErrPacket.HEADER) {
            expected = Expected.NOTHING;
            return ResponsePart.ERROR;
        }
        return switch (expected) {
            case FIRST -> onFirstPacket(body, firstByte);
            case PREPARED -> onPrepared(body);
            case DEFINITIONS_EOF -> onDefinitionsEof(body);
            case AUTHENTICATION -> onAuthentication(body, firstByte);
            case SINGLE -> {
                ResponsePart result = firstByte == EofPacket.HEADER ? ResponsePart.ROWS_END : ResponsePart.OK;
                finishStatement(body);
                yield result;
            }
            default -> { // Handles ROWS, FIELDS and EVENTS.
                finishStatement(body);
                yield ResponsePart.ROWS_END;
            }
        };
    }

    private ResponsePart onFirstPacket(ByteBuf body, int firstByte) {
        if (firstByte == OkPacket.HEADER || firstByte == EofPacket.HEADER) {
            finishStatement(body);
            return ResponsePart.OK;
        }
        if (firstByte == LocalFileRequest.HEADER) {
            return ResponsePart.FILE_REQUEST; // An OK packet or an error follows the file.
        }
        definitionsLeft = ResultSetHeader.read(body, capabilities).definitionCount();
        expected = Expected.DEFINITIONS;
        afterDefinition();
        return ResponsePart.HEADER;
    }

    private ResponsePart onPrepared(ByteBuf body) {
        PrepareOk prepared = PrepareOk.read(body);
        definitionsFollow = prepared.metadataFollows();
        columnsAfterParameters = prepared.columns();
        beginPreparedGroup(prepared.parameters());
        return ResponsePart.PREPARED;
    }

    /**
     * Starts a group of definitions: first the parameters, then the columns. An empty group has no EOF. A group whose
     * definitions are omitted still has one.
     */
    private void beginPreparedGroup(int size) {
        if (size == 0) {
            if (columnsAfterParameters == 0) {
                expected = Expected.NOTHING;
            } else {
                nextPreparedGroup();
            }
        } else {
            expected = Expected.DEFINITIONS;
            definitionsLeft = definitionsFollow ? size : 0;
            afterDefinition();
        }
    }

    private void nextPreparedGroup() {
        int columns = columnsAfterParameters;
        columnsAfterParameters = 0;
        beginPreparedGroup(columns);
    }

    private void afterDefinition() {
        if (definitionsLeft > 0) {
            return;
        }
        if (!deprecateEof) {
            expected = Expected.DEFINITIONS_EOF;
        } else if (command == CommandCode.STMT_PREPARE) {
            nextPreparedGroup();
        } else {
            expected = Expected.ROWS;
        }
    }

    /**
     * Returns whether {@code eof} announces a cursor. In other responses, the flag is left over from a cursor inside a
     * procedure.
     */
    private boolean isCursor(EofPacket eof) {
        return command == CommandCode.STMT_EXECUTE
                && eof.status().has(CURSOR_EXISTS)
                && !eof.status().has(MORE_RESULTS);
    }

    private ResponsePart onDefinitionsEof(ByteBuf body) {
        EofPacket eof = EofPacket.read(body);
        if (command == CommandCode.STMT_PREPARE) {
            nextPreparedGroup();
        } else if (isCursor(eof)) {
            expected = Expected.NOTHING; // The client requests the rows with COM_STMT_FETCH.
            status = eof.status();
            return ResponsePart.ROWS_END;
        } else {
            outParameters = eof.status().has(OUT_PARAMETERS) && eof.status().has(MORE_RESULTS);
            expected = Expected.ROWS;
        }
        return ResponsePart.DEFINITIONS_END;
    }

    private ResponsePart onAuthentication(ByteBuf body, int firstByte) {
        if (firstByte == OkPacket.HEADER) {
            finishStatement(body);
            return ResponsePart.OK;
        }
        return ResponsePart.AUTHENTICATION;
    }

    /** Reads the status flags, which are the only indication of whether another result follows. */
    private void finishStatement(ByteBuf body) {
        if (body.getUnsignedByte(body.readerIndex()) == EofPacket.HEADER && body.readableBytes() < MIN_OK_BYTES) {
            status = EofPacket.read(body).status();
            if (outParameters) { // MySQL sets these flags only in the EOF before the row.
                status = status.with(OUT_PARAMETERS).with(MORE_RESULTS);
            }
            outParameters = false;
        } else {
            Fields.skip(body, 1);
            Fields.readLengthEncodedInt(body);
            Fields.readLengthEncodedInt(body);
            status = new ServerStatus(Fields.readInt2(body));
        }
        boolean moreResults = status.has(MORE_RESULTS)
                && expected != Expected.SINGLE
                && expected != Expected.AUTHENTICATION
                && expected != Expected.EVENTS;
        expected = moreResults ? Expected.FIRST : Expected.NOTHING;
    }
}
