package io.shareddb.api.http;

import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.undertow.server.HttpHandler;
import io.undertow.server.RoutingHandler;
import io.undertow.server.handlers.BlockingHandler;

/**
 * Routes requests by path and method. An unknown path or method gets a problem response. Must be built by one thread,
 * and is thread-safe afterwards.
 */
public final class Routes {
    private final RoutingHandler routing = new RoutingHandler();

    public Routes() {
        routing.setFallbackHandler(exchange -> {
            throw new ProblemException(Problem.notFound(exchange.getRequestPath()));
        });
        routing.setInvalidMethodHandler(exchange -> {
            throw new ProblemException(
                    Problem.methodNotAllowed(exchange.getRequestMethod().toString(), exchange.getRequestPath()));
        });
    }

    /** Routes GET and HEAD requests to {@code handler}, which must not block. */
    public Routes get(String path, HttpHandler handler) {
        routing.get(path, new ErrorHandler(handler));
        routing.add("HEAD", path, new ErrorHandler(handler));
        return this;
    }

    /** Routes {@code method} requests to {@code handler} on a worker thread, which may block. */
    public Routes blocking(String method, String path, HttpHandler handler) {
        routing.add(method, path, new BlockingHandler(new ErrorHandler(handler)));
        return this;
    }

    /** Sets the handler for requests that match no path. */
    public Routes fallback(HttpHandler handler) {
        routing.setFallbackHandler(handler);
        return this;
    }

    public HttpHandler handler() {
        return routing;
    }
}
