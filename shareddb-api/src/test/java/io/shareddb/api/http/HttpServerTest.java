package io.shareddb.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpServerTest {
    /** More than the server accepts at once. */
    private static final int IDLE_CLIENTS = 610;

    @Test
    void idleConnectionsDoNotLockOutANewClient() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        List<Socket> clients = new ArrayList<>();
        try (HttpServer server = HttpServer.start(new InetSocketAddress(loopback, 0), exchange -> {})) {
            for (int i = 0; i < IDLE_CLIENTS; i++) {
                Socket client = new Socket(loopback, server.address().getPort());
                clients.add(client);
                if (i % 2 == 1) {
                    assertAnswered(client);
                }
            }
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    private static void assertAnswered(Socket client) throws IOException {
        client.setSoTimeout(60_000); // shorter than the server's own limit for idle connections
        client.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(client.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
    }
}
