package io.shareddb.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.testing.GoldenFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

class SnapshotFormatTest {
    private static final List<SnapshotFrame> FRAMES = List.of(
            new SnapshotFrame.Header("mariadb", "11.4.5-MariaDB", "0-1-2", 7),
            new SnapshotFrame.Restart("why"),
            new SnapshotFrame.Statement(
                    SnapshotFrame.Statement.Kind.VIEW, "`d`.`v`", "d", "ANSI", "latin1", "latin1_bin", "CREATE … ü"),
            new SnapshotFrame.Table(
                    1, "d", "t", new TableSize(1, 16_384), List.of("`a`", "`b`"), List.of("", "CAST(? AS UNSIGNED)")),
            new SnapshotFrame.Rows(1, 1, ByteBuffer.wrap(new byte[] {0, 0, 0, 2, 7, 0, 0, 0, 0})),
            new SnapshotFrame.TableEnd(1, 1),
            new SnapshotFrame.End(1));

    @Test
    @ExtendWith(GoldenFiles.class)
    void snapshotOfAnEarlierBuildIsRead() throws Exception {
        byte[] golden = GoldenFiles.read("snapshot-rows.bin");
        SnapshotReader reader = new SnapshotReader(new ByteArrayInputStream(golden));

        for (SnapshotFrame frame : FRAMES) {
            assertThat(reader.read()).isEqualTo(frame);
        }
        // The rest depends on the version of zstd.
        assertThat(writeSnapshot()).as("magic and version").startsWith(Arrays.copyOf(golden, 10));
    }

    @Test
    void framesSurviveARoundTrip() throws Exception {
        SnapshotReader reader = new SnapshotReader(new ByteArrayInputStream(writeSnapshot()));
        List<SnapshotFrame> frames = new ArrayList<>();
        do {
            frames.add(reader.read());
        } while (!(frames.get(frames.size() - 1) instanceof SnapshotFrame.End));
        assertThat(frames).isEqualTo(FRAMES);
    }

    @Test
    void truncationAtAnyOffsetIsDetected() throws Exception {
        byte[] complete = writeSnapshot();
        for (int length = 0; length < complete.length; length++) {
            byte[] truncated = Arrays.copyOf(complete, length);
            assertThatThrownBy(() -> readAll(truncated))
                    .as("truncated at %d", length)
                    .isInstanceOf(SnapshotFormatException.class);
        }
    }

    @Test
    void corruptionAtAnyOffsetIsDetected() throws Exception {
        byte[] complete = writeSnapshot();
        for (int offset = 0; offset < complete.length; offset++) {
            byte[] damaged = complete.clone();
            damaged[offset] ^= 0x10;
            assertThatThrownBy(() -> readAll(damaged))
                    .as("corrupted at %d", offset)
                    .isInstanceOf(IOException.class);
        }
    }

    private static byte[] writeSnapshot() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotWriter writer = new SnapshotWriter(out);
        for (SnapshotFrame frame : FRAMES) {
            writer.write(frame);
        }
        return out.toByteArray();
    }

    private static void readAll(byte[] bytes) throws IOException {
        SnapshotReader reader = new SnapshotReader(new ByteArrayInputStream(bytes));
        while (!(reader.read() instanceof SnapshotFrame.End)) {
            assertThat(reader.uncompressedBytes()).isPositive();
        }
    }
}
