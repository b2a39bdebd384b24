package io.shareddb.proxy.mysql.wire;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Payload;
import io.shareddb.proxy.continuity.SessionValues;

/**
 * The state of a forwarded session. A node sends it directly before {@link ProxyErrors#notLeader}, with the same
 * sequence number.
 *
 * <pre>int&lt;1&gt; FD | rest: {@link SessionValues}</pre>
 *
 * @param values at most {@link #MAX_VALUES_BYTES} bytes encoded
 */
public record HandoverPacket(SessionValues values) implements Payload {
    /** The first byte. No response of an engine starts with it, because it would announce over 65,535 columns. */
    public static final int HEADER = 0xfd;

    public static final int MAX_VALUES_BYTES = 1 << 20;

    /** Reads all of {@code payload}, which starts with the header and stays the caller's. */
    public static HandoverPacket read(ByteBuf payload) {
        return new HandoverPacket(SessionValues.read(payload.skipBytes(1)));
    }

    @Override
    public void write(ByteBuf out) {
        values.write(out.writeByte(HEADER));
    }
}
