package io.shareddb.api.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import java.io.IOException;

/** Writes and parses the JSON of the API. Stateless. */
public final class Json {
    private Json() {}

    /** Returns {@code value} as JSON in UTF-8. */
    public static byte[] toBytes(Object value) {
        try {
            return ClusterJson.mapper().writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw notWritable(value, e);
        }
    }

    /** Returns {@code value} as JSON. */
    public static String toText(Object value) {
        try {
            return ClusterJson.mapper().writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw notWritable(value, e);
        }
    }

    private static IllegalStateException notWritable(Object value, JsonProcessingException cause) {
        return new IllegalStateException("cannot write " + value.getClass().getSimpleName() + " as JSON", cause);
    }

    /**
     * Parses the body of a request.
     *
     * @throws ProblemException if the body is not a valid {@code type}
     */
    public static <T> T parseRequest(byte[] body, Class<T> type) {
        T request;
        try {
            request = ClusterJson.mapper().readValue(body, type);
        } catch (IOException e) {
            throw new ProblemException(
                    Problem.badRequest("the request body is not a JSON object with the expected fields"));
        }
        if (request == null) {
            throw new ProblemException(Problem.badRequest("the request body is null (expected: a JSON object)"));
        }
        return request;
    }
}
