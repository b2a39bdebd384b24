package io.shareddb.api.admin.remote;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.cluster.member.ClusterJson;
import java.io.IOException;
import java.util.Map;

/**
 * A peer's response to a forwarded request.
 *
 * @param status the HTTP status
 * @param mediaType the media type of {@code body}
 * @param body the response body, at most a few megabytes
 * @param headers the headers other than {@code Content-Type}
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared or retained.
public record ForwardedResponse(int status, String mediaType, byte[] body, Map<String, String> headers) {
    public ForwardedResponse {
        headers = Map.copyOf(headers);
    }

    /** Parses the body as JSON. */
    public JsonNode json() throws IOException {
        return ClusterJson.mapper().readTree(body);
    }
}
