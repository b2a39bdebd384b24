package io.shareddb.launcher.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.shareddb.api.admin.access.LocalClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** Calls the API of a cluster, and tries the next node if one is unreachable. The client never repeats a change that
 * a node may have received. Thread-safe. */
public final class ManagementClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /** The JSON mapper. Reads floating-point numbers as {@code BigDecimal}, so that the output is never rounded. */
    public static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES) // 10.0 would otherwise print as 1E+1.
            .build();

    private final List<NodeAddress> nodes;
    private final HttpClient http;
    private volatile int preferredIndex; // The index of the node that responded last.

    /**
     * Creates a client, which connects at the first request.
     *
     * @param nodes the nodes in the order in which they are tried; must not be empty
     * @param tls the TLS context, or empty to use the trust store of the JVM
     */
    public ManagementClient(List<NodeAddress> nodes, Optional<SSLContext> tls) {
        this.nodes = List.copyOf(nodes);
        HttpClient.Builder builder =
                HttpClient.newBuilder().connectTimeout(CONNECT_TIMEOUT).version(HttpClient.Version.HTTP_1_1);
        tls.ifPresent(builder::sslContext);
        http = builder.build();
    }

    /**
     * Sends {@code request} and parses the response as JSON.
     *
     * @return the response body, or a {@code MissingNode} if the body is empty
     * @throws ApiException if the node responds with an error
     * @throws UnreachableException if no node responds, or the response is not JSON
     */
    public JsonNode call(ApiRequest request) throws InterruptedException {
        HttpResponse<String> response = send(request, BodyHandlers.ofString(StandardCharsets.UTF_8));
        if (response.statusCode() >= 300) {
            throw ApiException.of(response.statusCode(), response.body());
        }
        try {
            return JSON.readTree(response.body());
        } catch (JsonProcessingException e) {
            throw new UnreachableException(
                    nodes.get(preferredIndex)
                            + " did not respond with JSON (expected: the ADMIN_PORT of a Shared DB node)",
                    true);
        }
    }

    /**
     * Sends {@code request} and returns the response body as a stream, which the caller must close.
     *
     * @throws ApiException if the node responds with an error
     * @throws UnreachableException if no node responds
     */
    public InputStream stream(ApiRequest request) throws InterruptedException, IOException {
        HttpResponse<InputStream> response = send(request, BodyHandlers.ofInputStream());
        if (response.statusCode() >= 300) {
            try (InputStream body = response.body()) {
                throw ApiException.of(response.statusCode(), new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return response.body();
    }

    /** Makes the next request start with the next node in the list. */
    void preferNextNode() {
        int failedIndex = preferredIndex;
        preferredIndex = (failedIndex + 1) % nodes.size();
    }

    private <T> HttpResponse<T> send(ApiRequest request, HttpResponse.BodyHandler<T> handler)
            throws InterruptedException {
        StringJoiner errors = new StringJoiner(System.lineSeparator());
        int startIndex = preferredIndex;
        for (int attempt = 0; attempt < nodes.size(); attempt++) {
            int index = (startIndex + attempt) % nodes.size();
            NodeAddress node = nodes.get(index);
            try {
                HttpResponse<T> response = LocalClient.send(http, toHttp(request, node), handler);
                preferredIndex = index;
                return response;
            } catch (IOException e) {
                errors.add(ConnectionErrors.describe(node, request, e));
                if (!request.isRetryable() && mayHaveArrived(e)) {
                    throw new UnreachableException(errors + " The change may still take effect.", true);
                }
            }
        }
        throw new UnreachableException(errors.toString(), false);
    }

    private static boolean mayHaveArrived(IOException failure) {
        return !(failure instanceof ConnectException
                || failure instanceof HttpConnectTimeoutException
                || failure instanceof SSLException);
    }

    private static HttpRequest toHttp(ApiRequest request, NodeAddress node) {
        HttpRequest.Builder http =
                HttpRequest.newBuilder(URI.create(node.url() + request.path())).timeout(request.timeout());
        request.headers().forEach(http::header);
        if (!node.authorization().isEmpty()) {
            http.header("Authorization", node.authorization());
        }
        if (request.body() == null) {
            return http.method(request.method(), BodyPublishers.noBody()).build();
        }
        if (request.body() instanceof HttpRequest.BodyPublisher file) {
            return http.header("Content-Type", "application/octet-stream")
                    .method(request.method(), file)
                    .build();
        }
        try {
            return http.header("Content-Type", "application/json")
                    .method(request.method(), BodyPublishers.ofByteArray(JSON.writeValueAsBytes(request.body())))
                    .build();
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(request.path() + ": cannot write the body as JSON", e);
        }
    }
}
