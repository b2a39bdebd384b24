package io.shareddb.api.admin.remote;

import io.shareddb.api.admin.Caller;
import java.util.Map;

/**
 * A request of the management API on its way from one node to another, which has checked who sends it.
 *
 * @param method of the original request
 * @param path of the original request, encoded
 * @param query its parameters, decoded
 * @param caller who sent it
 * @param body its body; empty for none
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares or keeps it
public record ForwardedRequest(String method, String path, Map<String, String> query, Caller caller, byte[] body) {
    /** The query parameter that carries the {@code Range} header. */
    public static final String RANGE = "Range";

    public ForwardedRequest {
        query = Map.copyOf(query);
    }

    /** A question of this node itself, with {@code caller}'s rights. */
    public static ForwardedRequest get(String path, Map<String, String> query, Caller caller) {
        return new ForwardedRequest("GET", path, query, caller, new byte[0]);
    }
}
