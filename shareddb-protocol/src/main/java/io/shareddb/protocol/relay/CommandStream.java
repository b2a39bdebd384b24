package io.shareddb.protocol.relay;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;
import static io.shareddb.protocol.wire.Packets.MAX_BODY_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes from an authenticated client into commands. Event loop only.
 *
 * <p>The stream delivers one command at a time and holds the next command until {@link #next} is called. A command of
 * up to {@value #MAX_BUFFERED_BYTES} bytes is delivered in full. For a larger command, the listener first receives only
 * the head, and the command is then forwarded in chunks.
 *
 * <pre>
 * Idle → Busy → Idle
 * Idle → Large (waiting → forwarding) → Busy → Idle
 * Busy → File → Busy
 * Busy → Authentication response → Busy
 * </pre>
 */
public final class CommandStream {
    /** The maximum size of a command that is buffered in full. */
    public static final int MAX_BUFFERED_BYTES = 1 << 20;

    /** The number of leading bytes of a large command that the listener can inspect. */
    static final int HEAD_BYTES = 64 << 10;

    private enum Mode {
        IDLE,
        /** The next command waits until the listener admits it. */
        DEFERRED,
        BUSY,
        /** The head of a large command has been delivered. */
        LARGE_WAITING,
        FORWARDING,
        FILE,
        /** The next payload is an authentication response rather than a command. */
        AUTH_RESPONSE,
        CLOSED
    }

    /** Receives the client's commands and data. */
    public interface Listener {
        /**
         * Returns whether a command may be buffered. If not, the stream waits for {@link CommandStream#resume}.
         *
         * @param bytes the number of bytes that the stream would buffer
         */
        default boolean admits(int bytes) {
            return true;
        }

        /** Handles a complete command, including its header. Takes ownership of {@code packet}. */
        void onCommand(ByteBuf packet);

        /**
         * Handles the start of a large command.
         *
         * @param head the first {@value #HEAD_BYTES} bytes of the command, without the header; the caller retains
         *     ownership
         */
        void onLargeCommand(ByteBuf head);

        /** Forwards complete or partial packets of a large command or a file. Takes ownership of {@code bytes}. */
        void onData(ByteBuf bytes);

        /** Called when the large command or the file is complete. The client now waits for the response. */
        void onDataComplete();

        /**
         * Handles the client's response in an authentication exchange. The caller retains ownership of {@code body}.
         */
        void onAuthResponse(ByteBuf body);

        /**
         * Handles a protocol violation by the client. The listener must send {@code error} and close the connection.
         */
        void onProtocolError(ErrPacket error);
    }

    private final PacketBuffer buffer;
    private final long maxPayloadBytes;
    private final Listener listener;
    private Mode mode = Mode.IDLE;
    private int remainingBodyBytes;
    private boolean lastPacket;
    private boolean headerSeen;
    private boolean continued; // True if the next packet continues the current payload.
    private long payloadBytes;
    private int lastSequence;
    private int sequenceOffset;
    private boolean processing;
    private boolean acceptsAnySequence;

    public CommandStream(ByteBufAllocator allocator, long maxPayloadBytes, Listener listener) {
        this.buffer = new PacketBuffer(allocator);
        this.maxPayloadBytes = maxPayloadBytes;
        this.listener = listener;
    }

    /**
     * Accepts any sequence number from now on, and forwards the correct one. Engines do not check the numbers inside
     * compressed packets, and some clients send wrong ones.
     */
    public void acceptAnySequence() {
        acceptsAnySequence = true;
    }

    /** Returns the sequence number of the client's last packet. */
    public int lastSequence() {
        return lastSequence;
    }

    /** Returns whether the client is in the middle of a large command or a file. */
    public boolean isForwarding() {
        return mode == Mode.FORWARDING || mode == Mode.FILE || mode == Mode.LARGE_WAITING;
    }

    /**
     * Returns whether the caller should stop reading, because a command is deferred or too much input is queued behind
     * the current command.
     */
    public boolean isFull() {
        return mode == Mode.DEFERRED
                || ((mode == Mode.BUSY || mode == Mode.LARGE_WAITING) && buffer.available() > HEAD_BYTES);
    }

    /** Returns whether a delivered or deferred command still awaits its response. */
    public boolean isBusy() {
        // AUTH_RESPONSE does not count, because the client might never send its response.
        return mode != Mode.IDLE && mode != Mode.CLOSED && mode != Mode.AUTH_RESPONSE;
    }

    /** Offers a deferred command to the listener again. */
    public void resume() {
        if (mode == Mode.DEFERRED) {
            next();
        }
    }

    /** Processes {@code chunk} and takes ownership of it. */
    public void feed(ByteBuf chunk) {
        if (mode == Mode.CLOSED) {
            chunk.release();
            return;
        }
        buffer.append(chunk);
        processInput();
    }

    /** Continues with the next command. Call this when the current command has received its response. */
    public void next() {
        if (mode != Mode.CLOSED) {
            mode = Mode.IDLE;
            processInput();
        }
    }

    /**
     * Returns the length of the waiting large command, or empty if it spans several packets and its length is not known
     * yet.
     */
    public OptionalInt largeCommandBytes() {
        int length = buffer.bodyLength();
        return length < MAX_BODY_BYTES ? OptionalInt.of(length) : OptionalInt.empty();
    }

    /**
     * Overwrites four bytes of the waiting large command before it is forwarded. The offset counts from the command
     * byte.
     */
    public void setInt(int offset, int value) {
        if (mode == Mode.LARGE_WAITING) {
            buffer.setInt(HEADER_BYTES + offset, value);
        }
    }

    /** Starts to forward the waiting large command. */
    public void forwardLargeCommand() {
        mode = Mode.FORWARDING;
        resetForwarding();
        payloadBytes = 0;
        sequenceOffset = 0;
        lastSequence = 0xff;
        processInput();
    }

    /** Consumes the waiting large command, if any. The listener is expected to drop the forwarded bytes. */
    public void discardLargeCommand() {
        if (mode == Mode.LARGE_WAITING) {
            forwardLargeCommand();
        }
    }

    /**
     * Starts to forward the file that the client sends next.
     *
     * @param lastServerSequence the sequence number of the file request, as the client received it
     * @param sequenceOffset the amount by which the engine's sequence numbers are lower than the client's
     */
    public void forwardFile(int lastServerSequence, int sequenceOffset) {
        mode = Mode.FILE;
        resetForwarding();
        this.sequenceOffset = sequenceOffset;
        lastSequence = lastServerSequence;
        processInput();
    }

    /** Treats the next payload as the authentication response to the packet with number {@code lastServerSequence}. */
    public void expectAuthResponse(int lastServerSequence) {
        mode = Mode.AUTH_RESPONSE;
        lastSequence = lastServerSequence;
        processInput();
    }

    /** Discards all buffered and future input. */
    public void close() {
        mode = Mode.CLOSED;
        buffer.clear();
    }

    private void resetForwarding() {
        remainingBodyBytes = 0;
        lastPacket = false;
        headerSeen = false;
        continued = false;
    }

    private void processInput() {
        if (processing) {
            return;
        }
        processing = true;
        try {
            boolean progress = true;
            while (progress) {
                progress = switch (mode) {
                    case IDLE -> readCommand();
                    case FORWARDING, FILE -> forwardPacket();
                    case AUTH_RESPONSE -> readAuthResponse();
                    case DEFERRED, BUSY, LARGE_WAITING, CLOSED -> false;
                };
            }
        } catch (
                MalformedPacketException
                        e) { // Do not rethrow, because the caller of next() may be a handler of another channel.
            fail(ProtocolErrors.malformed(String.valueOf(e.getMessage())));
        } finally {
            processing = false;
        }
        emitForwarded();
    }

    private boolean readCommand() {
        if (buffer.available() < HEADER_BYTES) {
            return false;
        }
        int length = buffer.bodyLength();
        if (buffer.sequence() != 0) {
            if (!acceptsAnySequence) {
                return fail(ProtocolErrors.outOfOrder(buffer.sequence()));
            }
            buffer.setSequence(0);
        }
        if (length == 0) {
            return fail(ProtocolErrors.malformed("empty command"));
        }
        if (length > maxPayloadBytes) {
            return fail(ProtocolErrors.tooLarge(maxPayloadBytes));
        }
        if (!listener.admits(length > MAX_BUFFERED_BYTES ? HEAD_BYTES : length)) {
            mode = Mode.DEFERRED;
            return false;
        }
        if (length > MAX_BUFFERED_BYTES) {
            if (buffer.available() < HEADER_BYTES + HEAD_BYTES) {
                return false;
            }
            mode = Mode.LARGE_WAITING;
            listener.onLargeCommand(buffer.view(HEADER_BYTES, HEAD_BYTES));
            return true;
        }
        if (buffer.available() < HEADER_BYTES + length) {
            return false;
        }
        buffer.advance(HEADER_BYTES + length);
        lastSequence = 0;
        mode = Mode.BUSY;
        ByteBuf packet = buffer.take();
        if (packet != null) {
            listener.onCommand(packet);
        }
        return true;
    }

    private boolean forwardPacket() {
        if (remainingBodyBytes > 0) {
            int count = Math.min(remainingBodyBytes, buffer.available());
            buffer.advance(count);
            remainingBodyBytes -= count;
            return remainingBodyBytes == 0;
        }
        if (headerSeen && lastPacket) {
            emitForwarded();
            mode = Mode.BUSY;
            listener.onDataComplete();
            return true;
        }
        if (buffer.available() < HEADER_BYTES) {
            return false;
        }
        int expected = (lastSequence + 1) & 0xff;
        boolean inSequence = buffer.sequence() == expected;
        if (!inSequence && !acceptsAnySequence) {
            return fail(
                    ProtocolErrors.malformed("sequence number " + buffer.sequence() + " (expected: " + expected + ")"));
        }
        int length = buffer.bodyLength();
        payloadBytes += length;
        if (mode == Mode.FORWARDING && payloadBytes > maxPayloadBytes) {
            return fail(ProtocolErrors.tooLarge(maxPayloadBytes));
        }
        lastSequence = expected;
        if (sequenceOffset != 0 || !inSequence) {
            buffer.setSequence((expected - sequenceOffset) & 0xff);
        }
        headerSeen = true;
        boolean endsPayload = length < MAX_BODY_BYTES;
        boolean empty = length == 0 && !continued;
        // An empty packet terminates a file, unless it continues a full packet.
        lastPacket = endsPayload && (mode == Mode.FORWARDING || empty);
        continued = !endsPayload;
        remainingBodyBytes = length;
        buffer.advance(HEADER_BYTES);
        return true;
    }

    private boolean readAuthResponse() {
        if (buffer.available() < HEADER_BYTES) {
            return false;
        }
        int length = buffer.bodyLength();
        int expected = (lastSequence + 1) & 0xff;
        if ((buffer.sequence() != expected && !acceptsAnySequence) || length > HEAD_BYTES) {
            return fail(ProtocolErrors.malformed("invalid authentication response"));
        }
        if (buffer.available() < HEADER_BYTES + length) {
            return false;
        }
        lastSequence = expected;
        mode = Mode.BUSY;
        ByteBuf body = buffer.view(HEADER_BYTES, length).retain();
        try {
            buffer.skip(HEADER_BYTES + length);
            listener.onAuthResponse(body);
        } finally {
            body.release();
        }
        return true;
    }

    private boolean fail(ErrPacket error) {
        close();
        listener.onProtocolError(error);
        return false;
    }

    private void emitForwarded() {
        if (mode == Mode.FORWARDING || mode == Mode.FILE) {
            @Nullable ByteBuf bytes = buffer.take();
            if (bytes != null) {
                listener.onData(bytes);
            }
        }
    }
}
