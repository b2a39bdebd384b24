package io.shareddb.engine.mysql.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.position.TransactionId;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EventCursorTest {
    private final byte[][] events = {event(0), event(40), event(7), event(300)};
    private final byte[] allBytes = ByteBufUtil.getBytes(Unpooled.wrappedBuffer(events));

    @Test
    void viewsStayValidForAnyChunkSize() {
        for (int chunkBytes = 1; chunkBytes <= allBytes.length; chunkBytes++) {
            List<ByteBuf> views = new ArrayList<>();
            for (EventCursor cursor = new EventCursor(new ChunkedTransaction(allBytes, chunkBytes)); cursor.next(); ) {
                views.add(cursor.view());
            }
            assertThat(views).map(ByteBufUtil::getBytes).containsExactly(events);
        }
    }

    @Test
    void cursorOverABufferStopsBeforeAPartialEvent() {
        int skipped = events[0].length;
        for (int missing = 1; missing <= events[3].length; missing++) {
            ByteBuffer buffer = ByteBuffer.wrap(allBytes, skipped, allBytes.length - skipped - missing);
            EventCursor cursor = new EventCursor(buffer);
            assertThat(cursor.next()).isTrue();
            assertThat(cursor.type()).isEqualTo(EventType.QUERY);
            assertThat(ByteBufUtil.getBytes(cursor.view())).isEqualTo(events[1]);
            assertThat(cursor.next()).isTrue();
            assertThat(ByteBufUtil.getBytes(cursor.readFully())).isEqualTo(events[2]);
            assertThat(cursor.next()).isFalse();
            assertThat(buffer.position()).isEqualTo(skipped);
        }
    }

    @Test
    void reusedBufferHoldsEachHeader() {
        ByteBuf header = Unpooled.buffer();
        EventCursor cursor = new EventCursor(new ChunkedTransaction(allBytes, 11), header);
        for (byte[] event : events) {
            assertThat(cursor.next()).isTrue();
            assertThat(header).isEqualTo(Unpooled.wrappedBuffer(event, 0, EventHeader.BYTES));
        }
        assertThat(cursor.next()).isFalse();
    }

    @Test
    void eventOverFourMebibytesCanBeSkipped() {
        byte[] bytes = ByteBufUtil.getBytes(Unpooled.wrappedBuffer(event(4 << 20), events[1]));
        EventCursor cursor = new EventCursor(new ChunkedTransaction(bytes, 256 << 10));
        assertThat(cursor.next()).isTrue();
        assertThat(cursor.isTooLargeToDecode()).isTrue();
        assertThat(cursor.next()).isTrue();
        assertThat(cursor.isTooLargeToDecode()).isFalse();
        assertThat(ByteBufUtil.getBytes(cursor.view())).isEqualTo(events[1]);
    }

    @Test
    void truncatedEventIsCorruption() {
        EventCursor cursor =
                new EventCursor(new ChunkedTransaction(Arrays.copyOf(events[1], events[1].length - 1), 100));
        assertThat(cursor.next()).isTrue();
        assertThatThrownBy(cursor::view).isInstanceOf(LogCorruptException.class);
    }

    private static byte[] event(int bodyBytes) {
        ByteBuf event = Unpooled.buffer();
        new EventHeader(7, EventType.QUERY, 1, EventHeader.BYTES + bodyBytes + 4L, 0, 0).write(event);
        byte[] bodyAndChecksum = new byte[bodyBytes + 4];
        new Random(bodyBytes).nextBytes(bodyAndChecksum);
        return ByteBufUtil.getBytes(event.writeBytes(bodyAndChecksum));
    }

    /** A transaction whose chunks are preceded by unrelated bytes in their buffers. */
    private static final class ChunkedTransaction implements TransactionRecord {
        private static final int PADDING = 32;

        private final byte[] bytes;
        private final int chunkBytes;

        ChunkedTransaction(byte[] bytes, int chunkBytes) {
            this.bytes = bytes;
            this.chunkBytes = chunkBytes;
        }

        @Override
        public long seq() {
            return 1;
        }

        @Override
        public long epoch() {
            return 1;
        }

        @Override
        public TransactionId transactionId() {
            return new MariaDbFlavor().parseTransactionId("0-1-1");
        }

        @Override
        public long timestampMillis() {
            return 0;
        }

        @Override
        public long eventBytes() {
            return bytes.length;
        }

        @Override
        public Iterator<ByteBuffer> events() {
            List<ByteBuffer> chunks = new ArrayList<>();
            for (int from = 0; from < bytes.length; from += chunkBytes) {
                int length = Math.min(chunkBytes, bytes.length - from);
                chunks.add(ByteBuffer.allocate(PADDING + length)
                        .put(PADDING, bytes, from, length)
                        .position(PADDING));
            }
            return chunks.iterator();
        }
    }
}
