package io.shareddb.api.http.endpoint;

import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.handlers.BlockingHandler;
import io.undertow.server.handlers.BlockingReadTimeoutHandler;
import io.undertow.server.handlers.form.FormData;
import io.undertow.server.handlers.form.FormDataParser;
import io.undertow.server.handlers.form.MultiPartParserDefinition;
import io.undertow.server.protocol.http.HttpContinue;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/** Handles request bodies of unlimited length, which are read only after the caller is authenticated. Stateless. */
final class Uploads {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private Uploads() {}

    static boolean isUpload(Endpoint endpoint) {
        return endpoint.handler() instanceof Endpoint.UploadHandler;
    }

    /**
     * Dispatches an upload to a worker thread. The connection closes after the response, so that the server does not
     * wait for the body of a rejected request.
     */
    static void dispatch(HttpServerExchange exchange, HttpHandler next) {
        exchange.setPersistent(false);
        exchange.dispatch(BlockingReadTimeoutHandler.builder()
                .readTimeout(READ_TIMEOUT)
                .nextHandler(new BlockingHandler(next))
                .build());
    }

    /**
     * Opens the request body, or the file in it if the body is a multipart form. The file name becomes the default
     * value of the query parameter {@code name}.
     */
    static InputStream open(HttpServerExchange exchange, Map<String, String> query) throws IOException {
        if (HttpContinue.requiresContinueResponse(exchange)) {
            HttpContinue.sendContinueResponseBlocking(exchange);
        }
        // The parser is closed with the exchange.
        FormDataParser parser = new MultiPartParserDefinition().create(exchange);
        if (parser == null) {
            return exchange.getInputStream();
        }
        exchange.setMaxEntitySize(Long.MAX_VALUE); // The parser has set its own limit.
        FormData form = parser.parseBlocking();
        for (String field : form) {
            FormData.FormValue value = form.getFirst(field);
            if (value.isFileItem()) {
                query.putIfAbsent("name", Objects.requireNonNullElse(value.getFileName(), field));
                return value.getFileItem().getInputStream();
            }
        }
        throw new ProblemException(Problem.badRequest("the form contains no file"));
    }
}
