package io.shareddb.server.endtoend;

import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An rclone process that serves one bucket, and checks signatures of the keys "first" and "second". */
final class S3Server implements AutoCloseable {
    private final int port = FreePorts.allocate(1);
    private final Path bucket;
    private final Process process;

    S3Server(Path directory, String... options) throws IOException {
        bucket = Files.createDirectories(directory.resolve("s3/bucket"));
        List<String> command = new ArrayList<>(List.of("rclone", "serve", "s3", "--addr=127.0.0.1:" + port));
        command.addAll(List.of("--auth-key=first,first-secret", "--auth-key=second,second-secret"));
        command.addAll(List.of(options));
        command.add(directory.resolve("s3").toString());
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("s3.log").toFile())
                .start();
        try {
            Poll.until("rclone 1.65 or newer serves S3", Duration.ofSeconds(30), () -> {
                new Socket(InetAddress.getLoopbackAddress(), port).close();
                return true;
            });
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    int port() {
        return port;
    }

    Path bucket() {
        return bucket;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
