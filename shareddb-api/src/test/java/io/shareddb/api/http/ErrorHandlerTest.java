package io.shareddb.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.undertow.server.HttpHandler;
import io.undertow.server.handlers.BlockingHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Checks which failures of a request are logged as errors. */
class ErrorHandlerTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(ErrorHandler.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final CountDownLatch handled = new CountDownLatch(1);

    @BeforeEach
    void recordLog() {
        logged.start();
        logger.addAppender(logged);
    }

    @AfterEach
    void stopRecording() {
        logger.detachAppender(logged);
    }

    @Test
    void disconnectDuringTheResponseIsNotLoggedAsAnError() throws Exception {
        try (HttpServer server = serve(exchange -> {
            while (true) {
                exchange.getOutputStream().write(new byte[1 << 16]);
            }
        })) {
            try (Socket client = request(server)) {
                assertThat(client.getInputStream().read()).isEqualTo('H');
            }
            handled.await();
        }
        assertThat(logged.list).noneMatch(event -> event.getLevel() == Level.ERROR);
    }

    @Test
    void handlerFailureIsLoggedAsAnError() throws Exception {
        try (HttpServer server = serve(exchange -> {
                    throw new IOException("the disk failed");
                });
                Socket client = request(server)) {
            assertThat(client.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 500");
            handled.await();
        }
        assertThat(logged.list).anyMatch(event -> event.getLevel() == Level.ERROR);
    }

    @Test
    void failureDuringShutdownReportsAnUnknownOutcome() throws Exception {
        CompletableFuture<ExecutorService> worker = new CompletableFuture<>();
        // The handler occupies the I/O thread, which therefore cannot close the connection before the response.
        try (HttpServer server =
                        HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), exchange -> {
                            exchange.getConnection().getWorker().shutdown();
                            worker.complete(exchange.getConnection().getWorker());
                            throw new IllegalStateException("the engine has stopped");
                        });
                Socket client = request(server)) {
            assertThat(worker.get().awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            assertThat(client.getInputStream().readAllBytes())
                    .asString(StandardCharsets.UTF_8)
                    .startsWith("HTTP/1.1 503")
                    .contains("the outcome of the request is unknown");
        }
        assertThat(logged.list).noneMatch(event -> event.getLevel() == Level.ERROR);
    }

    private HttpServer serve(HttpHandler handler) {
        return HttpServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), new BlockingHandler(exchange -> {
                    new ErrorHandler(handler).handleRequest(exchange);
                    handled.countDown();
                }));
    }

    private static Socket request(HttpServer server) throws IOException {
        Socket client =
                new Socket(server.address().getAddress(), server.address().getPort());
        client.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return client;
    }
}
