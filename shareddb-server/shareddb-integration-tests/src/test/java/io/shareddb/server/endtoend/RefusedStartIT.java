package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.testing.Tags;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the messages and the cleanup of a launcher that cannot start. */
@Tag(Tags.SMOKE)
@Tag(Tags.CI)
class RefusedStartIT {
    @TempDir
    Path directory;

    @Test
    void errorNamesTheReadOnlyDirectory() throws Exception {

        Path locked = Files.createDirectory(
                directory.resolve("locked"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r-xr-xr-x")));

        if (Files.isWritable(locked)) { // Root can write to any directory, but not to /proc.
            locked = Path.of("/proc");
        }
        Launcher.Outcome outcome = Launcher.run(directory, "up", "--dir", locked.toString());

        assertThat(outcome.exitCode()).isEqualTo(3);
        assertThat(outcome.output()).contains("--dir: " + locked);
    }

    /** A service manager repeats a failed start forever. The exit competes with the extraction of native libraries. */
    @Test
    void failedStartLeavesNoTemporaryFile() throws Exception {
        Path temporary = Files.createDirectory(directory.resolve("temporary"));
        Path file = Files.createFile(directory.resolve("file"));

        Launcher.Outcome outcome = Launcher.run(
                directory,
                Map.of(
                        "DATA_DIR",
                        file.resolve("node").toString(),
                        "DB_INIT_PASS",
                        "a-long-password",
                        "CLUSTER_SECRET",
                        "a-cluster-secret-that-enables-tls",
                        "JAVA_TOOL_OPTIONS",
                        "'-Djava.io.tmpdir=" + temporary + "'"),
                "server");

        assertThat(outcome.exitCode()).isEqualTo(3);
        assertThat(outcome.output()).contains(file.toString());
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    @Tag(Tags.SLOW)
    void errorNamesTheDamagedStateFile() throws Exception {
        Files.writeString(directory.resolve("format"), "3 mysql\n");
        Path state = Files.createFile(directory.resolve("node.json"));

        Launcher.Outcome outcome = Launcher.run(
                directory, Map.of("DATA_DIR", directory.toString(), "DB_INIT_PASS", "a-long-password"), "server");

        assertThat(outcome.exitCode()).as(outcome.output()).isEqualTo(3);
        assertThat(outcome.output()).contains(state + ": damaged").doesNotContain("internal error");
    }

    @Test
    void errorNamesThePortInUse() throws Exception {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = String.valueOf(socket.getLocalPort());

            Launcher.Outcome outcome = Launcher.run(
                    directory,
                    "up",
                    "--dir",
                    directory.resolve("new").toString(),
                    "--nodes",
                    "1",
                    "--admin-port",
                    port);

            assertThat(outcome.exitCode()).isEqualTo(3);
            assertThat(outcome.output()).contains("--admin-port: " + port + " for node1 is in use");
        }
    }
}
