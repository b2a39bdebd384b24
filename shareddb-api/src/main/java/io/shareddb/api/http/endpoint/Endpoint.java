package io.shareddb.api.http.endpoint;

import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;

/**
 * An HTTP method and path, with its handler.
 *
 * @param method {@code GET}, {@code POST}, {@code PUT}, {@code PATCH} or {@code DELETE}
 * @param path the path template with parameters in braces, for example {@code /v1/nodes/{node}/drain}
 * @param scope the scope that the caller needs
 * @param routing selects the node that handles the request
 * @param handler runs on a thread that may block
 */
public record Endpoint(String method, String path, Scope scope, Routing routing, Handler handler) {
    /** Handles a request. Throws {@link ProblemException} for errors that the caller can act on. */
    @FunctionalInterface
    public interface Handler {
        Response handle(Request request) throws Exception;
    }

    /** A handler that streams an upload of any length. It runs on the node that receives the request. */
    @FunctionalInterface
    public interface UploadHandler extends Handler {}

    /** Creates an endpoint that is handled by the node that receives the request. */
    public static Endpoint of(String method, String path, Scope scope, Handler handler) {
        return new Endpoint(method, path, scope, Routing.LOCAL, handler);
    }

    /** Creates a {@code GET} endpoint that is handled by the node that receives the request. */
    public static Endpoint get(String path, Scope scope, Handler handler) {
        return of("GET", path, scope, handler);
    }

    /** Creates a {@code POST} endpoint that is handled by the node that receives the request. */
    public static Endpoint post(String path, Scope scope, Handler handler) {
        return of("POST", path, scope, handler);
    }

    /** Creates a {@code DELETE} endpoint that is handled by the node that receives the request. */
    public static Endpoint delete(String path, Scope scope, Handler handler) {
        return of("DELETE", path, scope, handler);
    }

    /** Returns a copy of this endpoint with the given routing. */
    public Endpoint routedTo(Routing newRouting) {
        return new Endpoint(method, path, scope, newRouting, handler);
    }

    /** Returns whether the HTTP method may change state, which applies to all methods except {@code GET}. */
    public boolean isMutating() {
        return !method.equals("GET");
    }

    /** Returns whether only other nodes can call this endpoint. */
    public boolean isInternal() {
        return routing == Routing.INTERNAL;
    }

    /** Returns a copy of this endpoint with the given handler. */
    public Endpoint withHandler(Handler newHandler) {
        return new Endpoint(method, path, scope, routing, newHandler);
    }

    /** Selects the node that handles a request. {@link EndpointHandler} forwards the request to that node. */
    public enum Routing {
        /** The node that receives the request. */
        LOCAL,
        /** The leader. */
        LEADER,
        /** The node whose id or name is in the path parameter {@code {node}}. */
        NODE,
        /**
         * The node that receives the request from another node. The admin port and the OpenAPI document omit the
         * endpoint.
         */
        INTERNAL
    }
}
