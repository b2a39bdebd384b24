package io.shareddb.api.http.endpoint;

import io.shareddb.api.http.JsonResponses;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.undertow.io.Receiver;
import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;

/**
 * Reads request bodies asynchronously, so that slow clients do not occupy threads. Limits the duration and size of each
 * body, and the total memory of all large bodies. Thread-safe.
 */
final class RequestBodyReader {
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_TOTAL_BYTES = 8 << 20;

    /**
     * Bodies up to this size are exempt from the memory limit, so logins and cluster changes succeed regardless of
     * other traffic.
     */
    private static final int SMALL_BODY_BYTES = 4 << 10;

    private final Semaphore memory = new Semaphore(MAX_TOTAL_BYTES);
    private final Duration timeout;

    /**
     * Creates a reader.
     *
     * @param timeout the time within which a body must arrive before its connection is closed
     */
    RequestBodyReader(Duration timeout) {
        this.timeout = timeout;
    }

    /**
     * Reads the complete body and passes it to {@code next} on the I/O thread.
     *
     * @throws ProblemException if the body is too large or the memory limit is reached
     */
    void receive(HttpServerExchange exchange, Receiver.FullBytesCallback next) {
        if (exchange.isRequestComplete()) {
            next.handle(exchange, new byte[0]);
            return;
        }
        AtomicInteger reservedBytes = reserveMemory(exchange);
        XnioExecutor.Key timer = exchange.getIoThread()
                .executeAfter(
                        () -> IoUtils.safeClose(exchange.getConnection()), timeout.toMillis(), TimeUnit.MILLISECONDS);
        Receiver receiver = exchange.getRequestReceiver();
        receiver.setMaxBufferSize(MAX_BYTES);
        receiver.receiveFullBytes(
                (current, body) -> {
                    timer.remove();
                    releaseAllBut(reservedBytes, body.length); // The size of a chunked body is known only now.
                    next.handle(current, body);
                },
                (current, failure) -> {
                    timer.remove();
                    refuse(current, failure);
                });
    }

    private static void refuse(HttpServerExchange exchange, IOException failure) {
        if (failure instanceof Receiver.RequestToLargeException) {
            JsonResponses.sendProblem(exchange, tooLarge());
        } else {
            JsonResponses.sendProblem(
                    exchange.setPersistent(false),
                    Problem.badRequest("cannot read the request body: " + failure.getMessage()));
        }
    }

    /** Returns the number of bytes that are reserved until the exchange is complete. */
    private AtomicInteger reserveMemory(HttpServerExchange exchange) {
        long contentLength = exchange.getRequestContentLength();
        if (contentLength > MAX_BYTES) {
            throw new ProblemException(tooLarge());
        }
        int bytes = contentLength < 0 ? MAX_BYTES : (int) contentLength;
        if (bytes <= SMALL_BODY_BYTES) {
            return new AtomicInteger();
        }
        if (!memory.tryAcquire(bytes)) {
            throw new ProblemException(
                    Problem.busy("too many large requests are in progress").withRemedy("Try again in a moment."));
        }
        AtomicInteger reservedBytes = new AtomicInteger(bytes);
        exchange.addExchangeCompleteListener((current, next) -> {
            releaseAllBut(reservedBytes, 0);
            next.proceed();
        });
        return reservedBytes;
    }

    private void releaseAllBut(AtomicInteger reservedBytes, int keptBytes) {
        memory.release(Math.max(0, reservedBytes.getAndAccumulate(keptBytes, Math::min) - keptBytes));
    }

    private static Problem tooLarge() {
        return Problem.tooLarge("the request body is larger than 1 MB");
    }
}
