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
 * <p>The stream delivers one command at a time and holds the following one until {@link #next} is called. A command of
 * up to {@value #WHOLE_BYTES} bytes is delivered in full. For a larger command, the listener first receives only the
 * head, and the command is then forwarded in chunks.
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
    public static final int WHOLE_BYTES = 1 << 20;

    /** The number of leading bytes of a large command that the listener can inspect. */
    static final int HEAD_BYTES = 64 << 10;

    private enum Mode {
        IDLE,
        /** The next command waits until the listener admits it. */
        DEFERRED,
        BUSY,
        /** The head of a large command has been delivered. */
        LARGE_WAITING,
        PASSING,
        FILE,
        /** The next payload is an authentication response rather than a command. */
        ANSWER,
        CLOSED
    }

    /** Receives the client's commands and data. */
    public interface Sink {
        /**
         * Returns whether a command may be buffered. If not, the stream waits for {@link CommandStream#resume}.
         *
         * @param bytes the number of bytes that the stream would buffer
         */
        default boolean admits(int bytes) {
            return true;
        }

        /** Handles a complete command, including its header. Takes ownership of {@code packet}. */
        void command(ByteBuf packet);

        /**
         * Handles the start of a large command.
         *
         * @param head the first {@value #HEAD_BYTES} bytes of the command, without the header; the caller retains
         *     ownership
         */
        void largeCommand(ByteBuf head);

        /** Forwards complete or partial packets of a large command or a file. Takes ownership of {@code bytes}. */
        void pass(ByteBuf bytes);

        /** Called when the large command or the file is complete. The client now waits for the response. */
        void passed();

        /**
         * Handles the client's response in an authentication exchange. The caller retains ownership of {@code body}.
         */
        void answer(ByteBuf body);

        /**
         * Handles a protocol violation by the client. The listener must send {@code error} and close the connection.
         */
        void broken(ErrPacket error);
    }

    private final PacketBuffer buffer;
    private final long maxPayloadBytes;
    private final Sink sink;
    private Mode mode = Mode.IDLE;
    private int bodyLeft;
    private boolean lastBody;
    private boolean headerSeen;
    private boolean continued; // True if the next packet continues the current payload.
    private long payloadBytes;
    private int lastSequence;
    private int shift;
    private boolean running;
    private boolean anySequence;

    public CommandStream(ByteBufAllocator allocator, long maxPayloadBytes, Sink sink) {
        this.buffer = new PacketBuffer(allocator);
        this.maxPayloadBytes = maxPayloadBytes;
        this.sink = sink;
    }

    /**
     * Accepts any sequence number from now on, and forwards the correct one. Engines do not check the numbers inside
     * compressed packets, and some clients send wrong ones.
     */
    public void takeAnySequence() {
        anySequence = true;
    }

    /** Returns the sequence number of the client's last packet. */
    public int lastSequence() {
        return lastSequence;
    }

    /** Returns whether the client is in the middle of a large command or a file. */
    public boolean passing() {
        return mode == Mode.PASSING || mode == Mode.FILE || mode == Mode.LARGE_WAITING;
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
        // A client may never send its authentication response.
        return mode != Mode.IDLE && mode != Mode.CLOSED && mode != Mode.ANSWER;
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
        run();
    }

    /** Continues with the next command. Call this when the current command has received its response. */
    public void next() {
        if (mode != Mode.CLOSED) {
            mode = Mode.IDLE;
            run();
        }
    }

    /**
     * Returns the length of the waiting large command, or empty if it spans several packets and its length is not known
     * yet.
     */
    public OptionalInt largeBytes() {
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
    public void passLarge() {
        mode = Mode.PASSING;
        bodyLeft = 0;
        lastBody = false;
        headerSeen = false;
        continued = false;
        payloadBytes = 0;
        shift = 0;
        lastSequence = 0xff;
        run();
    }

    /** Consumes the waiting large command, if any. The listener is expected to drop the forwarded bytes. */
    public void discardLarge() {
        if (mode == Mode.LARGE_WAITING) {
            passLarge();
        }
    }

    /**
     * Starts to forward the file that the client sends next.
     *
     * @param lastServerSequence the sequence number of the file request, as the client received it
     * @param shift the amount by which the engine's sequence numbers are lower than the client's
     */
    public void passFile(int lastServerSequence, int shift) {
        mode = Mode.FILE;
        bodyLeft = 0;
        lastBody = false;
        headerSeen = false;
        continued = false;
        this.shift = shift;
        lastSequence = lastServerSequence;
        run();
    }

    /** Treats the next payload as the authentication response to the packet with number {@code lastServerSequence}. */
    public void expectAnswer(int lastServerSequence) {
        mode = Mode.ANSWER;
        lastSequence = lastServerSequence;
        run();
    }

    /** Discards all buffered and future input. */
    public void close() {
        mode = Mode.CLOSED;
        buffer.clear();
    }

    private void run() {
        if (running) {
            return;
        }
        running = true;
        try {
            boolean progress = true;
            while (progress) {
                progress = switch (mode) {
                    case IDLE -> command();
                    case PASSING, FILE -> pass();
                    case ANSWER -> answer();
                    case DEFERRED, BUSY, LARGE_WAITING, CLOSED -> false;
                };
            }
        } catch (MalformedPacketException e) { // The caller of next() may be a handler of another channel.
            broken(ProtocolErrors.malformed(String.valueOf(e.getMessage())));
        } finally {
            running = false;
        }
        passOn();
    }

    private boolean command() {
        if (buffer.available() < HEADER_BYTES) {
            return false;
        }
        int length = buffer.bodyLength();
        if (buffer.sequence() != 0) {
            if (!anySequence) {
                return broken(ProtocolErrors.outOfOrder(buffer.sequence()));
            }
            buffer.setSequence(0);
        }
        if (length == 0) {
            return broken(ProtocolErrors.malformed("empty command"));
        }
        if (length > maxPayloadBytes) {
            return broken(ProtocolErrors.tooLarge(maxPayloadBytes));
        }
        if (!sink.admits(length > WHOLE_BYTES ? HEAD_BYTES : length)) {
            mode = Mode.DEFERRED;
            return false;
        }
        if (length > WHOLE_BYTES) {
            if (buffer.available() < HEADER_BYTES + HEAD_BYTES) {
                return false;
            }
            mode = Mode.LARGE_WAITING;
            sink.largeCommand(buffer.view(HEADER_BYTES, HEAD_BYTES));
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
            sink.command(packet);
        }
        return true;
    }

    private boolean pass() {
        if (bodyLeft > 0) {
            int count = Math.min(bodyLeft, buffer.available());
            buffer.advance(count);
            bodyLeft -= count;
            return bodyLeft == 0;
        }
        if (headerSeen && lastBody) {
            passOn();
            mode = Mode.BUSY;
            sink.passed();
            return true;
        }
        if (buffer.available() < HEADER_BYTES) {
            return false;
        }
        int expected = (lastSequence + 1) & 0xff;
        boolean right = buffer.sequence() == expected;
        if (!right && !anySequence) {
            return broken(
                    ProtocolErrors.malformed("sequence number " + buffer.sequence() + " (expected: " + expected + ")"));
        }
        int length = buffer.bodyLength();
        payloadBytes += length;
        if (mode == Mode.PASSING && payloadBytes > maxPayloadBytes) {
            return broken(ProtocolErrors.tooLarge(maxPayloadBytes));
        }
        lastSequence = expected;
        if (shift != 0 || !right) {
            buffer.setSequence((expected - shift) & 0xff);
        }
        headerSeen = true;
        boolean packetEnds = length < MAX_BODY_BYTES;
        boolean empty = length == 0 && !continued;
        // An empty packet terminates a file, unless it continues a full packet.
        lastBody = packetEnds && (mode == Mode.PASSING || empty);
        continued = !packetEnds;
        bodyLeft = length;
        buffer.advance(HEADER_BYTES);
        return true;
    }

    private boolean answer() {
        if (buffer.available() < HEADER_BYTES) {
            return false;
        }
        int length = buffer.bodyLength();
        int expected = (lastSequence + 1) & 0xff;
        if ((buffer.sequence() != expected && !anySequence) || length > HEAD_BYTES) {
            return broken(ProtocolErrors.malformed("no answer to the authentication"));
        }
        if (buffer.available() < HEADER_BYTES + length) {
            return false;
        }
        lastSequence = expected;
        mode = Mode.BUSY;
        ByteBuf body = buffer.view(HEADER_BYTES, length).retain();
        try {
            buffer.skip(HEADER_BYTES + length);
            sink.answer(body);
        } finally {
            body.release();
        }
        return true;
    }

    private boolean broken(ErrPacket error) {
        close();
        sink.broken(error);
        return false;
    }

    private void passOn() {
        if (mode == Mode.PASSING || mode == Mode.FILE) {
            @Nullable ByteBuf bytes = buffer.take();
            if (bytes != null) {
                sink.pass(bytes);
            }
        }
    }
}
