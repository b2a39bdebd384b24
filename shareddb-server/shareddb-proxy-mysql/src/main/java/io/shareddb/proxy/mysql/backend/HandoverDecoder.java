package io.shareddb.proxy.mysql.backend;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.proxy.continuity.SessionValues;
import io.shareddb.proxy.mysql.wire.HandoverPacket;
import org.jspecify.annotations.Nullable;

/** Removes a {@link HandoverPacket} from the start of a response, and keeps its values. Event loop only. */
final class HandoverDecoder {
    private boolean atStart = true;
    private @Nullable ByteBuf incomplete; // Unpooled and on the heap, so a closed connection need not release it.
    private SessionValues values = SessionValues.NONE;

    /** Returns the values of the last complete handover. */
    SessionValues values() {
        return values;
    }

    /** Records that the previous response has ended, so that a handover may follow. */
    void onResponseEnded() {
        atStart = true;
    }

    /**
     * Processes {@code chunk}, which this method owns, also when it throws.
     *
     * @return the bytes outside a handover, which the caller owns, or null if there are none yet
     */
    @Nullable
    ByteBuf decode(ByteBuf chunk) {
        if (incomplete == null && (!atStart || startsOtherPacket(chunk))) {
            atStart = false;
            return chunk;
        }
        ByteBuf input = incomplete == null ? Unpooled.buffer() : incomplete;
        incomplete = input.writeBytes(chunk);
        chunk.release();
        while (!startsOtherPacket(input)) {
            if (!readHandover(input)) {
                return null;
            }
        }
        incomplete = null;
        atStart = false;
        return input;
    }

    private static boolean startsOtherPacket(ByteBuf input) {
        return input.readableBytes() > HEADER_BYTES
                && input.getUnsignedByte(input.readerIndex() + HEADER_BYTES) != HandoverPacket.HEADER;
    }

    /** Consumes a handover. Returns false if more bytes are needed. */
    private boolean readHandover(ByteBuf input) {
        if (input.readableBytes() <= HEADER_BYTES) {
            return false;
        }
        int length = input.getUnsignedMediumLE(input.readerIndex());
        int maxLength = Byte.BYTES + HandoverPacket.MAX_VALUES_BYTES;
        if (length == 0 || length > maxLength) {
            throw new MalformedPacketException("handover: " + length + " bytes (expected: 1 to " + maxLength + ")");
        }
        if (input.readableBytes() < HEADER_BYTES + length) {
            return false;
        }
        values = HandoverPacket.read(input.skipBytes(HEADER_BYTES).readSlice(length))
                .values();
        input.discardReadBytes();
        return true;
    }
}
