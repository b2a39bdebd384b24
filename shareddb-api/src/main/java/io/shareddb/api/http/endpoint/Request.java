package io.shareddb.api.http.endpoint;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.http.Operations;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.protocol.auth.Digests;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a handler is asked. One thread.
 *
 * @param caller who asks
 * @param path parameters of the path, as they stand in it
 * @param query parameters behind the question mark, decoded; the first of each name
 * @param accept media types that the client takes, as it says; empty for any
 * @param body as it comes; empty for none, bounded by the server
 * @param client tells when the client hangs up
 */
public record Request(
        Caller caller,
        Map<String, String> path,
        Map<String, String> query,
        String accept,
        InputStream body,
        Client client) {
    /** The client while it waits for an answer. */
    @FunctionalInterface
    public interface Client {
        /** One that does not hang up, or of which nobody hears. */
        Client PATIENT = task -> () -> {};

        /**
         * Executes {@code task} if the client hangs up, on a thread that may block.
         *
         * @return ends this; to be called before anything is sent
         */
        Runnable onHangUp(Runnable task);
    }

    /** Name of the header. */
    public static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    /** Name of the header, which reaches handlers of {@code GET} as a parameter. */
    public static final String RANGE = ForwardedRequest.RANGE;

    /** Name of the header that resumes server-sent events; it reaches handlers as a parameter of that name. */
    public static final String LAST_EVENT_ID = "Last-Event-ID";

    public Request {
        path = Map.copyOf(path);
        query = Map.copyOf(query);
    }

    /** From a client of which nobody hears when it hangs up. */
    public Request(
            Caller caller, Map<String, String> path, Map<String, String> query, String accept, InputStream body) {
        this(caller, path, query, accept, body, Client.PATIENT);
    }

    /** From a client that takes any media type. */
    public Request(Caller caller, Map<String, String> path, Map<String, String> query, InputStream body) {
        this(caller, path, query, "", body, Client.PATIENT);
    }

    /** A parameter of the path, which the endpoint's template names. */
    public String path(String name) {
        return decoded(encodedPath(name));
    }

    /** Without the escapes of an address; ends the request if they make no sense. */
    public static String decoded(String value) {
        try {
            return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new ProblemException(Problem.badRequest(value + ": " + e.getMessage()));
        }
    }

    /** A parameter of the path as it stands there, for those that consist of several parts. */
    public String encodedPath(String name) {
        String value = path.get(name);
        if (value == null) {
            throw new IllegalArgumentException(name + " (expected: one of " + path.keySet() + ")");
        }
        return value;
    }

    /** Empty if it is absent or empty. */
    public Optional<String> query(String name) {
        return Optional.ofNullable(query.get(name)).filter(value -> !value.isEmpty());
    }

    /** A whole number; ends the request if it is none or out of range. */
    public int query(String name, int otherwise, int least, int most) {
        Optional<String> text = query(name);
        if (text.isEmpty()) {
            return otherwise;
        }
        try {
            int value = Integer.parseInt(text.get());
            if (value >= least && value <= most) {
                return value;
            }
        } catch (NumberFormatException e) {
            // told below
        }
        throw new ProblemException(
                Problem.badRequest(name + ": " + text.get() + " (expected: " + least + " to " + most + ")"));
    }

    /** {@code ?dryRun=true}: says what would happen, and changes nothing. */
    public boolean dryRun() {
        return flag("dryRun");
    }

    /**
     * The header {@code Idempotency-Key}, which reaches handlers as a parameter of that name: what was asked for with
     * it must not happen again.
     */
    public Optional<String> idempotencyKey() {
        return query(IDEMPOTENCY_KEY);
    }

    public boolean flag(String name) {
        String value = query.getOrDefault(name, "false");
        return switch (value) {
            case "true" -> true;
            case "false" -> false;
            default ->
                throw new ProblemException(Problem.badRequest(name + ": " + value + " (expected: true or false)"));
        };
    }

    /** The body as JSON of {@code type}; ends the request if it is none. */
    public <T> T body(Class<T> type) {
        return Operations.read(bytes(), type);
    }

    /** The body as a JSON object; one without fields if there is no body. */
    public JsonNode json() {
        byte[] bytes = bytes();
        return bytes.length == 0 ? ClusterJson.mapper().createObjectNode() : Operations.read(bytes, JsonNode.class);
    }

    /** The same request with a body that can be read again. */
    public Request withBody(byte[] bytes) {
        return new Request(caller, path, query, accept, new BufferedBody(bytes), client);
    }

    /**
     * Returns a hash of the parameters and the body, which tells two requests with one idempotency key apart. The body
     * counts if it was set by {@link #withBody}, also after it was read.
     */
    public String fingerprint() {
        byte[] content = body instanceof BufferedBody buffered ? buffered.content() : new byte[0];
        return HexFormat.of()
                .formatHex(Digests.sha256(JsonBytes.of(List.of(new TreeMap<>(path), new TreeMap<>(query), content))));
    }

    private static final class BufferedBody extends ByteArrayInputStream {
        BufferedBody(byte[] content) {
            super(content);
        }

        byte[] content() {
            return buf;
        }
    }

    /** Reads the body, which is possible once. */
    public byte[] bytes() {
        try {
            return body.readAllBytes();
        } catch (IOException e) {
            throw new ProblemException(Problem.badRequest("cannot read the request body: " + e.getMessage()));
        }
    }
}
