package io.shareddb.api.http.endpoint;

/** Which node answers a request; {@link EndpointHandler} passes it on to that one. */
public enum Place {
    /** Whichever is asked. */
    HERE,
    /** The leader. */
    LEADER,
    /** The one that the path's {@code {node}} names, by id or name. */
    NODE,
    /** The node that another node sends the request to. The admin port and the OpenAPI document omit the endpoint. */
    INTERNAL
}
