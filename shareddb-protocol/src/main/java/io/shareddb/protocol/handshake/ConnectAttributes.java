package io.shareddb.protocol.handshake;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Fields;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Reads and writes the attributes with which a client describes itself at login, such as {@code _client_name},
 * {@code _pid} and {@code program_name}.
 */
public final class ConnectAttributes {
    private ConnectAttributes() {}

    /**
     * Reads a length-prefixed block of attributes and preserves their order. The caller retains ownership of
     * {@code payload}.
     */
    public static Map<String, String> read(ByteBuf payload) {
        ByteBuf block = Fields.readLengthEncodedSlice(payload);
        Map<String, String> attributes = new LinkedHashMap<>();
        while (block.isReadable()) {
            String name = Fields.readLengthEncodedString(block);
            attributes.put(name, Fields.readLengthEncodedString(block));
        }
        return Collections.unmodifiableMap(attributes);
    }

    /** Writes a length-prefixed block of attributes. */
    public static void write(Map<String, String> attributes, ByteBuf out) {
        ByteBuf block = out.alloc().buffer();
        try {
            attributes.forEach((name, value) -> {
                Fields.writeLengthEncodedString(block, name);
                Fields.writeLengthEncodedString(block, value);
            });
            Fields.writeLengthEncodedBytes(out, block);
        } finally {
            block.release();
        }
    }
}
