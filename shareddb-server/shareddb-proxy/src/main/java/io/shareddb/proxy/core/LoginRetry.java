package io.shareddb.proxy.core;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries a node's login to its own proxy while the node is too busy to complete it. The driver, the proxy and the
 * engine each have timeouts with different errors, so the duration of the attempt identifies a timeout. Stateless.
 */
public final class LoginRetry {
    private static final Logger log = LoggerFactory.getLogger(LoginRetry.class);
    private static final Duration SLOW_ATTEMPT = Duration.ofSeconds(3);
    private static final int MAX_ATTEMPTS = 6;

    /** One attempt, which closes its connection if it fails. */
    public interface Attempt<C, E extends Exception> {
        C connect() throws E;
    }

    private LoginRetry() {}

    /**
     * Returns a connection, which the caller closes. Blocks.
     *
     * @throws E if an attempt fails quickly, fails on an interrupted thread, or is the last one
     */
    public static <C, E extends Exception> C connect(Attempt<C, E> attempt) throws E {
        for (int count = 1; ; count++) {
            long startNanos = System.nanoTime();
            try {
                return attempt.connect();
            } catch (Exception e) {
                boolean slow = System.nanoTime() - startNanos >= SLOW_ATTEMPT.toNanos();
                if (!slow || count == MAX_ATTEMPTS || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                log.warn("the node retries the login to its own proxy: {}", e.getMessage());
            }
        }
    }
}
