package io.shareddb.log.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.log.position.PositionCodecs;
import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Pins the history's entries, snapshot metadata and index. {@link LogPayloadTest} pins the writer of the entries. */
@ExtendWith(GoldenFiles.class)
class GoldenHistoryTest {
    @TempDir
    Path directory;

    @Test
    void indexAndSnapshotAreWrittenAsBefore() throws IOException {
        HistoryFixture node = new HistoryFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, HistoryFixture.singleFragment("a-1"), HistoryFixture.singleFragment("a-2"));
        node.openEpoch(4, 3, "a-2");
        node.appendBatch(4, 3, 1, HistoryFixture.firstFragment("a-3", "begin"));
        ByteBuffer snapshot = node.history.takeSnapshot();
        node.history.close();

        GoldenFiles.assertDirectory("history", directory);
        GoldenFiles.assertBytes("history-snapshot.bin", ByteBufUtil.getBytes(Unpooled.wrappedBuffer(snapshot)));
    }

    @Test
    void indexIsRead() throws IOException {
        HistoryFixture node = new HistoryFixture(GoldenFiles.copy("history", directory));
        try (LogHistory history = node.history) {
            assertThat(history.checkpoints())
                    .extracting(Checkpoint::nextIndex, Checkpoint::seq, Checkpoint::epoch, Checkpoint::position)
                    .containsExactly(Tuple.tuple(2L, 0L, 1L, ""), Tuple.tuple(4L, 2L, 4L, "a-2"));
        }
    }

    @Test
    void snapshotAndCompressedEntryAreRead() throws IOException {
        TransactionSequencer sequencer = SnapshotMetadata.read(
                ByteBuffer.wrap(GoldenFiles.read("history-snapshot.bin")),
                new PositionCodecs(List.of(HistoryFixture.CODEC)));
        Batch batch = (Batch) LogPayload.read(ByteBuffer.wrap(GoldenFiles.read("history-compressed-batch.bin")));

        assertThat(sequencer.header()).isEqualTo(HistoryFixture.header(4, 3, "a-2"));
        assertThat(sequencer.seq()).isEqualTo(2);
        assertThat(sequencer.nextBatch()).isEqualTo(batch.number());
        assertThat(sequencer.partialTransaction()).isNotNull();
        assertThat(batch.fragments()).singleElement().satisfies(fragment -> {
            assertThat(fragment.isCompressed()).isTrue();
            assertThat(fragment.last()).isTrue();
            assertThat(fragment.events()).isEqualTo(HistoryFixture.bytes("row ".repeat(2_000)));
        });
    }
}
