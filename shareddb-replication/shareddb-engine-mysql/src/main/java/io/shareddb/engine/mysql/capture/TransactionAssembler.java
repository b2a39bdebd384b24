package io.shareddb.engine.mysql.capture;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.log.archive.Fragment;
import io.shareddb.log.position.Gtid;
import io.shareddb.protocol.binlog.EventHeader;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Splits the events of successive transactions into fragments. Adds a checksum to events that lack one, so that every
 * event in the log has a checksum. Not thread-safe.
 */
final class TransactionAssembler {
    private static final int CHECKSUM_BYTES = 4;
    /** Receives the fragments. */
    interface Output {
        void add(Fragment fragment, @Nullable CapturedTransaction complete);
    }

    private final Output output;
    private final FragmentBuffer buffer = new FragmentBuffer();
    private final CRC32 checksum = new CRC32();
    private final ByteBuf small = Unpooled.buffer(EventHeader.BYTES, EventHeader.BYTES);
    private boolean first = true;
    private boolean addChecksum;
    private int headerBytesToSkip;
    private String gtid = "";
    private long timestampMillis;

    TransactionAssembler(Output output) {
        this.output = output;
    }

    void beginTransaction(Gtid identity, long newTimestampMillis) {
        buffer.clear();
        first = true;
        gtid = identity.text();
        timestampMillis = newTimestampMillis;
    }

    void beginEvent(EventHeader header, boolean hasChecksum) {
        addChecksum = !hasChecksum;
        if (addChecksum) {
            headerBytesToSkip = EventHeader.BYTES;
            checksum.reset();
            new EventHeader(
                            header.timestamp(),
                            header.type(),
                            header.serverId(),
                            header.length() + CHECKSUM_BYTES,
                            header.nextPosition(),
                            header.flags())
                    .write(small.clear());
            sum(small);
            append(small);
        }
    }

    /** Appends a chunk of the current event. {@code piece} stays the caller's. */
    void bytes(ByteBuf piece) {
        ByteBuf rest = piece.slice();
        if (addChecksum) {
            int skipped = Math.min(headerBytesToSkip, rest.readableBytes());
            headerBytesToSkip -= skipped;
            sum(rest.skipBytes(skipped));
        }
        append(rest);
    }

    private void sum(ByteBuf piece) {
        for (ByteBuffer bytes : piece.nioBuffers()) {
            checksum.update(bytes);
        }
    }

    void endEvent() {
        if (addChecksum) {
            append(small.clear().writeIntLE((int) checksum.getValue()));
        }
    }

    void endTransaction(CapturedTransaction complete) {
        cut(complete);
    }

    private void append(ByteBuf source) {
        while (source.isReadable()) {
            if (buffer.size() == Fragment.MAX_BYTES) {
                cut(null);
            }
            buffer.append(source, Fragment.MAX_BYTES);
        }
    }

    private void cut(@Nullable CapturedTransaction complete) {
        Fragment compressed = fragment(complete != null, buffer.view()).compressed();
        if (compressed.isCompressed()) {
            buffer.reset(); // The compressed fragment is a copy, so the buffer can be reused.
            output.add(compressed, complete);
        } else {
            output.add(fragment(complete != null, buffer.take()), complete);
        }
        first = false;
    }

    private Fragment fragment(boolean last, ByteBuffer events) {
        return new Fragment(first, last, first ? gtid : "", first ? timestampMillis : 0, events);
    }
}
