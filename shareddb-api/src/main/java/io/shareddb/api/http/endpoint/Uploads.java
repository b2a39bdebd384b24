package io.shareddb.api.http.endpoint;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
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

/** Bodies of any length, which are read only after their sender has logged in. Stateless. */
final class Uploads {
    private static final Duration SILENCE = Duration.ofSeconds(30);

    private Uploads() {}

    static boolean areTakenBy(Endpoint endpoint) {
        return endpoint.handler() instanceof Endpoint.UploadHandler;
    }

    /** The connection ends with the answer, so that nobody waits for the body of a refused request. */
    static void dispatch(HttpServerExchange exchange, HttpHandler next) {
        exchange.setPersistent(false);
        exchange.dispatch(BlockingReadTimeoutHandler.builder()
                .readTimeout(SILENCE)
                .nextHandler(new BlockingHandler(next))
                .build());
    }

    /** The body, or the file in it if it is a form; the name of that file is the default of the parameter "name". */
    static InputStream open(HttpServerExchange exchange, Map<String, String> query) throws IOException {
        exchange.setMaxEntitySize(Long.MAX_VALUE);
        if (HttpContinue.requiresContinueResponse(exchange)) {
            HttpContinue.sendContinueResponseBlocking(exchange);
        }
        FormDataParser parser = new MultiPartParserDefinition().create(exchange); // closed with the exchange
        if (parser == null) {
            return exchange.getInputStream();
        }
        exchange.setMaxEntitySize(Long.MAX_VALUE); // the parser has set a limit of its own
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
