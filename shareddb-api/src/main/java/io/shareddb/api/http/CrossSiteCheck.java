package io.shareddb.api.http;

import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderMap;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import io.undertow.util.NetworkUtils;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Rejects requests that a browser on this machine sends on behalf of another site. Thread-safe.
 *
 * <p>Local clients have more permissions than remote ones, and a local browser is such a client. The {@code Host}
 * header must name this machine: with DNS rebinding, another site's name resolves to this machine, and only that header
 * reveals it. {@code Origin} and {@code Sec-Fetch-Site} reveal requests from a page with a different host or port.
 * Users may still follow links from other sites.
 *
 * @param ownHost the configured name or address of this machine, which is allowed in addition to loopback
 * @see <a href="https://www.w3.org/TR/fetch-metadata/">Fetch Metadata Request Headers</a>
 */
public record CrossSiteCheck(Supplier<String> ownHost) {
    private static final Pattern HOST = Pattern.compile("(\\[[0-9a-f:.]+]|[^\\[\\]:/@]+)(:[0-9]*)?");
    // "none" means that the user typed the URL.
    private static final Set<String> ALLOWED_FETCH_SITES = Set.of("same-origin", "none");
    private static final HttpString SEC_FETCH_SITE = new HttpString("Sec-Fetch-Site");
    private static final HttpString SEC_FETCH_MODE = new HttpString("Sec-Fetch-Mode");
    private static final HttpString SEC_FETCH_DEST = new HttpString("Sec-Fetch-Dest");

    /**
     * Checks the host and the origin of a request from a local client.
     *
     * @throws ProblemException with status 400 if {@code Host} is missing or malformed, 421 if it names another
     *     machine, or 403 for a cross-site request
     */
    public void check(HttpServerExchange exchange) {
        HeaderMap headers = exchange.getRequestHeaders();
        String authority = singleHeader(headers, Headers.HOST);
        Matcher host = HOST.matcher(authority == null ? "" : authority.toLowerCase(Locale.ROOT));
        if (authority == null || !host.matches()) {
            throw new ProblemException(Problem.badRequest("Host: " + authority + " (expected: one name or address)"));
        }
        if (!isLoopback(host.group(1)) && !host.group(1).equalsIgnoreCase(ownHost.get())) {
            throw new ProblemException(Problem.misdirected("Host: " + authority
                    + " (expected: localhost, a loopback address or the node's own name); this check"
                    + " prevents DNS rebinding"));
        }
        checkOrigin(exchange);
    }

    /**
     * Checks only the origin, for remote clients, which may use host names that this machine does not know. Remote
     * clients must log in, and a browser does not send this machine's credentials to another site's host name.
     *
     * @throws ProblemException with status 403 for a cross-site request
     */
    public void checkOrigin(HttpServerExchange exchange) {
        HeaderMap headers = exchange.getRequestHeaders();
        String authority = String.valueOf(singleHeader(headers, Headers.HOST));
        String origin = singleHeader(headers, Headers.ORIGIN);
        if (origin != null && !isSameOrigin(origin, authority)) {
            throw new ProblemException(Problem.forbidden(
                    "Origin: " + origin + " (expected: http://" + authority + "): cross-site requests are refused"));
        }
        String site = singleHeader(headers, SEC_FETCH_SITE);
        if (site != null && !ALLOWED_FETCH_SITES.contains(site) && !isTopLevelNavigation(exchange)) {
            throw new ProblemException(Problem.forbidden(
                    "Sec-Fetch-Site: " + site + " (expected: same-origin): cross-site requests are refused"));
        }
    }

    /**
     * Returns the value of a single-valued header. Repeated headers are joined, so that they match no expected value.
     */
    private static @Nullable String singleHeader(HeaderMap headers, HttpString name) {
        HeaderValues values = headers.get(name);
        return values == null ? null : String.join(", ", values);
    }

    private static boolean isSameOrigin(String origin, String authority) {
        return origin.equalsIgnoreCase("http://" + authority) || origin.equalsIgnoreCase("https://" + authority);
    }

    /** Returns whether the request is a top-level navigation, whose response is only displayed to the user. */
    private static boolean isTopLevelNavigation(HttpServerExchange exchange) {
        HeaderMap headers = exchange.getRequestHeaders();
        return exchange.getRequestMethod().equals(Methods.GET)
                && "navigate".equals(singleHeader(headers, SEC_FETCH_MODE))
                && "document".equals(singleHeader(headers, SEC_FETCH_DEST));
    }

    private static boolean isLoopback(String host) {
        if (host.equals("localhost")) {
            return true;
        }
        InetAddress address = parseAddress(host);
        return address != null && address.isLoopbackAddress();
    }

    /**
     * Parses an IP address. Returns null for a host name, which is not resolved because its owner controls the result.
     */
    private static @Nullable InetAddress parseAddress(String host) {
        try {
            return host.startsWith("[")
                    ? NetworkUtils.parseIpv6Address(host.substring(1, host.length() - 1))
                    : NetworkUtils.parseIpv4Address(host);
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }
}
