package io.shareddb.engine.mysql.external;

import io.shareddb.engine.mysql.admin.AdminSession;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Compares an engine's clock with the operator's. With skewed clocks, the time that clients see would jump after a
 * change of leader, and the lag of followers would be meaningless. Stateless.
 */
final class EngineClock {
    private static final long MAX_SECONDS = 10;

    private EngineClock() {}

    /**
     * Queries the engine's clock and describes the skew if it is too large.
     *
     * @param now the operator's clock, in milliseconds since the Unix epoch
     */
    static Optional<String> problem(AdminSession session, LongSupplier now) {
        long before = now.getAsLong();
        long engine = (long) (Double.parseDouble(session.value("SELECT UNIX_TIMESTAMP(SYSDATE(3))")) * 1000);
        return problem(engine, before, now.getAsLong());
    }

    /**
     * Describes the skew if it is too large. The engine was queried between {@code before} and {@code after}. All times
     * are in milliseconds.
     */
    static Optional<String> problem(long engine, long before, long after) {
        long behind = (before - engine) / 1000;
        long ahead = (engine - after) / 1000;
        if (Math.max(behind, ahead) <= MAX_SECONDS) {
            return Optional.empty();
        }
        return Optional.of("its clock is " + Math.max(behind, ahead) + " s " + (behind > ahead ? "behind" : "ahead of")
                + " this node's clock (expected: at most " + MAX_SECONDS + " s; synchronize both with NTP)");
    }
}
