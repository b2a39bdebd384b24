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

/**
 * Forwards one response from an engine to the client. Event loop only.
 *
 * <p>The stream inspects only packet headers and the first byte of each payload. It forwards definitions and rows
 * without a copy, in the chunks in which they arrived.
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

    /** The type of response that a command produces. */
    public enum Form {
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

    private enum Expect {
        FIRST,
        DEFINITIONS,
        ROWS,
        PREPARED_PARAMETERS,
        PREPARED_COLUMNS,
        /** Only the remainder of the packet that is being forwarded. */
        LAST_BODY,
        DONE
    }

    /** Receives the bytes and the events of a response. */
    public interface Sink {
        /** Forwards complete or partial packets to the client. Takes ownership of {@code packets}. */
        void bytes(ByteBuf packets);

        /**
         * Handles the end of a result.
         *
         * @return false to hold {@code ok} and all later packets until {@link ResponseStream#release} is called
         */
        boolean result(OkPacket ok);

        /**
         * Returns the packet that the client receives instead of {@code ok}, or empty to forward {@code ok} unchanged.
         * The stream calls this only for a result that {@link #result} has allowed.
         */
        default Optional<OkPacket> replacement(OkPacket ok) {
            return Optional.empty();
        }

        /**
         * Handles an error that terminates the response.
         *
         * @param untouched whether nothing of this response has been forwarded to the client
         * @return false to withhold the error from the client, in which case {@link #done} is not called
         */
        boolean error(ErrPacket error, boolean untouched);

        /** Called when the engine requests a local file from the client. */
        void localInfile();

        /**
         * Called when the engine has prepared a statement.
         *
         * @param statementId the engine's statement id
         * @param parameters the number of parameters
         * @return the statement id to report to the client
         */
        long prepared(long statementId, int parameters);

        /** Called when the response is complete. */
        void done();

        /** Called when the response will not complete, because the connection was lost or abandoned. */
        void cancelled();
    }

    private final Form form;
    private final Capabilities engine;
    private final boolean clientDeprecatesEof;
    private final Capabilities client;
    private final ServerStatus before;
    private final Sink sink;
    private final ByteBufAllocator allocator;
    private final PacketBuffer buffer;

    private Expect expect;
    private long definitions;
    private int preparedColumns;
    private int bodyLeft;
    private boolean continued;
    private boolean groupEnds;
    private boolean eofPending;
    private long rows;
    private boolean held;
    private boolean cleared;
    private boolean untouched = true;
    private boolean infile;
    private boolean running;
    private int shift;
    private int lastSequence;

    /**
     * Creates a stream for one response.
     *
     * @param engine the capabilities negotiated with the engine
     * @param client the capabilities negotiated with the client
     * @param before the session status before the command, which the inserted EOF packets carry
     */
    public ResponseStream(
            Form form,
            Capabilities engine,
            Capabilities client,
            ServerStatus before,
            ByteBufAllocator allocator,
            Sink sink) {
        this.form = form;
        this.engine = engine;
        this.client = client;
        this.clientDeprecatesEof = client.has(DEPRECATE_EOF);
        this.before = before.ofSession();
        this.allocator = allocator;
        this.sink = sink;
        this.buffer = new PacketBuffer(allocator);
        this.expect = form == Form.ROWS ? Expect.ROWS : Expect.FIRST;
    }

    /** Records the sequence number of the last packet of the client's request. */
    public void requestEndedWith(int sequence) {
        lastSequence = sequence;
        infile = false;
    }

    /** Returns the amount by which the client's sequence numbers are higher than the engine's. */
    public int shift() {
        return shift;
    }

    /** Returns the sequence number of the last packet exchanged with the client. */
    public int lastSequence() {
        return lastSequence;
    }

    /** Returns the number of rows forwarded so far. */
    public long rows() {
        return rows;
    }

    /** Returns whether nothing of the response has been forwarded to the client. */
    public boolean untouched() {
        return untouched;
    }

    /** Returns whether the protocol allows an error packet at this point of the response. */
    public boolean takesError() {
        boolean boundary = bodyLeft == 0 && !continued && !infile;
        return boundary && (expect == Expect.FIRST || (expect == Expect.ROWS && form != Form.PREPARED));
    }

    /** Processes {@code chunk} and takes ownership of it. */
    public void feed(ByteBuf chunk) {
        if (expect == Expect.DONE) {
            chunk.release(); // An engine may send unsolicited bytes before it disconnects.
            return;
        }
        buffer.append(chunk);
        run();
    }

    /** Resumes forwarding after a result was held. */
    public void release() {
        if (held) {
            held = false;
            cleared = true;
            run();
        }
    }

    /** Discards the rest of the response and notifies the listener. */
    public void cancel() {
        if (expect != Expect.DONE) {
            expect = Expect.DONE;
            buffer.clear();
            sink.cancelled();
        }
    }

    private void run() {
        if (running) {
            return;
        }
        running = true;
        try {
            boolean progress = true;
            while (progress && !held && expect != Expect.DONE) {
                progress = step();
            }
        } finally {
            running = false;
        }
        passOn();
        if (expect == Expect.DONE) {
            buffer.clear();
        }
    }

    /** Processes the next part of the input, and returns false if it cannot make progress. */
    private boolean step() {
        if (bodyLeft > 0) {
            int count = Math.min(bodyLeft, buffer.available());
            buffer.advance(count);
            bodyLeft -= count;
            return bodyLeft == 0;
        }
        if (groupEnds) {
            endGroup();
            return true;
        }
        if (expect == Expect.LAST_BODY && !continued) {
            passOn();
            expect = Expect.DONE;
            sink.done();
            return false;
        }
        if (buffer.available() < HEADER_BYTES) {
            return false;
        }
        int length = buffer.bodyLength();
        if (continued) {
            pass(length);
            return true;
        }
        if (length > 0 && buffer.available() == HEADER_BYTES) {
            return false;
        }
        int first = length == 0 ? -1 : buffer.byteAt(HEADER_BYTES);
        return switch (expect) {
            case FIRST -> first(length, first);
            case DEFINITIONS -> {
                pass(length);
                if (--definitions == 0) {
                    expect = Expect.ROWS;
                    eofPending = !clientDeprecatesEof;
                }
                yield true;
            }
            case ROWS -> rows(length, first);
            case PREPARED_PARAMETERS, PREPARED_COLUMNS -> preparedDefinition(length);
            case LAST_BODY, DONE -> false;
        };
    }

    private boolean first(int length, int first) {
        if (!whole(length)) {
            return false;
        }
        if (form == Form.TEXT && first != ErrPacket.HEADER) {
            pass(length);
            expect = Expect.LAST_BODY;
            return true;
        }
        switch (first) {
            case OkPacket.HEADER -> {
                return form == Form.PREPARED ? prepared(length) : result(length, false);
            }
            case ErrPacket.HEADER -> {
                return error(length);
            }
            case EofPacket.HEADER -> {
                return result(length, true);
            }
            case Fields.NULL -> {
                pass(length);
                buffer.advance(bodyLeft);
                bodyLeft = 0;
                infile = true;
                passOn();
                sink.localInfile();
                return true;
            }
            default -> {
                definitions = Fields.readLengthEncodedInt(buffer.view(HEADER_BYTES, length));
                expect = Expect.DEFINITIONS;
                pass(length);
                return true;
            }
        }
    }

    private boolean rows(int length, int first) {
        boolean end = first == EofPacket.HEADER && length < MAX_BODY_BYTES;
        if (!end && first != ErrPacket.HEADER) {
            insertPendingEof();
            pass(length);
            rows++;
            return true;
        }
        if (!whole(length)) {
            return false;
        }
        return end ? result(length, true) : error(length);
    }

    private boolean whole(int length) {
        if (length > MAX_CONTROL_BYTES) {
            throw new MalformedPacketException("control packet of " + length + " bytes from the engine");
        }
        return buffer.available() >= HEADER_BYTES + length;
    }

    private boolean result(int length, boolean endOfRows) {
        OkPacket ok = OkPacket.read(buffer.view(HEADER_BYTES, length), engine);
        if (!cleared && !sink.result(ok)) {
            held = true;
            return false;
        }
        cleared = false;
        boolean plainEof = endOfRows && !clientDeprecatesEof;
        if (plainEof) {
            if (!isCursor(ok)) {
                insertPendingEof();
            }
            eofPending = false;
            replace(length, new EofPacket(ok.warnings(), ok.status().without(SESSION_STATE_CHANGED)));
        } else if (ok.status().has(SESSION_STATE_CHANGED) && !client.has(SESSION_TRACK)) {
            replace(length, ok.forCapabilities(client));
        } else {
            Optional<OkPacket> replacement = sink.replacement(ok);
            if (replacement.isPresent()) {
                replace(length, replacement.get());
            } else {
                pass(length);
            }
        }
        expect = ok.status().has(MORE_RESULTS) ? Expect.FIRST : Expect.LAST_BODY;
        return true;
    }

    /**
     * Returns whether {@code ok} opens a cursor. In other responses, the flag is left over from a cursor inside a
     * stored procedure.
     */
    private boolean isCursor(OkPacket ok) {
        return form == Form.EXECUTION
                && ok.status().has(CURSOR_EXISTS)
                && !ok.status().has(MORE_RESULTS);
    }

    private boolean error(int length) {
        ErrPacket error = ErrPacket.read(buffer.view(HEADER_BYTES, length));
        if (!sink.error(error, untouched)) {
            expect = Expect.DONE;
            return false;
        }
        insertPendingEof();
        pass(length);
        expect = Expect.LAST_BODY;
        return true;
    }

    private boolean prepared(int length) {
        ByteBuf body = buffer.view(HEADER_BYTES + 1, length - 1);
        long statement = Fields.readInt4(body);
        preparedColumns = Fields.readInt2(body);
        definitions = Fields.readInt2(body);
        buffer.setInt(HEADER_BYTES + 1, (int) sink.prepared(statement, (int) definitions));
        pass(length);
        nextPrepared(Expect.PREPARED_PARAMETERS);
        return true;
    }

    private boolean preparedDefinition(int length) {
        pass(length);
        groupEnds = --definitions == 0;
        return true;
    }

    private void endGroup() {
        groupEnds = false;
        if (!clientDeprecatesEof) {
            passOn();
            send(new EofPacket(0, before), (lastSequence + 1) & 0xff);
            shift++;
        }
        if (expect == Expect.PREPARED_PARAMETERS) {
            nextPrepared(expect);
        } else {
            expect = Expect.LAST_BODY;
        }
    }

    /** Enters a group of definitions, and skips the groups that are empty. */
    private void nextPrepared(Expect group) {
        expect = group;
        if (definitions == 0 && group == Expect.PREPARED_PARAMETERS) {
            definitions = preparedColumns;
            expect = Expect.PREPARED_COLUMNS;
        }
        if (definitions == 0) {
            expect = Expect.LAST_BODY;
        }
    }

    /** Forwards the header of a packet. The body is forwarded as it arrives. */
    private void pass(int length) {
        lastSequence = (buffer.sequence() + shift) & 0xff;
        if (shift != 0) {
            buffer.setSequence(lastSequence);
        }
        buffer.advance(HEADER_BYTES);
        bodyLeft = length;
        continued = length == MAX_BODY_BYTES;
        untouched = false;
    }

    private void insertPendingEof() {
        if (eofPending) {
            eofPending = false;
            passOn();
            send(new EofPacket(0, before), (buffer.sequence() + shift) & 0xff);
            shift++;
        }
    }

    private void replace(int length, Payload payload) {
        passOn();
        send(payload, (buffer.sequence() + shift) & 0xff);
        buffer.skip(HEADER_BYTES + length);
    }

    private void send(Payload payload, int sequence) {
        ByteBuf packet = allocator.buffer();
        packet.writeZero(HEADER_BYTES);
        payload.write(packet);
        packet.setMediumLE(0, packet.readableBytes() - HEADER_BYTES);
        packet.setByte(3, sequence);
        lastSequence = sequence;
        untouched = false;
        sink.bytes(packet);
    }

    private void passOn() {
        ByteBuf bytes = buffer.take();
        if (bytes != null) {
            sink.bytes(bytes);
        }
    }
}
