package io.shareddb.protocol.handshake;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.Payload;

/**
 * A server packet that carries the next step of the authentication method.
 *
 * <pre>int&lt;1&gt; 01 | rest: data in the format of the method</pre>
 *
 * @see "MySQL source documentation: Protocol::AuthMoreData"
 */
public record AuthMoreData(Bytes data) implements Payload {
    /** The first byte of the payload. */
    public static final int HEADER = 1;

    /** Decodes {@code payload}. The caller retains ownership of the buffer. */
    public static AuthMoreData read(ByteBuf payload) {
        Fields.readHeader(payload, HEADER, "authentication data");
        return new AuthMoreData(Fields.readRest(payload));
    }

    @Override
    public void write(ByteBuf out) {
        out.writeByte(HEADER);
        data.write(out);
    }
}
