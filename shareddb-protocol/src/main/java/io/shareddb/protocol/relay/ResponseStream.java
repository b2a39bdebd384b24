package io.shareddb.protocol.relay;

import static io.shareddb.protocol.capability.Capability.DEPRECATE_EOF;
import static io.shareddb.protocol.capability.Capability.SESSION_TRACK;
import static io.shareddb.protocol.capability.StatusFlag.CURSOR_EXISTS;
import static io.shareddb.protocol.capability.StatusFlag.MORE_RESULTS;
import static io.shareddb.protocol.capability.StatusFlag.SESSION_STATE_CHANGED;
import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;
import static io.shareddb.protocol.wire.Packets.MAX_BODY_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.packet.EofPacket;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Payload;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Forwards one response from an engine to the client. Event loop only.
 *
 * <p>The stream inspects only packet headers and the first byte of each payload. It forwards definitions and rows
 * in the chunks in which they arrived. It copies a chunk only to insert or replace a packet.
 *
 * <p>The engine connection always uses DEPRECATE_EOF and SESSION_TRACK, so that every result ends with an OK packet
 * that reports its GTID. For a client without DEPRECATE_EOF, the stream inserts the expected EOF packets and renumbers
 * the packets after them. For a client without SESSION_TRACK, it removes the session changes.
 *
 * <pre>
 * results: First → (Definitions → Rows → First)* → Done
 * prepare: First → Parameters → Columns → Done
 * </pre>
 */
public final class ResponseStream {
    private static final int MAX_CONTROL_BYTES = 1 << 20;
    private static final int MAX_EDITED_ROW_BYTES = 2048;
    private static final int SPARE_BYTES = 64; // Room for inserted packets and session changes.
    private static final int MAX_LOOKAHEAD_BYTES = 2048; // The rest of a chunk may belong to later results.

    /** The type of response that a command produces. */
    public enum ResponseType {
        /** One or more results, each an OK packet or a result set. */
        RESULTS,
        /** Results, or a cursor whose rows are fetched later. */
        EXECUTION,
        /** Rows without preceding column definitions, or a terminated list of column definitions. */
        ROWS,
        /** The description of a prepared statement. */
        PREPARED,
        /** A single packet of text. */
        TEXT
    }

    private enum State {
        FIRST,
        DEFINITIONS,
        ROWS,
        PREPARED_PARAMETERS,
        PREPARED_COLUMNS,
        /** The response ends with the body of the packet that is being forwarded. */
        LAST_BODY,
        DONE
    }

    /** Receives the bytes and the events of a response. */
    public interface Listener {
        /** Forwards complete or partial packets to the client. Takes ownership of {@code packets}. */
        void onData(ByteBuf packets);

        /**
         * Handles the end of a result.
         *
         * @return false to hold {@code ok} and all later packets until {@link ResponseStream#release} is called
         */
        boolean onResult(OkPacket ok);

        /**
         * Returns the packet that the client receives instead of {@code ok}, or empty to forward {@code ok} unchanged.
         * The stream calls this only for a result that {@link #onResult} has allowed.
         */
        default Optional<OkPacket> replacement(OkPacket ok) {
            return Optional.empty();
        }

        /** Returns true to postpone {@link #onError} until {@link ResponseStream#release} is called. */
        default boolean holdsError(ErrPacket error) {
            return false;
        }

        /**
         * Handles an error that terminates the response.
         *
         * @param nothingForwarded true if no part of this response has been forwarded to the client yet
         * @return false to withhold the error from the client, in which case {@link #onComplete} is not called
         */
        boolean onError(ErrPacket error, boolean nothingForwarded);

        /** Called when the engine requests a local file from the client. */
        void onLocalInfile();

        /**
         * Called when the engine has prepared a statement.
         *
         * @param statementId the engine's statement id
         * @param parameters the number of parameters
         * @return the statement id to report to the client
         */
        long onPrepared(long statementId, int parameters);

        /** Called when the response is complete. */
        void onComplete();

        /** Called when the response will not complete, because the connection was lost or abandoned. */
        void onCancelled();
    }

    private final ResponseType type;
    private final Capabilities engineCapabilities;
    private final boolean clientDeprecatesEof;
    private final Capabilities clientCapabilities;

    private final Listener listener;
    private final ByteBufAllocator allocator;
    private final PacketBuffer buffer;

    private @Nullable ByteBuf edited; // Owned. Output that precedes the bytes in the buffer; null between chunks.
    private @Nullable Consumer<ByteBuf> rowObserver;
    private @Nullable Function<ByteBuf, Optional<Payload>> rowEditor;
    private ServerStatus initialStatus;
    private @Nullable ServerStatus sessionFlags;
    private boolean forwardsRow;
    private State state;
    private long remainingDefinitions;
    private int preparedColumns;
    private int remainingBodyBytes;
    private boolean continued;
    private boolean groupComplete;
    private boolean eofPending;
    private long rows;
    private boolean held;
    private @Nullable ErrPacket lastResultError;
    private boolean resultReleased;
    private boolean nothingForwarded = true;
    private boolean awaitingFile;
    private boolean processing;
    private int sequenceOffset;
    private int lastSequence;

    /**
     * Creates a stream for one response.
     *
     * @param engineCapabilities the capabilities negotiated with the engine
     * @param clientCapabilities the capabilities negotiated with the client
     * @param initialStatus the session status before the command, which the inserted EOF packets carry
     */
    public ResponseStream(
            ResponseType type,
            Capabilities engineCapabilities,
            Capabilities clientCapabilities,
            ServerStatus initialStatus,
            ByteBufAllocator allocator,
            Listener listener) {
        this.type = type;
        this.engineCapabilities = engineCapabilities;
        this.clientCapabilities = clientCapabilities;
        this.clientDeprecatesEof = clientCapabilities.has(DEPRECATE_EOF);
        this.initialStatus = initialStatus.sessionFlags();
        this.allocator = allocator;
        this.listener = listener;
        this.buffer = new PacketBuffer(allocator);
        this.state = type == ResponseType.ROWS ? State.ROWS : State.FIRST;
    }

    /** Records the sequence number of the last packet of the client's request. */
    public void setRequestSequence(int sequence) {
        lastSequence = sequence;
        awaitingFile = false;
    }

    /** Passes the bodies of all definitions and rows to {@code observer}, as views that stay this stream's. */
    public void observeRows(Consumer<ByteBuf> observer) {
        rowObserver = observer;
    }

    /** Lets {@code editor} replace rows of up to 2,048 bytes. The body that it receives stays this stream's. */
    public void editShortRows(Function<ByteBuf, Optional<Payload>> editor) {
        rowEditor = editor;
    }

    /** Replaces the {@linkplain ServerStatus#sessionFlags session flags} in the response with {@code flags}. */
    public void replaceSessionFlags(ServerStatus flags) {
        sessionFlags = flags;
        initialStatus = flags;
    }

    /** Returns whether any part of the response has been forwarded. */
    public boolean hasForwarded() {
        return !nothingForwarded;
    }

    /** Returns the amount by which the client's sequence numbers are higher than the engine's. */
    public int sequenceOffset() {
        return sequenceOffset;
    }

    /** Returns the sequence number of the last packet exchanged with the client. */
    public int lastSequence() {
        return lastSequence;
    }

    /** Returns the number of rows forwarded so far. */
    public long rows() {
        return rows;
    }

    /** Returns whether the protocol allows an error packet at this point of the response. */
    public boolean canSendError() {
        boolean boundary = remainingBodyBytes == 0 && !continued && !awaitingFile;
        return boundary && (state == State.FIRST || (state == State.ROWS && type != ResponseType.PREPARED));
    }

    /** Processes {@code chunk} and takes ownership of it. */
    public void feed(ByteBuf chunk) {
        if (state == State.DONE) {
            chunk.release(); // An engine may send unsolicited bytes before it disconnects.
            return;
        }
        buffer.append(chunk);
        processInput();
    }

    /** Resumes forwarding after a result or an error was held. */
    public void release() {
        if (held) {
            held = false;
            resultReleased = true;
            processInput();
        }
    }

    /** Like {@link #release}, but the client gets {@code error} instead of the held OK, which must be the last one. */
    public void releaseAs(ErrPacket error) {
        lastResultError = error;
        release();
    }

    /** Discards the rest of the response and notifies the listener. */
    public void cancel() {
        if (state != State.DONE) {
            state = State.DONE;
            buffer.clear();
            if (edited != null) {
                edited.release();
                edited = null;
            }
            listener.onCancelled();
        }
    }

    private void processInput() {
        if (processing) {
            return;
        }
        processing = true;
        try {
            boolean progress = true;
            while (progress && !held && state != State.DONE) {
                progress = step();
            }
        } finally {
            processing = false;
        }
        emitForwarded();
        if (state == State.DONE) {
            buffer.clear();
        }
    }

    /** Processes the next part of the input, and returns false if it cannot make progress. */
    private boolean step() {
        if (remainingBodyBytes > 0) {
            int count = Math.min(remainingBodyBytes, buffer.available());
            if (rowObserver != null && forwardsRow && count > 0) {
                rowObserver.accept(buffer.view(0, count));
            }
            buffer.advance(count);
            remainingBodyBytes -= count;
            return remainingBodyBytes == 0;
        }
        if (groupComplete) {
            endGroup();
            return true;
        }
        if (state == State.LAST_BODY && !continued) {
            emitForwarded();
            state = State.DONE;
            listener.onComplete();
            return false;
        }
        if (buffer.available() < HEADER_BYTES) {
            return false;
        }
        int length = buffer.bodyLength();
        if (continued) {
            forward(length);
            return true;
        }
        if (length > 0 && buffer.available() == HEADER_BYTES) {
            return false;
        }
        int firstByte = length == 0 ? -1 : buffer.byteAt(HEADER_BYTES);
        forwardsRow = true;
        return switch (state) {
            case FIRST -> readFirstPacket(length, firstByte);
            case DEFINITIONS -> {
                forward(length);
                if (--remainingDefinitions == 0) {
                    state = State.ROWS;
                    eofPending = !clientDeprecatesEof;
                }
                yield true;
            }
            case ROWS -> readRow(length, firstByte);
            case PREPARED_PARAMETERS, PREPARED_COLUMNS -> forwardPreparedDefinition(length);
            case LAST_BODY, DONE -> false;
        };
    }

    private boolean readFirstPacket(int length, int firstByte) {
        if (!isFullyBuffered(length)) {
            return false;
        }
        if (type == ResponseType.TEXT && firstByte != ErrPacket.HEADER) {
            forward(length);
            state = State.LAST_BODY;
            return true;
        }
        return switch (firstByte) {
            case OkPacket.HEADER -> type == ResponseType.PREPARED ? readPrepareOk(length) : readResult(length, false);
            case ErrPacket.HEADER -> readError(length);
            case EofPacket.HEADER -> readResult(length, true);
            case Fields.NULL -> {
                forward(length);
                buffer.advance(remainingBodyBytes);
                remainingBodyBytes = 0;
                awaitingFile = true;
                emitForwarded();
                listener.onLocalInfile();
                yield true;
            }
            default -> {
                remainingDefinitions = Fields.readLengthEncodedInt(buffer.view(HEADER_BYTES, length));
                state = State.DEFINITIONS;
                forward(length);
                yield true;
            }
        };
    }

    private boolean readRow(int length, int firstByte) {
        boolean end = firstByte == EofPacket.HEADER && length < MAX_BODY_BYTES;
        if (!end && firstByte != ErrPacket.HEADER) {
            insertPendingEof();
            Optional<Payload> replacement = Optional.empty();
            if (rowEditor != null && length <= MAX_EDITED_ROW_BYTES) {
                if (!isFullyBuffered(length)) {
                    return false;
                }
                replacement = rowEditor.apply(buffer.view(HEADER_BYTES, length));
            }
            if (replacement.isPresent()) {
                replace(length, replacement.get());
            } else {
                forward(length);
            }
            rows++;
            return true;
        }
        if (!isFullyBuffered(length)) {
            return false;
        }
        return end ? readResult(length, true) : readError(length);
    }

    private boolean isFullyBuffered(int length) {
        if (length > MAX_CONTROL_BYTES) {
            throw new MalformedPacketException(
                    "control packet of " + length + " bytes from the engine exceeds the size limit");
        }
        return buffer.available() >= HEADER_BYTES + length;
    }

    private boolean readResult(int length, boolean endOfRows) {
        OkPacket ok = OkPacket.read(buffer.view(HEADER_BYTES, length), engineCapabilities);
        if (!resultReleased && !listener.onResult(ok)) {
            held = true;
            return false;
        }
        resultReleased = false;
        forwardsRow = false;
        if (lastResultError != null) {
            insertPendingEof();
            replace(length, lastResultError);
            state = State.LAST_BODY;
            return true;
        }
        if (sessionFlags != null) {
            ok = ok.withStatus(new ServerStatus(
                    (ok.status().bits() ^ ok.status().sessionFlags().bits()) | sessionFlags.bits()));
        }
        boolean plainEof = endOfRows && !clientDeprecatesEof;
        if (plainEof) {
            if (!isCursor(ok)) {
                insertPendingEof();
            }
            eofPending = false;
            replace(length, new EofPacket(ok.warnings(), ok.status().without(SESSION_STATE_CHANGED)));
        } else if (ok.status().has(SESSION_STATE_CHANGED) && !clientCapabilities.has(SESSION_TRACK)) {
            replace(length, ok.forCapabilities(clientCapabilities));
        } else {
            Optional<OkPacket> replacement = listener.replacement(ok);
            if (replacement.isPresent() || sessionFlags != null) {
                replace(length, replacement.orElse(ok));
            } else {
                forward(length);
            }
        }
        state = ok.status().has(MORE_RESULTS) ? State.FIRST : State.LAST_BODY;
        return true;
    }

    /**
     * Returns whether {@code ok} opens a cursor. In other responses, the flag is left over from a cursor inside a
     * stored procedure.
     */
    private boolean isCursor(OkPacket ok) {
        return type == ResponseType.EXECUTION
                && ok.status().has(CURSOR_EXISTS)
                && !ok.status().has(MORE_RESULTS);
    }

    private boolean readError(int length) {
        ErrPacket error = ErrPacket.read(buffer.view(HEADER_BYTES, length));
        if (!resultReleased && listener.holdsError(error)) {
            held = true;
            return false;
        }
        resultReleased = false;
        forwardsRow = false;
        if (!listener.onError(error, nothingForwarded)) {
            state = State.DONE;
            return false;
        }
        insertPendingEof();
        forward(length);
        state = State.LAST_BODY;
        return true;
    }

    private boolean readPrepareOk(int length) {
        ByteBuf body = buffer.view(HEADER_BYTES + 1, length - 1);
        long statement = Fields.readInt4(body);
        preparedColumns = Fields.readInt2(body);
        remainingDefinitions = Fields.readInt2(body);
        buffer.setInt(HEADER_BYTES + 1, (int) listener.onPrepared(statement, (int) remainingDefinitions));
        forward(length);
        enterDefinitionGroup(State.PREPARED_PARAMETERS);
        return true;
    }

    private boolean forwardPreparedDefinition(int length) {
        forward(length);
        groupComplete = --remainingDefinitions == 0;
        return true;
    }

    private void endGroup() {
        groupComplete = false;
        if (!clientDeprecatesEof) {
            insert(new EofPacket(0, initialStatus), (lastSequence + 1) & 0xff);
            sequenceOffset++;
        }
        if (state == State.PREPARED_PARAMETERS) {
            enterDefinitionGroup(state);
        } else {
            state = State.LAST_BODY;
        }
    }

    /** Enters a group of definitions, and skips the groups that are empty. */
    private void enterDefinitionGroup(State group) {
        state = group;
        if (remainingDefinitions == 0 && group == State.PREPARED_PARAMETERS) {
            remainingDefinitions = preparedColumns;
            state = State.PREPARED_COLUMNS;
        }
        if (remainingDefinitions == 0) {
            state = State.LAST_BODY;
        }
    }

    /** Forwards the header of a packet. The body is forwarded as it arrives. */
    private void forward(int length) {
        lastSequence = (buffer.sequence() + sequenceOffset) & 0xff;
        if (sequenceOffset != 0) {
            buffer.setSequence(lastSequence);
        }
        buffer.advance(HEADER_BYTES);
        remainingBodyBytes = length;
        continued = length == MAX_BODY_BYTES;
        nothingForwarded = false;
    }

    private void insertPendingEof() {
        if (eofPending) {
            eofPending = false;
            insert(new EofPacket(0, initialStatus), (buffer.sequence() + sequenceOffset) & 0xff);
            sequenceOffset++;
        }
    }

    /** Replaces the next packet, and forwards the response up to its end. */
    private void replace(int length, Payload payload) {
        insert(payload, (buffer.sequence() + sequenceOffset) & 0xff);
        buffer.skip(HEADER_BYTES + length);
        emitForwarded();
    }

    /** Adds a packet after the forwarded bytes. Both go into one buffer, so that a short result needs only one. */
    private void insert(Payload payload, int sequence) {
        ByteBuf out = edited;
        if (out == null) {
            out = allocator.buffer(buffer.ready() + Math.min(buffer.available(), MAX_LOOKAHEAD_BYTES) + SPARE_BYTES);
            edited = out;
        }
        buffer.moveTo(out);
        int start = out.writerIndex();
        out.writeInt(0); // The header.
        payload.write(out);
        out.setMediumLE(start, out.writerIndex() - start - HEADER_BYTES);
        out.setByte(start + 3, sequence);
        lastSequence = sequence;
        nothingForwarded = false;
    }

    private void emitForwarded() {
        ByteBuf bytes = edited;
        if (bytes == null) {
            bytes = buffer.take();
        } else {
            buffer.moveTo(bytes);
            edited = null;
        }
        if (bytes != null) {
            listener.onData(bytes);
        }
    }
}
