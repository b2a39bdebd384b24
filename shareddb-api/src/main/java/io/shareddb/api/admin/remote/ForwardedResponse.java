package io.shareddb.api.admin.remote;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.cluster.member.ClusterJson;
import java.io.IOException;
import java.util.Map;

/**
 * What another node answered.
 *
 * @param status the HTTP status
 * @param mediaType of {@code body}
 * @param body at most some megabytes
 * @param headers beside {@code Content-Type}
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares or keeps it
public record ForwardedResponse(int status, String mediaType, byte[] body, Map<String, String> headers) {
    public ForwardedResponse {
        headers = Map.copyOf(headers);
    }

    /** The body as JSON. */
    public JsonNode json() throws IOException {
        return ClusterJson.mapper().readTree(body);
    }
}
