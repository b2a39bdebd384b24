package io.shareddb.api.http.endpoint;

/** Selects the node that handles a request. {@link EndpointHandler} forwards the request to that node. */
public enum Routing {
    /** The node that receives the request. */
    LOCAL,
    /** The leader. */
    LEADER,
    /** The node whose id or name is in the path parameter {@code {node}}. */
    NODE,
    /**
     * The node that receives the request from another node. The admin port and the OpenAPI document omit the endpoint.
     */
    INTERNAL
}
