package io.shareddb.proxy.postgresql.session;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.proxy.continuity.AnswerDigest;
import io.shareddb.proxy.postgresql.link.Frame;
import io.shareddb.proxy.postgresql.link.Link;
import org.jspecify.annotations.Nullable;

/** The destination of the responses to one attempt. Event loop only. */
final class Answer {
    private static final int MAX_HELD_BYTES = 16 << 10;

    private final Link client;
    private final Mode mode;
    private final @Nullable AnswerDigest digest;
    private final ByteBuf buffer;
    private boolean visible;
    private int messages;
    private int lastTagIndex = -1;

    enum Mode {
        FORWARD,
        /** The end of the answer waits for a commit. */
        HOLD,
        /** The client has received the answer before. */
        DISCARD
    }

    Answer(Link client, Mode mode, boolean digested) {
        this.client = client;
        this.mode = mode;
        this.digest = digested ? new AnswerDigest() : null;
        this.buffer = mode == Mode.FORWARD ? Unpooled.EMPTY_BUFFER : Unpooled.buffer();
    }

    Mode mode() {
        return mode;
    }

    boolean hasRoom() {
        return mode == Mode.DISCARD || client.hasRoom();
    }

    /** Adds the start of a message. */
    void write(Frame frame) {
        boolean unasked =
                frame.type() == BackendMessages.NOTICE_RESPONSE || frame.type() == BackendMessages.PARAMETER_STATUS;
        if (digest != null) {
            digest.add(frame.type());
            digest.add(frame.head());
        }
        messages += unasked ? 0 : 1;
        ByteBuf out = frame.isWhole() ? output() : unheldOutput();
        if (mode == Mode.HOLD && frame.type() == BackendMessages.COMMAND_COMPLETE) {
            lastTagIndex = buffer.writerIndex();
        }
        frame.write(out);
    }

    /** Adds a part of a long message. The buffer stays the caller's. */
    void writeTail(ByteBuf bytes) {
        if (digest != null) {
            digest.add(bytes);
        }
        unheldOutput().writeBytes(bytes);
    }

    /** Drops the last {@code CommandComplete} if it is still held. */
    void dropLastTag() {
        if (lastTagIndex >= 0) {
            buffer.writerIndex(lastTagIndex);
        }
    }

    /** Returns the buffer for the next whole message. A long held answer first passes on what it has. */
    ByteBuf output() {
        if (mode != Mode.HOLD) {
            return unheldOutput();
        }
        if (buffer.readableBytes() > MAX_HELD_BYTES) {
            release();
        }
        return buffer;
    }

    private ByteBuf unheldOutput() {
        if (mode == Mode.DISCARD) {
            return buffer.clear();
        }
        release();
        visible = true;
        return client.output();
    }

    /** Passes the held part to the client. */
    void release() {
        if (buffer.isReadable()) {
            visible = true;
            lastTagIndex = -1;
            client.output().writeBytes(buffer);
            buffer.clear();
        }
    }

    /** Returns whether the client has been sent any part of the answer. */
    boolean isVisible() {
        return visible;
    }

    /** Returns the number of messages other than notices and parameters. */
    int messageCount() {
        return messages;
    }

    /** Returns the digest, which ends with the status after the batch. The answer must be digested. */
    AnswerDigest digest(TransactionStatus status) {
        requireNonNull(digest).add(status.name());
        return digest;
    }
}
