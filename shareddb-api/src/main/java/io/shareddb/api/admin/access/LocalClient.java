package io.shareddb.api.admin.access;

import java.io.IOException;
import java.net.InetAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Sends requests to the management API of a node on this machine, and authenticates with the node's {@linkplain
 * LocalToken token file}. Stateless.
 */
public final class LocalClient {
    /**
     * The largest body that is sent before the token is known. A node closes the connection on a larger unauthenticated
     * upload, so such an upload is preceded by a probe request that locates the token file.
     */
    private static final int MAX_RETRYABLE_BODY_BYTES = 4096;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

    private LocalClient() {}

    /**
     * Sends a request like {@link HttpClient#send}. If the node requires authentication and names its token file, the
     * request is retried with that token. If the file cannot be read, this method returns the node's 401 response.
     */
    public static <T> HttpResponse<T> send(
            HttpClient http, HttpRequest request, HttpResponse.BodyHandler<T> bodyHandler)
            throws IOException, InterruptedException {
        if (request.bodyPublisher()
                        .filter(body -> body.contentLength() > MAX_RETRYABLE_BODY_BYTES)
                        .isPresent()
                && request.headers().firstValue("Authorization").isEmpty()) {
            HttpRequest probe = HttpRequest.newBuilder(request.uri().resolve("/v1/cluster"))
                    .timeout(PROBE_TIMEOUT)
                    .build();
            Optional<String> token = readToken(request, http.send(probe, HttpResponse.BodyHandlers.discarding()));
            return http.send(token.map(found -> withToken(request, found)).orElse(request), bodyHandler);
        }
        HttpResponse<T> response = http.send(request, bodyHandler);
        if (response.statusCode() != 401
                || request.headers().firstValue("Authorization").isPresent()) {
            return response;
        }
        Optional<String> token = readToken(request, response);
        if (token.isEmpty()) {
            return response;
        }
        return http.send(withToken(request, token.get()), bodyHandler);
    }

    private static HttpRequest withToken(HttpRequest request, String token) {
        return HttpRequest.newBuilder(request, (name, value) -> true)
                .header("Authorization", "Bearer " + token)
                .build();
    }

    private static Optional<String> readToken(HttpRequest request, HttpResponse<?> unauthorized) {
        try {
            Optional<Path> file = LocalToken.findTokenFile(unauthorized);
            return file.isPresent()
                            && InetAddress.getByName(request.uri().getHost()).isLoopbackAddress()
                    ? LocalToken.read(file.get(), request.uri())
                    : Optional.empty();
        } catch (IOException e) { // The file belongs to another user.
            return Optional.empty();
        }
    }
}
