package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.internal.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A network namespace without a route, in which one port is forwarded to a server outside. Two HAProxy processes relay
 * the bytes through a Unix domain socket. Needs root and Linux. Not thread-safe.
 */
final class NetworkNamespace implements AutoCloseable {
    /** The forwarded port on the namespace's own 127.0.0.1. */
    static final int PORT = 7017;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Path directory;
    private final List<Process> processes = new ArrayList<>();
    private long ownerPid;

    /** A started program, and the file with its standard output and standard error. */
    record Program(Process process, Path log) {
        String output() throws IOException {
            return Files.readString(log);
        }

        int awaitExit() throws IOException, InterruptedException {
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as(output())
                    .isTrue();
            return process.exitValue();
        }

        /** Waits for a successful exit, and returns the output. */
        String awaitSuccess() throws IOException, InterruptedException {
            assertThat(awaitExit()).as(output()).isZero();
            return output();
        }
    }

    /** Prepares a namespace whose programs work in {@code directory}. */
    NetworkNamespace(Path directory) {
        this.directory = directory;
    }

    /** Creates the namespace, and forwards {@link #PORT} to {@code server}, which has the form host:port. */
    void open(String server) throws IOException {
        configureRelay("outside.cfg", "unix@relay.sock", server);
        configureRelay("inside.cfg", "127.0.0.1:" + PORT, "unix@relay.sock");
        Program outside = spawn(List.of("haproxy", "-db", "-f", "outside.cfg"));
        Program inside =
                spawn(List.of("unshare", "--net", "sh", "-c", "ip link set lo up && exec haproxy -db -f inside.cfg"));
        ownerPid = inside.process().pid();
        try {
            Poll.until(
                    "the port is forwarded",
                    TIMEOUT,
                    () -> Files.exists(directory.resolve("relay.sock")) && reaches(PORT));
        } catch (AssertionError e) {
            throw new AssertionError(outside.output() + inside.output(), e);
        }
    }

    private void configureRelay(String file, String from, String to) throws IOException {
        Files.writeString(directory.resolve(file), """
            global
                nbthread 1
                maxconn 200
            listen relay
                timeout connect 10s
                timeout client 10m
                timeout server 10m
                bind %s
                server target %s
            """.formatted(from, to));
    }

    /** Returns whether a program in the namespace can connect to a port on 127.0.0.1. */
    boolean reaches(int port) throws IOException, InterruptedException {
        return start("bash", "-c", ": </dev/tcp/127.0.0.1/" + port).awaitExit() == 0;
    }

    /** Starts a program in the namespace. {@link #close} kills it if it still runs. */
    Program start(String... command) throws IOException {
        return spawn(Stream.concat(Stream.of("nsenter", "--net", "--target=" + ownerPid), Stream.of(command))
                .toList());
    }

    private Program spawn(List<String> command) throws IOException {
        Path log = directory.resolve(processes.size() + ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("HOME", directory.toString());
        Process process = builder.start();
        processes.add(process);
        return new Program(process, log);
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
