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
 * @param limit the maximum time to wait for the start of the response
 */
public record ApiRequest(
        String method, String path, @Nullable Object body, Map<String, String> headers, Duration limit) {
    private static final Map<String, String> JSON = Map.of("Accept", "application/json");
    private static final Duration READ = Duration.ofSeconds(10);
    private static final Duration CHANGE = Duration.ofSeconds(40); // The server itself waits for up to 30 seconds.

    public ApiRequest {
        headers = Map.copyOf(headers);
    }

    public static ApiRequest get(String path) {
        return new ApiRequest("GET", path, null, JSON, READ);
    }

    /**
     * Creates a request that modifies state.
     *
     * @param body the request body, or null for none
     */
    public static ApiRequest change(String method, String path, @Nullable Object body) {
        return new ApiRequest(method, path, body, JSON, CHANGE);
    }

    /** Returns a copy with an additional query parameter, or this request if {@code value} is null. */
    public ApiRequest with(String name, @Nullable Object value) {
        return value == null
                ? this
                : new ApiRequest(
                        method,
                        path + (path.indexOf('?') < 0 ? '?' : '&') + name + '=' + encode(String.valueOf(value)),
                        body,
                        headers,
                        limit);
    }

    /** Returns a copy with the given header set. */
    public ApiRequest header(String name, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(name, value);
        return new ApiRequest(method, path, body, all, limit);
    }

    /** Returns a copy that accepts {@code mediaType} instead of JSON. */
    public ApiRequest accepting(String mediaType) {
        return header("Accept", mediaType);
    }

    public ApiRequest within(Duration duration) {
        return new ApiRequest(method, path, body, headers, duration);
    }

    /** Returns whether the request can be retried on another node even if the first node may have received it. */
    boolean repeatable() {
        return method.equals("GET");
    }

    /** Percent-encodes {@code text} for use as a path segment or a query value. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
