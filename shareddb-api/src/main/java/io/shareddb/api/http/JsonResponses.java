package io.shareddb.api.http;

import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.admin.Problem;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import java.nio.ByteBuffer;

/** Writes answers. Stateless. */
public final class JsonResponses {
    private JsonResponses() {}

    /** Ends {@code exchange} with {@code body} as JSON. */
    public static void sendJson(HttpServerExchange exchange, int status, Object body) {
        send(exchange, status, "application/json", JsonBytes.of(body));
    }

    /** Ends {@code exchange} with a problem. */
    public static void sendProblem(HttpServerExchange exchange, Problem problem) {
        if (ProblemPage.isWanted(exchange)) {
            send(exchange, problem.status(), ProblemPage.MEDIA_TYPE, ProblemPage.of(problem));
        } else {
            send(exchange, problem.status(), Problem.MEDIA_TYPE, JsonBytes.of(problem));
        }
    }

    static void send(HttpServerExchange exchange, int status, String contentType, byte[] body) {
        exchange.setStatusCode(status);
        exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, contentType);
        exchange.getResponseHeaders().put(Headers.CACHE_CONTROL, "no-store");
        exchange.getResponseSender().send(ByteBuffer.wrap(body));
    }
}
