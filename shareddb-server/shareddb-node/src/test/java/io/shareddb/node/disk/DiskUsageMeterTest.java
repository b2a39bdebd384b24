package io.shareddb.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.api.admin.monitor.DiskUsage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskUsageMeterTest {
    private static final int MIB = 1 << 20;

    @TempDir
    Path root;

    private void write(String name, int mebibytes) throws IOException {
        byte[] content = new byte[mebibytes * MIB];
        new Random(1).nextBytes(content);
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, content);
    }

    private DiskUsageMeter meter(String backupDirectory, String program) {
        return new DiskUsageMeter("node1", root.resolve("node"), root.resolve(backupDirectory), new Du(program));
    }

    /** Returns the data, the log, the history, the backups and the rest, in whole MiB. */
    private List<Long> measure(String backupDirectory, String program) throws IOException {
        try (DiskUsageMeter meter = meter(backupDirectory, program)) {
            DiskUsage usage = meter.measure();
            return Stream.of(
                            usage.dataBytes(),
                            usage.logBytes(),
                            usage.historyBytes(),
                            usage.backupBytes(),
                            usage.otherBytes())
                    .map(bytes -> bytes / MIB)
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"du", "/missing/du"})
    void eachFileCountsInOnePart(String program) throws IOException {
        write("node/data/shop/orders.ibd", 5);
        write("node/log/1.segment", 4);
        write("node/history/1.index", 1);
        write("node/dumps/monday", 2);
        write("node/scratch/1/ibdata1", 2);
        write("node/a name with\n7 total", 1);

        assertThat(measure("node/dumps", program)).containsExactly(5L, 4L, 1L, 2L, 3L);
    }

    @Test
    void holesOfASparseFileDoNotCount() throws IOException {
        write("node/data/ib_logfile0", 1);
        try (RandomAccessFile file =
                new RandomAccessFile(root.resolve("node/data/ib_logfile0").toFile(), "rw")) {
            file.setLength(100L * MIB);
        }

        assertThat(measure("node/dumps", "du")).containsExactly(1L, 0L, 0L, 0L, 0L);
    }

    @Test
    void onlyTheLinksOfTheNodesFoldersAreFollowed() throws IOException {
        write("node/log/1.segment", 1);
        write("fast/shareddb.d/data/ibdata1", 3);
        write("slow/1/ibdata1", 2);
        write("unrelated/film", 4);
        Files.createSymbolicLink(root.resolve("node/data"), root.resolve("fast"));
        Files.createSymbolicLink(root.resolve("node/scratch"), root.resolve("slow"));
        Files.createSymbolicLink(root.resolve("node/shortcut"), root.resolve("unrelated"));

        assertThat(measure("node/dumps", "du")).containsExactly(3L, 1L, 0L, 0L, 2L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"elsewhere", "node/files/backups", "node/../elsewhere", "."})
    void backupsCountOnceWhereverTheyAre(String backupDirectory) throws IOException {
        write("node/data/ibdata1", 3);
        write("node/files/export.csv", 1);
        write(backupDirectory + "/monday", 2);

        assertThat(measure(backupDirectory, "du")).containsExactly(3L, 0L, 0L, 2L, 1L);
    }

    @Test
    void hungMeasurementDelaysNeitherAReaderNorTheStop() throws Exception {
        write("node/data/ibdata1", 1);
        Path pipe = root.resolve("pid");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Path program =
                Files.writeString(root.resolve("hung-du"), "#!/bin/sh\necho $$ > '" + pipe + "'\nread -r never\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        ProcessHandle process;

        try (DiskUsageMeter meter = meter("node/dumps", program.toString())) {
            meter.start();
            process = ProcessHandle.of(Long.parseLong(Files.readString(pipe).strip()))
                    .orElseThrow();

            assertThat(meter.latest()).isEmpty();
        }

        assertThat(process.onExit()).succeedsWithin(Duration.ofSeconds(20));
    }

    @Test
    void slowMeasurementsAreRare() {
        Duration minute = Duration.ofMinutes(1);

        assertThat(DiskUsageMeter.pauseAfter(Duration.ofMillis(20), minute)).isEqualTo(minute);
        assertThat(DiskUsageMeter.pauseAfter(Duration.ofSeconds(3), minute)).hasMinutes(5);
        assertThat(DiskUsageMeter.pauseAfter(Duration.ofHours(2), minute)).hasHours(1);
    }
}
