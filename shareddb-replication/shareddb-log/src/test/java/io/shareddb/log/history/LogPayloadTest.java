package io.shareddb.log.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.log.LogCorruptException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LogPayloadTest {
    private static final EpochHeader EPOCH =
            new EpochHeader(7, 2, 1_700_000_000_000L, "mariadb", "n1", "11.4.5", "0-1-5", HistoryFixture.bytes("FDE"));
    private static final Batch BATCH = new Batch(
            7,
            2,
            3,
            List.of(
                    HistoryFixture.singleFragment("0-107-6"),
                    HistoryFixture.firstFragment("0-107-7", "one "),
                    HistoryFixture.middleFragment("two "),
                    HistoryFixture.lastFragment("three")));

    @Test
    void epochHasTheDocumentedLayout() {
        assertThat(hex(EPOCH.encode()))
                .isEqualTo("01" + "01" // kind, version
                        + "0000000000000007" // epoch
                        + "0000000000000002" // generation
                        + "0000018bcfe56800" // timestamp
                        + "00000007" + "6d617269616462" // "mariadb"
                        + "00000002" + "6e31" // "n1"
                        + "00000006" + "31312e342e35" // "11.4.5"
                        + "00000005" + "302d312d35" // "0-1-5"
                        + "00000003" + "464445"); // format description
    }

    @Test
    void batchHasTheDocumentedLayout() {
        Batch batch = new Batch(
                7, 2, 3, List.of(HistoryFixture.firstFragment("0-1-5", "ab"), HistoryFixture.lastFragment("c")));
        assertThat(hex(batch.encode()))
                .isEqualTo("02" + "01" // kind, version
                        + "0000000000000007" // epoch
                        + "0000000000000002" // generation
                        + "0000000000000003" // batch number
                        + "00000002" // fragment count
                        + "01" + "00000005" + "302d312d35" + "0000000000001388" // first: "0-1-5", timestamp 5000
                        + "00000002" + "6162" // events
                        + "02" + "00000001" + "63"); // last
    }

    private static String hex(ByteBuffer bytes) {
        return ByteBufUtil.hexDump(Unpooled.wrappedBuffer(bytes));
    }

    @Test
    void payloadsRoundTrip() {
        assertThat(LogPayload.read(EPOCH.encode())).isEqualTo(EPOCH);
        assertThat(LogPayload.read(BATCH.encode())).isEqualTo(BATCH);
    }

    @Test
    void largeEventsAreCompressedAndRoundTrip() {
        ByteBuffer events = HistoryFixture.bytes("row of a table, ".repeat(2_000));
        Batch batch = new Batch(7, 2, 3, List.of(new Fragment(true, true, "0-1-5", 5000, events).compressed()));
        ByteBuffer stored = batch.encode();
        assertThat(stored.remaining()).isLessThan(1_000);
        assertThat(stored.get(2 + 3 * 8 + 4))
                .as("flags: first, last, compressed")
                .isEqualTo((byte) 7);
        Fragment decoded = ((Batch) LogPayload.read(stored)).fragments().get(0);
        assertThat(decoded.eventBytes()).isEqualTo(32_000);
        assertThat(decoded.events()).isEqualTo(events);
    }

    @Test
    void incompressibleAndSmallEventsAreStoredUncompressed() {
        byte[] noise = new byte[100_000];
        new Random(7).nextBytes(noise);
        Fragment fragment = new Fragment(false, false, "", 0, ByteBuffer.wrap(noise));
        assertThat(fragment.compressed()).isSameAs(fragment);
        Fragment small = HistoryFixture.middleFragment("a".repeat(1_000)); // Compression must not delay a small commit.
        assertThat(small.compressed()).isSameAs(small);
    }

    @Test
    void compressedEventsWithAWrongLengthAreRejected() {
        Fragment intact = HistoryFixture.middleFragment("row ".repeat(10_000)).compressed();
        for (int length : new int[] {39_999, 40_001}) {
            Fragment wrong = new Fragment(false, false, "", 0, intact.stored(), length);
            assertThatThrownBy(wrong::events)
                    .isInstanceOf(LogCorruptException.class)
                    .hasMessageContaining(String.valueOf(length));
        }
        ByteBuffer tooLong = new Batch(
                        1, 1, 1, List.of(new Fragment(false, false, "", 0, intact.stored(), Fragment.MAX_BYTES + 1)))
                .encode();
        assertThatThrownBy(() -> LogPayload.read(tooLong)).isInstanceOf(LogCorruptException.class);
    }

    @Test
    void truncatedOrOverlongPayloadIsRejected() {
        Batch compressed = new Batch(
                7,
                2,
                3,
                List.of(HistoryFixture.middleFragment("row ".repeat(5_000)).compressed()));
        for (LogPayload payload : List.of(EPOCH, BATCH, compressed)) {
            ByteBuffer intact = payload.encode();
            for (int length = 0; length < intact.limit(); length++) {
                ByteBuffer truncated = intact.slice(0, length);
                assertThatThrownBy(() -> LogPayload.read(truncated))
                        .as("first %s bytes", length)
                        .isInstanceOf(LogCorruptException.class);
            }
            ByteBuffer longer = ByteBuffer.allocate(intact.limit() + 1);
            longer.put(intact.duplicate()).clear();
            assertThatThrownBy(() -> LogPayload.read(longer)).isInstanceOf(LogCorruptException.class);
        }
    }

    @Test
    void randomBytesAreDecodedOrRejectedAsCorrupt() {
        Random random = new Random(11);
        for (int i = 0; i < 100_000; i++) {
            byte[] bytes = new byte[random.nextInt(80)];
            random.nextBytes(bytes);
            if (bytes.length > 1) {
                bytes[0] = (byte) (1 + random.nextInt(2));
                bytes[1] = 1;
            }
            try {
                LogPayload.read(ByteBuffer.wrap(bytes));
            } catch (LogCorruptException expected) {
                assertThat(expected).hasMessageNotContaining("null");
            }
        }
    }
}
