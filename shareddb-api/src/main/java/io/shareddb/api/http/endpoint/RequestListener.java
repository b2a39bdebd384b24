package io.shareddb.api.http.endpoint;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import org.jspecify.annotations.Nullable;

/**
 * Observes each request from an admitted caller, and each request with invalid credentials. Thread-safe; may block
 * briefly.
 */
@FunctionalInterface
public interface RequestListener {
    /**
     * Reports that a request was executed or rejected. This method runs before the response is sent.
     *
     * @param client the display name of the client program
     * @param request the method and path
     * @param body the request body; empty if there is none
     * @param problem the reason why the request failed, or null if it succeeded
     */
    void onRequestHandled(
            Caller caller, String client, Endpoint endpoint, String request, byte[] body, @Nullable Problem problem);
}
