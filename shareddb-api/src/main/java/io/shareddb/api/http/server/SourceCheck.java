package io.shareddb.api.http.server;

import io.shareddb.api.http.CrossSiteCheck;
import io.shareddb.api.http.ProblemPage;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.StatusCodes;
import java.net.InetAddress;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Filters requests by their source. Local clients are always admitted. Remote clients must be allowed and may be
 * required to use TLS. Cross-site browser requests are rejected. Thread-safe.
 *
 * @param publicPaths the paths that any client may access, even without TLS
 * @param allowedRemoteClients selects the allowed remote clients
 * @param requireTls whether remote clients must use TLS
 */
record SourceCheck(
        HttpHandler next,
        Set<String> publicPaths,
        Predicate<InetAddress> allowedRemoteClients,
        boolean requireTls,
        CrossSiteCheck crossSite)
        implements HttpHandler {
    SourceCheck {
        publicPaths = Set.copyOf(publicPaths);
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        if (!publicPaths.contains(exchange.getRequestPath())) {
            InetAddress source = exchange.getSourceAddress().getAddress();
            if (source.isLoopbackAddress()) {
                crossSite.check(exchange);
            } else if (!allowedRemoteClients.test(source)) {
                throw new ProblemException(Problem.forbidden(
                                "The address " + source.getHostAddress() + " is not allowed to connect to this node.")
                        .withRemedy("Add the address to the setting ALLOWED_CLIENTS."));
            } else if (requireTls && !exchange.getRequestScheme().equals("https")) {
                redirectToHttps(exchange);
                return;
            } else {
                crossSite.checkOrigin(exchange);
            }
        }
        next.handleRequest(exchange);
    }

    /**
     * Redirects a browser to HTTPS and rejects other clients. A program that followed the redirect would send its
     * password in clear text before every request.
     */
    private static void redirectToHttps(HttpServerExchange exchange) {
        if (!ProblemPage.prefersHtml(exchange)) {
            throw new ProblemException(Problem.forbidden("Clients on other machines must use HTTPS on this port.")
                    .withRemedy("Use https://, or set ADMIN_TLS=off if a proxy adds TLS or the network is trusted."));
        }
        String query = exchange.getQueryString().isEmpty() ? "" : "?" + exchange.getQueryString();
        exchange.setStatusCode(StatusCodes.TEMPORARY_REDIRECT)
                .getResponseHeaders()
                .put(Headers.LOCATION, "https://" + exchange.getHostAndPort() + exchange.getRequestURI() + query);
        exchange.endExchange();
    }
}
