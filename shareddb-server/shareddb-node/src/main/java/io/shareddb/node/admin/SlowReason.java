package io.shareddb.node.admin;

import io.shareddb.proxy.stats.SlowStatement;
import io.shareddb.proxy.stats.SlowStatement.Waits;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a statement was slow.
 *
 * @param text the human-readable reason, or null if it is unknown
 * @param millis the part of the statement's duration that the reason explains
 */
record SlowReason(@Nullable String text, double millis) {
    private static final double SIGNIFICANT_FRACTION = 0.3; // This is a fraction of the statement's duration.
    private static final long MANY_ROWS = 1_000;

    static SlowReason of(SlowStatement slow) {
        Waits waits = slow.waits();
        double thresholdMicros = slow.execution().micros() * SIGNIFICANT_FRACTION;
        if (waits.lock() > thresholdMicros && waits.lock() >= waits.majority()) {
            String holder = waits.blocker() == null ? "" : " held by " + waits.blocker();
            return of("Waited %s for a lock" + holder.replace("%", "%%"), waits.lock());
        }
        if (waits.majority() > thresholdMicros) {
            return of("Waited %s for a quorum to store the commit", waits.majority());
        }
        if (waits.node() > thresholdMicros) {
            String format = slow.execution().leader()
                    ? "Waited %s for a connection to the leader"
                    : "Waited %s for this node to catch up";
            return of(format, waits.node());
        }
        if (slow.execution().fullScan() && (waits.rowsRead() == null || waits.rowsRead() >= MANY_ROWS)) {
            return new SlowReason(
                    "No suitable index: the engine scanned whole tables"
                            + (waits.rowsRead() == null
                                    ? ""
                                    : String.format(Locale.ROOT, ", %,d rows", waits.rowsRead())),
                    0);
        }
        if (slow.execution().rowsChanged() >= MANY_ROWS) {
            return new SlowReason(
                    String.format(
                            Locale.ROOT, "Changed %,d rows", slow.execution().rowsChanged()),
                    0);
        }
        if (slow.execution().rowsSent() >= MANY_ROWS) {
            return new SlowReason(
                    String.format(Locale.ROOT, "Sent %,d rows", slow.execution().rowsSent()), 0);
        }
        return new SlowReason(null, 0);
    }

    private static SlowReason of(String format, long micros) {
        return new SlowReason(
                String.format(Locale.ROOT, format, String.format(Locale.ROOT, "%.1f s", micros / 1e6)), micros / 1e3);
    }
}
