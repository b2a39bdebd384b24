package io.shareddb.engine.mysql.external;

import io.shareddb.engine.mysql.client.AdminSession;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Compares an engine's clock with the operator's. With skewed clocks, the time that clients see would jump after a
 * change of leader, and the lag of followers would be meaningless. Stateless.
 */
final class EngineClock {
    private static final long MAX_SKEW_SECONDS = 10;

    private EngineClock() {}

    /**
     * Queries the engine's clock and describes the skew if it is too large.
     *
     * @param clock the operator's clock, in milliseconds since the Unix epoch
     */
    static Optional<String> checkSkew(AdminSession session, LongSupplier clock) {
        long beforeMillis = clock.getAsLong();
        long engineMillis = (long) (Double.parseDouble(session.value("SELECT UNIX_TIMESTAMP(SYSDATE(3))")) * 1000);
        return checkSkew(engineMillis, beforeMillis, clock.getAsLong());
    }

    /**
     * Describes the skew if it is too large. The engine was queried between {@code beforeMillis} and {@code
     * afterMillis}. All times are in milliseconds.
     */
    static Optional<String> checkSkew(long engineMillis, long beforeMillis, long afterMillis) {
        long behindSeconds = (beforeMillis - engineMillis) / 1000;
        long aheadSeconds = (engineMillis - afterMillis) / 1000;
        if (Math.max(behindSeconds, aheadSeconds) <= MAX_SKEW_SECONDS) {
            return Optional.empty();
        }
        return Optional.of("its clock is " + Math.max(behindSeconds, aheadSeconds) + " s "
                + (behindSeconds > aheadSeconds ? "behind" : "ahead of") + " this node's clock (expected: at most "
                + MAX_SKEW_SECONDS + " s; synchronize both with NTP)");
    }
}
