package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The events of a transaction one by one, also where they are stored in pieces. One thread; reads files. */
final class EventReader {
    /** An event holds whole rows, which may be larger than the heap. */
    private static final int MAX_EVENT_BYTES = 4 << 20;

    private final Iterator<ByteBuffer> pieces;
    private ByteBuf rest = Unpooled.EMPTY_BUFFER;
    private long read;

    EventReader(TransactionRecord transaction) {
        this.pieces = transaction.events();
    }

    /** Bytes of the events so far. */
    long read() {
        return read;
    }

    /** Whether all events were read. */
    boolean atEnd() {
        return !rest.isReadable() && !pieces.hasNext();
    }

    /** Moves past the event that was too large for {@link #next}. */
    void skip() {
        long left = EventHeader.length(rest);
        read += left;
        while (left > rest.readableBytes()) {
            if (!pieces.hasNext()) {
                throw new MalformedPacketException("transaction ends in the middle of an event");
            }
            left -= rest.readableBytes();
            rest = Unpooled.wrappedBuffer(pieces.next());
        }
        rest.skipBytes((int) left);
    }

    /** The next event, valid for ever; null at the end, and in front of an event of more than 4 MB. */
    @Nullable
    ByteBuf next() {
        while (rest.readableBytes() < EventHeader.BYTES || rest.readableBytes() < EventHeader.length(rest)) {
            if (rest.readableBytes() >= EventHeader.BYTES && EventHeader.length(rest) > MAX_EVENT_BYTES) {
                return null;
            }
            if (!pieces.hasNext()) {
                if (rest.isReadable()) {
                    throw new MalformedPacketException("transaction ends in the middle of an event");
                }
                return null;
            }
            ByteBuf piece = Unpooled.wrappedBuffer(pieces.next());
            rest = rest.isReadable() ? Unpooled.copiedBuffer(rest, piece) : piece;
        }
        long length = EventHeader.length(rest);
        if (length < EventHeader.BYTES) {
            throw new MalformedPacketException("event of " + length + " bytes");
        }
        read += length;
        return rest.readSlice((int) length);
    }
}
