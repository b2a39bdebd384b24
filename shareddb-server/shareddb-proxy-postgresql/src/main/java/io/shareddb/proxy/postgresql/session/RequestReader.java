package io.shareddb.proxy.postgresql.session;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;
import io.shareddb.engine.postgresql.wire.Message;
import io.shareddb.proxy.postgresql.link.Frame;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import org.jspecify.annotations.Nullable;

/**
 * Turns a client's input into {@link Request}s. SQL text is buffered whole, within the node's budget for commands. Long
 * parameters are streamed, and a long {@code CopyData} is split into several. Event loop only.
 */
final class RequestReader {
    private static final int MAX_BUFFERED_PARAMETER_BYTES = 1 << 20;

    private final Session session;
    private final Link client;
    private byte type; // of the last message
    private @Nullable ByteBuf partial; // on the heap
    private boolean awaitingMemory;

    RequestReader(Session session) {
        this.session = session;
        this.client = session.client();
    }

    /** Returns whether the client has sent only a part of a message for which memory is reserved. */
    boolean isBuffering() {
        return partial != null;
    }

    /** Releases the reservation of the last request. */
    void release() {
        if (partial == null && !awaitingMemory) {
            session.memory().releaseCommand();
        }
    }

    /** Returns the next request, or null if it has not arrived. The previous request loses its reservation. */
    @Nullable
    Request poll() {
        if (partial != null) {
            return fill(partial);
        }
        if (type == FrontendMessages.COPY_DATA && client.hasTail()) {
            return client.input().isReadable() ? whole(ByteBufUtil.getBytes(client.readTail())) : null;
        }
        release();
        Frame frame = client.peek();
        if (frame == null) {
            return null;
        }
        type = frame.type();
        long maxBytes = maxBodyBytes(frame);
        if (frame.bodyBytes() > maxBytes) {
            client.consume(frame);
            return Request.oversized(
                    type, ByteBufUtil.getBytes(frame.head()), ProxyErrors.tooLarge(frame.bodyBytes(), maxBytes));
        }
        boolean hasText = type == FrontendMessages.QUERY || type == FrontendMessages.PARSE;
        boolean split = type == FrontendMessages.COPY_DATA;
        if (!frame.isWhole() && !split && (hasText || frame.bodyBytes() <= MAX_BUFFERED_PARAMETER_BYTES)) {
            return startBuffering(frame);
        }
        client.consume(frame);
        byte[] head = ByteBufUtil.getBytes(frame.head());
        return Request.read(
                type,
                split ? head.length : frame.bodyBytes(),
                head,
                session.state().syntax());
    }

    private long maxBodyBytes(Frame frame) {
        long configured = session.node().config().limits().maxPayloadBytes();
        return switch (frame.type()) {
            case FrontendMessages.QUERY, FrontendMessages.PARSE ->
                Math.min(configured, session.node().memory().commands().maxBytes());
            case FrontendMessages.BIND, FrontendMessages.FUNCTION_CALL -> configured;
            case FrontendMessages.COPY_DATA -> Message.MAX_BODY_BYTES;
            case FrontendMessages.CLOSE,
                    FrontendMessages.DESCRIBE,
                    FrontendMessages.EXECUTE,
                    FrontendMessages.COPY_FAIL -> requireAtMost(frame, Link.HEAD_BYTES);
            case FrontendMessages.SYNC,
                    FrontendMessages.FLUSH,
                    FrontendMessages.COPY_DONE,
                    FrontendMessages.TERMINATE -> requireAtMost(frame, 0);
            default -> throw new MalformedMessageException("unknown message type " + frame.type());
        };
    }

    private static int requireAtMost(Frame frame, int maxBytes) {
        if (frame.bodyBytes() > maxBytes) {
            throw new MalformedMessageException("size of message " + (char) frame.type() + ": " + frame.bodyBytes()
                    + " bytes (expected: at most " + maxBytes + ")");
        }
        return maxBytes;
    }

    private @Nullable Request startBuffering(Frame frame) {
        awaitingMemory = !session.memory().admitCommand(frame.bodyBytes(), session.mayHoldLocks());
        if (awaitingMemory) {
            return null;
        }
        client.consume(frame);
        partial = Unpooled.wrappedBuffer(new byte[frame.bodyBytes()]).clear().writeBytes(frame.body());
        return fill(partial);
    }

    private @Nullable Request fill(ByteBuf body) {
        body.writeBytes(client.readTail());
        if (client.hasTail()) {
            return null;
        }
        partial = null;
        return whole(body.array());
    }

    private Request whole(byte[] body) {
        return Request.read(type, body.length, body, session.state().syntax());
    }
}
