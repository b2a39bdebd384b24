package io.shareddb.proxy.postgresql.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.postgresql.wire.ErrorResponse;

/**
 * The start of a message. {@link Link#readTail} supplies the rest of a long one.
 *
 * @param bodyBytes the size of the whole body
 * @param head a view of the body's first bytes, which is valid until the link receives more input
 */
public record Frame(byte type, int bodyBytes, ByteBuf head) {
    public boolean isWhole() {
        return head.readableBytes() == bodyBytes;
    }

    /** Returns a view of the head that the caller may consume. */
    public ByteBuf body() {
        return head.duplicate();
    }

    /** Reads an error or a notice. The fields after the head of a long one are missing. */
    public ErrorResponse error() {
        return ErrorResponse.read(
                isWhole() ? body() : Unpooled.buffer().writeBytes(body()).writeShort(0));
    }

    /** Appends the header and the head to {@code out}. */
    public void write(ByteBuf out) {
        out.writeByte(type).writeInt(bodyBytes + Integer.BYTES);
        out.writeBytes(head, head.readerIndex(), head.readableBytes());
    }
}
