package io.shareddb.node.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.node.layout.PidFile.DirectoryInUseException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PidFileTest {
    @TempDir
    Path directory;

    @Test
    void containsProcessIdWhileLocked() throws IOException {
        Path file = directory.resolve("operator.pid");
        PidFile pidFile = PidFile.acquire(file);
        try (pidFile) {
            assertThat(PidFile.read(file)).hasValue(ProcessHandle.current().pid());
            assertThat(PidFile.isLocked(file)).isTrue();
        }
        assertThat(PidFile.isLocked(file)).isFalse();
        assertThat(PidFile.read(file)).isEmpty();
    }

    @Test
    void secondAcquireFailsAndNamesTheOwner() throws IOException {
        Path file = directory.resolve("operator.pid");
        PidFile pidFile = PidFile.acquire(file);
        try (pidFile) {
            assertThatThrownBy(() -> PidFile.acquire(file))
                    .isInstanceOf(DirectoryInUseException.class)
                    .hasMessageContaining(directory.toString())
                    .hasMessageContaining(String.valueOf(ProcessHandle.current().pid()));
        }
    }

    @Test
    void staleFileDoesNotBlockAcquire() throws IOException {
        Path file = Files.writeString(directory.resolve("operator.pid"), "4194300\n");

        PidFile pidFile = PidFile.acquire(file);
        try (pidFile) {
            assertThat(PidFile.read(file)).hasValue(ProcessHandle.current().pid());
        }
    }

    @Test
    void lockSurvivesOtherAccessFromTheSameProcess() throws Exception {
        Path file = directory.resolve("operator.pid");
        Path alias =
                Files.createSymbolicLink(directory.resolve("alias"), directory).resolve("operator.pid");
        PidFile pidFile = PidFile.acquire(file);
        try (pidFile) {
            assertThatThrownBy(() -> PidFile.acquire(alias)).isInstanceOf(DirectoryInUseException.class);
            assertThat(PidFile.read(file)).isPresent();
            assertThat(PidFile.isLocked(file)).isTrue();

            Process probe = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            LockProbe.class.getName(),
                            file.toString())
                    .start();
            assertThat(probe.getInputStream()).hasContent("locked: true");
        }
    }

    /** Checks the lock from another process, because a JVM cannot see that it has lost its own lock. */
    static final class LockProbe {
        private LockProbe() {}

        public static void main(String[] arguments) {
            System.out.print("locked: " + PidFile.isLocked(Path.of(arguments[0])));
        }
    }
}
