package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.launcher.terminal.CommandException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreflightTest {
    @TempDir
    Path directory;

    @Test
    void portInUseIsReportedWithItsNodeAndOption() throws IOException {
        try (ServerSocket occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = occupied.getLocalPort();

            assertThatThrownBy(() -> Preflight.checkPorts(ClusterPlan.nodes(directory, 1, 1, 2, port)))
                    .isInstanceOf(CommandException.class)
                    .hasMessageContaining("--cluster-port: " + port + " for node1 is in use by another program");
        }
    }

    @Test
    void overlappingPortsAreReported() {
        assertThatThrownBy(() -> Preflight.checkPorts(ClusterPlan.nodes(directory, 3, 21_600, 21_602, 21_610)))
                .hasMessageContaining(
                        "--client-port: 21602 for node3 conflicts with --admin-port: 21602 for node1 (expected: ports");
    }

    @Test
    void directoryThatCannotBeCreatedIsReported() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));

        assertThatThrownBy(() -> Preflight.checkWritable(file.resolve("cluster")))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("--dir: " + file.resolve("cluster") + " (expected: a writable directory");
    }

    @Test
    void existingNodeDirectoriesAreCounted() throws IOException {
        assertThat(Preflight.countNodes(directory)).isZero();
        Files.createDirectory(directory.resolve("node1"));
        Files.createDirectory(directory.resolve("node2"));
        assertThat(Preflight.countNodes(directory)).isEqualTo(2);
    }
}
