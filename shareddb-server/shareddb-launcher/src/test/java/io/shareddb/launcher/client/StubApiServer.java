package io.shareddb.launcher.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A stub of the management API that returns canned responses and records the requests. Thread-safe. */
public final class StubApiServer implements AutoCloseable {
    private final HttpServer server;
    private final Map<String, Deque<CannedResponse>> responses = new ConcurrentHashMap<>();
    private final List<RecordedRequest> recordedRequests = new CopyOnWriteArrayList<>();

    private record CannedResponse(int status, String body) {}

    /**
     * A received request.
     *
     * @param request the method and URI, such as {@code GET /v1/cluster}
     */
    public record RecordedRequest(String request, String body, String authorization, String lastEventId) {}

    public StubApiServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    /** Queues a response for {@code request}. The last queued response is repeated for all further requests. */
    public StubApiServer on(String request, int status, String body) {
        responses.computeIfAbsent(request, key -> new ArrayDeque<>()).add(new CannedResponse(status, body));
        return this;
    }

    private void handle(HttpExchange exchange) throws IOException {
        String request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
        recordedRequests.add(new RecordedRequest(
                request,
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8),
                String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")),
                String.valueOf(exchange.getRequestHeaders().getFirst("Last-Event-ID"))));
        Deque<CannedResponse> queue = responses.getOrDefault(
                request, new ArrayDeque<>(List.of(new CannedResponse(404, "{\"title\":\"Not found\"}"))));
        CannedResponse response;
        synchronized (queue) {
            response = queue.size() > 1 ? queue.removeFirst() : queue.getFirst();
        }
        byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    public List<RecordedRequest> recordedRequests() {
        return recordedRequests;
    }

    /** Returns the method and URI of each received request, such as {@code GET /v1/cluster}. */
    public List<String> requestLines() {
        return recordedRequests.stream().map(RecordedRequest::request).toList();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
