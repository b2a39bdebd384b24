package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A run of {@code ./shareddb up} on the directory and the ports of a test cluster. Not thread-safe. */
final class UpProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    /**
     * Overrides the operators' JVM flags, so that they spend less time on JIT compilation and report leaked buffers.
     */
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "_JAVA_OPTIONS",
            "-XX:TieredStopAtLevel=1 -Dio.netty.leakDetection.level=paranoid -Dio.netty.leakDetection.targetRecords=0");

    private final TestCluster cluster;
    private final Path output;
    private final Process process;

    /** Starts the command, and returns before the cluster is ready. */
    UpProcess(TestCluster cluster) throws IOException {
        this.cluster = cluster;
        this.output = Files.createTempFile(cluster.directory().resolveSibling("."), "up", ".out");
        this.process = Launcher.start(output, ENVIRONMENT, arguments(cluster.directory()));
        cluster.attach();
    }

    /** Returns the command line for the cluster's ports and {@code directory}. */
    List<String> arguments(Path directory) {
        TestNode first = cluster.node(0);
        List<String> arguments = new ArrayList<>(List.of(
                "up",
                "--dir=" + directory,
                "--password=" + cluster.password(),
                "--client-port=" + first.clientPort(),
                "--admin-port=" + first.adminPort(),
                "--cluster-port=" + first.clusterPort(),
                "--set=LEADER_TIMEOUT=10s"));
        String engine = first.environment().get(Setting.ENGINE_BINARY.name());
        if (engine != null) {
            arguments.add("--engine-binary=" + engine);
        }
        return arguments;
    }

    long pid() {
        return process.pid();
    }

    String output() {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the last line that the command prints after a start. */
    void awaitReady() {
        Poll.until(() -> "'shareddb up' is ready:\n" + output() + cluster.describe(), TIMEOUT, () -> {
            assertThat(process.isAlive())
                    .as("'shareddb up' is running:\n%s", output())
                    .isTrue();
            return output().contains("reset-password");
        });
        cluster.awaitHealthy();
    }

    /** Sends SIGTERM, waits for the command to exit, and asserts that it leaves no process behind. */
    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroy();
        try {
            Poll.until("'shareddb up' has stopped", TIMEOUT, () -> !process.isAlive());
        } catch (AssertionError e) {
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            throw e;
        }
        assertThat(children).as("the processes of 'shareddb up'").noneMatch(child -> Processes.isAlive(child.pid()));
        assertThat(output())
                .as("the output of 'shareddb up' has no stack trace")
                .doesNotContain("\n\tat ");
    }
}
