package io.shareddb.launcher.client;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable request to the management API.
 *
 * @param method the HTTP method
 * @param path the path and query, for example {@code /v1/nodes/node2/drain?dryRun=true}
 * @param body a {@code BodyPublisher}, an object to serialize as JSON, or null for no body
 * @param headers the headers to send in addition to those that the client adds
 * @param timeout the maximum time to wait for the start of the response
 */
public record ApiRequest(
        String method, String path, @Nullable Object body, Map<String, String> headers, Duration timeout) {
    private static final Map<String, String> ACCEPT_JSON = Map.of("Accept", "application/json");
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(40); // The server waits for up to 30 seconds.

    public ApiRequest {
        headers = Map.copyOf(headers);
    }

    public static ApiRequest get(String path) {
        return new ApiRequest("GET", path, null, ACCEPT_JSON, READ_TIMEOUT);
    }

    /**
     * Creates a request that modifies state.
     *
     * @param body the request body, or null for none
     */
    public static ApiRequest change(String method, String path, @Nullable Object body) {
        return new ApiRequest(method, path, body, ACCEPT_JSON, CHANGE_TIMEOUT);
    }

    /** Returns a copy with an additional query parameter, or this request if {@code value} is null. */
    public ApiRequest withParameter(String name, @Nullable Object value) {
        if (value == null) {
            return this;
        }
        String parameter = (path.contains("?") ? "&" : "?") + name + "=" + encode(String.valueOf(value));
        return new ApiRequest(method, path + parameter, body, headers, timeout);
    }

    /** Returns a copy with the given header set. */
    public ApiRequest withHeader(String name, String value) {
        Map<String, String> merged = new HashMap<>(headers);
        merged.put(name, value);
        return new ApiRequest(method, path, body, merged, timeout);
    }

    /** Returns a copy that accepts {@code mediaType} instead of JSON. */
    public ApiRequest accepting(String mediaType) {
        return withHeader("Accept", mediaType);
    }

    public ApiRequest withTimeout(Duration duration) {
        return new ApiRequest(method, path, body, headers, duration);
    }

    /** Returns whether the request can be retried on another node even if the first node may have received it. */
    boolean isRetryable() {
        return method.equals("GET");
    }

    /** Percent-encodes {@code text} for use as a path segment or a query value. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
