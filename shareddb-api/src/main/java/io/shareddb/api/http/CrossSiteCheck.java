package io.shareddb.api.http;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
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
 * Refuses what a browser on this machine sends because a page of another site wants it to. Thread-safe.
 *
 * <p>Clients of this machine get more than others, and a browser is one. {@code Host} must name this
 * machine: with DNS rebinding a page's own name leads here, and only this header still tells. {@code Origin} and
 * {@code Sec-Fetch-Site} tell when a page of another name or port asks. People may still follow links from other sites.
 *
 * @param ownHost name or address that this machine was configured with; allowed beside those of loopback
 * @see <a href="https://www.w3.org/TR/fetch-metadata/">Fetch Metadata Request Headers</a>
 */
public record CrossSiteCheck(Supplier<String> ownHost) {
    private static final Pattern HOST = Pattern.compile("(\\[[0-9a-f:.]+]|[^\\[\\]:/@]+)(:[0-9]*)?");
    private static final Set<String> OWN_SITE = Set.of("same-origin", "none"); // none: a person typed the address
    private static final HttpString SEC_FETCH_SITE = new HttpString("Sec-Fetch-Site");
    private static final HttpString SEC_FETCH_MODE = new HttpString("Sec-Fetch-Mode");
    private static final HttpString SEC_FETCH_DEST = new HttpString("Sec-Fetch-Dest");

    /**
     * Returns if the request may be answered.
     *
     * @throws ProblemException with 400 if {@code Host} is missing or malformed, 421 if it names another machine, 403
     *     for another site's request
     */
    public void check(HttpServerExchange exchange) {
        HeaderMap headers = exchange.getRequestHeaders();
        String authority = only(headers, Headers.HOST);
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
     * The same for clients of other machines, who know this one by names that it does not know itself. They have to log
     * in, and what a browser knows for this machine it does not send to another site's name.
     *
     * @throws ProblemException with 403 for another site's request
     */
    public void checkOrigin(HttpServerExchange exchange) {
        HeaderMap headers = exchange.getRequestHeaders();
        String authority = String.valueOf(only(headers, Headers.HOST));
        String origin = only(headers, Headers.ORIGIN);
        if (origin != null && !isOrigin(origin, authority)) {
            throw new ProblemException(Problem.forbidden(
                    "Origin: " + origin + " (expected: http://" + authority + "): cross-site requests are refused"));
        }
        String site = only(headers, SEC_FETCH_SITE);
        if (site != null && !OWN_SITE.contains(site) && !followsLink(exchange)) {
            throw new ProblemException(Problem.forbidden(
                    "Sec-Fetch-Site: " + site + " (expected: same-origin): cross-site requests are refused"));
        }
    }

    /** The value of a header that may be there once; several are one that nobody expects. */
    private static @Nullable String only(HeaderMap headers, HttpString name) {
        HeaderValues values = headers.get(name);
        return values == null ? null : String.join(", ", values);
    }

    private static boolean isOrigin(String origin, String authority) {
        return origin.equalsIgnoreCase("http://" + authority) || origin.equalsIgnoreCase("https://" + authority);
    }

    /** Shows the answer to a person, in a window of its own. */
    private static boolean followsLink(HttpServerExchange exchange) {
        HeaderMap headers = exchange.getRequestHeaders();
        return exchange.getRequestMethod().equals(Methods.GET)
                && "navigate".equals(only(headers, SEC_FETCH_MODE))
                && "document".equals(only(headers, SEC_FETCH_DEST));
    }

    private static boolean isLoopback(String host) {
        if (host.equals("localhost")) {
            return true;
        }
        InetAddress address = address(host);
        return address != null && address.isLoopbackAddress();
    }

    /** Null for a name, which is not looked up: its owner decides where it leads. */
    private static @Nullable InetAddress address(String host) {
        try {
            return host.startsWith("[")
                    ? NetworkUtils.parseIpv6Address(host.substring(1, host.length() - 1))
                    : NetworkUtils.parseIpv4Address(host);
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }
}
