package io.shareddb.protocol.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.DefaultByteBufHolder;

/**
 * A framed packet that {@link PayloadEncoder} sends unchanged, without advancing its sequence counter. The content is
 * reference-counted: release it or write it.
 */
public final class Packet extends DefaultByteBufHolder {
    /** Wraps {@code packet}, which starts with its header, and takes ownership of it. */
    public Packet(ByteBuf packet) {
        super(packet);
    }

    @Override
    public Packet replace(ByteBuf content) {
        return new Packet(content);
    }

    @Override
    public boolean equals(Object other) {
        return this == other; // The content is mutable, so equality is identity.
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }
}
