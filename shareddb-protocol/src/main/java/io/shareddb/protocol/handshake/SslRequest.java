package io.shareddb.protocol.handshake;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.wire.Payload;

/**
 * A request to start TLS, which consists of the header of a {@link LoginPacket}. The TLS handshake follows immediately,
 * and then the login packet.
 *
 * <pre>
 * int&lt;4&gt; capabilities with SSL | int&lt;4&gt; max packet size | int&lt;1&gt; collation
 * 19 zero bytes | int&lt;4&gt; MariaDB's capabilities, if LONG_PASSWORD is not set; else zero
 * </pre>
 *
 * @param maxPacketBytes the maximum payload size that the client accepts, 32 bits
 * @param collation the lower 8 bits of the client's collation
 * @see "MySQL source documentation: Protocol::SSLRequest"
 */
public record SslRequest(Capabilities capabilities, long maxPacketBytes, int collation) implements Payload {
    /** The length of the payload. */
    public static final int BYTES = 32;

    /**
     * Returns whether {@code payload} is an SSL request rather than a login packet. The buffer is neither consumed nor
     * released.
     */
    public static boolean matches(ByteBuf payload) {
        return payload.readableBytes() == BYTES
                && (payload.getUnsignedIntLE(payload.readerIndex()) & Capability.SSL.mask()) != 0;
    }

    /** Decodes {@code payload}. The caller retains ownership of the buffer. */
    public static SslRequest read(ByteBuf payload) {
        LoginHeader header = LoginHeader.read(payload);
        return new SslRequest(header.capabilities(), header.maxPacketBytes(), header.collation());
    }

    @Override
    public void write(ByteBuf out) {
        new LoginHeader(capabilities, maxPacketBytes, collation).write(out);
    }
}
