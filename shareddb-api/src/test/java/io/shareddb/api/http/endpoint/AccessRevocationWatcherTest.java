package io.shareddb.api.http.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.api.http.HttpServer;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.undertow.server.HttpHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AccessRevocationWatcherTest {
    @Test
    void streamEndsWhenItsCallerLosesTheScope() throws IOException {
        assertStreamEndsAtThirdCheck(exchange -> caller(Scope.READ));
    }

    @Test
    void streamEndsWhenItsCredentialsCannotBeChecked() throws IOException {
        assertStreamEndsAtThirdCheck(exchange -> {
            throw new ProblemException(Problem.unavailable("no engine"));
        });
    }

    private static Caller caller(Scope scope) {
        return new Caller("pager", scope, "127.0.0.1", null);
    }

    private static void assertStreamEndsAtThirdCheck(Authenticator thirdCheck) throws IOException {
        AtomicInteger checks = new AtomicInteger();
        Authenticator authenticator =
                exchange -> checks.incrementAndGet() < 3 ? caller(Scope.OPERATE) : thirdCheck.authenticate(exchange);
        HttpHandler endlessStream = exchange -> {
            var watcher = new AccessRevocationWatcher(exchange, authenticator, Scope.OPERATE, Duration.ofMillis(1));
            exchange.dispatch(watcher::start);
        };
        InetAddress host = InetAddress.getLoopbackAddress();
        try (HttpServer server = HttpServer.start(new InetSocketAddress(host, 0), endlessStream);
                Socket client = new Socket(host, server.address().getPort())) {
            client.setSoTimeout(60_000);
            client.getOutputStream().write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));

            assertThat(client.getInputStream().readAllBytes()).isEmpty();
            assertThat(checks).hasValue(3);
        }
    }
}
