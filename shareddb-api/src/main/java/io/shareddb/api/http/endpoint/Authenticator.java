package io.shareddb.api.http.endpoint;

import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.Scope;
import io.undertow.server.HttpServerExchange;

/** Finds out who sends a request. Thread-safe. */
@FunctionalInterface
public interface Authenticator {
    /**
     * The caller, with the scope {@link Scope#NONE} if it did not log in; on a thread that may block.
     *
     * @throws io.shareddb.api.admin.ProblemException if what it shows is wrong, or it must not ask at all
     */
    Caller authenticate(HttpServerExchange exchange);

    /** The program that asks, for people; in few words. */
    default String program(HttpServerExchange exchange) {
        return "";
    }

    /** What to tell a caller that did not log in, but has to for {@code endpoint}; may set headers. */
    default Problem refusal(HttpServerExchange exchange, Endpoint endpoint) {
        return Problem.unauthorized(endpoint.method() + " " + endpoint.path() + " requires a login");
    }
}
