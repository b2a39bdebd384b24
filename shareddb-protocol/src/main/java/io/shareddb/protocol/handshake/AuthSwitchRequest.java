package io.shareddb.protocol.handshake;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.Payload;

/**
 * A server request to switch to another authentication method. The client responds with the method's raw data.
 *
 * <pre>
 * int&lt;1&gt; FE | terminated string: method | rest: data (supported methods: a nonce and a zero byte)
 * </pre>
 *
 * <p>The one-byte form of servers before 4.1 is rejected, because it requests an insecure hash.
 *
 * @param data the data as transmitted, including the zero byte
 * @see "MySQL source documentation: Protocol::AuthSwitchRequest"
 */
public record AuthSwitchRequest(String method, Bytes data) implements Payload {
    /** The first byte of the payload. */
    public static final int HEADER = 0xfe;

    /** Decodes {@code payload}. The caller retains ownership of the buffer. */
    public static AuthSwitchRequest read(ByteBuf payload) {
        Fields.readHeader(payload, HEADER, "a switch request");
        return new AuthSwitchRequest(Fields.readTerminatedString(payload), Fields.readRest(payload));
    }

    @Override
    public void write(ByteBuf out) {
        out.writeByte(HEADER);
        Fields.writeTerminatedString(out, method);
        data.write(out);
    }
}
