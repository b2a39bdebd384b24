package io.shareddb.engine.postgresql.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.postgresql.replication.BaseBackup;
import io.shareddb.engine.postgresql.tar.Tar;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalDirectoryTest {
    private static final int RECORD_BYTES = 24;

    /** The position of the checkpoint record, in the segment with the number 1. */
    private static final long START_LSN = WalParser.SEGMENT_BYTES + 64L;

    private static final long END_LSN = START_LSN + RECORD_BYTES;
    private static final String FIRST_SEGMENT = "000000010000000000000001";
    private static final String CHILD_SEGMENT = "000000020000000000000001";

    private final Path data;
    private final Path directory;
    private final WalDirectory wal;

    WalDirectoryTest(@TempDir Path data) throws IOException {
        this.data = data;
        this.directory = Files.createDirectory(data.resolve("pg_wal"));
        this.wal = new WalDirectory(data);
        writeControlFile(0);
        writeRecord(FIRST_SEGMENT, START_LSN);
    }

    @Test
    void newerTimelineIsDeletedOnlyIfItHasNoRecord() throws IOException {
        forkAt(END_LSN);
        assertThat(wal.findEnd().lsn()).isEqualTo(END_LSN);
        assertThat(files()).containsExactlyInAnyOrder(FIRST_SEGMENT, "00000001.history");

        forkAt(END_LSN);
        writeRecord(CHILD_SEGMENT, END_LSN);
        assertThat(wal.findEnd().lsn()).isEqualTo(END_LSN + RECORD_BYTES);
        assertThat(files()).contains(CHILD_SEGMENT, "00000002.history");
    }

    @Test
    void gapBeforeANewerTimelineDeletesNothing() throws IOException {
        forkAt(END_LSN + RECORD_BYTES);
        writeRecord(CHILD_SEGMENT, END_LSN + RECORD_BYTES);

        assertThatThrownBy(wal::findEnd).hasMessageContaining("has a gap at");
        assertThat(files()).contains(CHILD_SEGMENT, "00000002.history");
    }

    @Test
    void walThatEndsBeforeTheDataIsConsistentDeletesNothing() throws IOException {
        forkAt(END_LSN);
        writeControlFile(END_LSN + RECORD_BYTES);

        assertThatThrownBy(wal::findEnd).hasMessageContaining("ends at " + WalPosition.formatLsn(END_LSN));
        assertThat(files()).contains("00000002.history");
    }

    @Test
    void truncationAtTheEndOfASegmentDeletesOnlyLaterSegmentsAndTimelines() throws IOException {
        Timeline timeline = wal.tag(1).timeline();
        byte[] before = Files.readAllBytes(directory.resolve(FIRST_SEGMENT));
        forkAt(END_LSN);
        for (String name : List.of(CHILD_SEGMENT, "000000010000000000000002", "000000010000000100000000", "other")) {
            Files.createFile(directory.resolve(name));
        }

        wal.truncate(new WalPosition(timeline, 2L * WalParser.SEGMENT_BYTES));

        assertThat(files()).containsExactlyInAnyOrder(FIRST_SEGMENT, "00000001.history", "other");
        assertThat(directory.resolve(FIRST_SEGMENT)).hasBinaryContent(before);
    }

    @Test
    void backfillNeverOverwritesAnExistingSegment() throws IOException {
        byte[] before = Files.readAllBytes(directory.resolve(FIRST_SEGMENT));
        long missingLsn = START_LSN + WalParser.SEGMENT_BYTES;
        WalBackfill backfill = new WalBackfill(
                data, START_LSN, new WalPosition(wal.tag(1).timeline(), missingLsn + WalParser.SEGMENT_BYTES));

        backfill.write(START_LSN, new byte[] {7}, 1);
        backfill.write(missingLsn, new byte[] {7}, 1);
        backfill.finish();
        assertThat(wal.read(1, missingLsn, 1)).isEmpty();
        backfill.install();

        assertThat(wal.read(1, missingLsn, 1)).containsExactly(7);
        assertThat(directory.resolve(FIRST_SEGMENT)).hasBinaryContent(before);
    }

    @Test
    void baseBackupIsAcceptedOnlyIfItsWalReachesItsRecordedEnd(@TempDir Path copies) throws IOException {
        WalPosition end = wal.findEnd();
        assertThatThrownBy(() -> extractTo(copies.resolve("unmarked")))
                .hasMessageContaining("not a complete base backup");

        Files.writeString(
                data.resolve("shareddb.backup"), new WalPosition(end.timeline(), END_LSN + RECORD_BYTES).text());
        assertThatThrownBy(() -> extractTo(copies.resolve("short")))
                .hasMessageContaining("the WAL of the backup ends at " + end);

        Files.writeString(data.resolve("shareddb.backup"), end.text());
        assertThat(extractTo(copies.resolve("complete"))).isEqualTo(end);
    }

    private WalPosition extractTo(Path copy) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        Tar.create(data, archive);
        return BaseBackup.extract(new ByteArrayInputStream(archive.toByteArray()), copy);
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> directory.relativize(file).toString()).toList();
        }
    }

    private void forkAt(long lsn) throws IOException {
        wal.store(new TimelineHistory(2, "1\t" + WalPosition.formatLsn(lsn) + "\tpromoted\n"));
    }

    private void writeControlFile(long minRecoveryLsn) throws IOException {
        ByteBuffer control = ByteBuffer.allocate(8192).order(ByteOrder.nativeOrder());
        control.putLong(32, START_LSN).putLong(40, START_LSN).putInt(48, 1); // checkpoint, redo point, timeline
        control.putLong(136, minRecoveryLsn);
        Files.write(Files.createDirectories(data.resolve("global")).resolve("pg_control"), control.array());
    }

    /** Writes the first page of a segment, with one record that has no data. */
    private void writeRecord(String segment, long lsn) throws IOException {
        int offset = (int) (lsn % WalParser.SEGMENT_BYTES);
        ByteBuffer page = ByteBuffer.allocate(WalParser.PAGE_BYTES).order(ByteOrder.nativeOrder());
        page.putInt(offset, RECORD_BYTES);
        CRC32C crc = new CRC32C();
        crc.update(page.array(), offset, 20);
        page.putInt(offset + 20, (int) crc.getValue());
        Files.write(directory.resolve(segment), page.array());
    }
}
