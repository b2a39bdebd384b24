package io.shareddb.protocol.wire;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;
import static io.shareddb.protocol.wire.Packets.MAX_BODY_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.channel.ChannelHandlerContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes bytes into complete payloads, one {@link ByteBuf} each. The next handler owns each payload and must release
 * it. Event loop only.
 *
 * <p>The decoder checks sequence numbers against a counter that it shares with the {@link PayloadEncoder}. It rejects
 * an oversized payload as soon as the header arrives, without waiting for the body. A {@link MalformedPacketException}
 * is reported through {@code exceptionCaught}. The decoder then discards all input, and the caller must close the
 * channel.
 */
public final class PayloadDecoder extends PausableDecoder {
    private final SequenceCounter sequence;
    private int maxPayloadBytes;
    private boolean anySequence;
    private @Nullable CompositeByteBuf parts; // Owned until the last part arrives; released in handlerRemoved0.

    /**
     * Creates a decoder.
     *
     * @param sequence the counter that is shared with the channel's encoder
     * @param maxPayloadBytes the maximum size of a payload, summed over its packets
     */
    public PayloadDecoder(SequenceCounter sequence, int maxPayloadBytes) {
        this.sequence = sequence;
        this.maxPayloadBytes = maxPayloadBytes;
    }

    /** Sets the maximum payload size, for example after a login. The limit applies from the next packet. */
    public void setMaxPayloadBytes(int maxPayloadBytes) {
        this.maxPayloadBytes = maxPayloadBytes;
    }

    /**
     * Accepts any sequence number from now on, and continues counting from it. Some clients misnumber large commands
     * inside compressed packets, and engines do not check those numbers.
     */
    public void acceptAnySequence() {
        anySequence = true;
    }

    /** Returns the counter against which this decoder checks sequence numbers. */
    public SequenceCounter sequence() {
        return sequence;
    }

    @Override
    void decodeNext(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < HEADER_BYTES) {
            return;
        }
        int length = Packets.bodyLength(in);
        if (anySequence) {
            sequence.set(Packets.sequence(in));
        } else {
            sequence.check(Packets.sequence(in));
        }
        checkSize(length); // Check first, so that a hostile header cannot make the decoder buffer the body.
        if (in.readableBytes() < HEADER_BYTES + length) {
            return; // Nothing was consumed; Netty calls again when more bytes arrive.
        }
        sequence.next();
        ByteBuf part = in.skipBytes(HEADER_BYTES).readRetainedSlice(length);
        CompositeByteBuf joined = parts;
        if (length == MAX_BODY_BYTES) {
            if (joined == null) {
                joined = ctx.alloc().compositeBuffer(Integer.MAX_VALUE);
                parts = joined;
            }
            joined.addComponent(true, part);
        } else if (joined != null) {
            parts = null;
            out.add(joined.addComponent(true, part));
        } else {
            out.add(part);
        }
    }

    private void checkSize(int length) {
        long total = (parts == null ? 0L : parts.readableBytes()) + length;
        if (total > maxPayloadBytes) {
            throw new MalformedPacketException(
                    MalformedPacketException.Reason.TOO_LARGE,
                    "payload of at least " + total + " bytes (expected: at most " + maxPayloadBytes + ")");
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        CompositeByteBuf joined = parts;
        if (joined != null) {
            parts = null;
            joined.release();
        }
    }
}
