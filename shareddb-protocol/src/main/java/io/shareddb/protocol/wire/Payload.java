package io.shareddb.protocol.wire;

import io.netty.buffer.ByteBuf;

/**
 * An immutable message that is sent as one payload. A {@link PayloadEncoder} serializes it directly into the outbound
 * buffer.
 */
public interface Payload {
    /**
     * Appends the complete payload to {@code out}, without packet headers. The caller retains ownership of the buffer.
     */
    void write(ByteBuf out);
}
