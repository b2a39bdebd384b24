package io.shareddb.api.http.endpoint;

import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;

/**
 * One method of one path.
 *
 * @param method {@code GET}, {@code POST}, {@code PUT}, {@code PATCH} or {@code DELETE}
 * @param path with parameters in braces, for example {@code /v1/nodes/{node}/drain}
 * @param scope what the caller needs
 * @param place which node answers
 * @param handler called on a thread that may block
 */
public record Endpoint(String method, String path, Scope scope, Place place, Handler handler) {
    /** Answers; {@link ProblemException} for errors that callers can do something about. */
    @FunctionalInterface
    public interface Handler {
        Response handle(Request request) throws Exception;
    }

    /** A handler that reads a file of any length as it arrives, on the node that is asked. */
    @FunctionalInterface
    public interface UploadHandler extends Handler {}

    /** One that whichever node is asked answers. */
    public static Endpoint of(String method, String path, Scope scope, Handler handler) {
        return new Endpoint(method, path, scope, Place.HERE, handler);
    }

    /** The same, answered elsewhere. */
    public Endpoint at(Place where) {
        return new Endpoint(method, path, scope, where, handler);
    }

    /** Whether its method is one that may change something. */
    public boolean changes() {
        return !method.equals("GET");
    }

    /** Whether only other nodes can call this endpoint. */
    public boolean internal() {
        return place == Place.INTERNAL;
    }

    /** The same with another handler. */
    public Endpoint handledBy(Handler other) {
        return new Endpoint(method, path, scope, place, other);
    }
}
