package io.shareddb.protocol.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.DefaultByteBufHolder;

/**
 * A framed packet that {@link PayloadEncoder} sends unchanged, without advancing its sequence counter. The content is
 * reference-counted: release it or write it.
 */
public final class Packet extends DefaultByteBufHolder {
    /** Owns {@code packet}, which starts with its header. */
    public Packet(ByteBuf packet) {
        super(packet);
    }

    @Override
    public Packet replace(ByteBuf content) {
        return new Packet(content);
    }

    @Override
    public boolean equals(Object other) {
        return this == other; // bytes that move on are no value
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }
}
