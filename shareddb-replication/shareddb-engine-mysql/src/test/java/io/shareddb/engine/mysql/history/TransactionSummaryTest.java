package io.shareddb.engine.mysql.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.position.TransactionId;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.QueryEvent;
import io.shareddb.protocol.wire.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionSummaryTest {
    private final ByteBuf events = Unpooled.buffer();

    @Test
    void rowsBelongToTheTableWithTheirId() {
        // A statement that fires a trigger maps all its tables before its first rows event.
        addEvent(EventType.TABLE_MAP, 7, "\4shop\0\6orders\0");
        addEvent(EventType.TABLE_MAP, 8, "\4shop\0\3log\0");
        addEvent(EventType.UPDATE_ROWS_V1, 7, "");
        addEvent(EventType.WRITE_ROWS_V1, 8, "");
        assertThat(TransactionSummary.contentOf(new FakeTransaction(events.nioBuffer())))
                .isEqualTo("UPDATE shop.orders, INSERT shop.log");
    }

    @Test
    void statementIsNamedAfterManyLeadingComments() {
        Bytes sql = Bytes.utf8("/* a */ ".repeat(2_000) + "ALTER TABLE orders ADD note TEXT");
        new QueryEvent(1, 0, "shop", sql).write(events, 1, Checksum.CRC32);
        assertThat(TransactionSummary.contentOf(new FakeTransaction(events.nioBuffer())))
                .isEqualTo("ALTER TABLE in shop");
    }

    @Test
    void checksumIsNotPartOfTheStatement() {
        for (int threadId = 1; threadId <= 20; threadId++) {
            new QueryEvent(threadId, 0, "shop", Bytes.utf8("BEGIN")).write(events, 1, Checksum.CRC32);
        }
        assertThat(TransactionSummary.contentOf(new FakeTransaction(events.nioBuffer())))
                .isEmpty();
    }

    private void addEvent(int type, long tableId, String names) {
        new EventHeader(0, type, 1, EventHeader.BYTES + 8L + names.length(), 0, 0).write(events);
        events.writeLongLE(tableId); // The table ID has six bytes, and two bytes of flags follow.
        events.writeCharSequence(names, StandardCharsets.US_ASCII);
    }

    private record FakeTransaction(ByteBuffer chunk) implements TransactionRecord {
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
            throw new UnsupportedOperationException();
        }

        @Override
        public long timestampMillis() {
            return 0;
        }

        @Override
        public long eventBytes() {
            return chunk.remaining();
        }

        @Override
        public Iterator<ByteBuffer> events() {
            return List.of(chunk).iterator();
        }
    }
}
