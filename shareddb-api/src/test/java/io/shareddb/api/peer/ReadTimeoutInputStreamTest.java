package io.shareddb.api.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReadTimeoutInputStreamTest {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void close() {
        timer.shutdownNow();
    }

    @Test
    void passesDataThrough() throws IOException {
        try (ReadTimeoutInputStream in = new ReadTimeoutInputStream(
                new ByteArrayInputStream(new byte[] {1, -1, 3}), Duration.ofSeconds(5), timer)) {
            assertThat(in.read()).isEqualTo(1);
            assertThat(in.read()).isEqualTo(255);
            assertThat(in.readAllBytes()).containsExactly(3);
            assertThat(in.read()).isEqualTo(-1);
        }
    }

    @Test
    void stalledReadTimesOut() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket socket = new Socket(silent.getInetAddress(), silent.getLocalPort());
                ReadTimeoutInputStream in =
                        new ReadTimeoutInputStream(socket.getInputStream(), Duration.ofMillis(100), timer)) {
            assertThatThrownBy(in::read).isInstanceOf(IOException.class).hasMessageContaining("no data received");
        }
    }
}
