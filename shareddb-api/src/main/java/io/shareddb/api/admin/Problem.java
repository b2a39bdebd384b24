package io.shareddb.api.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import org.jspecify.annotations.Nullable;

/**
 * An error as HTTP tells it: {@code {"type": "urn:shareddb:no-such-node", "status": 404, "code": "no-such-node", …}}.
 *
 * @param status the HTTP status
 * @param code a name that programs can rely on, for example {@code no-such-node}
 * @param title the same for people, in one short sentence
 * @param detail what was tried, found and needed
 * @param remedy what to do about it; null where {@code detail} says it already
 * @see <a href="https://www.rfc-editor.org/rfc/rfc9457">RFC 9457</a>
 */
@JsonPropertyOrder({"type", "status", "code", "title", "detail", "remedy"})
public record Problem(
        int status,
        String code,
        String title,
        String detail,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String remedy) {
    public static final String MEDIA_TYPE = "application/problem+json";

    public Problem(int status, String code, String title, String detail) {
        this(status, code, title, detail, null);
    }

    /** The same as {@link #code}, in the form that the standard asks for. */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public String type() {
        return "urn:shareddb:" + code.replace(' ', '-');
    }

    /** The same with advice. */
    public Problem withRemedy(String advice) {
        return new Problem(status, code, title, detail, advice);
    }

    public static Problem notFound(String path) {
        return new Problem(404, "not-found", "Not found", "no resource exists at " + path);
    }

    public static Problem methodNotAllowed(String method, String path) {
        return new Problem(405, "method-not-allowed", "Method not allowed", path + " does not support " + method);
    }

    /** For a request that does not say on whose behalf it comes. */
    public static Problem unauthorized(String detail) {
        return new Problem(401, "unauthorized", "Login required", detail);
    }

    public static Problem forbidden(String detail) {
        return new Problem(403, "forbidden", "Forbidden", detail);
    }

    /** For a request whose {@code Host} is none of this server's names. */
    public static Problem misdirected(String detail) {
        return new Problem(421, "misdirected", "Misdirected request", detail);
    }

    public static Problem badRequest(String detail) {
        return new Problem(400, "bad-request", "Bad request", detail);
    }

    public static Problem conflict(String detail) {
        return new Problem(409, "conflict", "Conflict", detail);
    }

    /** For an {@code Idempotency-Key} that came with another request before. */
    public static Problem keyReused() {
        return new Problem(
                422,
                "key-reused",
                "The idempotency key belongs to another request",
                "the Idempotency-Key was used with another path or body",
                "Use a new key for each change.");
    }

    public static Problem tooLarge(String detail) {
        return new Problem(413, "too-large", "Too large", detail);
    }

    /** Only for a request of which nothing has run: it may be repeated with the same idempotency key. */
    public static Problem busy(String detail) {
        return new Problem(503, "busy", "Busy", detail);
    }

    public static Problem unavailable(String detail) {
        return new Problem(503, "unavailable", "Service unavailable", detail);
    }

    public static Problem internal(String detail) {
        return new Problem(500, "internal", "Internal error", detail);
    }
}
