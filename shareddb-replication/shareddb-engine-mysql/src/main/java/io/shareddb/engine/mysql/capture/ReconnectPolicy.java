package io.shareddb.engine.mysql.capture;

import io.shareddb.engine.EngineException;
import io.shareddb.protocol.packet.SqlException;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/** Whether a lost stream of the engine's binlog is worth another connection, and when. Event loop only. */
final class ReconnectPolicy {
    private static final Duration MIN_DELAY = Duration.ofMillis(20);
    private static final Duration MAX_DELAY = Duration.ofSeconds(1);

    /** The engine goes down, or has too many connections. */
    private static final Set<Integer> PASSING_ERRORS = Set.of(1040, 1053, 1077, 1079, 1129, 1927);

    /** So often in a row the same transaction may fail to be read; then it never will. */
    static final int MAX_FAULTS = 3;

    private Duration delay = MIN_DELAY;
    private int faults;

    /**
     * Tells the end of a stream; true if another one would end in the same way, so that this node must not lead any
     * more.
     */
    boolean isFinal(Throwable cause) {
        if (cause instanceof SqlException refused) {
            return !PASSING_ERRORS.contains(refused.error().number());
        }
        if (cause instanceof EngineException) {
            return true;
        }
        if (!(cause instanceof IOException)) { // what the engine sent cannot be read, or not by this program
            faults++;
        }
        return faults >= MAX_FAULTS;
    }

    /** How long to wait before the next attempt. */
    Duration nextDelay() {
        Duration now = delay;
        delay = delay.multipliedBy(2).compareTo(MAX_DELAY) < 0 ? delay.multipliedBy(2) : MAX_DELAY;
        return now;
    }

    /** The engine streams again. */
    void connected() {
        delay = MIN_DELAY;
    }

    /** A whole transaction was read. */
    void progressed() {
        faults = 0;
    }
}
