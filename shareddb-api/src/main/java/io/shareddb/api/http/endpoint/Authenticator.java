package io.shareddb.api.http.endpoint;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.Scope;
import io.undertow.server.HttpServerExchange;
import java.util.Optional;

/** Identifies the caller of a request. Thread-safe. */
@FunctionalInterface
public interface Authenticator {
    /**
     * Returns the caller, with the scope {@link Scope#NONE} if the caller is anonymous. Runs on a thread that may
     * block.
     *
     * @throws io.shareddb.engine.admin.ProblemException if the credentials are invalid or the caller is denied all
     *     access
     */
    Caller authenticate(HttpServerExchange exchange);

    /** Returns a short display name of the client program. */
    default String clientName(HttpServerExchange exchange) {
        return "";
    }

    /** Returns the reason why {@link #authenticate} granted less than the request's credentials would, if it did. */
    default Optional<Problem> rejection(HttpServerExchange exchange) {
        return Optional.empty();
    }

    /** Returns the problem for an anonymous caller of an endpoint that requires a login. May set response headers. */
    default Problem challenge(HttpServerExchange exchange, Endpoint endpoint) {
        return Problem.unauthorized(endpoint.method() + " " + endpoint.path() + " requires a login");
    }
}
