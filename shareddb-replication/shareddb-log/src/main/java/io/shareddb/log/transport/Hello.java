package io.shareddb.log.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.log.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The first frame of a connection, sent by the connecting node.
 *
 * <pre>
 * int&lt;4&gt; magic 'SDBL' | int&lt;2&gt; version, 4 | int&lt;1&gt; length, cluster name
 * | int&lt;1&gt; length, sender's id | int&lt;1&gt; length, recipient's id
 * </pre>
 * The accepting node responds with {@code int<4> magic}. After that, only the connecting node sends frames, so each
 * node opens its own connection to every other node.
 *
 * @param cluster the name of the cluster, 1 to 200 bytes of UTF-8
 * @param from the connecting node
 * @param to the node that the connecting node expects to reach
 */
record Hello(String cluster, NodeId from, NodeId to) {
    static final int MAX_BYTES = 512;

    /**
     * The time allowed for the TLS handshake, this message and its response. The first handshake of a JVM takes seconds
     * on an overloaded machine, and each retry adds to the load.
     */
    static final int TIMEOUT_SECONDS = 10;

    private static final int MAGIC = 0x5344424c;
    private static final short VERSION = 4;

    /** Encodes this message with its length prefix. The caller owns the buffer. */
    ByteBuf toFrame() {
        ByteBuf out = Unpooled.buffer(MAX_BYTES).writeInt(0).writeInt(MAGIC).writeShort(VERSION);
        writeString(out, cluster);
        writeString(out, from.value());
        writeString(out, to.value());
        return out.setInt(0, out.readableBytes() - FrameDecoder.LENGTH_BYTES);
    }

    private static void writeString(ByteBuf out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeByte(bytes.length).writeBytes(bytes);
    }

    /**
     * Decodes the first frame of a connection, which is untrusted input. The caller keeps ownership of {@code frame}.
     *
     * @throws IllegalArgumentException if the frame is malformed
     */
    static Hello read(ByteBuf frame) {
        ByteBuffer in = frame.nioBuffer();
        if (in.remaining() < 6 || in.getInt() != MAGIC) {
            throw new IllegalArgumentException("the peer is not a Shared DB node");
        }
        short version = in.getShort();
        if (version != VERSION) {
            throw new IllegalArgumentException("protocol version " + version + " (expected: " + VERSION + ")");
        }
        Hello hello = new Hello(readString(in), new NodeId(readString(in)), new NodeId(readString(in)));
        if (in.hasRemaining()) {
            throw new IllegalArgumentException(in.remaining() + " unexpected trailing bytes");
        }
        return hello;
    }

    private static String readString(ByteBuffer in) {
        int length = in.hasRemaining() ? in.get() & 0xff : -1;
        if (length < 1 || length > in.remaining()) {
            throw new IllegalArgumentException("a name in the hello frame is empty or truncated");
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Encodes the response with its length prefix. The caller owns the buffer. */
    static ByteBuf responseFrame() {
        return Unpooled.buffer().writeInt(Integer.BYTES).writeInt(MAGIC);
    }

    static boolean isResponse(ByteBuf frame) {
        return frame.readableBytes() == Integer.BYTES && frame.getInt(frame.readerIndex()) == MAGIC;
    }
}
