package io.shareddb.proxy.postgresql.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;
import io.shareddb.proxy.postgresql.sql.Classifier;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.proxy.postgresql.sql.Rewrites;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import org.jspecify.annotations.Nullable;

/**
 * One message from a client. Names have one character per byte.
 *
 * @param bodyBytes the size of the whole body
 * @param body the body on the heap, or only its start if the rest is streamed; needs no release
 * @param preparedName the prepared statement that the message creates or uses; null for none
 * @param portal the portal that the message creates or uses; null for none
 * @param sql the text of a {@code Query} or {@code Parse}, or the effects of a function call; otherwise null
 * @param refusal the error that replaces the message; null if it may be sent
 */
public record Request(
        byte type,
        int bodyBytes,
        ByteBuf body,
        @Nullable String preparedName,
        @Nullable String portal,
        @Nullable SqlStatement sql,
        @Nullable ErrorResponse refusal) {
    /** The first byte of a {@code Describe} or {@code Close} that refers to a prepared statement. */
    static final byte STATEMENT = 'S';

    private static final int MAX_NAME_BYTES = 63; // The engine ignores the rest.
    private static final int OVERHEAD_BYTES = 200;
    private static final SqlStatement FUNCTION_CALL = SqlStatement.of(Effects.OPAQUE);

    /**
     * Decodes a message.
     *
     * @throws MalformedMessageException if a name or a text is invalid
     */
    @SuppressWarnings("ReferenceEquality") // The question is whether it is still the same object.
    public static Request read(byte type, int bodyBytes, byte[] bytes, Classifier.Syntax syntax) {
        ByteBuf body = Unpooled.wrappedBuffer(bytes);
        String preparedName = null;
        String portal = null;
        SqlStatement sql = null;
        switch (type) {
            case FrontendMessages.QUERY, FrontendMessages.PARSE -> {
                preparedName = type == FrontendMessages.PARSE ? name(body) : null;
                int start = body.readerIndex();
                sql = Classifier.classify(
                        bytes, start, start + Fields.stringBytes(body).readableBytes(), syntax);
                byte[] rewritten = Rewrites.apply(sql, bytes, start, syntax);
                if (rewritten != bytes) {
                    return read(type, rewritten.length, rewritten, syntax);
                }
            }
            case FrontendMessages.BIND -> {
                portal = name(body);
                preparedName = name(body);
            }
            case FrontendMessages.DESCRIBE, FrontendMessages.CLOSE -> {
                if (Fields.int8(body) == STATEMENT) {
                    preparedName = name(body);
                } else {
                    portal = name(body);
                }
            }
            case FrontendMessages.EXECUTE -> portal = name(body);
            case FrontendMessages.FUNCTION_CALL -> sql = FUNCTION_CALL;
            default -> {}
        }
        return new Request(
                type, bodyBytes, body.readerIndex(0), preparedName, portal, sql, sql == null ? null : sql.refusal());
    }

    static Request refused(byte type, ErrorResponse error) {
        return new Request(type, 0, Unpooled.EMPTY_BUFFER, null, null, null, error);
    }

    /** Returns a refused message of which the proxy reads only {@code head}. The rest may hide a {@code BEGIN}. */
    static Request oversized(byte type, byte[] head, ErrorResponse error) {
        ByteBuf body = Unpooled.wrappedBuffer(head);
        String name = type == FrontendMessages.PARSE ? name(body) : null;
        // A Parse has only one statement, so its first word can remove the doubt.
        boolean mayBegin = type == FrontendMessages.QUERY
                || (name != null && !Classifier.startsWithDataVerb(head, body.readerIndex()));
        SqlStatement sql = SqlStatement.of(mayBegin ? Effects.of(Effect.LEAVES_BLOCK_OPEN) : Effects.NONE);
        return new Request(type, 0, Unpooled.EMPTY_BUFFER, name, null, sql, error);
    }

    private static String name(ByteBuf body) {
        ByteBuf name = Fields.stringBytes(body);
        return name.toString(0, Math.min(name.readableBytes(), MAX_NAME_BYTES), ISO_8859_1);
    }

    /** Returns this request for a session whose syntax may have changed since the engine last reported it. */
    Request withUnknownSyntax() {
        return sql == null || body.bytesBefore((byte) '\\') < 0
                ? this
                : new Request(type, bodyBytes, body, preparedName, portal, sql.asOpaque(), refusal);
    }

    boolean isStreamed() {
        return body.readableBytes() < bodyBytes;
    }

    /** Returns whether the server answers with {@code ReadyForQuery}. */
    boolean endsBatch() {
        return endsBatch(type);
    }

    static boolean endsBatch(byte type) {
        return type == FrontendMessages.SYNC
                || type == FrontendMessages.QUERY
                || type == FrontendMessages.FUNCTION_CALL;
    }

    boolean belongsToCopy() {
        return type == FrontendMessages.COPY_DATA
                || type == FrontendMessages.COPY_DONE
                || type == FrontendMessages.COPY_FAIL;
    }

    int heapBytes() {
        return OVERHEAD_BYTES + body.readableBytes() + (sql == null ? 0 : sql.heapBytes());
    }
}
