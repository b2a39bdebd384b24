package io.shareddb.launcher.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;

/** Thrown when a node responds with an error. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final String code;

    private ApiException(int status, String code, String message) {
        super(message);
        this.status = status;
        this.code = code;
    }

    /**
     * Parses {@code body} as problem details (RFC 9457). If the body has another format, the exception reports only the
     * HTTP status.
     */
    static ApiException of(int status, String body) {
        JsonNode problem;
        try {
            problem = JsonMapper.builder().build().readTree(body);
        } catch (JsonProcessingException e) {
            // The response came from another kind of server, or from a proxy in front of the node.

            return new ApiException(status, "", "HTTP " + status);
        }
        String title = problem.path("title").asText();
        String detail = problem.path("detail").asText();
        String message = detail.isEmpty() ? title : title.isEmpty() ? detail : title + ": " + detail;
        String remedy = problem.path("remedy").asText("");
        return new ApiException(
                status,
                problem.path("code").asText(),
                (message.isEmpty() ? "HTTP " + status : message)
                        + (remedy.isEmpty() ? "" : (message.endsWith(".") ? " " : ". ") + remedy));
    }

    /** Returns the HTTP status code. */
    public int status() {
        return status;
    }

    /** Returns the stable error code, such as {@code no-such-node}, or an empty string. */
    public String code() {
        return code;
    }
}
