package io.shareddb.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.testing.LogCheck;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.SameThreadExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpServerTest {
    /** Exceeds the server's connection limit. */
    private static final int IDLE_CLIENTS = 610;

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void idleConnectionsDoNotLockOutANewClient(int withheldBodyBytes) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        List<Socket> clients = new ArrayList<>();
        try (HttpServer server = HttpServer.start(
                new InetSocketAddress(loopback, 0), exchange -> JsonResponses.sendJson(exchange, 200, "ok"))) {
            for (int i = 0; i < IDLE_CLIENTS; i++) {
                Socket client = new Socket(loopback, server.address().getPort());
                clients.add(client);
                if (withheldBodyBytes > 0 || i % 2 == 1) {
                    assertResponds(client, withheldBodyBytes);
                }
            }
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 204, 304})
    @Timeout(60)
    void lastResponseOfAConnectionAnnouncesItsEnd(int status) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (HttpServer server = HttpServer.start(
                        new InetSocketAddress(loopback, 0),
                        exchange -> exchange.setPersistent(false).setStatusCode(status));
                Socket client = new Socket(loopback, server.address().getPort())) {
            sendHeaders(client, 0);

            assertThat(client.getInputStream().readAllBytes()).asString().containsOnlyOnce("Connection: close");
        }
    }

    @Test
    @Timeout(60)
    void secondCloseReturns() {
        HttpServer server =
                HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), exchange -> {});
        server.close();
        server.close();
    }

    @Test
    @Timeout(60)
    void closingBeforeTheNextRequestOfAConnectionLogsNoError() throws IOException, InterruptedException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        Semaphore arrived = new Semaphore(0);
        Semaphore proceed = new Semaphore(0);
        try (HttpServer server = HttpServer.start(new InetSocketAddress(loopback, 0), exchange -> {
                    arrived.release();
                    proceed.acquire();
                });
                Socket client = new Socket(loopback, server.address().getPort())) {
            String request = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n";
            client.getOutputStream().write(request.repeat(2).getBytes(StandardCharsets.US_ASCII));
            arrived.acquire();

            assertThat(errorsOfClosing(server, proceed)).isEmpty();
        }
    }

    /** Closes the server while its handler waits for {@code proceed}, and returns the logged errors. */
    private static List<String> errorsOfClosing(HttpServer server, Semaphore proceed) {
        return LogCheck.errorsDuring(() -> {
            Thread closer = new Thread(server::close);
            closer.start();
            while (closer.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            proceed.release();
            closer.join();
        });
    }

    @Test
    @Timeout(60)
    void closingDuringABurstOfConnectionsLogsNoError() throws IOException, InterruptedException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        Semaphore arrived = new Semaphore(0);
        Semaphore proceed = new Semaphore(0);
        try (HttpServer server = HttpServer.start(new InetSocketAddress(loopback, 0), exchange -> {
                    arrived.release();
                    proceed.acquire(); // This blocks the thread that also accepts connections.
                });
                Socket first = new Socket(loopback, server.address().getPort())) {
            sendHeaders(first, 0);
            arrived.acquire();
            try (Socket second = new Socket(loopback, server.address().getPort());
                    Socket third = new Socket(loopback, server.address().getPort())) {
                sendHeaders(second, 0);
                sendHeaders(third, 0);
                proceed.release(2);
                arrived.acquire(2);

                assertThat(errorsOfClosing(server, proceed)).isEmpty();
            }
        }
    }

    @Test
    void emptyResponsesToWithheldBodiesDoNotLockOutANewClient() throws IOException, InterruptedException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        List<Socket> clients = new ArrayList<>();
        Semaphore handled = new Semaphore(0);
        try (HttpServer server = HttpServer.start(new InetSocketAddress(loopback, 0), exchange -> {
            exchange.setStatusCode(304).endExchange();
            handled.release();
        })) {
            for (int i = 0; i < IDLE_CLIENTS; i++) {
                Socket client = new Socket(loopback, server.address().getPort());
                clients.add(client);
                sendHeaders(client, 100);
                assertThat(handled.tryAcquire(60, TimeUnit.SECONDS))
                        .as("client %d", i)
                        .isTrue();
            }
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    @Test
    void stalledAnonymousRequestsAreEvictedButAuthenticatedOnesAreNot() throws IOException, InterruptedException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        List<Socket> clients = new ArrayList<>();
        BlockingQueue<HttpServerExchange> stalled = new LinkedBlockingQueue<>();
        try (HttpServer server = HttpServer.start(
                new InetSocketAddress(loopback, 0),
                exchange -> exchange.dispatch(SameThreadExecutor.INSTANCE, () -> stalled.add(exchange)))) {
            HttpServerExchange authenticated = connect(server, clients, stalled);
            AnonymousConnections.exempt(authenticated);
            for (int i = 0; i < IDLE_CLIENTS; i++) {
                connect(server, clients, stalled);
            }
            assertThat(authenticated.getConnection().isOpen()).isTrue();
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    private static HttpServerExchange connect(
            HttpServer server, List<Socket> clients, BlockingQueue<HttpServerExchange> stalled)
            throws IOException, InterruptedException {
        Socket client =
                new Socket(server.address().getAddress(), server.address().getPort());
        clients.add(client);
        sendHeaders(client, 100);
        return Objects.requireNonNull(stalled.poll(60, TimeUnit.SECONDS), "the server accepts no more connections");
    }

    private static void sendHeaders(Socket client, int withheldBodyBytes) throws IOException {
        String request = "GET / HTTP/1.1\r\nHost: a\r\nContent-Length: " + withheldBodyBytes + "\r\n\r\n";
        client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    }

    private static void assertResponds(Socket client, int withheldBodyBytes) throws IOException {
        client.setSoTimeout(60_000); // This is shorter than the server's idle timeout.
        sendHeaders(client, withheldBodyBytes);
        assertThat(client.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
    }
}
