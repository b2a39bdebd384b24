package io.shareddb.log.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailureTextTest {
    @Test
    void refusedConnectionIsNamed() throws IOException {
        try (Socket reserved = new Socket()) { // Reserves a port without listening on it.
            reserved.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0));
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + reserved.getLocalPort()))
                    .build();
            HttpClient client =
                    HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
            Throwable failure = catchThrowable(() -> client.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                    .join());
            assertThat(FailureText.of(failure)).isEqualToIgnoringCase("connection refused");
        }
    }

    @Test
    void unknownHostDiffersFromRefusedConnection() {
        Throwable failure = new ConnectException().initCause(new UnresolvedAddressException());
        assertThat(FailureText.of(new CompletionException(failure))).isEqualTo("unknown host name");
    }

    @Test
    void missingFileHasPathAndReason(@TempDir Path directory) {
        Path file = directory.resolve("missing");
        assertThat(FailureText.of(catchThrowable(() -> Files.readString(file))))
                .isEqualTo(file + ": no such file or directory");
    }

    @Test
    void wrappersAndClassNamesAreOmitted() {
        assertThat(FailureText.of(new CompletionException(new IOException("disk failed"))))
                .isEqualTo("disk failed");
        assertThat(FailureText.of(new CompletionException(new TimeoutException())))
                .isEqualTo("timed out");
    }
}
