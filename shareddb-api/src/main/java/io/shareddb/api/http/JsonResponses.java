package io.shareddb.api.http;

import io.shareddb.api.admin.Json;
import io.shareddb.engine.admin.Problem;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import java.nio.ByteBuffer;

/** Sends JSON and problem responses. Stateless. */
public final class JsonResponses {
    private JsonResponses() {}

    /** Sends {@code body} as JSON and completes the exchange. */
    public static void sendJson(HttpServerExchange exchange, int status, Object body) {
        send(exchange, status, "application/json", Json.toBytes(body));
    }

    /** Sends {@code problem} and completes the exchange. A browser receives a web page instead of JSON. */
    public static void sendProblem(HttpServerExchange exchange, Problem problem) {
        if (ProblemPage.prefersHtml(exchange)) {
            send(exchange, problem.status(), ProblemPage.MEDIA_TYPE, ProblemPage.of(problem));
        } else {
            send(exchange, problem.status(), Problem.MEDIA_TYPE, Json.toBytes(problem));
        }
    }

    static void send(HttpServerExchange exchange, int status, String contentType, byte[] body) {
        exchange.setStatusCode(status);
        exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, contentType);
        exchange.getResponseHeaders().put(Headers.CACHE_CONTROL, "no-store");
        exchange.getResponseSender().send(ByteBuffer.wrap(body));
    }
}
