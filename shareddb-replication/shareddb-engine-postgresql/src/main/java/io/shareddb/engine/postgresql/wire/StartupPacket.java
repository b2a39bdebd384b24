package io.shareddb.engine.postgresql.wire;

import io.netty.buffer.ByteBuf;
import java.io.DataInput;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The first packet of a connection.
 *
 * <pre>Int32 length, which includes itself | Int32 protocol version or request code | fields</pre>
 */
public sealed interface StartupPacket {
    /** The largest body that PostgreSQL accepts. */
    int MAX_BODY_BYTES = 10_000;

    /** Appends this packet, and returns {@code out}. */
    ByteBuf write(ByteBuf out);

    /** Consumes the next packet of {@code in}. Returns null, without consuming anything, if it is incomplete. */
    static @Nullable StartupPacket poll(ByteBuf in) {
        if (in.readableBytes() < Integer.BYTES) {
            return null;
        }
        int length = Message.bodyBytes(in.getInt(in.readerIndex()), MAX_BODY_BYTES);
        if (in.readableBytes() - Integer.BYTES < length) {
            return null;
        }
        return parse(in.skipBytes(Integer.BYTES).readSlice(length));
    }

    /** Reads the next packet from a blocking stream. */
    static StartupPacket read(DataInput in) throws IOException {
        return parse(Message.readBody(in, MAX_BODY_BYTES));
    }

    private static StartupPacket parse(ByteBuf body) {
        int code = Fields.int32(body);
        for (EncryptionRequest request : EncryptionRequest.values()) {
            if (code == request.code) {
                return request;
            }
        }
        return code == CancelRequest.CODE ? CancelRequest.readKey(body) : StartupMessage.parse(code, body);
    }

    /** {@code SSLRequest} and {@code GSSENCRequest}. The server answers with a single byte. */
    enum EncryptionRequest implements StartupPacket {
        TLS(80_877_103),
        GSS(80_877_104);

        /** The answer after which the TLS handshake starts. */
        public static final byte ACCEPTED = 'S';

        /** The answer after which the client may send another packet in plain text. */
        public static final byte DECLINED = 'N';

        private final int code;

        EncryptionRequest(int code) {
            this.code = code;
        }

        @Override
        public ByteBuf write(ByteBuf out) {
            return MessageWriter.beginUntyped(out).int32(code).end();
        }
    }

    /** Cancels the statement of the session that got this key in {@code BackendKeyData}. Never answered. */
    record CancelRequest(int processId, int secret) implements StartupPacket {
        private static final int CODE = 80_877_102;

        /** Reads the body of {@code BackendKeyData} in protocol 3.0. */
        public static CancelRequest readKey(ByteBuf body) {
            return new CancelRequest(Fields.int32(body), Fields.int32(body));
        }

        /** Appends {@code BackendKeyData}. */
        public ByteBuf writeKey(ByteBuf out) {
            return MessageWriter.begin(out, BackendMessages.BACKEND_KEY_DATA)
                    .int32(processId)
                    .int32(secret)
                    .end();
        }

        @Override
        public ByteBuf write(ByteBuf out) {
            return MessageWriter.beginUntyped(out)
                    .int32(CODE)
                    .int32(processId)
                    .int32(secret)
                    .end();
        }
    }

    /**
     * Starts a session.
     *
     * <pre>Int16 3 | Int16 minor version | (String name | String value)* | Byte1 0</pre>
     *
     * @param parameters {@code user}, {@code database}, {@code options}, {@code replication} and settings, in order
     */
    record StartupMessage(int minorVersion, Map<String, String> parameters) implements StartupPacket {
        private static final int MAJOR_VERSION = 3;

        public StartupMessage {
            parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
        }

        /** Creates a message for protocol 3.0. */
        public StartupMessage(Map<String, String> parameters) {
            this(0, parameters);
        }

        private static StartupMessage parse(int version, ByteBuf body) {
            int minor = version & 0xffff;
            if (version >>> 16 != MAJOR_VERSION) {
                throw new MalformedMessageException(
                        "protocol version: " + (version >>> 16) + "." + minor + " (expected: 3.0 or a later 3.x)");
            }
            Map<String, String> parameters = new LinkedHashMap<>();
            for (String name = Fields.string(body); !name.isEmpty(); name = Fields.string(body)) {
                parameters.put(name, Fields.string(body));
            }
            return new StartupMessage(minor, parameters);
        }

        @Override
        public ByteBuf write(ByteBuf out) {
            MessageWriter writer =
                    MessageWriter.beginUntyped(out).int16(MAJOR_VERSION).int16(minorVersion);
            parameters.forEach((name, value) -> writer.string(name).string(value));
            return writer.int8(0).end();
        }
    }
}
