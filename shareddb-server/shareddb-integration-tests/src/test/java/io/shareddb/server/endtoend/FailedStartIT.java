package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.SharedDbNode;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a program that embeds a node can retry after a failed start. */
@Tag(Tags.MARIADB)
class FailedStartIT {
    @TempDir
    Path directory;

    private final int port = FreePorts.allocate(3);

    private SharedDbNode start() throws IOException {
        return SharedDbNode.builder()
                .dataDirectory(directory.resolve("node"))
                .password("secret")
                .ports(port, port + 1, port + 2)
                .set(Setting.NODE_NAME, "again")
                .start();
    }

    @Test
    void nodeStartsInTheSameProcessAfterFailedStarts() throws Exception {
        Path node = Files.createDirectories(directory.resolve("node"));
        Set<Thread> before = nodeThreads();
        for (int occupiedPort = port; occupiedPort < port + 3; occupiedPort++) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), occupiedPort));
                assertThatThrownBy(this::start)
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining(":" + occupiedPort);
            }
        }
        for (String folder : List.of("log", "history")) { // A regular file blocks each directory in turn.
            Files.createFile(node.resolve(folder));
            try (SharedDbNode failing = start()) {
                assertThat(failing.failure().toCompletableFuture().get(1, TimeUnit.MINUTES))
                        .hasMessageContaining(folder);
            }
            Files.delete(node.resolve(folder));
        }
        Poll.until("no thread is left", Duration.ofSeconds(20), () -> {
            Set<Thread> leaked = nodeThreads();
            leaked.removeAll(before);
            return leaked.isEmpty();
        });
        try (SharedDbNode healthy = start()) {
            healthy.awaitReady(Duration.ofMinutes(2));
            assertThat(healthy.role()).isEqualTo(SharedDbNode.Role.LEADER);
        }
    }

    /** Returns the threads that belong to the logs, ports, engines and roles of nodes. */
    private static Set<Thread> nodeThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("(again|shareddb|proxy|XNIO|administration).*"))
                .collect(Collectors.toCollection(HashSet::new));
    }
}
