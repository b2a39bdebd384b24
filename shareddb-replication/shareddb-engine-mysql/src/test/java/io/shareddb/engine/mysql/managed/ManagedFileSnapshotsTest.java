package io.shareddb.engine.mysql.managed;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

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

    /** Uses a symbolic link to itself as the engine's directory, so every deletion below it fails. */
    private ManagedFileSnapshots snapshotsThatCannotDelete() throws IOException {
        Path file = Files.createSymbolicLink(directory.resolve("engine"), Path.of("engine"));
        EngineBinaries binaries =
                new EngineBinaries(EngineBinaries.Product.MARIADB, file, EngineVersion.parse("11.4.0"), file, file);
        return new ManagedFileSnapshots(
                ManagedEngineConfig.of(
                        file, directory, binaries, 1, new Credentials("root", ""), (host, port, account) -> {
                            throw new EngineException("the engine is stopped");
                        }),
                file.resolve("data"),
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
