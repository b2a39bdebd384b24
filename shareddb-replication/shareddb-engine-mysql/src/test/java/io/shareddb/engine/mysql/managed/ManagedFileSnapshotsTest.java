package io.shareddb.engine.mysql.managed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.engine.snapshot.FilesHeader;
import io.shareddb.engine.snapshot.FilesWriter;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManagedFileSnapshotsTest {
    @TempDir
    Path directory;

    @Test
    void failedCleanupReleasesTheSendLock() throws IOException {
        ManagedFileSnapshots snapshots = snapshotsThatCannotDelete();
        assertCleanupFailsOnTwoThreads(
                () -> snapshots.source().writeTo(OutputStream.nullOutputStream(), progress -> {}));
    }

    @Test
    void failedCleanupReleasesTheReceiveLock() throws IOException {
        ManagedFileSnapshots snapshots = snapshotsThatCannotDelete();
        assertCleanupFailsOnTwoThreads(() -> snapshots.receive(InputStream.nullInputStream(), progress -> {}));
    }

    @ParameterizedTest
    @CsvSource({"mysql,11.4.0", "mariadb,11.8.0"})
    void filesOfAnotherEngineAreNeitherInstalledNorExtracted(String family, String version) throws IOException {
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        new FilesWriter(copy)
                .writeFiles(directory, new FilesHeader(family, version, "", List.of(), List.of()), bytes -> {});
        ManagedFileSnapshots snapshots = snapshots(directory);

        assertThatThrownBy(() -> snapshots.receive(new ByteArrayInputStream(copy.toByteArray()), progress -> {}))
                .hasMessageContaining("the files come from " + family + " " + version);
        assertThatThrownBy(snapshots::install).hasMessage("no copy was received");
        assertThatThrownBy(() -> SnapshotFiles.extract(
                        config(directory),
                        new BufferedInputStream(new ByteArrayInputStream(copy.toByteArray())),
                        new TaskContext(directory, phase -> {})))
                .hasMessageContaining("the backup comes from " + family + " " + version);
        assertThat(directory.resolve("data")).doesNotExist();
    }

    /** Uses a symbolic link to itself as the engine's directory, so every deletion below it fails. */
    private ManagedFileSnapshots snapshotsThatCannotDelete() throws IOException {
        return snapshots(Files.createSymbolicLink(directory.resolve("engine"), Path.of("engine")));
    }

    private ManagedEngineConfig config(Path home) {
        EngineBinaries binaries =
                new EngineBinaries(EngineBinaries.Product.MARIADB, home, EngineVersion.parse("11.4.0"), home, home);
        return ManagedEngineConfig.of(
                home, directory, binaries, 1, new Credentials("root", ""), (host, port, account) -> {
                    throw new EngineException("the engine is stopped");
                });
    }

    private ManagedFileSnapshots snapshots(Path home) {
        return new ManagedFileSnapshots(
                config(home),
                new MemoryBudget(0),
                home.resolve("data"),
                new MariaDbFlavor(),
                () -> {
                    throw new EngineException("the engine is stopped");
                },
                received -> {});
    }

    /** The locks are reentrant, so only a second thread can detect a lock that is still held. */
    private static void assertCleanupFailsOnTwoThreads(Executable transfer) {
        Executable attempt = () -> assertThatThrownBy(transfer::execute).isInstanceOf(FileSystemException.class);
        assertTimeoutPreemptively(Duration.ofSeconds(30), attempt);
        assertTimeoutPreemptively(Duration.ofSeconds(30), attempt);
    }
}
