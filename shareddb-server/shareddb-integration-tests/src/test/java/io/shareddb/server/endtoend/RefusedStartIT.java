package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.testing.Tags;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the messages that {@code shareddb up} prints when it cannot start. */
@Tag(Tags.SMOKE)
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
