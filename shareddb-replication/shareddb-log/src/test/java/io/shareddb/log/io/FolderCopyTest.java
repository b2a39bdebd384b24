package io.shareddb.log.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.testing.DiskUsage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderCopyTest {
    private static final int PAGE_BYTES = 16 << 10;
    private static final int FILE_BYTES = 200 * PAGE_BYTES;

    private final Path source;
    private final Path target;

    FolderCopyTest(@TempDir Path source, @TempDir Path target) {
        this.source = source;
        this.target = target;
    }

    @Test
    void compressedPagesKeepTheirHolesAndOrdinaryPagesGetNone() throws Exception {
        writePages("compressed", 0);
        writePages("ordinary", 8);

        FolderCopy.copy(source, target, file -> true, (file, offset, chunk) -> true, (bytes, total) -> {});

        assertThat(target.resolve("compressed")).hasSameBinaryContentAs(source.resolve("compressed"));
        assertThat(target.resolve("ordinary")).hasSameBinaryContentAs(source.resolve("ordinary"));
        assertThat(DiskUsage.bytes(target.resolve("compressed"))).isLessThan(FILE_BYTES / 3);
        assertThat(DiskUsage.bytes(target.resolve("ordinary"))).isGreaterThanOrEqualTo(FILE_BYTES);
    }

    @Test
    void copyOfListedFilesIgnoresTheRestOfTheDirectory() throws IOException {
        Files.writeString(source.resolve("listed"), "four");
        Files.writeString(Files.createDirectory(source.resolve("shop")).resolve("table"), "rows");

        FolderCopy.copyFiles(
                source,
                target,
                List.of(Path.of("listed")),
                (file, offset, chunk) -> true,
                (bytes, total) -> assertThat(total).isEqualTo(4));

        assertThat(target.resolve("listed")).hasContent("four");
        assertThat(target.resolve("shop")).doesNotExist();
    }

    @Test
    void contentSurvivesAnyAlignmentOfZerosAndWrites() throws IOException {
        Random random = new Random(7);
        for (int round = 0; round < 100; round++) {
            byte[] content = new byte[random.nextInt(100_000) + 1];
            for (int marks = random.nextInt(12); marks > 0; marks--) {
                int nearBlockBoundary = random.nextInt(25) * 4096 + random.nextInt(3) - 1;
                content[Math.floorMod(nearBlockBoundary, content.length)] = 1;
            }
            Path path = target.resolve("file" + round);
            try (SparseFile file = new SparseFile(path)) {
                int split = random.nextInt(content.length);
                file.write(0, ByteBuffer.wrap(content, 0, split));
                file.write(split, ByteBuffer.wrap(content, split, content.length - split));
                file.setLength(content.length);
            }
            assertThat(Files.readAllBytes(path)).isEqualTo(content);
        }
    }

    /** Writes pages that contain zeros between their first bytes and their trailer. */
    private void writePages(String name, int trailerBytes) throws IOException {
        byte[] content = new byte[FILE_BYTES];
        for (int page = 0; page < FILE_BYTES; page += PAGE_BYTES) {
            Arrays.fill(content, page, page + 3000, (byte) 1);
            Arrays.fill(content, page + PAGE_BYTES - trailerBytes, page + PAGE_BYTES, (byte) 2);
        }
        Files.write(source.resolve(name), content);
    }
}
