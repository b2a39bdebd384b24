package io.shareddb.api.http.endpoint;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.http.JsonResponses;
import io.undertow.io.Receiver;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.RequestTooBigException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;

/**
 * Receives bodies without a thread, so that slow clients keep nobody else waiting. Bounds the time and size of each
 * body, and the memory of all large ones together. Thread-safe.
 */
final class RequestBodies {
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_TOTAL_BYTES = 8 << 20;

    /** Logins and changes of the cluster are smaller, so they get through whatever others send. */
    private static final int UNCOUNTED_BYTES = 4 << 10;

    private final Semaphore memory = new Semaphore(MAX_TOTAL_BYTES);
    private final Duration time;

    /** @param time in which a body has to arrive; after that its connection is closed */
    RequestBodies(Duration time) {
        this.time = time;
    }

    /**
     * Passes the whole body to {@code next}, on the I/O thread.
     *
     * @throws ProblemException if the body is too large, or there is no memory for it now
     */
    void receive(HttpServerExchange exchange, Receiver.FullBytesCallback next) {
        if (exchange.isRequestComplete()) {
            next.handle(exchange, new byte[0]);
            return;
        }
        reserve(exchange);
        XnioExecutor.Key limit = exchange.getIoThread()
                .executeAfter(
                        () -> IoUtils.safeClose(exchange.getConnection()), time.toMillis(), TimeUnit.MILLISECONDS);
        exchange.getRequestReceiver()
                .receiveFullBytes(
                        (same, body) -> {
                            limit.remove();
                            next.handle(same, body);
                        },
                        (same, failure) -> {
                            limit.remove();
                            JsonResponses.sendProblem(
                                    same.setPersistent(false),
                                    failure instanceof RequestTooBigException
                                            ? tooLarge()
                                            : Problem.badRequest(
                                                    "cannot read the request body: " + failure.getMessage()));
                        });
    }

    private void reserve(HttpServerExchange exchange) {
        long announced = exchange.getRequestContentLength();
        if (announced > MAX_BYTES) {
            throw new ProblemException(tooLarge());
        }
        int bytes = announced < 0 ? MAX_BYTES : (int) announced;
        if (bytes <= UNCOUNTED_BYTES) {
            return;
        }
        if (!memory.tryAcquire(bytes)) {
            throw new ProblemException(
                    Problem.busy("too many large requests are in progress").withRemedy("Try again in a moment."));
        }
        exchange.addExchangeCompleteListener((same, next) -> {
            memory.release(bytes);
            next.proceed();
        });
    }

    private static Problem tooLarge() {
        return Problem.tooLarge("the request body is larger than 1 MB");
    }
}
