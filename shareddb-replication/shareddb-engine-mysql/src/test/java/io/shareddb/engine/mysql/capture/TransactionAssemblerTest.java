package io.shareddb.engine.mysql.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.log.history.Fragment;
import io.shareddb.protocol.binlog.EventHeader;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

class TransactionAssemblerTest {
    private static final MariaDbFlavor FLAVOR = new MariaDbFlavor();

    private final List<Fragment> fragments = new ArrayList<>();
    private final List<CapturedTransaction> completed = new ArrayList<>();
    private final TransactionAssembler assembler = new TransactionAssembler((fragment, transaction) -> {
        fragments.add(fragment);
        if (transaction != null) {
            completed.add(transaction);
        }
    });

    private static ByteBuf event(int bodyBytes, boolean checksum) {
        byte[] body = new byte[bodyBytes];
        new Random(bodyBytes).nextBytes(body);
        ByteBuf event = Unpooled.buffer();
        new EventHeader(7, 2, 1, EventHeader.BYTES + bodyBytes + (checksum ? 4L : 0), 99, 0).write(event);
        event.writeBytes(body);
        if (checksum) {
            CRC32 sum = new CRC32();
            sum.update(event.nioBuffer());
            event.writeIntLE((int) sum.getValue());
        }
        return event;
    }

    private void feed(ByteBuf event, boolean checksum, int chunkBytes) {
        assembler.beginEvent(EventHeader.peek(event), checksum);
        ByteBuf rest = event.duplicate();
        while (rest.isReadable()) {
            assembler.appendEventBytes(rest.readSlice(Math.min(chunkBytes, rest.readableBytes())));
        }
        assembler.endEvent();
    }

    private void endTransaction() {

        assembler.endTransaction(new CapturedTransaction(
                1, FLAVOR.parseTransactionId("0-1-5"), new BinlogCoordinates("f", 4), true, 0, 0));
    }

    private byte[] content() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        fragments.forEach(fragment -> all.writeBytes(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(fragment.events()))));
        return all.toByteArray();
    }

    @Test
    void smallTransactionIsOneFragment() {
        assembler.beginTransaction(FLAVOR.parseTransactionId("0-1-5"), 77);
        ByteBuf one = event(30, true);
        ByteBuf two = event(300, true);
        feed(one, true, 1000);
        feed(two, true, 7);
        endTransaction();
        assertThat(fragments).hasSize(1);
        Fragment fragment = fragments.get(0);
        assertThat(List.of(fragment.first(), fragment.last(), fragment.transactionId(), fragment.timestampMillis()))
                .isEqualTo(List.<Object>of(true, true, "0-1-5", 77L));
        assertThat(content()).isEqualTo(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(one, two)));
        assertThat(completed).hasSize(1);
    }

    @Test
    void largeTransactionIsSplitIntoFragments() {
        for (int chunkBytes : new int[] {65_536, 1 << 20}) {
            fragments.clear();
            assembler.beginTransaction(FLAVOR.parseTransactionId("0-1-5"), 77);
            ByteBuf event = event(2 * Fragment.MAX_BYTES + 100_000, true);
            feed(event, true, chunkBytes);
            endTransaction();
            assertThat(fragments).extracting(Fragment::first).containsExactly(true, false, false);
            assertThat(fragments).extracting(Fragment::last).containsExactly(false, false, true);
            assertThat(fragments)
                    .extracting(fragment -> fragment.events().remaining())
                    .containsExactly(Fragment.MAX_BYTES, Fragment.MAX_BYTES, 100_023);
            assertThat(content()).isEqualTo(ByteBufUtil.getBytes(event));
        }
    }

    @Test
    void eventsWithoutChecksumGetOne() {
        for (int chunkBytes : new int[] {1, 18, 19, 20, 1000}) {
            fragments.clear();
            assembler.beginTransaction(FLAVOR.parseTransactionId("0-1-5"), 77);
            feed(event(40, false), false, chunkBytes);
            endTransaction();
            assertThat(content()).isEqualTo(ByteBufUtil.getBytes(event(40, true)));
        }
    }

    @Test
    void incompleteTransactionIsDiscarded() {
        assembler.beginTransaction(FLAVOR.parseTransactionId("0-1-5"), 77);
        feed(event(100, true), true, 1000);
        assembler.beginTransaction(FLAVOR.parseTransactionId("0-1-5"), 78);
        ByteBuf resent = event(50, true);
        feed(resent, true, 1000);
        endTransaction();
        assertThat(fragments).hasSize(1);
        assertThat(content()).isEqualTo(ByteBufUtil.getBytes(resent));
    }
}
