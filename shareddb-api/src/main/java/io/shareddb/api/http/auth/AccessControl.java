package io.shareddb.api.http.auth;

import io.shareddb.api.admin.access.AeadCipher;
import io.shareddb.api.admin.access.ApiTokens;
import io.shareddb.api.admin.access.ApiTokens.ApiToken;
import io.shareddb.api.admin.access.BrowserSessions;
import io.shareddb.api.admin.access.BrowserSessions.BrowserSession;
import io.shareddb.api.admin.access.LocalToken;
import io.shareddb.api.admin.access.LoginCache;
import io.shareddb.api.http.endpoint.Authenticator;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.DatabaseAccounts;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.metadata.MetadataStore.LogoutRecords;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.handlers.Cookie;
import io.undertow.util.AttachmentKey;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Clock;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates requests to the management API with the first of the following credentials that is present.
 * Thread-safe.
 *
 * <pre>
 * Authorization: Bearer local-…   a local user who can read the node's directory; grants full access
 * Authorization: Bearer sdb_…     an API token
 * Authorization: Basic …          a database account
 * Cookie: shareddb-session=…      a database account that logged in with POST /v1/login; a mutating request
 *                                 also needs X-CSRF-Token with the value of the cookie shareddb-csrf
 * </pre>
 */
public final class AccessControl implements Authenticator {
    public static final String SESSION_COOKIE = "shareddb-session";
    public static final String CSRF_COOKIE = "shareddb-csrf";
    private static final HttpString CSRF_TOKEN = new HttpString("X-CSRF-Token");
    private static final AttachmentKey<Problem> REJECTION = AttachmentKey.create(Problem.class);

    private static final int MAX_CLIENT_NAME_LENGTH = 40;

    private final LocalToken localToken;
    private final ApiTokens tokens;
    private final BrowserSessions sessions;
    private final LoginCache logins;

    /**
     * Creates the access control of one node.
     *
     * @param cipher the cluster's cipher, which encrypts session cookies
     * @param logouts stores the browser sessions that have logged out
     */
    public AccessControl(
            LocalToken localToken,
            ApiTokens tokens,
            AeadCipher cipher,
            LogoutRecords logouts,
            DatabaseAccounts accounts) {
        this.localToken = localToken;
        this.tokens = tokens;
        this.sessions = new BrowserSessions(cipher, logouts, Clock.systemUTC());
        this.logins = new LoginCache(accounts, System::nanoTime);
    }

    public BrowserSessions sessions() {
        return sessions;
    }

    public LoginCache logins() {
        return logins;
    }

    static InetAddress clientAddress(HttpServerExchange exchange) {
        return exchange.getSourceAddress().getAddress();
    }

    private static Caller caller(String name, Scope scope, HttpServerExchange exchange, Caller.@Nullable Login login) {
        return new Caller(name, scope, clientAddress(exchange).getHostAddress(), login);
    }

    @Override
    public Caller authenticate(HttpServerExchange exchange) {
        HeaderValues authorization = exchange.getRequestHeaders().get(Headers.AUTHORIZATION);
        if (authorization != null) {
            return authenticateHeader(exchange, String.join(", ", authorization));
        }
        Caller anonymous = caller("", Scope.NONE, exchange, null);
        Optional<BrowserSession> session = session(exchange);
        if (session.isEmpty()) {
            return anonymous;
        }
        if (isMutating(exchange)
                && !constantTimeEquals(
                        session.get().csrfToken(),
                        String.valueOf(exchange.getRequestHeaders().getFirst(CSRF_TOKEN)))) {
            exchange.putAttachment(
                    REJECTION,
                    new Problem(
                            403,
                            "csrf-token",
                            "Invalid CSRF token",
                            "X-CSRF-Token: missing or wrong (expected: the value of the cookie " + CSRF_COOKIE + ")"));
            return anonymous;
        }
        Caller.Login login = session.get().login();
        try {
            Scope scope = logins.authenticate(
                    login, clientAddress(exchange), session.get().scope());
            return caller(login.user(), scope, exchange, login);
        } catch (ProblemException e) {
            // The password may have changed. Treat the user as anonymous so that a new login is possible.
            exchange.putAttachment(REJECTION, e.problem());
            return anonymous;
        }
    }

    /** Returns the browser session of the request's cookie, or empty if there is no valid session cookie. */
    public Optional<BrowserSession> session(HttpServerExchange exchange) {
        Cookie cookie = exchange.getRequestCookie(SESSION_COOKIE);
        return cookie == null ? Optional.empty() : sessions.fromCookie(cookie.getValue());
    }

    private static boolean isMutating(HttpServerExchange exchange) {
        HttpString method = exchange.getRequestMethod();
        return !method.equals(Methods.GET) && !method.equals(Methods.HEAD);
    }

    private static boolean constantTimeEquals(String first, String second) {
        return MessageDigest.isEqual(first.getBytes(StandardCharsets.UTF_8), second.getBytes(StandardCharsets.UTF_8));
    }

    private Caller authenticateHeader(HttpServerExchange exchange, String authorization) {
        int spaceIndex = authorization.indexOf(' ');
        String scheme = authorization.substring(0, Math.max(0, spaceIndex)).toLowerCase(Locale.ROOT);
        String value = authorization.substring(spaceIndex + 1).strip();
        return switch (scheme) {
            case "bearer" -> authenticateBearer(exchange, value);
            case "basic" -> {
                Caller.Login login = parseBasicCredentials(value);
                yield caller(login.user(), logins.authenticate(login, clientAddress(exchange), null), exchange, login);
            }
            default -> throw new ProblemException(Problem.unauthorized("Authorization: expected Basic or Bearer"));
        };
    }

    private Caller authenticateBearer(HttpServerExchange exchange, String token) {
        if (clientAddress(exchange).isLoopbackAddress() && localToken.matches(token)) {
            return caller("local", Scope.ADMIN, exchange, null);
        }
        Optional<ApiToken> found = tokens.find(token);
        if (found.isPresent()) {
            return caller(found.get().name(), found.get().grantedScope(), exchange, null);
        }
        throw new ProblemException(new Problem(
                401,
                "wrong-token",
                "Unknown API token",
                "the API token was revoked, has expired, or belongs to another cluster"));
    }

    private static Caller.Login parseBasicCredentials(String encoded) {
        try {
            String text = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
            int colon = text.indexOf(':');
            if (colon >= 0) {
                return new Caller.Login(text.substring(0, colon), text.substring(colon + 1));
            }
        } catch (IllegalArgumentException e) {
            // Reported by the exception below.
        }
        throw new ProblemException(
                Problem.unauthorized("Authorization: malformed Basic credentials (expected: user:password in Base64)"));
    }

    @Override
    public String clientName(HttpServerExchange exchange) {
        if (!exchange.getRequestHeaders().contains(Headers.AUTHORIZATION)
                && exchange.getRequestCookie(SESSION_COOKIE) != null) {
            return "web UI";
        }
        String userAgent = String.valueOf(exchange.getRequestHeaders().getFirst(Headers.USER_AGENT));
        return userAgent
                .codePoints()
                .takeWhile(character -> character > ' ' && character < 0x7f)
                .limit(MAX_CLIENT_NAME_LENGTH)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /**
     * Returns the problem for an anonymous caller. The challenge omits Basic authentication, because browsers would
     * show their own password dialog.
     */
    @Override
    public Problem challenge(HttpServerExchange exchange, Endpoint endpoint) {
        Problem rejection = exchange.getAttachment(REJECTION);
        if (rejection != null) {
            return rejection;
        }
        exchange.getResponseHeaders().add(Headers.WWW_AUTHENTICATE, "Bearer realm=\"Shared DB\"");
        String remedy = "log in with a database account, or send an API token";
        if (clientAddress(exchange).isLoopbackAddress()) {
            exchange.getResponseHeaders().add(Headers.WWW_AUTHENTICATE, localToken.challenge());
            remedy += "; on this machine, the node's user and root can use the token in " + localToken.file();
        }
        return Authenticator.super.challenge(exchange, endpoint).withRemedy(remedy);
    }
}
