package io.shareddb.protocol.handshake;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Payload;

/**
 * A request to start TLS. The packet consists of the header of a {@link LoginPacket}. The TLS handshake follows
 * immediately, and then the login packet.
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

    private static final int FILLER_BYTES = 19;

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
        Fields.require(payload, BYTES);
        long bits = payload.readUnsignedIntLE();
        long maxPacketBytes = payload.readUnsignedIntLE();
        int collation = payload.readUnsignedByte();
        payload.skipBytes(FILLER_BYTES);
        long extended = payload.readUnsignedIntLE();
        Capabilities capabilities = new Capabilities(bits);
        if (!capabilities.has(Capability.PROTOCOL_41)) {
            throw new MalformedPacketException("login of a client older than MySQL 4.1: " + capabilities);
        }
        if (capabilities.isMariaDb()) {
            capabilities = new Capabilities(bits | extended << 32);
        }
        return new SslRequest(capabilities, maxPacketBytes, collation);
    }

    @Override
    public void write(ByteBuf out) {
        out.writeIntLE(capabilities.lower()).writeIntLE((int) maxPacketBytes).writeByte(collation);
        out.writeZero(FILLER_BYTES);
        out.writeIntLE(capabilities.isMariaDb() ? capabilities.upper() : 0);
    }
}
