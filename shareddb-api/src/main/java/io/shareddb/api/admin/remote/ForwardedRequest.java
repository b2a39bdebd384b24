package io.shareddb.api.admin.remote;

import io.shareddb.engine.admin.Caller;
import java.util.Map;

/**
 * An API request that one node forwards to another. The forwarding node has already authenticated the caller.
 *
 * @param method the HTTP method of the original request
 * @param path the URL-encoded path of the original request
 * @param query the decoded query parameters
 * @param caller the authenticated caller
 * @param body the request body; empty if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared or retained.
public record ForwardedRequest(String method, String path, Map<String, String> query, Caller caller, byte[] body) {
    /** The query parameter that carries the {@code Range} header. */
    public static final String RANGE = "Range";

    /** The query parameter that restricts a request to the receiving node's own data. */
    public static final String LOCAL_ONLY = "here";

    public ForwardedRequest {
        query = Map.copyOf(query);
    }

    /** Creates a GET request that originates on this node and runs with the permissions of {@code caller}. */
    public static ForwardedRequest get(String path, Map<String, String> query, Caller caller) {
        return new ForwardedRequest("GET", path, query, caller, new byte[0]);
    }
}
