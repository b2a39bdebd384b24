package io.shareddb.engine.mysql.capture;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.protocol.packet.SqlException;
import java.io.IOException;
import java.time.Duration;

/** Decides whether and when the capture reconnects after it has lost the binlog stream. Event loop only. */
final class ReconnectPolicy {
    private static final Duration MIN_DELAY = Duration.ofMillis(20);
    private static final Duration MAX_DELAY = Duration.ofSeconds(1);

    /** The number of consecutive failures to read the same transaction after which the failure counts as permanent. */
    static final int MAX_READ_FAILURES = 3;

    private Duration delay = MIN_DELAY;
    private int readFailures;

    /**
     * Records why a stream terminated. Returns true if a new stream would fail in the same way, in which case this node
     * must step down.
     */
    boolean shouldGiveUp(Throwable cause) {
        if (cause instanceof SqlException sqlException) {
            return !EngineErrors.ENGINE_UNAVAILABLE.contains(
                    sqlException.error().number());
        }
        if (cause instanceof EngineException) {
            return true;
        }
        if (!(cause instanceof IOException)) { // The engine sent data that this program cannot read.
            readFailures++;
        }
        return readFailures >= MAX_READ_FAILURES;
    }

    /** Returns the delay before the next attempt. */
    Duration nextDelay() {
        Duration current = delay;
        delay = delay.multipliedBy(2).compareTo(MAX_DELAY) < 0 ? delay.multipliedBy(2) : MAX_DELAY;
        return current;
    }

    /** Resets the delay after the engine has resumed streaming. */
    void onConnected() {
        delay = MIN_DELAY;
    }

    /** Resets the failure count after a complete transaction was read. */
    void onProgress() {
        readFailures = 0;
    }
}
