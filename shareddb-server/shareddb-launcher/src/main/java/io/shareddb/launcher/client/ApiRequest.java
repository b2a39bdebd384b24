package io.shareddb.launcher.client;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request to the API.
 *
 * @param method of HTTP
 * @param path with its query, for example {@code /v1/nodes/node2/drain?dryRun=true}
 * @param body becomes JSON, unless it is a {@code BodyPublisher}; null for none
 * @param headers beyond those of each request
 * @param limit until the answer begins
 */
public record ApiRequest(
        String method, String path, @Nullable Object body, Map<String, String> headers, Duration limit) {
    private static final Map<String, String> JSON = Map.of("Accept", "application/json");
    private static final Duration READ = Duration.ofSeconds(10);
    private static final Duration CHANGE = Duration.ofSeconds(40); // servers wait for 30

    public ApiRequest {
        headers = Map.copyOf(headers);
    }

    public static ApiRequest get(String path) {
        return new ApiRequest("GET", path, null, JSON, READ);
    }

    /** A change. {@code body}: null for none. */
    public static ApiRequest change(String method, String path, @Nullable Object body) {
        return new ApiRequest(method, path, body, JSON, CHANGE);
    }

    /** The same with a parameter more; nothing is added for null. */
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

    /** The same with that header. */
    public ApiRequest header(String name, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(name, value);
        return new ApiRequest(method, path, body, all, limit);
    }

    /** The same for an answer of another kind than JSON. */
    public ApiRequest accepting(String mediaType) {
        return header("Accept", mediaType);
    }

    public ApiRequest within(Duration duration) {
        return new ApiRequest(method, path, body, headers, duration);
    }

    /** Whether it can be sent to another node after this one may have got it. */
    boolean repeatable() {
        return method.equals("GET");
    }

    /** {@code text} as one segment of a path or one value of a query. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
