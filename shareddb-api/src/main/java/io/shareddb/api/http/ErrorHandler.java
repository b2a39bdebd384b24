package io.shareddb.api.http;

import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.log.io.FailureText;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.IoUtils;

/**
 * Converts the exceptions of {@code next} into problem responses. Thread-safe.
 *
 * <p>Only an unexpected exception is logged as an error. A client that disconnects is normal, and so is a request that
 * fails because the server is stopping.
 */
public record ErrorHandler(HttpHandler next) implements HttpHandler {
    private static final Logger log = LoggerFactory.getLogger(ErrorHandler.class);

    @Override
    public void handleRequest(HttpServerExchange exchange) {
        try {
            next.handleRequest(exchange);
        } catch (ProblemException e) {
            sendProblem(exchange, e.problem());
        } catch (Exception e) {
            fail(exchange, e);
        }
    }

    private static void fail(HttpServerExchange exchange, Exception failure) {
        ServerConnection connection = exchange.getConnection();
        String request = exchange.getRequestMethod() + " " + exchange.getRequestPath();
        if (failure instanceof IOException && (exchange.isResponseStarted() || !connection.isOpen())) {
            log.debug("the connection of {} was lost: {}", request, FailureText.of(failure));
            IoUtils.safeClose(connection);
        } else if (connection.getWorker().isShutdown()) {
            log.info("{} failed while the server was stopping: {}", request, FailureText.of(failure));
            sendProblem(
                    exchange, Problem.unavailable("this node is stopping, and the outcome of the request is unknown"));
        } else {
            log.error("{} failed", request, failure);
            sendProblem(exchange, Problem.internal("the request failed; see this node's log for the cause"));
        }
    }

    private static void sendProblem(HttpServerExchange exchange, Problem problem) {
        if (exchange.isResponseStarted()) {
            exchange.setPersistent(false).endExchange();
        } else {
            JsonResponses.sendProblem(exchange, problem);
        }
    }
}
