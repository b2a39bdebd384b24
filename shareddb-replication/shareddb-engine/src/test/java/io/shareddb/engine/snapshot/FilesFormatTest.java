package io.shareddb.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.testing.GoldenFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

class FilesFormatTest {
    private static final FilesHeader HEADER = new FilesHeader(
            "mariadb",
            "11.4.5",
            "0-1-2",
            List.of("shop", "shop/deep"),
            List.of(
                    new FilesHeader.Entry("empty", 0),
                    new FilesHeader.Entry("ibdata1", 2_500_000),
                    new FilesHeader.Entry("shop/deep/zeros", 1_500_000),
                    new FilesHeader.Entry("shop/t.ibd", 100)));

    @TempDir
    private Path folder;

    private Path sourceDirectory;

    @BeforeEach
    void createFiles() throws IOException {
        sourceDirectory = Files.createDirectory(folder.resolve("from"));
        Files.createDirectories(sourceDirectory.resolve("shop/deep"));
        Random random = new Random(7);
        for (FilesHeader.Entry file : HEADER.files()) {
            byte[] bytes = new byte[(int) file.bytes()];
            if (!file.name().endsWith("zeros")) {
                random.nextBytes(bytes);
            }
            Files.write(sourceDirectory.resolve(file.name()), bytes);
        }
    }

    @Test
    @ExtendWith(GoldenFiles.class)
    void snapshotOfAnEarlierBuildIsRead() throws Exception {
        byte[] golden = GoldenFiles.read("snapshot-files.bin");
        List<Double> preparationProgress = new ArrayList<>();
        Path target = Files.createDirectory(folder.resolve("to"));
        FilesReader reader = new FilesReader(new ByteArrayInputStream(golden));

        FilesHeader header = reader.readHeader(preparationProgress::add);
        reader.readFiles(target, header, bytesDone -> {});

        assertThat(preparationProgress).containsExactly(12.5);
        assertThat(header)
                .isEqualTo(new FilesHeader(
                        "mariadb",
                        "11.4.5",
                        "0-1-2",
                        List.of("shop"),
                        List.of(new FilesHeader.Entry("shop/t.ibd", 500))));
        assertThat(target.resolve("shop/t.ibd")).hasContent("page ".repeat(100));
        // The rest depends on the version of zstd.
        assertThat(smallSnapshot()).as("magic and version").startsWith(Arrays.copyOf(golden, 10));
    }

    @Test
    void filesSurviveARoundTrip() throws Exception {
        List<Double> preparationProgress = new ArrayList<>();
        List<Long> progress = new ArrayList<>();
        Path target = Files.createDirectory(folder.resolve("to"));
        FilesReader reader = new FilesReader(new ByteArrayInputStream(writeSnapshot(HEADER)));
        FilesHeader header = reader.readHeader(preparationProgress::add);
        reader.readFiles(target, header, progress::add);
        assertThat(header).isEqualTo(HEADER);
        assertThat(preparationProgress).containsExactly(12.5, 40.0);
        assertThat(progress).isSorted().endsWith(4_000_100L);
        for (FilesHeader.Entry file : HEADER.files()) {
            assertThat(target.resolve(file.name())).hasSameBinaryContentAs(sourceDirectory.resolve(file.name()));
        }
    }

    @Test
    void truncationAtAnyOffsetIsDetected() throws Exception {
        byte[] complete = smallSnapshot();
        for (int length = 0; length < complete.length; length++) {
            byte[] truncated = Arrays.copyOf(complete, length);
            assertThatThrownBy(() -> read(truncated))
                    .as("truncated at %d", length)
                    .isInstanceOf(SnapshotFormatException.class);
        }
    }

    @Test
    void corruptionAtAnyOffsetIsDetected() throws Exception {
        byte[] complete = smallSnapshot();
        for (int offset = 0; offset < complete.length; offset++) {
            byte[] damaged = complete.clone();
            damaged[offset] ^= 0x10;
            assertThatThrownBy(() -> read(damaged))
                    .as("corrupted at %d", offset)
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void pathOutsideTheTargetDirectoryIsRejected() throws Exception {
        Path outside = Files.writeString(folder.resolve("log"), "commits");
        for (String name : List.of("../log", outside.toString(), "shop/../../log", "", ".", "a\0b")) {
            assertThatThrownBy(() -> read(snapshotOfOneByte(name, 0, 1)))
                    .isInstanceOf(SnapshotFormatException.class)
                    .hasMessageStartingWith("'" + name + "' is ");
        }
        assertThat(outside).hasContent("commits");
    }

    @Test
    void blocksThatContradictTheHeaderAreRejected() throws Exception {
        read(snapshotOfOneByte("t", 0, 1));

        assertThatThrownBy(() -> read(snapshotOfOneByte("t", -1, 1))).hasMessageContaining("lies outside t");
        assertThatThrownBy(() -> read(snapshotOfOneByte("t", 1, 1))).hasMessageContaining("lies outside t");
        assertThatThrownBy(() -> read(snapshotOfOneByte("t", 0, 2))).hasMessageContaining("does not match its header");
    }

    @Test
    void rowSnapshotIsRejected() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new SnapshotWriter(out).write(new SnapshotFrame.End(0));
        assertThatThrownBy(() -> read(out.toByteArray())).hasMessageContaining("not a file copy");
    }

    /** Returns a complete snapshot with valid checksums, whose header lists one file of one byte. */
    private static byte[] snapshotOfOneByte(String name, long chunkOffset, long totalBytes) throws IOException {
        ByteArrayOutputStream header = new ByteArrayOutputStream();
        header.write(FilesWriter.HEADER);
        new FilesHeader("mariadb", "11.4.5", "", List.of(), List.of(new FilesHeader.Entry(name, 1)))
                .write(new DataOutputStream(header));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BlockOutput blocks = new BlockOutput(out, FilesWriter.MAGIC, FilesWriter.VERSION);
        blocks.write(header.toByteArray());
        blocks.write(ByteBuffer.allocate(14)
                .put((byte) FilesWriter.CHUNK)
                .putInt(0)
                .putLong(chunkOffset)
                .array());
        blocks.write(ByteBuffer.allocate(9)
                .put((byte) FilesWriter.END)
                .putLong(totalBytes)
                .array());
        return out.toByteArray();
    }

    /** Returns a snapshot without the large files. */
    private byte[] smallSnapshot() throws IOException {
        return writeSnapshot(new FilesHeader(
                "mariadb",
                "11.4.5",
                "0-1-2",
                HEADER.folders(),
                HEADER.files().stream().filter(file -> file.bytes() < 1000).toList()));
    }

    private byte[] writeSnapshot(FilesHeader header) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        FilesWriter writer = new FilesWriter(out);
        writer.writePreparing(12.5);
        writer.writePreparing(40);
        writer.writeFiles(sourceDirectory, header, bytesDone -> {});
        return out.toByteArray();
    }

    private void read(byte[] bytes) throws IOException {
        Path target = Files.createTempDirectory(folder, "to");
        FilesReader reader = new FilesReader(new ByteArrayInputStream(bytes));
        reader.readFiles(target, reader.readHeader(percent -> {}), bytesDone -> {});
    }
}
