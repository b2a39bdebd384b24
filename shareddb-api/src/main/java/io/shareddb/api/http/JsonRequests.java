package io.shareddb.api.http;

import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import java.io.IOException;

/** Parses request bodies. Stateless. */
public final class JsonRequests {

    private JsonRequests() {}

    /**
     * Parses {@code body} as JSON.
     *
     * @throws ProblemException if the body is not a valid {@code type}
     */
    public static <T> T read(byte[] body, Class<T> type) {
        try {
            T request = ClusterJson.mapper().readValue(body, type);
            if (request != null) {
                return request;
            }
        } catch (IOException e) {
            throw new ProblemException(
                    Problem.badRequest("the request body is not a JSON object with the expected fields"));
        }
        throw new ProblemException(Problem.badRequest("the request body is null (expected: a JSON object)"));
    }
}
