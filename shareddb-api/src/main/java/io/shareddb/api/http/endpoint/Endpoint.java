package io.shareddb.api.http.endpoint;

import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;

/**
 * An HTTP method and path, with its handler.
 *
 * @param method {@code GET}, {@code POST}, {@code PUT}, {@code PATCH} or {@code DELETE}
 * @param path the path template with parameters in braces, for example {@code /v1/nodes/{node}/drain}
 * @param scope the scope that the caller needs
 * @param place selects the node that handles the request
 * @param handler runs on a thread that may block
 */
public record Endpoint(String method, String path, Scope scope, Place place, Handler handler) {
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
        return new Endpoint(method, path, scope, Place.HERE, handler);
    }

    /** Returns a copy of this endpoint with the given routing. */
    public Endpoint at(Place where) {
        return new Endpoint(method, path, scope, where, handler);
    }

    /** Returns whether the HTTP method may change state, which applies to all methods except {@code GET}. */
    public boolean changes() {
        return !method.equals("GET");
    }

    /** Returns whether only other nodes can call this endpoint. */
    public boolean internal() {
        return place == Place.INTERNAL;
    }

    /** Returns a copy of this endpoint with the given handler. */
    public Endpoint handledBy(Handler other) {
        return new Endpoint(method, path, scope, place, other);
    }
}
